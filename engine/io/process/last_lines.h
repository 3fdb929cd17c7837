#pragma once
// The end of what a command prints, in the order in which it came, for the error that it may
// become.

#include <array>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

/// Keeps the last twenty lines.
class LastLines {
 public:
  /// Cuts long lines: `whole_length` (that of the Call) gets their first 1000 bytes, and returns
  /// how many to keep. What follows may be half a secret, which nobody would mask.
  explicit LastLines(std::function<std::size_t(std::string_view)> whole_length)
      : whole_length_(std::move(whole_length)) {}

  /// Adds a line, cut to 1000 bytes. Drops the oldest line if there are too many.
  void add(std::string_view line);
  /// Returns the lines as valid UTF-8, the oldest first.
  std::vector<std::string> lines() const;

 private:
  static constexpr std::size_t kCapacity = 20;

  std::function<std::size_t(std::string_view)> whole_length_;
  std::array<std::string, kCapacity> ring_;
  std::size_t added_ = 0;
};

}  // namespace runbook
