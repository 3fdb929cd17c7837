#include "modules/terraform/warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/text/utf8.h"
#include "modules/terraform/diagnosis.h"

namespace runbook::terraform {

namespace {

void join_line(std::string& text, std::string_view line) {
  text += text.empty() ? "" : " ";
  text += trimmed(line);
}

/// Returns whether terraform starts an operation here. No blank line separates that from a
/// backend's warning.
bool starts_operation(std::string_view line) {
  constexpr std::array kAfterAddress{
      ": Creating...", ": Destroying...",       ": Importing...", ": Modifying...",
      ": Opening...",  ": Preparing import...", ": Reading...",   ": Refreshing state..."};
  const bool starts_with_address = line.find('.') < line.find_first_of(" :");
  return line.starts_with("Acquiring state lock.") || line.starts_with("Releasing state lock.") ||
         line.starts_with("Action started: ") ||
         (starts_with_address && std::ranges::any_of(kAfterAddress, [line](const char* words) {
            return line.find(words) != std::string_view::npos;
          }));
}

}  // namespace

// A warning consists of paragraphs: "Warning: SUMMARY", optionally an indented source excerpt, and
// the detail. Nothing marks the end of the detail, so only its first paragraph is read.
void Warnings::read(std::string_view line) {
  constexpr std::string_view kStart = "Warning: ";
  if (part_ == Part::finished || line.starts_with("Apply complete!") ||
      line.starts_with("Destroy complete!")) {
    part_ = Part::finished;  // output values follow, and may look like warnings
    return;
  }
  if (line.starts_with(kStart)) {
    warnings_.emplace_back().summary = line.substr(kStart.size());
    part_ = Part::summary;
    return;
  }
  if (part_ == Part::outside || (!line.starts_with(' ') && starts_operation(line))) {
    part_ = Part::outside;
    return;
  }
  if (trimmed(line).empty()) {
    part_ = part_ == Part::detail ? Part::outside : Part::gap;
    return;
  }
  if (part_ == Part::gap) {
    part_ = line.starts_with(' ') ? Part::source : Part::detail;
  }
  if (part_ == Part::source) {
    read_source(trimmed(line));
  } else {
    join_line(part_ == Part::summary ? warnings_.back().summary : warnings_.back().detail, line);
  }
}

void Warnings::read_source(std::string_view line) {
  constexpr std::string_view kInCheck = ", in check \"";
  Warning& warning = warnings_.back();
  if (!warning.place.empty() || place_in(line).empty()) {
    return;
  }
  warning.place = place_in(line);
  if (const std::size_t at = line.find(kInCheck); at != std::string_view::npos) {
    const std::string_view name = line.substr(at + kInCheck.size());
    warning.check = name.substr(0, name.find('"'));
  }
}

Json Warnings::summary() const {
  Json failed_checks = Json::array(), others = Json::array();
  for (const Warning& warning : warnings_) {
    if (warning.summary == "Check block assertion known after apply") {
      continue;  // apply reports the result
    }
    const std::string text =
        warning.detail.empty() ? warning.summary : warning.summary + ": " + warning.detail;
    if (!warning.check.empty()) {
      const bool is_assertion = warning.summary == "Check block assertion failed";
      failed_checks.push_back(
          fmt::format("check.{}: {}", warning.check, is_assertion ? warning.detail : text));
    } else {
      others.push_back(warning.place.empty() ? text : warning.place + ": " + text);
    }
  }
  return {{"failed_checks", failed_checks}, {"warnings", others}};
}

Json with_apply_warnings(Json planned, const Json& applied) {
  planned["failed_checks"] = applied.at("failed_checks");
  Json& warnings = planned.at("warnings");
  for (const Json& warning : applied.at("warnings")) {
    if (std::find(warnings.begin(), warnings.end(), warning) == warnings.end()) {
      warnings.push_back(warning);
    }
  }
  return planned;
}

}  // namespace runbook::terraform
