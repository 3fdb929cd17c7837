#include "modules/devspace/purge_report.h"

#include <algorithm>
#include <array>

#include "engine/base/text/utf8.h"
#include "modules/tool.h"

namespace runbook::devspace {

namespace {

bool consume_prefix(std::string_view& text, std::string_view prefix) {
  const bool has_prefix = text.starts_with(prefix);
  text.remove_prefix(has_prefix ? prefix.size() : 0);
  return has_prefix;
}

/// Removes the text up to and including the separator, and returns it without the separator.
std::string consume_until(std::string_view& text, std::string_view separator) {
  const std::string_view head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), head.size() + separator.size()));
  return std::string(head);
}

/// Removes "purge:NAME " and anything before it, such as the name of a dependency. Returns NAME, or
/// an empty string for any other line.
std::string consume_deployment(std::string_view& line) {
  consume_until(line, "purge:");
  return consume_until(line, " ");
}

bool says_already_gone(std::string_view reason) {
  return reason.ends_with("\" not found") ||
         std::ranges::any_of(
             std::array{"release: not found", "could not find the requested resource",
                        "couldn't find resource for kind"},
             [&](const char* words) { return reason.find(words) != std::string_view::npos; });
}

}  // namespace

bool PurgeReport::add(std::string_view line) {
  constexpr std::size_t kReasonLimit = 400;
  // devspace quotes all of helm's stderr, where warnings may precede the error.
  if (is_in_helm_failure_ && line.starts_with("Error: ")) {
    is_in_helm_failure_ = false;
    if (says_already_gone(line)) {
      failures_.pop_back();
    } else {
      failures_.back().reason = tool::without_middle(line, kReasonLimit);
    }
    return true;
  }
  FailedDeletion failure;
  failure.deployment = consume_deployment(line);
  if (failure.deployment.empty()) {
    return false;
  }
  is_in_helm_failure_ = false;
  if (line.starts_with("Skip purging deployment ")) {
    skipped_.push_back(failure.deployment);
    return false;
  }
  if (consume_prefix(line, "Error deleting deployment ")) {
    consume_until(line, ": ");
  } else if (consume_prefix(line, "error deleting ")) {
    failure.object = consume_until(line, " ");
    failure.object += "/" + consume_until(line, ": ");
  } else {
    return false;
  }
  if (says_already_gone(line)) {
    return false;
  }
  is_in_helm_failure_ = failure.object.empty() && line.find("Error: ") == std::string_view::npos;
  failure.reason = tool::without_middle(trimmed(line), kReasonLimit);
  failures_.push_back(std::move(failure));
  return true;
}

}  // namespace runbook::devspace
