#pragma once
// Renders suggestions, and completes the `runbook` commands in the text of hints. Modules, recipes
// and recorded errors write those for the usual case: the latest run in the default store.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/error.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// How the user continues after correcting the cause of an error.
enum class Continuation : std::uint8_t { resume, undo, repeat_command };

struct SuggestionContext {
  Continuation continuation = Continuation::resume;
  std::string run{};    ///< for commands that name no run, or @last; may be empty
  std::string state{};  ///< the value of --state; empty for the default store
  std::vector<std::string_view> state_commands{};  ///< the commands that take --state
  /// For the commands that execute `run`, unless they have the option. --until is only for resume.
  CommandLine::Options kept{};
  bool is_verbose = false;  ///< commands that execute a run get -v
};

CommandLine with_kept_options(CommandLine command, const SuggestionContext& context);
/// Applies typed_step() to the steps that the command names.
CommandLine with_shown_steps(CommandLine command, const RunState& state);
/// Returns the command as it is printed: with the kept options, --state and -v. A `run` that names
/// a run replaces it, and so follows its `cancel`.
CommandLine shown_command(CommandLine command, const SuggestionContext& context);
/// Does the same for each command. A `resume` without a run becomes the context's continuation.
Sentence shown_sentence(const Sentence& sentence, const SuggestionContext& context);
/// Does the same for each command of the error's advice, or of its hint if that is only text.
void complete_hint(Error& error, const SuggestionContext& context);
/// Renders each `runbook` command in a ForeignText. All other text stays as it is.
std::string render_suggestions(std::string_view text, const SuggestionContext& context);

/// Keeps --until unless a session has stopped for it, and --mocks if the run is mocked.
SuggestionContext kept_options(const RunState& state, const std::string& run);
/// Returns a `resume` with those options and its own, for a warning or a note.
CommandLine recorded_resume(const RunState& state, const std::string& run,
                            CommandLine::Options own);
/// Returns `undo` if an undo has begun and the run is not cancelled, and otherwise `resume`, which
/// also continues a cancel. It has the kept options.
CommandLine continuation(const RunState& state, const std::string& run);

class StateOption {
 public:
  /// Adds nothing.
  StateOption() = default;
  /// Adds the folder to `commands`, those that take the option, whose texts must outlive this.
  StateOption(std::string_view folder, std::vector<std::string_view> commands)
      : context_{.state = std::string(folder), .state_commands = std::move(commands)} {}

  /// Returns a copy that also names `run` in commands that have no run, or @last.
  StateOption for_run(std::string run, Continuation continuation = Continuation::resume) const {
    StateOption option = *this;
    option.context_.run = std::move(run);
    option.context_.continuation = continuation;
    return option;
  }

  void keep_verbose() { context_.is_verbose = true; }

  /// Returns "runbook resume --state FOLDER 7f3a".
  std::string line(const CommandLine& command) const;
  Sentence shown(const Sentence& sentence) const { return shown_sentence(sentence, context_); }
  std::string text(const Sentence& sentence) const;
  /// Returns the error with complete_hint().
  Error completed(Error error) const;
  /// Does the same for each command in a ForeignText.
  std::string put_into(std::string_view text) const { return render_suggestions(text, context_); }

 private:
  SuggestionContext context_;
};

}  // namespace runbook
