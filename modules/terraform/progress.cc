#include "modules/terraform/progress.h"

#include <fmt/format.h>

#include <array>

namespace runbook::terraform {

namespace {

struct Word {
  std::string_view text;   ///< after the address
  std::string_view doing;  ///< for people; empty: it is the end of it
};
constexpr std::array kWords{
    Word{": Creating...", "creating"},     Word{": Modifying...", "modifying"},
    Word{": Destroying...", "destroying"}, Word{": Creation complete", ""},
    Word{": Modifications complete", ""},  Word{": Destruction complete", ""}};

/// "Creation complete after 0s [id=i-1234]" → "i-1234"
std::string id_in(std::string_view line) {
  const std::size_t at = line.find("[id=");
  return at == std::string_view::npos ? ""
                                      : std::string(line.substr(at + 4, line.rfind(']') - at - 4));
}

}  // namespace

Progress::Progress(const Json& changes) {
  for (const Json& change : changes) {
    changes_[change.at("address")] = change.at("action");
  }
}

bool Progress::hear(std::string_view line) {
  prints_state_ = prints_state_ || line == "{";
  if (prints_state_) {
    (printed_state_ += line) += '\n';
    prints_state_ = line != "}";
    return false;
  }
  has_started_action_ = has_started_action_ || line.starts_with("Action started: ");
  for (const Word& word : kWords) {
    const std::size_t end = line.find(word.text);
    const auto change = changes_.find(std::string(line.substr(0, end)));
    if (end == std::string_view::npos || change == changes_.end()) {
      continue;
    }
    if (!word.doing.empty()) {
      text_ = fmt::format("{} of {}: {} {}", done_ + 1, all(), word.doing, change->first);
    }
    const bool is_made = word.text.starts_with(": Creat");
    if (is_made) {
      made_[change->first] = id_in(line);
    }
    // A replacement is done when the new one is there.
    if (word.doing.empty() && (is_made || change->second != "replace")) {
      ++done_;
    }
  }
  return true;
}

}  // namespace runbook::terraform
