#include "engine/operator/step_confirmation.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/rewind.h"
#include "engine/journal/step_titles.h"
#include "engine/operator/prompts.h"

namespace runbook {
namespace {

/// Returns whether nothing of the step is left to be done by this session. What failed was handled,
/// or is by whatever begins next.
bool is_over(const RunState& state, const StepState& step) {
  const bool failed = step.state == State::failed || step.state == State::cancelled;
  return has_result(step.state) || is_tolerated(state, step) ||
         (failed && (step.handled || step.marked || step.session == state.sessions));
}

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
    : dialog_(dialog),
      state_(dialog.parts.journal.state()),
      until_(options.until),
      reruns_(options.rerun),
      is_asking_(options.confirm_steps) {
  if (options.confirm_steps || !options.until.empty()) {
    dialog.parts.session.before_attempt = [this](const std::string& step, Kind kind,
                                                 CancelPtr cancel) {
      return before_attempt(step, kind, std::move(cancel));
    };
  }
  if (!options.until.empty()) {
    dialog.parts.session.on_reached = [this](const std::string& path) {
      if (is_under(until_, path)) {
        reached_.insert(path);
      }
    };
  }
  if (options.confirm_steps) {
    dialog.parts.session.before_call = [this](const Scope& scope, std::string description) {
      return before_call(scope.attempt->path, std::move(description), scope.cancel);
    };
  }
}

/// Returns whether `step` must not begin, because of --until. What has begun in this session may be
/// tried again.
bool StepConfirmation::is_past_until(const std::string& step) const {
  const StepState* known = state_.find_step(step);
  const bool is_tried_again =
      known != nullptr && known->attempts > 0 && known->session == state_.sessions;
  if (until_.empty() || is_under(step, until_) || is_tried_again) {
    return false;
  }
  // The top level is sequential, so the recipe cannot return to a step or group that it has left.
  const std::string outer = until_.substr(0, until_.find('/'));
  if (reached_.contains(outer) && !is_under(step, outer)) {
    return true;
  }
  const bool is_rerun = std::ranges::any_of(reruns_, [&step](const std::string& rerun) {
    return is_under(step, rerun) || is_under(rerun, step);
  });
  return (has_arrived() || !is_rerun) && has_until_ended();
}

/// Returns whether the recipe has reached --until in this session, or has passed a step around it.
bool StepConfirmation::has_arrived() const {
  return reached_.contains(until_) || has_passed_outer_step();
}

bool StepConfirmation::has_passed_outer_step() const {
  return std::ranges::any_of(reached_, [this](const std::string& path) {
    const StepState* step = state_.find_step(path);
    return path != until_ && step != nullptr && step->attempts > 0 && is_over(state_, *step);
  });
}

/// Before the recipe reaches the step of --until, only steps that have run count, because a skip in
/// advance says nothing about earlier steps. Afterwards, only this session's steps can be
/// unfinished.
bool StepConfirmation::has_until_ended() const {
  const StepState* last = state_.find_step(until_);
  if (last != nullptr && last->attempts > 0) {
    return is_over(state_, *last) || has_passed_outer_step();
  }
  const bool is_there = has_arrived();
  bool has_steps = false;
  for (const StepState& step : state_.steps) {
    if (!is_under(step.path, until_)) {
      continue;
    }
    const bool has_run = step.attempts > 0;
    if (has_run && !is_over(state_, step) && (!is_there || step.session == state_.sessions)) {
      return false;
    }
    has_steps |= has_run || is_there;
  }
  return has_steps;
}

Task<void> StepConfirmation::before_attempt(std::string step, Kind kind, CancelPtr cancel) {
  if (is_ending(step)) {
    co_return;
  }
  if (is_past_until(step)) {
    is_until_reached_ = true;
    Latch never(dialog_.parts.loop);
    co_await never.wait(cancel);
  }
  const bool asks_itself = kind == Kind::gate || kind == Kind::ask || kind == Kind::manual;
  if (!is_asking_ || asks_itself || !confirmed_.insert(step).second) {
    co_return;
  }
  const StepState* known = state_.find_step(step);
  std::string title = step;  // the view has the titles of known steps
  if (known == nullptr) {
    title = kind == Kind::item
                ? join_path(shown_step(state_, parent_path(step)), last_segment(step))
                : shown_step(state_, step);
  }
  Prompt shown = attempt_prompt(title, kind, known);
  shown.step = step;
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
    if (!key || key == "q") {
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
  if (key == "s") {
    Instruction said = dialog_.instruction(Instruction::Kind::skip, step);
    said.reason = "skipped at the terminal (--step)";
    return dialog_.try_take(said);
  }
  if (key == "t") {
    unasked_.insert(step);
  } else if (key == "o") {
    asks_before_calls_ = false;
  } else if (key == "!") {
    is_asking_ = false;
  }
  return key == "y" || key == "t" || key == "o" || key == "!";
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

std::optional<Error> StepConfirmation::missed_until() const {
  const auto has_run = [this](const StepState& step) {
    return is_under(step.path, until_) && step.state != State::pending && step.attempts > 0;
  };
  if (until_.empty() || reached_.contains(until_) || std::ranges::any_of(state_.steps, has_run)) {
    return std::nullopt;
  }
  std::string outcome = "continued to the end of the recipe";
  if (is_until_reached_) {
    outcome = fmt::format("stopped after {}", until_.substr(0, until_.find('/')));
  }
  const std::string near = state_.find_step(until_) == nullptr ? near_step(state_, until_) : "";
  return Error(Code::step_not_found, fmt::format("--until {}: the run has no such step, so it {}{}",
                                                 until_, outcome, near));
}

}  // namespace runbook
