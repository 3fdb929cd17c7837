#include "engine/operator/until_limit.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/rewind.h"
#include "engine/step/moves/work_question.h"

namespace runbook {
namespace {

/// Returns whether this session has nothing left to do for the step. A failure was handled, or will
/// be by the next step that starts.
bool is_over(const RunState& state, const StepState& step) {
  const bool failed = step.state == State::failed || step.state == State::cancelled;
  return has_result(step.state) || is_tolerated(state, step) ||
         (failed && (step.handled || step.marked || step.session == state.sessions));
}

std::string top_level_part(const std::string& path) {
  return path.substr(0, path.find('/'));
}

}  // namespace

UntilLimit::UntilLimit(Session& session, const RunOptions& options)
    : session_(session), state_(session.state()), options_(options), reruns_(options.rerun) {
  if (options.until.empty() || options.until == kWholeRecipe || options.purpose != Purpose::run) {
    return;
  }
  until_ = options.until;
  session.on_reached = [this](const std::string& path) { note_reached(path); };
  session.is_held = [this](const std::string& path) {
    const bool is_held = holds(path);
    if (is_held && first_held_.empty()) {
      first_held_ = path;
    }
    return is_held;
  };
  session.on_renamed = [this](const std::string& from, const std::string& to) {
    // A step that has moved into a group of its own name leaves that name in the recipe.
    if (is_under(until_, from) && !is_under(until_, to) && !names_step(outline(), until_)) {
      follow(to + until_.substr(from.size()));
    }
  };
}

const RecipeOutline& UntilLimit::outline() {
  if (!outline_) {
    outline_ = options_.outline ? options_.outline() : RecipeOutline();
  }
  return *outline_;
}

void UntilLimit::note_reached(const std::string& path) {
  last_reached_ = path;
  if (std::exchange(known_edits_, state_.edits.size()) != state_.edits.size() && !has_arrived()) {
    find_after_edit();
  }
  if (is_under(until_, path)) {
    reached_.insert(path);
    had_ended_.reset();
  }
}

/// A step that has not started has no record to rename, so its renamed_from is read in advance.
void UntilLimit::find_after_edit() {
  if (names_step(outline(), until_)) {
    return;
  }
  const ExpectedRequests expected(session_.look_ahead, {until_});
  if (expected.find(until_) != nullptr) {
    return;
  }
  if (expected.renamed_position(until_)) {
    follow(expected.renamed(until_));
    return;
  }
  is_gone_ = !options_.allow_unknown_step && !may_have_step(outline(), until_);
  if (is_gone_) {
    apply_clear_renames(session_, last_reached_);
  }
}

void UntilLimit::follow(const std::string& path) {
  until_ = path;
  is_gone_ = false;
  had_ended_.reset();
  expected_.reset();
  reached_.clear();
  for (std::string_view part = until_; !part.empty(); part = parent_path(part)) {
    if (part == last_reached_ || session_.view.has_requested(state_, part) ||
        session_.view.scopes.contains(part)) {
      reached_.emplace(part);
    }
  }
  session_.journal.append(renamed_until_event(state_, until_));
}

/// A step that has begun in this session may be tried again.
bool UntilLimit::holds(const std::string& step) {
  const StepState* known = state_.find_step(step);
  const bool is_tried_again =
      known != nullptr && known->attempts > 0 && known->session == state_.sessions;
  if (is_ending(step) || is_under(step, until_) || is_tried_again) {
    return false;
  }
  if (is_gone_ || is_left_out_ || is_past(step)) {
    return true;
  }
  is_left_out_ = is_left_out_before(step);
  return is_left_out_;
}

bool UntilLimit::is_past(const std::string& step) {
  // The top level is sequential, so the recipe cannot return to a step or group that it has left.
  const std::string outer = top_level_part(until_);
  if (reached_.contains(outer) && !is_under(step, outer)) {
    return true;
  }
  if (has_arrived()) {
    return has_ended();
  }
  if (!had_ended_) {
    had_ended_ = has_ended();
  }
  return *had_ended_ && std::ranges::none_of(reruns_, [&step](const std::string& rerun) {
    return is_under(step, rerun) || is_under(rerun, step);
  });
}

/// Returns whether the source has `step` after the step of --until, which was not reached. A Lua
/// loop can still return to that place, which an evaluation shows.
bool UntilLimit::is_left_out_before(const std::string& step) {
  if (reached_.contains(until_) || !is_placed_after(outline(), step, until_)) {
    return false;
  }
  const auto is_still_ahead = [&] {
    const auto own = expected_->nearest_position(step);
    const auto limit = expected_->position(until_);
    return own && limit && *own < *limit;
  };
  if (!expected_ || !is_still_ahead()) {
    expected_.emplace(session_.look_ahead, std::set<std::string>{until_, step});
  }
  return !is_still_ahead();
}

/// Returns whether the recipe has reached --until in this session, or has passed a step around it.
bool UntilLimit::has_arrived() const {
  return reached_.contains(until_) || has_passed_outer_step();
}

bool UntilLimit::has_passed_outer_step() const {
  return std::ranges::any_of(reached_, [this](const std::string& path) {
    const StepState* step = state_.find_step(path);
    return path != until_ && step != nullptr && step->attempts > 0 && is_over(state_, *step);
  });
}

/// Before the recipe reaches the step of --until, only steps that have run count, because a skip in
/// advance says nothing about earlier steps. Afterwards, only this session's steps can be
/// unfinished.
bool UntilLimit::has_ended() const {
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

std::optional<Error> UntilLimit::missed() const {
  if (is_gone_ && is_reached()) {
    return Error(
        Code::step_not_found,
        fmt::format("--until {}: the recipe no longer has this step, so nothing was started",
                    until_),
        "resume with --until and another step. If the recipe does have this one, add "
        "--allow-unknown-step",
        Json{{kUntilGone, true}});
  }
  const auto has_run = [this](const StepState& step) {
    return is_under(step.path, until_) && step.state != State::pending && step.attempts > 0;
  };
  if (until_.empty() || reached_.contains(until_) || std::ranges::any_of(state_.steps, has_run)) {
    return std::nullopt;
  }
  std::string outcome = "continued to the end of the recipe";
  if (is_reached()) {
    outcome =
        is_left_out_ ? "stopped before " + first_held_ : "stopped after " + top_level_part(until_);
  }
  const std::string near = state_.find_step(until_) == nullptr ? near_step(state_, until_) : "";
  return Error(
      Code::step_not_found,
      fmt::format("--until {}: the run has no such step, so it {}{}", until_, outcome, near), {},
      Json{{kUntilPassed, true}});
}

}  // namespace runbook
