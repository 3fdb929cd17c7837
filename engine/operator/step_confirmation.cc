#include "engine/operator/step_confirmation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/rewind.h"
#include "engine/operator/prompts.h"

namespace runbook {
namespace {

/// Returns whether nothing of the step is left to be done by this session. What failed was handled,
/// or is by whatever begins next.
bool is_over(const RunState& state, const StepState& step) {
  const bool failed = step.state == State::failed || step.state == State::cancelled;
  return has_result(step.state) ||
         (failed && (step.handled || step.marked || step.session == state.sessions));
}

}  // namespace

StepConfirmation::StepConfirmation(OperatorDialog& dialog, const RunOptions& options)
    : dialog_(dialog),
      state_(dialog.parts.journal.state()),
      until_(options.until),
      is_asking_(options.confirm_steps) {
  if (options.confirm_steps || !options.until.empty()) {
    dialog.parts.session.before_attempt = [this](const std::string& step, Kind kind,
                                                 CancelPtr cancel) {
      return before_attempt(step, kind, std::move(cancel));
    };
  }
}

/// Returns whether --until has ended, the step itself or all that has begun under the prefix, and
/// `step` lies elsewhere. What has begun in this session may be tried again.
bool StepConfirmation::is_past_until(const std::string& step) const {
  const StepState* known = state_.find_step(step);
  const bool is_tried_again =
      known != nullptr && known->attempts > 0 && known->session == state_.sessions;
  if (until_.empty() || is_under(step, until_) || is_tried_again) {
    return false;
  }
  if (const StepState* last = state_.find_step(until_)) {
    return is_over(state_, *last);
  }
  bool has_begun = false;
  for (const StepState& other : state_.steps) {
    if (is_under(other.path, until_)) {
      has_begun = true;
      if (!is_over(state_, other)) {
        return false;
      }
    }
  }
  return has_begun || has_left_outer_step(step);
}

/// Returns whether this session has entered the top-level step or group of --until and `step` is
/// outside it. The top level is sequential, so the step of --until can no longer be reached.
bool StepConfirmation::has_left_outer_step(const std::string& step) const {
  const std::string_view outer = std::string_view(until_).substr(0, until_.find('/'));
  return !is_under(step, outer) && std::ranges::any_of(state_.steps, [&](const StepState& other) {
    return is_under(other.path, outer) && other.attempts > 0 && other.session == state_.sessions;
  });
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
  const OperatorDialog::Asking asking(dialog_);
  co_await dialog_.wait_for_turn(cancel);
  try {
    co_await confirm(step, kind, cancel);
  } catch (const Cancelled&) {
    if (cancel->requested()) {
      throw;  // else somebody ended the step by hand
    }
  }
}

Task<void> StepConfirmation::confirm(std::string step, Kind kind, CancelPtr cancel) {
  while (is_asking_) {  // "all" may be said at another step meanwhile
    const OperatorDialog::Turn turn(dialog_, step, cancel);
    Prompt shown = attempt_prompt(step, kind, state_.find_step(step));
    const std::optional<std::string> key = co_await dialog_.prompt(std::move(shown), turn.node());
    if (key == "y") {
      co_return;
    }
    if (key == "a") {
      is_asking_ = false;
    } else if (key == "s") {
      Instruction said = dialog_.instruction(Instruction::Kind::skip, step);
      said.reason = "skipped at the terminal (--step)";
      if (dialog_.try_take(said)) {
        co_return;
      }
    } else {
      dialog_.stop({.phase = RunPhase::interrupted, .exit = 130, .error = std::nullopt},
                   StopLevel::interrupt);
      throw Cancelled(CancelReason::stop);
    }
  }
}

std::optional<Error> StepConfirmation::missed_until() const {
  const auto is_reached = [this](const StepState& step) {
    return is_under(step.path, until_) && step.state != State::pending;
  };
  if (until_.empty() || std::ranges::any_of(state_.steps, is_reached)) {
    return std::nullopt;
  }
  std::string outcome = "continued to the end of the recipe";
  if (is_until_reached_) {
    outcome = fmt::format("stopped after {}", until_.substr(0, until_.find('/')));
  }
  return Error(Code::step_not_found, fmt::format("--until {}: the run has no such step, so it {}{}",
                                                 until_, outcome, near_step(state_, until_)));
}

}  // namespace runbook
