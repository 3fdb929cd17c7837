#include "engine/view/step_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "engine/base/duration.h"
#include "engine/base/path.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/view/answered_question.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/transitions.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

/// A loop with more finished items than this is shown as one line.
constexpr std::size_t kItemsShown = 12;

std::string step_remark(const RunState& run, const StepState& step, State state,
                        std::string_view stated) {
  if (state == State::waiting || (state == State::running && !step.waiting_for.empty())) {
    return one_line(step.waiting_for.text()) +
           (step.waiting_until == 0 ? "" : " until " + date_and_time(step.waiting_until));
  }
  const bool failed = state == State::failed || state == State::unknown ||
                      state == State::cancelled || state == State::interrupted;
  if (!failed) {
    return approval_text(run, step);
  }
  std::string text;
  if (!step.value.empty()) {
    const Json error = step.value.parse();
    const std::string message = one_line(string_field(error, "message"), 400);
    const bool is_stated =
        !message.empty() && !step.handled && stated.find(message + "\n") != std::string_view::npos;
    text = is_stated ? string_field(error, "code") : one_line(error_text(error));
  } else if (state == State::interrupted) {
    text = step.started_time == 0
               ? "not started; its skip or mark was withdrawn"
               : "started " + date_and_time(step.started_time) + ", no outcome recorded";
  }
  if (is_tolerated(run, step)) {
    return text + " (tolerated)";
  }
  return step.handled ? text + " (handled by the recipe)" : text;
}

std::string step_line(const RunState& run, const StepState& step, const RunFacts& facts,
                      std::string_view stated) {
  const State state = step_state_now(step, facts.driver != 0);
  const auto suspension = suspension_of(run, step);
  const Timestamp started = suspension ? suspension->since : step.started_time;
  std::string time;
  if (step.finished_time != 0 && step.started_time != 0) {
    time = format_duration(std::chrono::milliseconds(step.finished_time - started));
  } else if (state == State::running || state == State::waiting) {
    time = format_duration(std::chrono::milliseconds(facts.now - started));
  }
  const std::string_view label = is_in_conflict(run, step) ? "conflict" : state_name(state);
  std::string line = fmt::format("  {:<11} {}", label, shown_step(run, step.path));
  if (step.attempts > 1 && step.kind != Kind::gate && !suspension) {
    line += fmt::format("  attempt {}", step.attempts);
  }
  line += time.empty() ? "" : "  " + time;
  const std::string answered = facts.lost_events.empty() ? answered_text(run, step) : "";
  const std::string remark = answered.empty() ? step_remark(run, step, state, stated) : answered;
  return line + (remark.empty() ? "" : "  " + remark) + "\n";
}

/// Number of finished items under each parent, to show large loops as one line.
std::map<std::string, std::size_t> finished_items(const RunState& state) {
  std::map<std::string, std::size_t> counts;
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::item && step.state == State::ok) {
      ++counts[std::string(parent_path(step.path))];
    }
  }
  return counts;
}

/// The outermost item of a large loop that the step is, or runs in, if all of it is done.
const StepState* folded_item(const RunState& state, const StepState& step,
                             const std::map<std::string, std::size_t>& large) {
  const StepState* found = nullptr;
  for (std::string_view path = step.path; !large.empty() && !path.empty();
       path = parent_path(path)) {
    const StepState* item = state.find_step(path);
    if (item != nullptr && item->kind == Kind::item && item->state == State::ok &&
        large.contains(std::string(parent_path(path)))) {
      found = item;
    }
  }
  return found;
}

/// Returns whether the record only remains from the withdrawn skip of a group or loop.
bool is_withdrawn_group(const RunState& state, const StepState& step) {
  return step.attempts == 0 && !has_result_or_failed_mark(step) &&
         state.steps.under(step.path).size() > 1;
}

}  // namespace

std::string step_table(const RunState& state, const RunFacts& facts, std::string_view stated) {
  std::map<std::string, std::size_t> large = finished_items(state);
  std::erase_if(large,
                [&](const auto& entry) { return facts.all_steps || entry.second <= kItemsShown; });
  std::set<std::string> said;
  std::string text;
  for (const StepState& step : state.steps) {
    if (step.is_moved || is_withdrawn_group(state, step)) {
      continue;
    }
    const StepState* item = folded_item(state, step, large);
    if (item == nullptr) {
      text += step_line(state, step, facts, stated);
    } else if (const std::string loop(parent_path(item->path)); said.insert(loop).second) {
      text += fmt::format("  {:<11} {}/*  {} items (--all lists them)\n", "ok",
                          shown_step(state, loop), large[loop]);
    }
  }
  return text;
}

}  // namespace runbook
