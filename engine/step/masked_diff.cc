#include "engine/step/masked_diff.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <string_view>

#include <dtl/dtl.hpp>

#include "engine/base/secrets/secret_name.h"
#include "engine/base/shown_text.h"
#include "engine/base/utf8.h"

namespace runbook {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kLargestDiffed = std::size_t{1} << 20;
constexpr std::size_t kMostDiffedLines = 10'000;  // the algorithm is quadratic at worst
constexpr std::string_view kHidden = "(hidden)";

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

bool is_key_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

/// Returns where the value of the first key that suggests a secret begins, or the password of a
/// URL; npos if the line has neither. A key is followed by : or =, or begins the line.
std::size_t secret_value_start(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t");
  for (std::size_t at = 0; at < line.size(); ++at) {
    const auto length = static_cast<std::size_t>(
        std::ranges::find_if_not(line.substr(at), is_key_character) - line.substr(at).begin());
    const std::string_view key = line.substr(at, length);
    const std::size_t after = line.find_first_not_of("\"' \t", at + length);
    if (after == std::string_view::npos) {
      break;
    }
    const bool is_assigned = line[after] == ':' || line[after] == '=';
    if (length > 0 && (is_assigned || at == first) && field_suggests_secret(key)) {
      return is_assigned ? after + 1 : at + length + 1;
    }
    if (line.substr(after).starts_with("://")) {
      const std::size_t colon = line.find(':', after + 3);
      if (colon < line.find_first_of("/ ", after + 3) &&
          line.find('@', colon) < line.find(' ', colon)) {
        return colon + 1;
      }
    }
    at += length;
  }
  return std::string_view::npos;
}

bool is_blank_text(std::string_view text) {
  return text.find_first_not_of(" \t\r\n|>-+") == std::string_view::npos;
}

/// Returns whether the line is "name: DB_PASSWORD", whose value follows on the next line.
bool names_secret_variable(std::string_view line) {
  const std::size_t name = line.find("name: ");
  if (name == std::string_view::npos) {
    return false;
  }
  std::string variable(line.substr(name + 6));
  std::erase_if(variable, [](char c) { return !is_key_character(c); });
  return names_secret(variable);
}

/// Returns the lines as they may be shown. A key that suggests a secret and has no value on its
/// line hides the block that is indented below it.
Lines shown_lines(const Lines& raw, const Redactor& redactor) {
  Lines shown;
  std::size_t block_indent = std::string::npos;
  bool follows_secret_name = false;
  for (const std::string& original : raw) {
    std::string line = redactor.redact(original.substr(0, original.find_last_not_of("\r\n") + 1));
    const std::size_t indent = line.find_first_not_of(" \t");
    const std::size_t value = secret_value_start(line);
    if (indent != std::string::npos && indent <= block_indent) {
      block_indent = std::string::npos;
    }
    if (indent != std::string::npos && (block_indent != std::string::npos || follows_secret_name)) {
      line = line.substr(0, indent) + std::string(kHidden);
    } else if (value != std::string::npos && is_blank_text(line.substr(value))) {
      block_indent = indent;
    } else if (value != std::string::npos) {
      line = line.substr(0, std::max(value, line.find_first_not_of(' ', value))) +
             std::string(kHidden);
    }
    follows_secret_name = names_secret_variable(original);
    shown.push_back(plain_text(line));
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
  const bool has_private_key = text.find("PRIVATE KEY") != std::string::npos ||
                               text.find("AGE-SECRET-KEY") != std::string::npos;
  return has_private_key || has_multiline_secret(text, redactor) ? "sensitive" : "";
}

/// If the new content has a known secret, any removed line may hold its predecessor.
Lines shown_removed_lines(const Lines& before, const std::string& after, const Redactor& redactor) {
  Lines shown = shown_lines(before, redactor);
  if (redactor.redact(after) != after) {
    std::ranges::replace_if(
        shown, [](const std::string& line) { return !line.ends_with(kHidden); }, kHidden);
  }
  return shown;
}

Lines unified_diff(const std::string& name, const Difference& difference,
                   const Redactor& redactor) {
  const Lines before = split_lines(difference.before);
  const Lines after = split_lines(difference.after);
  const Lines shown_before = shown_removed_lines(before, difference.after, redactor);
  const Lines shown_after = shown_lines(after, redactor);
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

std::vector<std::string> masked_diff(const Difference& difference, const Redactor& redactor) {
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

  return unified_diff(name, difference, redactor);
}

}  // namespace runbook
