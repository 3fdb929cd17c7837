#include "engine/advice/outdated_work.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/advice/earlier_work.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/result_users.h"

namespace runbook {
namespace {

void add_with_ancestors(std::set<std::string_view>& paths, std::string_view path) {
  while (!path.empty() && paths.insert(path).second) {
    path = parent_path(path);
  }
}

bool has_made_once_call(const RunState& state, const StepState& step) {
  const auto calls = state.calls_of(step);
  return std::ranges::count(calls, CallState::End::failed, &CallState::end) < std::ssize(calls) ||
         partly_done_call(state, step) != nullptr;
}

bool has_value(const StepState& step) {
  return has_result(step.state) && !step.value.empty() && step.value.text() != "null";
}

void erase_pieces(std::set<std::string>& keys, std::string_view text, std::string_view separators) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    keys.erase(escape_key(text.substr(0, end)));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

/// Erases every value of a result that a recipe could make the key of an item.
void erase_listed_keys(std::set<std::string>& keys, const Json& value) {
  if (keys.empty()) {
    return;
  }
  if (value.is_structured()) {
    for (const auto& member : value.items()) {
      if (value.is_object()) {
        keys.erase(escape_key(member.key()));
      }
      erase_listed_keys(keys, member.value());
    }
    return;
  }
  const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
  erase_pieces(keys, text, "\r\n");
  erase_pieces(keys, text, "\r\n\t ,;");
}

/// Returns the keys of the run's items that none of these steps has in its result. The last answer
/// is cached, because one report asks many times, and a result can have millions of values.
std::set<std::string> keys_unlisted_by(const RunState& state, const InputHistory::Steps& steps) {
  thread_local std::pair<Digest, std::set<std::string>> last;
  std::string question;
  std::set<std::string> keys;
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::item) {
      question.append(*keys.emplace(last_segment(step.path)).first).push_back('/');
    }
  }
  for (const StepState* step : steps) {
    question.append(has_value(*step) ? to_hex(sha256(step->value.text())) : "");
  }
  if (const Digest digest = sha256(question); digest != last.first) {
    for (const StepState* step : steps) {
      if (has_value(*step)) {
        erase_listed_keys(keys, step->value.parse());
      }
    }
    last = {digest, std::move(keys)};
  }
  return last.second;
}

}  // namespace

bool are_in_sibling_items(const RunState& state, const StepState& left, const StepState& right) {
  for (const StepState* item = item_around(state, &left); item != nullptr;
       item = item_around(state, enclosing_step(state, *item))) {
    if (is_under(right.path, parent_path(item->path))) {
      return !is_under(right.path, item->path) && item_around(state, &right) != nullptr;
    }
  }
  return false;
}

OutdatedSteps::OutdatedSteps(const RunState& state)
    : state_(state), history_(state), changes_(input_changes(state, history_)) {
  if (!std::ranges::all_of(changes_, &InputChange::is_allowed)) {
    std::erase_if(changes_, [](const InputChange& change) { return change.is_allowed; });
  }
  if (changes_.empty()) {
    return;
  }
  for (const StepState& step : state.steps) {
    if (step.state != State::pending && history_.may_have_effect(step)) {
      add_with_ancestors(with_effects_, step.path);
    }
  }
  find_outdated();
  find_later_work();
}

void OutdatedSteps::find_outdated() {
  for (const InputChange& change : changes_) {
    for (const StepState* step : change.steps) {
      outdated_paths_.insert(step->path);
    }
    if (change.cause == InputChange::Cause::declared) {
      declared_files_.insert(change.file);
    }
  }
  std::set<std::string_view> parents;
  for (const StepState& step : state_.steps) {
    add_with_ancestors(parents, parent_path(step.path));
    if (uses_outdated_result(state_, step)) {
      outdated_paths_.insert(step.path);
    }
  }
  for (const StepState& step : state_.steps) {
    const bool is_applying = step.state == State::failed && !parents.contains(step.path) &&
                             history_.may_have_effect(step) && applies_declared_input(step);
    if ((!is_applying && !outdated_paths_.contains(step.path)) ||
        is_under_any(parent_path(step.path), outdated_paths_)) {
      continue;
    }
    add_outdated(step);
  }
}

