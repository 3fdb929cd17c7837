#include "engine/operator/target_confirmation.h"

#include <fmt/format.h>

#include <exception>
#include <functional>
#include <utility>
#include <variant>

#include "engine/base/advice_text.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

/// Returns the differences between the run's first session and its latest one.
Task<std::vector<ContextDifference>> earlier_differences(EngineParts& parts) {
  const RunState& state = parts.journal.state();
  std::optional<event::SessionStarted> first;
  std::function<void(Store&)> read = [&first, run = parts.run_id,
                                      start = state.starts.front()](Store& store) {
    store.read_events(run, start - 1, [&](StoredEvent& stored) {
      if (stored.sequence == start) {
        first = std::get<event::SessionStarted>(decode(std::move(stored)).payload);
      }
    });
  };
  co_await parts.journal.on_store(std::move(read));
  const auto original = first ? recorded_context(*first, state.created) : std::nullopt;
  const auto latest = recorded_context(state);
  if (!original || !latest) {
    co_return std::vector<ContextDifference>();
  }
  co_return context_differences(*original, *latest);
}

bool is_changed_variable(const ContextDifference& difference) {
  return difference.kind == ContextDifference::Kind::variable && !difference.is_unknown;
}

}  // namespace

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

std::vector<ContextDifference> TargetConfirmation::changed_variables(
    std::vector<ContextDifference> differences, const RunOptions& options) const {
  const Session& session = dialog_.parts.session;
  std::erase_if(differences, [&](const ContextDifference& difference) {
    return !is_changed_variable(difference) ||
           changes_allowed(session.state(), options).contains(difference.name);
  });
  if (session.state().steps.empty() || session.state().starts.empty() ||
      session.dry_run != nullptr) {
    return {};
  }
  return differences;
}

Task<void> TargetConfirmation::confirm_variables(std::vector<ContextDifference> differences,
                                                 const RunOptions& options) {
  const Session& session = dialog_.parts.session;
  differences = changed_variables(std::move(differences), options);
  if (differences.empty()) {
    co_return;
  }
  // The previous session may be the one that had the wrong value.
  const std::vector<ContextDifference> earlier = co_await earlier_differences(dialog_.parts);
  std::vector<std::string> changes;
  RunOptions accepting = options;
  std::vector<std::string> lines;
  for (const ContextDifference& difference : differences) {
    accepting.may_change.push_back(difference.name);
    changes.push_back(sentence_text(difference.sentence()));
    for (const ContextDifference& first : earlier) {
      if (is_changed_variable(first) && first.name == difference.name) {
        lines.push_back(fmt::format("When the run started, {} was {}.", first.name, first.before));
        changes.back() += fmt::format(" (when the run started: {})", first.before);
      }
    }
  }
  const bool has_finished_step =
      std::ranges::count(session.state().steps, State::ok, &StepState::state) > 0;
  const Error refusal = answered_error(
      Code::target_unconfirmed, fmt::format("{}", fmt::join(changes, "; ")),
      {{fmt::format(
           "set the value {}, then repeat the command",
           has_finished_step ? "that the finished steps used" : "with which the run started")},
       {"to continue with the new value", {repeated_command(accepting, dialog_.parts.run_id)}}});
  lines.emplace_back(
      "The rest of the run may act on a different system than its earlier steps. Continue?");
  const SessionStop stop(RunPhase::interrupted, refusal);
  co_await ask(session.root, stop, lines);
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
    prompt.choices = {choice_of(PromptKey::yes, "does that now"),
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
