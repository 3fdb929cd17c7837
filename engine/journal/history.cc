#include "engine/journal/history.h"

#include <algorithm>
#include <unordered_set>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/failures.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/value_key.h"

namespace runbook {
namespace {

bool is_above(std::string_view path, std::string_view target) {
  return path != target && is_under(target, path);
}

void forget_step(StepState& step) {
  step.state = State::pending;
  step.value = {};
  step.marked = false;
  step.finished = 0;
  step.finished_time = 0;
  step.waiting_until = 0;
  step.waiting_for = {};
}

void forget_calls(RunState& state, const StepState& step) {
  for (const std::uint32_t index : step.calls) {
    CallState& call = state.calls[index];
    if (!std::exchange(call.forgotten, true) || call.forgotten_at == 0) {
      call.forgotten_at = state.last + 1;
    }
  }
}

/// A step that is kept inside a forgotten one keeps its records.
bool is_in_forgotten_scope(const RunState& state,
                           const std::unordered_set<std::string_view>& forgotten,
                           std::string_view scope) {
  for (; !scope.empty(); scope = parent_path(scope)) {
    if (forgotten.contains(scope)) {
      return true;
    }
    if (const StepState* step = state.find_step(scope);
        step != nullptr && !has_operator_decision(*step)) {
      return false;
    }
  }
  return false;
}

void rename_failures(RunState::Failures& failures, std::string_view from, const std::string& to) {
  const auto failure = failures.find(from);
  if (failure != failures.end()) {
    failures[to] = std::exchange(failure->second, {});
    failures.erase(failure);
  }
}

/// Who has the name of a former step from now on is a new step.
void leave_name(StepState& former) {
  former.calls.clear();
  forget_step(former);
  former.first_started = 0;
  former.first_started_time = 0;
  former.is_moved = true;
}

/// It never began, or another step has its history, and no person's word about it counts.
bool is_blank(const StepState& step) {
  return step.first_started == 0 && step.calls.empty() && !has_result(step.state) &&
         step.state != State::failed;
}

/// A blank step becomes its former self. Each keeps its path and its place.
void fill_step(StepState& blank, StepState& former) {
  StepState begun = former;
  begun.path = blank.path;
  begun.index = blank.index;
  begun.attempts = std::max(blank.attempts, former.attempts);  // no two have one log
  blank = std::move(begun);
  leave_name(former);
}

/// The step goes on under another path, with all that it has. REQUIRES: what has that is blank.
void move_step(RunState& state, StepState& step, std::string path) {
  rename_failures(state.fresh_failures, step.path, path);
  rename_failures(state.handled_failures, step.path, path);
  for (const std::uint32_t index : step.calls) {
    state.calls[index].step = path;
  }
  if (step.kind == Kind::item && parent_path(path).empty()) {  // it has left its loop
    step.kind = Kind::step;
  }
  if (auto question = state.questions.extract(step.path)) {
    question.key() = path;
    state.questions.insert(std::move(question));
  }
  if (StepState* blank = state.steps.find(path)) {
    fill_step(*blank, step);
  } else {
    state.steps.rename(step, std::move(path));
  }
}

/// A step that is not blank receives the former step's calls. Unless it has a result or is running,
/// it also receives the result, or the marked or handled failure, with the hash of its function.
void take_over(RunState& state, StepState& step, StepState& former) {
  for (const std::uint32_t index : former.calls) {
    state.calls[index].step = step.path;
  }
  step.calls.insert(step.calls.end(), former.calls.begin(), former.calls.end());
  std::ranges::sort(step.calls);
  if (former.first_started != 0) {  // it is not an inserted step
    step.first_started = std::min(step.first_started, former.first_started);
  }
  if ((has_result_or_failed_mark(former) || former.handled) && !has_result(step.state) &&
      step.state != State::running) {
    rename_failures(state.handled_failures, former.path, step.path);
    step.handled = former.handled;
    step.body = former.body;
    step.site = former.site;
    step.state = former.state;
    step.value = former.value;
    step.marked = former.marked;
    step.is_skipped_by_operator = former.is_skipped_by_operator;
    step.corrects_result = former.corrects_result;
    step.has_undo = former.has_undo;
    step.started_time = former.started_time;
    step.finished = former.finished;
    step.finished_time = former.finished_time;
  } else if (former.state == State::ok) {
    keep_former_record(state, former);
  }
  leave_name(former);
}

void rename_former_records(RunState& state, const std::string& from, const std::string& to) {
  if (auto entry = state.former_records.extract(from)) {
    std::vector<StepState>& records = state.former_records[to];
    for (StepState& record : entry.mapped()) {
      record.path = to;
      records.push_back(std::move(record));
    }
    std::ranges::stable_sort(records, {}, &StepState::started);
  }
}

bool is_same_execution(const RunState& state, const StepState& step, const StepState& earlier,
                       const StepState& later) {
  return (later.marked && later.corrects_result) ||
         std::ranges::any_of(step.calls, [&](std::uint32_t index) {
           const CallState& call = state.calls[index];
           return call.end == CallState::End::ok && call.begun < earlier.finished &&
                  (!call.forgotten || call.forgotten_at > later.finished);
         });
}

void rename_values(RunState& state, std::string_view from, std::string_view to) {
  std::vector<std::string> keys;
  for (const char separator : {kValueKeySeparator, '/'}) {
    const std::string prefix = std::string(from) + separator;
    for (auto value = state.values.lower_bound(prefix);
         value != state.values.end() && value->first.starts_with(prefix); ++value) {
      keys.push_back(value->first);
    }
  }
  for (const std::string& key : keys) {
    auto value = state.values.extract(key);
    value.key() = std::string(to) + key.substr(from.size());
    state.values.insert(std::move(value));
  }
}

}  // namespace

std::vector<const StepState*> records_of(const RunState& state, const StepState& step) {
  std::vector<const StepState*> records;
  if (const auto found = state.former_records.find(step.path);
      found != state.former_records.end()) {
    for (const StepState& former : found->second) {
      records.push_back(&former);
    }
  }
  if (step.state != State::pending) {
    records.push_back(&step);
  }
  return records;
}

std::vector<const StepState*> executions_of(const RunState& state, const StepState& step) {
  std::vector<const StepState*> records;
  const StepState* success = nullptr;
  for (const StepState* record : records_of(state, step)) {
    if (record->state == State::ok) {
      if (success != nullptr && is_same_execution(state, step, *success, *record)) {
        std::erase(records, success);
      }
      success = record;
    }
    records.push_back(record);
  }
  return records;
}

const StepState* last_success(const RunState& state, const StepState& step) {
  const StepState* last = nullptr;
  for (const StepState* record : records_of(state, step)) {
    last = record->state == State::ok ? record : last;
  }
  return last;
}

std::string result_text(const StepState& record) {
  const Json result = record.value.empty() ? Json() : record.value.parse();
  return result.is_null() ? "nil" : one_line(value_text(result));
}

void keep_former_record(RunState& state, const StepState& step) {
  if (step.state != State::pending && (has_result(step.state) || !only_waits(step.kind))) {
    state.former_records[step.path].emplace_back(step).calls = {};
  }
}

void keep_record_before_mark(RunState& state, StepState& step, State mark) {
  if (has_operator_decision(step) && (mark == State::interrupted || mark == step.state)) {
    return;
  }
  keep_former_record(state, step);
  step.corrects_result = mark == State::ok && step.state == State::ok;
}

void forget_results(RunState& state, const event::RunRewound& rewound) {
  std::unordered_set<std::string_view> forgotten;
  for (const std::string& path : rewound.forgotten) {
    const bool above = is_above(path, rewound.to);
    if (!above) {
      forgotten.insert(path);
    }
    if (StepState* step = state.steps.find(path)) {
      keep_former_record(state, *step);
      forget_step(*step);
      if (!above) {
        forget_calls(state, *step);
      }
    }
    reopen(state, path);
  }
  std::erase_if(state.values, [&](const auto& value) {
    return is_in_forgotten_scope(state, forgotten, scope_of_key(value.first));
  });
  for (auto question = state.questions.begin(); question != state.questions.end();) {
    if (is_in_forgotten_scope(state, forgotten, question->first)) {
      state.forgotten_questions.insert_or_assign(question->first, std::move(question->second));
      question = state.questions.erase(question);
    } else {
      ++question;
    }
  }
}

bool rename_step(RunState& state, std::string_view from, std::string_view to, bool as_in_0_1_0) {
  const StepState* known = state.find_step(to);
  std::vector<std::uint32_t> renamed;
  for (const StepState* step : state.steps.under(from)) {
    if (!is_under(to, from) || !is_under(step->path, to)) {
      renamed.push_back(step->index);
    }
  }
  if (renamed.empty() || (as_in_0_1_0 && known != nullptr && known->attempts == 0)) {
    return false;
  }
  for (const std::uint32_t index : renamed) {
    StepState& step = state.steps[index];
    const std::string old_path = step.path;
    const std::string path = std::string(to) + old_path.substr(from.size());
    StepState* there = state.steps.find(path);
    if (there == nullptr || (!as_in_0_1_0 && is_blank(*there))) {
      move_step(state, step, path);
    } else {
      take_over(state, *there, step);
    }
    rename_former_records(state, old_path, path);
  }
  rename_values(state, from, to);
  return true;
}

void record_body(RunState& state, StepState& step, const event::StepStarted& started) {
  if (step.body == started.body && step.site == started.site) {
    return;
  }
  step.body = started.body;
  if (started.body == 0) {
    step.site = SharedText(started.site);
    return;
  }
  SharedText& site = state.sites[started.body];
  if (!(site == started.site)) {
    site = SharedText(started.site);
  }
  step.site = site;
}

void record_loop_size(RunState& state, const StepState& step, const event::StepStarted& started) {
  if (started.items != 0) {
    state.loop_sizes[std::string(parent_path(step.path))] = started.items;
  }
}

}  // namespace runbook
