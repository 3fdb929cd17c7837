#pragma once
// Asks a terminal about a stop that precedes a session. It shows the keys of the stop's Decision
// while it holds the run's lock, and continues with the command of the chosen answer.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "engine/cli/shared/command.h"
#include "engine/journal/run_observer.h"
#include "engine/resume/finding.h"
#include "engine/session/run_options.h"
#include "engine/store/store.h"

namespace runbook {

/// Reports what `check` finds for `options.run`. Returns true if the operator has chosen an answer,
/// which `options` then have. Throws the finding's stop if that remains unanswered.
bool resolve_finding(Context& context, RunOptions& options,
                     const std::function<ResumeFinding()>& check);

/// Receives a function that tells whether a question replaces the session's report.
using SessionStarter = std::function<RunReport(const std::function<bool(const RunReport&)>&)>;
/// Starts sessions until one is not rejected, or its rejection remains unanswered.
RunReport answer_rejections(Context& context, Store& store, RunOptions& options,
                            const SessionStarter& start);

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
