#pragma once
// Reads the output of commands from a step's log, which may still be growing.

#include <filesystem>
#include <ios>
#include <string>
#include <utility>

namespace runbook {

class LogReader {
 public:
  /// `with_messages`: also read the lines of the recipe's log() and print().
  LogReader(std::filesystem::path log, bool with_messages)
      : log_(std::move(log)), with_messages_(with_messages) {}

  /// Returns about 64 KiB of whole lines, without their time and stream. Returns an empty string if
  /// there are no new lines, or the file does not exist yet.
  std::string read();

 private:
  std::filesystem::path log_;
  bool with_messages_;
  std::streamoff offset_ = 0;
};

}  // namespace runbook
