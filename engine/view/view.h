#pragma once
// A view shows a person or a program what happens in a run: results on stdout, progress and errors
// on stderr.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/base/clock.h"
#include "engine/journal/expected_steps.h"
#include "engine/journal/run_observer.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/view/style.h"
#include "engine/view/text_stream.h"

namespace runbook {

/// Returns the log file of a step's latest attempt. `ordinal` is StepState::index + 1.
using LogFile =
    std::function<std::string(const std::string& run, std::size_t ordinal, const StepState& step)>;

/// Where a view writes, and how. The streams must outlive it, and redact_with() its redactor.
struct ViewOutput {
  TextStream& out;
  TextStream& err;
  LogFile log_file;
  Style style = {};
  StateOption state_option = {};
  std::string summary_file = {};  ///< GitHub's, of the step that runs this; empty: there is none
  Clock* clock = nullptr;         ///< for lines that are no event; null: they have no time
  bool can_ask = false;           ///< somebody sits at the terminal
  /// Adds the details to the conflicts of a run. If empty, none are shown.
  std::function<void(const std::string& run, std::vector<ReplayConflict>&)> add_details = {};
  std::string web_url = {};  ///< of the web UI; empty if none is configured
  bool is_verbose = false;   ///< show every line of the commands' output
  bool is_ci = false;
  std::string backlog_directory = {};     ///< see TextStream::write_output()
  FindExpectedSteps expected_steps = {};  ///< for the report of a waiting run; may be empty
};

/// A question at the terminal as it looks now.
struct ShownPrompt {
  std::vector<std::string> lines;  ///< shown above it
  std::string ask;                 ///< "[a]pprove [d]eny: "
  std::string typed;               ///< so far; empty if it is a secret
  std::string reminder{};          ///< shown after that, until the line is entered
  bool stays = false;              ///< as in Prompt
};

class View : public RunObserver {
 public:
  explicit View(const ViewOutput& output)
      : can_ask_(output.can_ask), prompt_state_(output.state_option) {}

  bool can_ask() const override { return can_ask_; }
  /// Shows the question by prompt(), and returns as RunObserver::ask() does. REQUIRES: can_ask().
  Task<std::optional<std::string>> ask(Loop& loop, Prompt prompt, CancelPtr cancel) override;

  /// Shows a question as it looks now. Null: it is asked no more.
  virtual void prompt(const ShownPrompt* prompt) = 0;
  /// Shows how the session ended. Called last, by the caller of drive(), also if it never began.
  virtual void end(const RunReport& report) = 0;

 protected:
  /// Prints sanitized lines of output on stderr.
  virtual void print_output(std::string_view lines) = 0;

 private:
  Task<void> print_log(Loop& loop, std::string log, CancelPtr cancel);

  const bool can_ask_;
  const StateOption prompt_state_;
  std::weak_ptr<Latch> asking_;  ///< held by who asks or wants to; closed while a question is open
};

}  // namespace runbook
