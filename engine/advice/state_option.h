#pragma once
// Completes the commands that messages suggest. They are written for the default store and the
// caller's latest run, so they may need --state or a run ID.

#include <string>
#include <string_view>
#include <vector>

#include "engine/advice/suggested_commands.h"

namespace runbook {

class StateOption {
 public:
  /// Adds nothing.
  StateOption() = default;
  /// Adds the folder to `commands`, those that take the option, whose texts must outlive this.
  StateOption(std::string_view folder, std::vector<std::string_view> commands);

  /// Returns a copy that also names `run` in commands that have no run, or @last.
  StateOption for_run(std::string run, Continuation continuation = Continuation::resume) const;
  /// Returns a copy for the errors of a dry run. `run` is empty unless a resume was planned.
  StateOption for_plan(std::string recipe, std::string run) const;

  /// Returns `text` with the option in each command: "runbook resume --state FOLDER 7f3a".
  std::string put_into(std::string_view text) const { return render_suggestions(text, context_); }

 private:
  SuggestionContext context_;
};

}  // namespace runbook
