// The part of step_comparison.h about the work that cannot be compared with an edited recipe.

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/kept_steps.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/resume/code/step_comparison.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

constexpr const char* kEditedRecipe = "the recipe";

/// Names a result that a rerun has changed since the event; empty if there is none.
std::string changed_result_since(const RunState& state, const RunVersions& versions,
                                 Sequence event) {
  for (const auto& [path, discarded] : versions.results) {
    const StepState* step = state.find_step(path);
    const auto former = discarded.upper_bound(event);
    if (step != nullptr && has_result(step->state) && former != discarded.end() &&
        former->second.finished < event && former->second.value.text() != step->value.text()) {
      return fmt::format("the result of \"{}\"", path);
    }
  }
  return {};
}

/// Names the first of the variables that --may-change does not cover; empty if there is none.
std::string unconfirmed_variable(const RunState& state, const std::set<std::string>& changed) {
  const auto found = std::ranges::find_if(
      changed, [&state](const std::string& name) { return !is_allowed_variable(state, name); });
  return found == changed.end() ? std::string() : kVariablePrefix + *found;
}

bool was_renamed_after_end(const std::map<std::string_view, Sequence>& renames,
                           const StepState& step) {
  for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
    if (const auto rename = renames.find(path);
        rename != renames.end() && rename->second > step.finished) {
      return true;
    }
  }
  return false;
}

}  // namespace

// --same and renamed_from declare that the work is the same, so they need no second answer.
void StepComparison::find_doubted_steps(ComparedSteps& result) {
  const InputHistory history(state_);
  std::map<std::string_view, Sequence> renames;  // the latest, by the new path
  for (const auto& [event, path] : context_.versions.new_paths) {
    renames[path] = event;
  }
  const bool has_run_out = context_.has_run_out || context_.time_left.count() <= 0;
  std::map<std::ptrdiff_t, std::string> variables;  // by session
  doubted_.clear();
  for (const std::string& path : result.unreached) {
    const StepState& step = *state_.find_step(path);
    const auto session = std::ranges::upper_bound(state_.starts, history.current_at(step)) -
                         state_.starts.begin() - 1;
    std::string change = kEditedRecipe;
    if (edited_sources(static_cast<std::size_t>(session)).empty()) {
      if (records::kEditedValues.find(state_, path).value_or(EditedValues()).names ==
          std::vector{change}) {
        result.findings.try_emplace(path);  // the edit was reverted
      }
      change = has_run_out
                   ? changed_result_since(state_, context_.versions, history.current_at(step))
                   : "";
      const auto [variable, is_new] = variables.try_emplace(session);
      if (is_new) {
        variable->second =
            unconfirmed_variable(state_, variables_changed_since(history.current_at(step)));
      }
      change = variable->second.empty() ? change : variable->second;
    }
    if (!change.empty() && !was_renamed_after_end(renames, step) && step.state == State::ok &&
        step.kind != Kind::wait &&
        (step.kind == Kind::gate || has_kept_output(state_, history, {path}))) {
      doubted_.emplace(path, std::move(change));
    }
  }
}

// Work that the recipe no longer requests is missing instead, which has its own question.
bool StepComparison::record_doubts() {
  Session& session = context_.parts.session;
  bool has_recorded = false;
  std::erase_if(doubted_, [&](const auto& entry) {
    const std::string& path = entry.first;
    const StepState* step = state_.find_step(path);
    if (step == nullptr || step->state != State::ok) {
      return true;
    }
    const StepState* outer = enclosing_step(state_, *step);
    const bool is_in_kept_step =
        outer != nullptr && has_result(outer->state) && outer->session < state_.sessions;
    if (!session.view.requested.contains(step, path) && !is_in_kept_step) {
      return false;
    }
    const Sequence current =
        std::max(step->finished, records::kChangesAccepted.find(state_, path).value_or(0));
    const EditedValues known = records::kEditedValues.find(state_, path).value_or(EditedValues());
    const bool is_known = known.found > current && !known.names.empty() && !known.is_allowed;
    if (current < state_.starts.back() && !is_known) {
      const EditedValues doubt{.found = state_.last + 1, .names = {entry.second}};
      session.journal.append(records::kEditedValues.event(doubt), path);
      has_recorded = true;
    }
    return true;
  });
  return has_recorded;
}

}  // namespace runbook
