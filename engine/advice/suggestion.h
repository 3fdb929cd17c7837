#pragma once
// A suggested command, as data. suggested_commands.h turns it into a command line.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/advice.h"

namespace runbook {

struct Suggestion {
  using Option = CommandLine::Option;
  /// Orders the list. A stop prints its first three, but none that is `unlisted`.
  enum class Rank : std::uint8_t { main, alternative, last_resort, unlisted };

  std::string command{};  ///< "resume"
  std::string run{};
  std::string meaning{};  ///< when it is right, and what it does
  std::string step{};
  std::vector<std::string> words{};  ///< after the step, such as "done"
  std::vector<Option> options{};
  Rank rank = Rank::main;
  /// It repeats a finished once call, which `meaning` names. It is never first, and never in JSON.
  bool repeats_calls = false;
  bool is_recommended = false;  ///< among the answers to a stop
  bool is_choice = false;       ///< runbook cannot tell whether this answer or another is right
  std::string name{};           ///< of an answer, if its first option does not distinguish it
  bool overwrites_files = false;
  bool repeats_failed_command = false;  ///< `meaning` says so
  std::string condition{};              ///< precedes the meaning
  std::string repeated{};       ///< the steps that a correction repeats; follows the condition
  bool applies_change = false;  ///< it answers a correction, and leaves no outdated work
  bool is_blocked = false;      ///< an interrupted call must be resolved first
  std::string preparation{};    ///< a shell command that must run first, to delete a Git tag

  [[nodiscard]] CommandLine line() const {
    return {command, run, options, step, words, preparation};
  }
  /// Returns a copy that has the option.
  [[nodiscard]] Suggestion with(std::string flag, std::string path = {}) const {
    return with({{.flag = std::move(flag), .step = std::move(path)}});
  }
  [[nodiscard]] Suggestion with(const std::vector<Option>& added) const {
    Suggestion copy = *this;
    for (const Option& option : added) {
      if (std::ranges::count(copy.options, option) == 0) {
        copy.options.push_back(option);
      }
    }
    return copy;
  }
  [[nodiscard]] Suggestion ranked(Rank value) const {
    Suggestion copy = *this;
    copy.rank = value;
    return copy;
  }
  /// For a prompt or a form, which gives the answer and continues the run.
  [[nodiscard]] std::string answer_meaning() const {
    return (is_recommended ? "recommended: " : "") + condition + repeated + meaning;
  }
  [[nodiscard]] std::string shown_meaning() const {
    return answer_meaning() + (command == "rewind" ? "; then resume" : "") +
           (preparation.empty() ? "" : "; first delete any pushed tag");
  }
  [[nodiscard]] bool has(std::string_view flag) const {
    return std::ranges::any_of(options, [flag](const Option& option) {
      return std::string_view(option.flag).substr(0, option.flag.find(' ')) == flag;
    });
  }
  [[nodiscard]] bool is_same_command(const Suggestion& other) const {
    return command == other.command && run == other.run && step == other.step &&
           words == other.words && options == other.options;
  }
};

using Suggestions = std::vector<Suggestion>;

inline void append(Suggestions& steps, const Suggestions& more) {
  steps.insert(steps.end(), more.begin(), more.end());
}

}  // namespace runbook
