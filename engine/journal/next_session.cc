#include "engine/journal/next_session.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <utility>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/failures.h"
#include "engine/journal/next_action.h"
#include "engine/journal/open_call.h"
#include "engine/journal/side_effects.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

constexpr std::size_t kListedCalls = 5;

bool has_work_left(const RunState& state, const StepState& step) {
  return !has_result(step.state) && !step.is_moved && !is_under(step.path, "on_fail") &&
         !is_kept_on_resume(state, step.path);
}

std::string recorded_progress(const CallState& call) {
  return one_line(string_field(call.error.at("detail"), "progress"), 600);
}

std::string partly_done_text(const CallState& call, bool runs_again) {
  const std::string command = fmt::format("{} in {}", call_command(call), call.step);
  if (call.is_abandoned) {
    return command + " was interrupted, and may have taken effect";
  }
  if (const std::string finished = finished_commands(call.error); !finished.empty()) {
    return fmt::format("{} failed after it had run {}", command, finished);
  }
  std::string progress = recorded_progress(call);
  if (progress.empty()) {
    progress = "any changes that it has already made remain";
  }
  if (runs_again) {
    return fmt::format("a resume runs {} again from its start; {}", command, progress);
  }
  return fmt::format("{} did not finish; {}", command, progress);
}

std::vector<std::string> partly_done_texts(const RunState& state,
                                           const std::vector<const CallState*>& calls,
                                           bool runs_again) {
  std::vector<std::string> texts;
  const std::size_t count = calls.size();
  for (std::size_t i = 0; i < std::min(count, kListedCalls); ++i) {
    texts.push_back(
        partly_done_text(*calls[i], runs_again && !is_partly_done_script(state, *calls[i])));
  }
  if (count > kListedCalls) {
    texts.push_back(fmt::format("{} steps in total have such a call", count));
  }
  return texts;
}

}  // namespace

std::vector<std::string> NextSession::nested_names(Timestamp now) const {
  std::vector<std::string> names;
  std::set<std::string_view> loops;
  for (const StepState* step : nested) {
    const std::string age = format_duration(
        std::chrono::milliseconds(std::max<Timestamp>(now - step->finished_time, 0)));
    if (step->kind != Kind::item) {
      names.push_back(fmt::format("{} ({} ago)", step->path, age));
    } else if (const std::string_view loop = parent_path(step->path); loops.insert(loop).second) {
      names.push_back(fmt::format("the finished items of {} ({} ago)", loop, age));
    }
  }
  return names;
}

std::string NextSession::innermost(std::string path) const {
  for (const StepState* step : unfinished) {
    if (is_under(step->path, path)) {
      path = step->path;
    }
  }
  return path;
}

NextSession next_session(const RunState& state) {
  NextSession next;
  if (state.finished || state.cancel || undo_has_begun(state)) {
    return next;
  }
  std::vector<const CallState*> partly_done;
  for (const StepState& step : state.steps) {
    if (has_work_left(state, step)) {
      next.unfinished.push_back(&step);
      if (const CallState* call = partly_done_call(state, step)) {
        partly_done.push_back(call);
      }
    } else if (!step.is_moved && !is_under(step.path, "on_fail")) {
      next.kept.push_back(&step);
      const StepState* outer = next.unfinished.empty() ? nullptr : enclosing_step(state, step);
      if (step.state == State::ok && outer != nullptr && has_work_left(state, *outer)) {
        next.nested.push_back(&step);
      }
    }
  }
  next.notes = partly_done_texts(state, partly_done, true);
  for (std::size_t i = 0; i < std::min(partly_done.size(), kListedCalls); ++i) {
    if (partly_done[i]->is_abandoned || !recorded_progress(*partly_done[i]).empty()) {
      next.definite_notes.push_back(next.notes[i]);
    }
  }
  for (const Rollback& rollback : open_rollbacks(state)) {
    next.notes.push_back(rollback.text());
    next.definite_notes.push_back(rollback.text());
  }
  return next;
}

bool is_kept_on_resume(const RunState& state, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && step->state != State::pending &&
        (has_recorded_end(state, *step) || is_closed(state, path))) {
      return true;
    }
  }
  return false;
}

const StepState* enclosing_step(const RunState& state, const StepState& step) {
  for (std::string_view path = parent_path(step.path); !path.empty(); path = parent_path(path)) {
    if (const StepState* outer = state.find_step(path)) {
      return outer;
    }
  }
  return nullptr;
}

const CallState* partly_done_call(const RunState& state, const StepState& step) {
  const std::vector<const CallState*> calls = state.calls_of(step);
  return !calls.empty() && may_be_partly_done(*calls.back()) ? calls.back() : nullptr;
}

std::vector<std::string> abandoned_work(const RunState& state) {
  if (state.phase != RunPhase::cancelled) {
    return {};
  }
  std::vector<const CallState*> calls;
  for (const StepState& step : state.steps) {
    if (step.state == State::ok || is_under(step.path, "on_fail")) {
      continue;
    }
    for (const SideEffect& effect : once_effects(state, step)) {
      if (effect.source == EffectSource::failed_command ||
          effect.source == EffectSource::abandoned_call) {
        calls.push_back(effect.call);
      }
    }
  }
  return partly_done_texts(state, calls, false);
}

std::string finished_call_names(const std::vector<const CallState*>& calls) {
  std::vector<std::string> names;
  for (const CallState* call : calls) {
    if (call->end == CallState::End::ok) {
      names.push_back(call_command(*call));
    }
  }
  return listed_calls(names);
}

bool has_unfinished_call(const StepState& step) {
  return step.state == State::unknown && !step.value.empty() &&
         Error::from_json(step.value.parse()).detail.contains("unfinished");
}

}  // namespace runbook
