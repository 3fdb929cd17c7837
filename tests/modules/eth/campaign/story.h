#pragma once
// What happened in a round, in order, for a person to read; written by several threads.

#include <chrono>
#include <mutex>
#include <string>
#include <vector>

namespace runbook::campaign {

class Story {
 public:
  /// One line, with the seconds since the story began.
  void tell(const std::string& what);
  /// The same line for what a program printed: each line of it, indented.
  void quote(const std::string& who, const std::string& printed);
  /// What is wrong: `cause` is one of few sentences, so that rounds can be gathered by it.
  void complain(const std::string& cause, const std::string& detail);

  std::string text() const;
  std::vector<std::string> causes() const;  ///< each once

 private:
  std::string moment() const;

  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  mutable std::mutex mutex_;
  std::string text_;
  std::vector<std::string> causes_;
};

}  // namespace runbook::campaign
