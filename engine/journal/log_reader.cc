#include "engine/journal/log_reader.h"

#include <cstddef>
#include <fstream>
#include <string_view>

namespace runbook {

std::string LogReader::read() {
  constexpr std::size_t kBlock = std::size_t{64} << 10;
  std::ifstream file(log_, std::ios::binary);
  file.seekg(offset_);
  std::string lines;
  for (std::string line; lines.size() < kBlock && std::getline(file, line) && !file.eof();) {
    offset_ += static_cast<std::streamoff>(line.size()) + 1;
    const std::string_view entry = std::string_view(line).substr(line.find(' ') + 1);
    if (with_messages_ || !entry.starts_with("log ")) {
      lines.append(entry.substr(entry.find(' ') + 1)).push_back('\n');
    }
  }
  return lines;
}

}  // namespace runbook
