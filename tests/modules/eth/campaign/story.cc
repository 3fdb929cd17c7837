#include "tests/modules/eth/campaign/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace runbook::campaign {

std::string Story::moment() const {
  const std::chrono::duration<double> since = std::chrono::steady_clock::now() - begun_;
  return fmt::format("{:7.2f}  ", since.count());
}

void Story::tell(const std::string& what) {
  const std::lock_guard lock(mutex_);
  text_ += moment() + what + "\n";
}

void Story::quote(const std::string& who, const std::string& printed) {
  const std::lock_guard lock(mutex_);
  text_ += moment() + who + "\n";
  std::istringstream lines(printed);
  for (std::string line; std::getline(lines, line);) {
    text_ += "           | " + line + "\n";
  }
}

void Story::complain(const std::string& cause, const std::string& detail) {
  const std::lock_guard lock(mutex_);
  const std::string line = "!! " + cause + ": " + detail + "\n";
  if (text_.find(line) == std::string::npos) {
    text_ += moment() + line;
  }
  if (std::ranges::count(causes_, cause) == 0) {
    causes_.push_back(cause);
  }
}

std::string Story::text() const {
  const std::lock_guard lock(mutex_);
  return text_;
}

std::vector<std::string> Story::causes() const {
  const std::lock_guard lock(mutex_);
  return causes_;
}

}  // namespace runbook::campaign
