#include "engine/operator/step_confirmation.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/shown_step.h"
#include "engine/operator/prompts.h"
#include "engine/operator/steering.h"

namespace runbook {
namespace {

/// Returns the steps in which a once call is executing.
std::vector<std::string> steps_in_once_calls(const RunState& state) {
  std::vector<std::string> paths;
  for (const StepState& step : state.steps) {
    const bool is_active = step.state == State::running || step.state == State::waiting;
    const auto is_current = [&](const CallState* call) { return call->attempt == step.attempts; };
    if (is_active && step.session == state.sessions &&
        std::ranges::any_of(state.open_calls_of(step.path), is_current)) {
      paths.push_back(step.path);
    }
  }
  return paths;
}

}  // namespace

StepConfirmation::StepConfirmation(OperatorDialog& dialog, const RunOptions& options)
    : dialog_(dialog), state_(dialog.parts.journal.state()), is_asking_(options.confirm_steps) {
  if (options.confirm_steps) {
    dialog.parts.session.before_attempt = [this](const std::string& step, Kind kind,
                                                 CancelPtr cancel) {
      return before_attempt(step, kind, std::move(cancel));
    };
    dialog.parts.session.before_call = [this](const Scope& scope, std::string description) {
      return before_call(scope.attempt->path, std::move(description), scope.cancel);
    };
  }
}

Task<void> StepConfirmation::before_attempt(std::string step, Kind kind, CancelPtr cancel) {
  if (is_ending(step)) {
    co_return;
  }
  const bool asks_itself = kind == Kind::gate || kind == Kind::ask || kind == Kind::manual;
  if (!is_asking_ || asks_itself || !confirmed_.insert(step).second) {
    co_return;
  }
  const StepState* known = state_.find_step(step);
  Prompt shown = attempt_prompt(step, kind, known);
  if (known != nullptr && is_step_acting(state_, *known)) {
    std::erase_if(shown.choices, [](const Prompt::Choice& choice) {
      return choice.key == static_cast<char>(PromptKey::skip);
    });
  }
  co_await confirm(std::move(shown), false, cancel);
}

Task<void> StepConfirmation::before_call(std::string step, std::string description,
                                         CancelPtr cancel) {
  if (is_wanted(step, true)) {
    Prompt shown = call_prompt(step, description);
    co_await confirm(std::move(shown), true, cancel);
  }
}

/// While the session is quitting, every call waits, even if its step was confirmed as a whole.
bool StepConfirmation::is_wanted(const std::string& step, bool is_call) const {
  return is_asking_ &&
         (!is_call || is_quitting_ || (asks_before_calls_ && !unasked_.contains(step)));
}

/// Asks while the timeouts around the step are suspended.
Task<void> StepConfirmation::confirm(Prompt shown, bool is_call, CancelPtr cancel) {
  const OperatorDialog::Asking asking(dialog_);
  WaitingSteps::Pause pause(*dialog_.parts.session.waiting, shown.step);
  std::exception_ptr thrown;
  try {
    co_await ask(std::move(shown), is_call, std::move(cancel));
  } catch (const std::exception&) {
    thrown = std::current_exception();
  }
  pause.end();
  if (thrown) {
    std::rethrow_exception(thrown);
  }
}

Task<void> StepConfirmation::ask(Prompt shown, bool is_call, CancelPtr cancel) {
  for (;;) {
    co_await dialog_.wait_for_turn(cancel);
    if (cancel->requested()) {
      throw Cancelled(cancel->reason());
    }
    if (!is_wanted(shown.step, is_call)) {
      co_return;  // the operator chose "all" at another step
    }
    const OperatorDialog::Turn turn(dialog_, shown.step, cancel);
    std::optional<std::string> key;
    try {
      key = co_await dialog_.prompt(shown, turn.node());
    } catch (const Cancelled&) {
      if (cancel->requested()) {
        throw;
      }
      if (!is_call) {
        co_return;  // the step was ended from another terminal
      }
      continue;
    }
    if (!key || is_key(key, PromptKey::quit)) {
      co_await quit();
      throw Cancelled(CancelReason::stop);
    }
    if (take(*key, shown.step)) {
      co_return;
    }
  }
}

/// Applies an answer. Returns false if the question must be asked again.
bool StepConfirmation::take(const std::string& key, const std::string& step) {
  if (is_key(key, PromptKey::skip)) {
    Instruction said = dialog_.instruction(Instruction::Kind::skip, step);
    said.reason = "skipped at the terminal (--step)";
    return dialog_.try_take(said);
  }
  if (is_key(key, PromptKey::this_step)) {
    unasked_.insert(step);
  } else if (is_key(key, PromptKey::only_steps)) {
    asks_before_calls_ = false;
  } else if (is_key(key, PromptKey::all)) {
    is_asking_ = false;
  }
  return is_key(key, PromptKey::yes) || is_key(key, PromptKey::this_step) ||
         is_key(key, PromptKey::only_steps) || is_key(key, PromptKey::all);
}

/// Stops the session after the once calls of concurrent steps have ended, because interrupting
/// them would leave unknown outcomes. REQUIRES: the caller has the turn, so no other call begins.
Task<void> StepConfirmation::quit() {
  constexpr std::chrono::milliseconds kPollInterval{50};
  is_quitting_ = true;
  if (std::vector<std::string> busy = steps_in_once_calls(state_); !busy.empty()) {
    for (std::string& step : busy) {
      step = shown_step(state_, step);
    }
    dialog_.reporter.notice(
        fmt::format("stopping when the calls in {} have finished; press Ctrl-C to interrupt them",
                    fmt::join(busy, ", ")));
  }
  while (!steps_in_once_calls(state_).empty()) {
    co_await dialog_.parts.loop.sleep(kPollInterval, dialog_.parts.session.root.cancel);
  }
  dialog_.stop({.phase = RunPhase::interrupted, .exit = 130, .error = std::nullopt},
               StopLevel::interrupt);
}

}  // namespace runbook
