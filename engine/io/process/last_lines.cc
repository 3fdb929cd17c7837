#include "engine/io/process/last_lines.h"

#include "engine/base/text/valid_text.h"

namespace runbook {

void LastLines::add(std::string_view line) {
  constexpr std::size_t kMostOfLine = 1000;
  if (line.size() > kMostOfLine) {
    line = line.substr(0, whole_length_(line.substr(0, kMostOfLine)));
  }
  ring_[added_++ % kCapacity].assign(line);
}

std::vector<std::string> LastLines::lines() const {
  std::vector<std::string> lines;
  for (std::size_t i = added_ > kCapacity ? added_ - kCapacity : 0; i < added_; ++i) {
    lines.push_back(valid_text(ring_[i % kCapacity]));
  }
  return lines;
}

}  // namespace runbook
