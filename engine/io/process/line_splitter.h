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
  /// Returns the text that waits for its newline. If a piece of that line was delivered, returns
  /// only what follows a carriage return, because the cut may have split a secret.
  [[nodiscard]] std::string_view unfinished() const;

 private:
  void deliver(std::string_view line, const Sink& sink);
  std::string pending_;
  bool is_cut_ = false;
};

}  // namespace runbook
