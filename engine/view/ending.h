#pragma once
// What every view prints at the end: results on stdout, what went wrong on stderr.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/view/view.h"

namespace runbook {

/// Returns the outputs of a run as lines "name: value"; empty if it has none.
std::string output_lines(const RunState& state);

/// Collects what there is to say while the run's state is at hand; it is gone at the end.
class EndingPrinter {
 public:
  explicit EndingPrinter(ViewOutput output) : output_(std::move(output)) {}
  void begun(const std::string& run) {
    run_ = run;
    resume_ = output_.state_option.line({"resume", run});
  }
  const std::string& run() const { return run_; }
  /// Notes what an event adds to the results and to the card.
  void event(const Event& event, const RunState& state);
  /// Prints the outputs of a run that has ended well; nothing for any other.
  void print_results();
  /// Prints what failure() returns.
  void print_failure(const RunReport& ending) { output_.err.write(failure(ending)); }
  /// Returns the card, or lines in its place, also for a run that was cancelled, undone or stopped.
  /// Empty if there is nothing to say: all is well, or it was stopped before there was a run.
  std::string failure(const RunReport& ending) const;

  /// If set, can return the lines that the report of a failed step quotes in place of its log.
  std::function<std::optional<std::vector<std::string>>(const std::string& step)> last_lines;
  /// Prints a stop before a session as "error RB0106: ..." and "hint: ...".
  bool is_for_scripts = false;
  bool is_quiet = false;  ///< omits the warnings about the set-up

 private:
  std::string card(const Event& event, const RunState& state,
                   const event::SessionEnded& ended) const;
  Style style() const;

  ViewOutput output_;
  std::string run_, results_, failure_;
  std::string resume_;            ///< the command that continues the run
  bool is_restart_ = false;       ///< this command has cancelled the run to start a new one
  bool is_question_ = false;      ///< failure_ is obsolete if another session follows
  bool has_final_error_ = false;  ///< the card is that of `fail { final = true }`
};

}  // namespace runbook
