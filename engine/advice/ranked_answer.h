#pragma once
// An answer with the facts that decide its place in a list. Only this folder uses the type:
// decision.cc turns it into an Answer.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/decision.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct RankedAnswer {
  /// Orders the list. A stop prints its first three, but none that is `unlisted`.
  enum class Rank : std::uint8_t { main, alternative, last_resort, unlisted };

  std::string command{};  ///< "resume"
  std::string run{};
  std::string meaning{};  ///< when it is right, and what it does
  std::string step{};
  std::vector<std::string> words{};  ///< after the step, such as "done"
  CommandLine::Options options{};
  Rank rank = Rank::main;
  /// It repeats a finished once call, which `meaning` names. It is never first, and never in JSON.
  bool repeats_calls = false;
  bool is_recommended = false;  ///< among the answers to a stop
  bool is_choice = false;       ///< runbook cannot tell whether this answer or another is right
  CorrectionPlan plan{};        ///< as in Answer

  bool repeats_failed_command = false;  ///< `meaning` says so
  std::string condition{};              ///< precedes the meaning
  bool is_blocked = false;              ///< an interrupted call must be resolved first
  std::string preparation{};  ///< a shell command that must run first, to delete a Git tag

  bool needs_confirmation = false;  ///< its --yes confirms a repetition that is not harmless
  bool follows_previous = false;    ///< it is printed if the answer before it is

  [[nodiscard]] CommandLine line() const {
    return {command, run, options, step, words, preparation, {}, needs_confirmation};
  }
  /// Returns a copy that has the option.
  [[nodiscard]] RankedAnswer with(std::string flag, std::string path = {}) const {
    return with({{.flag = std::move(flag), .step = std::move(path)}});
  }
  [[nodiscard]] RankedAnswer with(const CommandLine::Options& added) const;
  [[nodiscard]] RankedAnswer ranked(Rank value) const {
    RankedAnswer copy = *this;
    copy.rank = value;
    return copy;
  }
  /// For a prompt or a form, which gives the answer and continues the run.
  [[nodiscard]] std::string answer_meaning() const {
    return (is_recommended ? "recommended: " : "") + condition + meaning;
  }
  [[nodiscard]] std::string shown_meaning() const {
    return answer_meaning() + (command == "rewind" ? "; then resume" : "") +
           (preparation.empty() ? "" : "; first delete any pushed tag");
  }
  [[nodiscard]] bool has(std::string_view flag) const {
    return std::ranges::any_of(options, [flag](const CommandLine::Option& option) {
      return std::string_view(option.flag).substr(0, option.flag.find(' ')) == flag;
    });
  }
  [[nodiscard]] bool is_same_command(const RankedAnswer& other) const {
    return command == other.command && run == other.run && step == other.step &&
           words == other.words && options == other.options;
  }
};

using RankedAnswers = std::vector<RankedAnswer>;

inline void append(RankedAnswers& steps, const RankedAnswers& more) {
  steps.insert(steps.end(), more.begin(), more.end());
}

/// Returns continuation() as an answer.
RankedAnswer continuing(const RunState& state, const std::string& run, std::string meaning = {});

}  // namespace runbook
