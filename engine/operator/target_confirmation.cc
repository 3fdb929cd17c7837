#include "engine/operator/target_confirmation.h"

#include <fmt/format.h>

#include <exception>
#include <sstream>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/resume/changed_variables.h"

namespace runbook {

TargetConfirmation::TargetConfirmation(OperatorDialog& dialog, lua::Globals& globals)
    : dialog_(dialog) {
  dialog.parts.session.confirm = [this](const Scope& scope, SessionStop refusal,
                                        std::vector<std::string> lines) {
    return ask(scope, std::move(refusal), std::move(lines));
  };
  if (dialog.parts.host.answers == nullptr) {
    globals.hooks.report_setting = [this](const Scope& scope, const lua::IgnoredSetting& setting) {
      return report(scope, setting);
    };
  }
}

Task<void> TargetConfirmation::confirm_variables(std::vector<ContextDifference> differences,
                                                 const RunOptions& options) {
  const ResumeFinding finding =
      co_await check_variables(dialog_.parts, options, std::move(differences));
  if (!finding.stop) {
    co_return;
  }
  std::vector<std::string> lines;
  std::istringstream question(finding.question);
  for (std::string line; std::getline(question, line);) {
    lines.push_back(line);
  }
  const SessionStop stop(RunPhase::interrupted, *finding.stop);
  co_await ask(dialog_.parts.session.root, stop, lines);
}

Task<void> TargetConfirmation::report(const Scope& scope, lua::IgnoredSetting setting) {
  if (reported_.contains(setting.message)) {
    co_return;
  }
  Session& session = dialog_.parts.session;
  if (session.dry_run != nullptr) {
    co_await session.journal.durable();  // earlier events are printed first
    if (reported_.insert(setting.message).second) {
      session.warn("unfollowed_setting", ForeignText{setting.message + "; " + setting.hint});
    }
    co_return;
  }
  const Error refusal =
      advised_error(Code::target_unconfirmed, setting.message,
                    format_advice("{}, then {}", ForeignText{setting.hint}, CommandLine{"resume"}));
  const std::vector<std::string> lines{setting.message + ". Continue?",
                                       fmt::format("  To avoid this question, {}.", setting.hint)};
  const SessionStop stop(RunPhase::interrupted, refusal);
  co_await ask(scope, stop, lines);
}

Task<void> TargetConfirmation::ask(const Scope& scope, SessionStop refusal,
                                   std::vector<std::string> lines) {
  if (!dialog_.reporter.observer.can_ask()) {
    throw SessionStop(refusal);
  }
  WaitingSteps::Pause timeouts(*dialog_.parts.session.waiting, scope.attempt->path);
  try {
    co_await prompt_once(scope, std::move(refusal), std::move(lines));
  } catch (const std::exception&) {
    timeouts.end();
    throw;
  }
  timeouts.end();
}

Task<void> TargetConfirmation::prompt_once(const Scope& scope, SessionStop refusal,
                                           std::vector<std::string> lines) {
  const OperatorDialog::Asking asking(dialog_);
  co_await dialog_.wait_for_turn(scope.cancel);
  if (!refusal_ &&
      !reported_.contains(refusal.error.message)) {  // a concurrent step may have asked
    const OperatorDialog::Turn turn(dialog_, "", scope.cancel);
    Prompt prompt;
    prompt.lines = std::move(lines);
    prompt.choices = {choice_of(PromptKey::yes, "continues"),
                      choice_of(PromptKey::no, "stops, and prints the other choices")};
    const std::optional<std::string> key = co_await dialog_.prompt(prompt, turn.node());
    if (is_key(key, PromptKey::yes)) {
      reported_.insert(refusal.error.message);
    } else {
      refusal_ = std::move(refusal);
    }
  }
  if (refusal_) {
    throw SessionStop(*refusal_);
  }
}

}  // namespace runbook