void OutdatedSteps::add_outdated(const StepState& step) {
  outdated_paths_.insert(step.path);
  outdated_.push_back(&step);
  add_with_ancestors(enclosing_paths_, parent_path(step.path));
  has_outdated_effect_ = has_outdated_effect_ || with_effects_.contains(step.path);
  for (std::string_view path = step.path; has_output(step) && !path.empty();) {
    path = parent_path(path);
    first_under_.try_emplace(path, &step);
  }
}

// Another side effect of the step, or a copy of a file that the run has replaced since, may be a
// backup.
bool OutdatedSteps::applies_declared_input(const StepState& step) const {
  const StepUsage* usage = history_.usage_of(step);
  if (usage == nullptr || has_made_once_call(state_, step)) {
    return false;
  }
  bool uses_file = false;
  for (const auto& [file, has_other_effect] : usage->inputs) {
    if (history_.was_overwritten(file, step)) {
      return false;
    }
    uses_file = uses_file || (declared_files_.contains(file) && !has_other_effect);
  }
  return uses_file;
}

// A rerun also executes the functions of the enclosing steps again.
bool OutdatedSteps::has_output(const StepState& step) const {
  if (step.kind == Kind::gate) {  // a new approval does not change the work since then
    return false;
  }
  for (const StepState* outer = &step; outer != nullptr; outer = enclosing_step(state_, *outer)) {
    if (has_value(*outer)) {
      return true;
    }
  }
  return with_effects_.contains(step.path);
}

/// Returns an outdated step with an output that precedes this one; null if there is none.
const StepState* OutdatedSteps::earlier_outdated(const StepState& step) const {
  for (std::string_view path = step.path; !path.empty();) {
    path = parent_path(path);
    const auto first = first_under_.find(path);
    if (first != first_under_.end() && first->second->index < step.index &&
        !is_under(step.path, first->second->path) &&
        !is_inserted_before(state_, step.path, *first->second) &&
        !are_in_sibling_items(state_, *first->second, step)) {
      return first->second;
    }
  }
  return nullptr;
}

// A corrected list keeps its finished items. One that is partly done may have the old content.
bool OutdatedSteps::is_in_listed_item(const StepState& step) {
  const bool has_kept_work = has_result(step.state) || has_finished_call(state_, step);
  for (const StepState* item = item_around(state_, &step); item != nullptr;
       item = item_around(state_, enclosing_step(state_, *item))) {
    if (!unlisted_keys_) {
      unlisted_keys_ = keys_unlisted_by(state_, outdated_);
    }
    if (!unlisted_keys_->contains(std::string(last_segment(item->path)))) {
      return has_result(item->state) || !has_kept_work;
    }
  }
  return false;
}

void OutdatedSteps::find_later_work() {
  std::set<std::string_view> later_paths;
  for (const StepState& step : state_.steps) {
    if (step.state == State::pending || step.is_moved || is_ending(step.path)) {
      continue;
    }
    const bool has_effect = history_.may_have_effect(step);
    const bool is_outdated = is_under_any(step.path, outdated_paths_);
    const bool encloses = enclosing_paths_.contains(step.path);
    const StepState* earlier = earlier_outdated(step);
    const bool is_finished = has_result(step.state) && !only_waits(step.kind);
    if (earlier == nullptr || encloses || (!has_effect && (is_outdated || !is_finished))) {
      continue;
    }
    if (!is_outdated && (is_finished || has_finished_call(state_, step)) &&
        state_.open_calls_of(step.path).empty() && !is_under_any(step.path, later_paths)) {
      later_paths.insert(step.path);
      later_.push_back(&step);
      const bool is_listed = is_in_listed_item(step);
      has_listed_items_ = has_listed_items_ || is_listed;
      has_consumers_ = has_consumers_ || has_outdated_effect_ || !is_listed;
    }
  }
}

}  // namespace runbook
