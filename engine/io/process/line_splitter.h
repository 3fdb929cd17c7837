#pragma once
// Cuts a stream into lines, in bounded memory.

#include <functional>
#include <string>
#include <string_view>

namespace runbook {

class LineSplitter {
 public:
  using Sink = std::function<void(std::string_view line)>;
  static constexpr std::size_t kLongestPiece = std::size_t{1} << 20;
  /// Calls `sink` for every line that this chunk completes, without its newline. A line that is
  /// longer than kLongestPiece comes in pieces.
  void feed(std::string_view chunk, const Sink& sink);
  /// Calls `sink` for the last line if its newline is missing.
  void finish(const Sink& sink);

 private:
  void deliver(std::string_view line, const Sink& sink);
  std::string pending_;
};

}  // namespace runbook
