#pragma once
// Questions at the terminal before a session.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_observer.h"

namespace runbook {

/// Lists the choices, and reads one as a session does. Returns its key; `leave` at the end of the
/// input.
PromptKey ask_choice(Context& context, std::vector<Prompt::Choice> choices);

/// Asks a terminal, if there is one, and prints nothing else.
class QuestionObserver final : public RunObserver {
 public:
  explicit QuestionObserver(Context& context);

  bool can_ask() const override { return view_->can_ask(); }
  Task<std::optional<std::string>> ask(Loop& loop, Prompt prompt, CancelPtr cancel) override;

 private:
  std::unique_ptr<RunObserver> view_;
};

}  // namespace runbook
