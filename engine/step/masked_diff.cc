#include "engine/step/masked_diff.h"

#include <fmt/core.h>

#include <algorithm>
#include <functional>
#include <string_view>

#include <dtl/dtl.hpp>

#include "engine/base/secrets/credential_masker.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"

namespace runbook {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kLargestDiffed = std::size_t{1} << 20;
constexpr std::size_t kMostDiffedLines = 10'000;  // the algorithm is quadratic at worst

/// Each line keeps its newline, so that a missing last one is a difference.
Lines split_lines(std::string_view text) {
  Lines lines;
  while (!text.empty()) {
    const std::size_t length = std::min(text.find('\n'), text.size() - 1) + 1;
    lines.emplace_back(text.substr(0, length));
    text.remove_prefix(length);
  }
  return lines;
}

/// Returns the lines as they may be shown, without newlines.
Lines shown_lines(const Lines& raw, const Redactor& redactor, std::string_view marker) {
  std::string text;
  for (const std::string& line : raw) {
    text += redactor.redact(line.substr(0, line.find_last_not_of("\r\n") + 1)) + '\n';
  }
  Lines shown = split_lines(mask_credentials(text, marker));
  for (std::string& line : shown) {
    line.pop_back();
    line = plain_text(line);
  }
  return shown;
}

bool has_multiline_secret(const std::string& text, const Redactor& redactor) {
  return std::ranges::any_of(redactor.places(text), [&text](const Redactor::Place& place) {
    return text.find('\n', place.begin) + 1 < place.end &&
           text.find('\n', place.begin) != std::string::npos;
  });
}

/// Returns why the content of one side cannot be shown; empty if it can.
std::string reason_to_hide(const std::string& text, const Redactor& redactor) {
  if (text.size() > kLargestDiffed ||
      static_cast<std::size_t>(std::ranges::count(text, '\n')) > kMostDiffedLines) {
    return "too large to compare";
  }
  if (text.find('\0') != std::string::npos || !is_utf8(text)) {
    return "binary";
  }
  return has_private_key(text) || has_multiline_secret(text, redactor) ? "sensitive" : "";
}

/// If the new content has a known secret, any removed line may hold its predecessor.
Lines shown_removed_lines(const Lines& before, const Difference& difference,
                          const Redactor& redactor, std::string_view marker) {
  Lines shown = shown_lines(before, redactor, marker);
  if (difference.replaces_secret || redactor.redact(difference.after) != difference.after) {
    const auto is_only_key = [marker](const std::string& line) {
      const std::size_t key_end = line.find_first_of(":= ", line.find_first_not_of("- \t"));
      const std::size_t value = line.find_first_not_of(":= ", key_end);
      return value != std::string::npos && line.substr(value) == marker;
    };
    std::ranges::replace_if(shown, std::not_fn(is_only_key), marker);
  }
  return shown;
}

Lines unified_diff(const std::string& name, const Difference& difference, const Redactor& redactor,
                   std::string_view marker) {
  const Lines before = split_lines(difference.before);
  const Lines after = split_lines(difference.after);
  const Lines shown_before = shown_removed_lines(before, difference, redactor, marker);
  const Lines shown_after = shown_lines(after, redactor, marker);
  dtl::Diff<std::string> comparison(before, after);
  comparison.onHuge();
  comparison.compose();
  comparison.composeUnifiedHunks();

  Lines lines{"--- " + name, "+++ " + name};
  for (const auto& hunk : comparison.getUniHunks()) {
    lines.push_back(fmt::format("@@ -{},{} +{},{} @@", hunk.a, hunk.b, hunk.c, hunk.d));
    for (const auto* part : {&hunk.common[0], &hunk.change, &hunk.common[1]}) {
      for (const auto& [line, place] : *part) {
        if (place.type == dtl::SES_DELETE) {
          lines.push_back("-" + shown_before.at(static_cast<std::size_t>(place.beforeIdx - 1)));
        } else {
          lines.push_back((place.type == dtl::SES_ADD ? "+" : " ") +
                          shown_after.at(static_cast<std::size_t>(place.afterIdx - 1)));
        }
        if (!line.ends_with('\n')) {
          lines.emplace_back("\\ No newline at end of file");
        }
      }
    }
  }
  return lines;
}

}  // namespace

std::vector<std::string> masked_diff(const Difference& difference, const Redactor& redactor,
                                     std::string_view marker) {
  if (difference.before == difference.after) {
    return {};
  }
  const std::string name = one_line(redactor.redact(difference.name));
  std::string reason =
      difference.is_sensitive ? "sensitive" : reason_to_hide(difference.before, redactor);
  if (reason.empty()) {
    reason = reason_to_hide(difference.after, redactor);
  }
  if (!reason.empty()) {
    return {fmt::format("{}: the content changes (not shown: {})", name, reason)};
  }

  return unified_diff(name, difference, redactor, marker);
}

}  // namespace runbook
