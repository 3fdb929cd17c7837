#include "engine/operator/target_confirmation.h"

#include <fmt/format.h>

#include <exception>
#include <utility>

namespace runbook {

TargetConfirmation::TargetConfirmation(OperatorDialog& dialog, lua::Globals& globals)
    : dialog_(dialog) {
  if (dialog.parts.host.answers == nullptr) {
    globals.hooks.report_setting = [this](const Scope& scope, const lua::IgnoredSetting& setting) {
      return report(scope, setting);
    };
  }
}

Task<void> TargetConfirmation::confirm_variables(std::vector<ContextDifference> differences) {
  std::vector<std::string> changes;
  for (const ContextDifference& difference : differences) {
    if (difference.kind == ContextDifference::Kind::variable && !difference.is_unknown) {
      changes.push_back(difference.sentence());
    }
  }
  const Session& session = dialog_.parts.session;
  if (changes.empty() || session.state().steps.empty() || !dialog_.reporter.observer.can_ask()) {
    co_return;
  }
  const Error refusal(Code::target_unconfirmed, fmt::format("{}", fmt::join(changes, "; ")),
                      "restore the earlier value, then repeat the command");
  const std::vector<std::string> lines{
      "The rest of the run may act on a different system than its earlier steps. Continue?"};
  co_await ask(session.root, refusal, lines);
}

Task<void> TargetConfirmation::report(const Scope& scope, lua::IgnoredSetting setting) {
  if (reported_.contains(setting.message)) {
    co_return;
  }
  Session& session = dialog_.parts.session;
  if (!setting.needs_confirmation || !dialog_.reporter.observer.can_ask()) {
    co_await session.journal.durable();  // earlier events are printed first
    if (reported_.insert(setting.message).second) {
      session.warn(fmt::format("warning: {}; {}", setting.message, setting.hint));
    }
    co_return;
  }
  const Error refusal(Code::target_unconfirmed, setting.message,
                      setting.hint + ", then runbook resume");
  const std::vector<std::string> lines{setting.message + ". Continue?",
                                       fmt::format("  To avoid this question, {}.", setting.hint)};
  WaitingSteps::Pause timeouts(*session.waiting, scope.attempt->path);
  try {
    co_await ask(scope, refusal, lines);
  } catch (const std::exception&) {
    timeouts.end();
    throw;
  }
  timeouts.end();
}

Task<void> TargetConfirmation::ask(const Scope& scope, Error refusal,
                                   std::vector<std::string> lines) {
  const OperatorDialog::Asking asking(dialog_);
  co_await dialog_.wait_for_turn(scope.cancel);
  if (!refusal_ && !reported_.contains(refusal.message)) {  // a concurrent step may have asked
    const OperatorDialog::Turn turn(dialog_, "", scope.cancel);
    Prompt prompt;
    prompt.lines = std::move(lines);
    prompt.choices = {{'y', "[y]es", "continue anyway"}, {'n', "[n]o", "stop before acting on it"}};
    const std::optional<std::string> key = co_await dialog_.prompt(prompt, turn.node());
    if (key == "y") {
      reported_.insert(refusal.message);
    } else {
      refusal_ = std::move(refusal);
    }
  }
  if (refusal_) {
    throw SessionStop(RunPhase::interrupted, *refusal_);
  }
}

}  // namespace runbook
