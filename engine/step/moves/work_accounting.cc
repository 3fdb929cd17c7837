#include "engine/step/moves/work_accounting.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/given_up.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/work_records.h"
#include "engine/step/moves/work_status.h"
#include "engine/step/moves/work_transfer.h"

namespace runbook {
namespace {

/// An evaluation that lacks the acting step is repeated, but not for each step of a long run.
constexpr std::size_t kMostEvaluations = 20;

/// Returns whether the step's new name is skipped or marked. That reaches an open payment only with
/// the rename, and an earlier payment would resend it.
bool awaits_decided_name(const RunState& state, const ExpectedRequests& expected,
                         std::string_view path) {
  const std::string renamed = expected.renamed(path);
  const StepState* step = state.find_step(renamed);
  return ((step != nullptr && has_operator_decision(*step)) ||
          decided_ancestor(state, renamed) != nullptr) &&
         !undecided_calls_under(state, std::string(path)).empty();
}

}  // namespace

struct WorkAccounting::Place {
  enum class Type : std::uint8_t { accounted, later, missing };
  Type type = Type::missing;
  std::optional<std::size_t> position{};  ///< of later work, if the evaluation has it
};

WorkAccounting& WorkAccounting::of(Session& session) {
  if (!session.work_accounting) {
    session.work_accounting = std::make_shared<WorkAccounting>(session);
  }
  return *session.work_accounting;
}

void WorkAccounting::add(const StepState& step, const std::string& path) {
  pending_.insert(path);
  (is_advance_decision(step) ? skips_ : due_).insert(path);
}

void WorkAccounting::remove(const std::string& path) {
  pending_.erase(path);
  skips_.erase(path);
  due_.erase(path);
}

/// A library or a called recipe may be loaded late, and a skip may arrive at any time.
void WorkAccounting::refresh() {
  if (edits_ != state_.edits.size()) {
    edits_ = state_.edits.size();
    scanned_ = 0;
    later_.clear();
    expected_.reset();
  }
  if (scanned_ == 0 && session_.settings.resumed) {
    add_earlier_work();
  }
  for (; scanned_ < state_.steps.size(); ++scanned_) {
    if (const StepState& step = state_.steps[scanned_];
        is_advance_decision(step) && !is_ending(step.path)) {
      add(step, step.path);
    }
  }
}

/// A move of the project counts as an edit, because a name may be derived from an absolute path.
/// Other checkouts are routine, so there it counts only for a name with a part of the old root.
void WorkAccounting::add_earlier_work() {
  const bool is_edited = records::kAccountedEdits.find(state_).value_or(0) != edits_;
  Sequence edit = is_edited ? state_.edits.back() : 0;
  std::set<std::string_view> old_parts;
  for (std::size_t index = 1; index < state_.directories.size(); ++index) {
    if (state_.places[index].root == state_.places[index - 1].root) {
      continue;
    }
    if (!state_.directories[index].empty() &&
        state_.directories[index] == state_.directories[index - 1]) {
      edit = std::max(edit, state_.starts[index]);
    }
    for (const std::string_view part : path_segments(state_.places[index - 1].root)) {
      if (!part.empty() &&
          std::ranges::count(path_segments(state_.places.back().root), part) == 0) {
        old_parts.insert(part);
      }
    }
  }
  if (edit == 0 && old_parts.empty()) {
    return;
  }
  const InputHistory history(state_);
  for (const StepState& step : state_.steps) {
    const auto is_in_name = [&step](std::string_view part) {
      return step.path.find(part) != std::string::npos;
    };
    if ((step.first_started < edit || std::ranges::any_of(old_parts, is_in_name)) &&
        is_recorded_work(state_, history, step)) {
      add(step, step.path);
    }
  }
}

std::vector<std::string> WorkAccounting::pending_under(std::string_view path) const {
  std::vector<std::string> paths;
  for (auto next = pending_.lower_bound(path); next != pending_.end() && is_under(*next, path);
       ++next) {
    paths.push_back(*next);
  }
  return paths;
}

bool WorkAccounting::has_pending(std::string_view path) {
  refresh();
  const auto next = pending_.lower_bound(path);
  return next != pending_.end() && is_under(*next, path);
}

void WorkAccounting::expect_rename(const StepRequest& item) {
  for (std::string& path : old_paths(item)) {
    if (has_pending(path)) {
      declared_.insert(std::move(path));
    }
  }
}

void WorkAccounting::note_rename(const std::string& from, const std::string& to) {
  refresh();
  for (const std::string& path : pending_under(from)) {
    const StepState* step = state_.find_step(path);
    if (step != nullptr && !(is_under(to, from) && is_under(path, to))) {
      set_work_status(session_, *step, "");
      remove(path);
      add(*step, to + path.substr(from.size()));
    }
  }
}

void WorkAccounting::note_step_end(const std::string& path) {
  if (!has_pending(path)) {
    return;
  }
  for (const std::string& nested : pending_under(path)) {
    due_.insert(nested);
    const StepState* step = state_.find_step(nested);
    if (step == nullptr || !has_work_status(state_, *step, "")) {
      continue;
    }
    if (const Surroundings around = surroundings_of(session_, *step);
        !around.is_accounted && around.outer == path) {
      set_work_status(session_, *step, records::kLeftOutWork);
    }
  }
}

void WorkAccounting::evaluate() {
  std::set<std::string> wanted(pending_.begin(), pending_.end());
  wanted.insert(acting_);
  expected_.emplace(session_.look_ahead, wanted);
  ++evaluations_;
  last_position_ = 0;
  for (auto& entry : std::exchange(later_, {})) {
    due_.insert(std::move(entry.second));
  }
}

const ExpectedRequests& WorkAccounting::expected() {
  if (!expected_) {
    evaluate();
  }
  return *expected_;
}

std::size_t WorkAccounting::own_position() {
  if (acting_.empty()) {
    return std::numeric_limits<std::size_t>::max();
  }
  last_position_ = expected().nearest_position(acting_).value_or(last_position_);
  return last_position_;
}

WorkAccounting::Place WorkAccounting::place_in_replayed_step(std::string_view path,
                                                             bool is_left_out) {
  const auto renamed = expected().renamed_position(path);
  if (renamed && own_position() < *renamed && !awaits_decided_name(state_, expected(), path)) {
    return {Place::Type::later, renamed};
  }
  const bool is_inside = !is_left_out && (renamed || expected().position(path));
  return {is_inside ? Place::Type::accounted : Place::Type::missing};
}

WorkAccounting::Place WorkAccounting::place_by_evaluation(std::string_view path) {
  if (acting_.empty()) {
    return {};
  }
  const std::size_t own = own_position();
  if (const auto position = expected().position(path); position && own <= *position) {
    return {Place::Type::later, position};
  }
  if (const auto renamed = expected().renamed_position(path);
      renamed && own < *renamed && !awaits_decided_name(state_, expected(), path)) {
    return {Place::Type::later, renamed};
  }
  // The evaluation lacks the reads in a step's function, but an unchanged one has kept its steps.
  for (std::string_view up = parent_path(path); !up.empty(); up = parent_path(up)) {
    const StepState* outer = state_.find_step(up);
    const ExpectedRequest* request = expected().find(up);
    if (outer == nullptr || request == nullptr) {
      continue;
    }
    const bool is_unchanged = request->body == outer->body && !session_.view.changed.contains(up) &&
                              (outer->body != 0 || has_recorded_end(state_, *outer)) &&
                              !has_changed_code(session_, *outer);
    const auto position = expected().position(up);
    if (is_unchanged && own <= *position && !is_under(parent_path(acting_), up)) {
      return {Place::Type::later, position};
    }
  }
  return {};
}

WorkAccounting::Place WorkAccounting::place_of(const StepState& step) {
  const Surroundings around = surroundings_of(session_, step);
  if (around.is_accounted) {
    return {Place::Type::accounted};
  }
  const std::string_view path = tracked_path(step.path);
  for (std::string_view up = path; !up.empty() && !acting_.empty(); up = parent_path(up)) {
    if (declared_.contains(up)) {
      return {Place::Type::later};
    }
  }
  if (around.has_left_list) {
    return place_in_replayed_step(path, true);
  }
  if (!around.outer.empty()) {
    const bool is_left_out = !has_work_status(state_, step, "");
    if (const StepState* outer = state_.find_step(around.outer);
        outer != nullptr && has_recorded_end(state_, *outer)) {
      const bool may_have_left = may_follow_edit(state_, step) &&
                                 (around.is_in_edited_call || has_changed_code(session_, *outer));
      return is_left_out || may_have_left ? place_in_replayed_step(path, is_left_out)
                                          : Place{Place::Type::accounted};
    }
    if (!is_under(acting_, around.outer) && !is_left_out) {
      // It is in another item, or in a step whose failure the recipe has caught.
      return {acting_.empty() ? Place::Type::accounted : Place::Type::later};
    }
  }
  if (is_advance_decision(step) && !acting_.empty() && !may_follow_edit(state_, step)) {
    return {Place::Type::later};
  }
  return place_by_evaluation(path);
}

void WorkAccounting::select_due() {
  if (acting_.empty()) {
    due_ = pending_;
    return;
  }
  for (std::string_view up = acting_; !up.empty(); up = parent_path(up)) {
    if (has_pending(up) && entered_.emplace(up).second) {
      for (std::string& path : pending_under(up)) {
        due_.insert(std::move(path));
      }
    }
  }
  if (expected_ && evaluations_ < kMostEvaluations && (!later_.empty() || !skips_.empty())) {
    const auto nearest = expected_->nearest_position(acting_);
    if (!nearest || expected_->all()[*nearest].is_unloaded_call) {
      evaluate();
    }
  }
  while (!later_.empty() && later_.begin()->first <= own_position()) {
    due_.insert(std::move(later_.extract(later_.begin()).mapped()));
  }
}

std::vector<const StepState*> WorkAccounting::examine_due() {
  Paths paths = std::exchange(due_, {});
  paths.insert(skips_.begin(), skips_.end());
  std::vector<const StepState*> missing;
  for (const std::string& path : paths) {
    const StepState* step = pending_.contains(path) ? state_.find_step(path) : nullptr;
    if (step == nullptr) {
      remove(path);
      continue;
    }
    const Place place = place_of(*step);
    if (place.type == Place::Type::accounted) {
      set_work_status(session_, *step, "");
      remove(path);
    } else if (place.type == Place::Type::later) {
      if (place.position && !skips_.contains(path)) {
        later_.emplace(*place.position, path);
      }
    } else if (has_work_status(state_, *step, records::kRemovedWork)) {
      remove(path);
    } else {
      due_.insert(path);
      missing.push_back(step);
    }
  }
  return missing;
}

std::vector<const StepState*> WorkAccounting::find(const std::string& acting) {
  if (!has_pending("")) {
    return {};
  }
  acting_ = acting;
  const std::size_t evaluations = evaluations_;
  select_due();
  std::vector<const StepState*> missing = examine_due();
  if (!missing.empty() && expected_ && evaluations == evaluations_) {
    evaluate();  // with the results that have arrived since
    missing = examine_due();
  }
  return missing;
}

void WorkAccounting::record_if_complete() {
  if (edits_ > 0 && pending_.size() == skips_.size() &&
      records::kAccountedEdits.find(state_) != edits_) {
    session_.journal.append(records::kAccountedEdits.event(edits_));
  }
}

}  // namespace runbook
