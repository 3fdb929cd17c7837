#include "engine/resume/code/inserted_steps.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <limits>
#include <string_view>
#include <utility>

#include "engine/advice/earlier_work.h"
#include "engine/base/path.h"
#include "engine/journal/given_up.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr Sequence kNotStartedYet = std::numeric_limits<Sequence>::max();

/// Returns the first start under each path. It is 0 if all steps there have finished without a
/// side effect or a result, because their position does not matter.
std::map<std::string_view, Sequence> first_starts_by_path(const RunState& state) {
  const InputHistory history(state);
  std::map<std::string_view, Sequence> starts;
  for (const StepState& step : state.steps) {
    const bool has_output =
        only_waits(step.kind) || history.may_have_effect(step) ||
        (step.state == State::ok && !step.value.empty() && step.value.text() != "null");
    for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
      if (Sequence& start = starts[path]; start == 0 && (has_output || !has_result(step.state))) {
        start = step.first_started;
      }
    }
  }
  return starts;
}

bool has_run_without(const Session& session, const StepState& step,
                     const Evaluation::Request& earlier, Sequence start) {
  // If the session has passed both, the evaluation has taken another branch.
  const bool is_bypassed =
      start == kNotStartedYet && session.view.requested.contains(&step, step.path);
  return !is_bypassed && !is_under(step.path, earlier.path) &&
         (earlier.item.empty() || is_under(step.path, earlier.item) ||
          item_around(session.state(), &step) == nullptr);
}

/// Returns the step itself, or the steps of a called recipe.
InputHistory::Steps finished_steps_at(const RunState& state, const std::string& path,
                                      const std::set<std::string>& finished) {
  InputHistory::Steps steps;
  if (finished.contains(path)) {
    steps.push_back(state.find_step(path));
  } else if (records::kChildCall.exists(state, path)) {
    for (auto next = finished.lower_bound(path + '/');
         next != finished.end() && is_under(*next, path); ++next) {
      steps.push_back(state.find_step(*next));
    }
  }
  return steps;
}

InputHistory::Steps withdrawn_steps(const RunState& state) {
  InputHistory::Steps steps;
  for (const StepState& step : state.steps) {
    if (is_withdrawn(step) && decided_ancestor(state, step.path) == nullptr) {
      steps.push_back(&step);
    }
  }
  return steps;
}

bool has_finished_during_decision(const StepState& step, const StepState& withdrawn) {
  return step.finished > withdrawn.started && step.finished < withdrawn.finished;
}

}  // namespace

// An interruption by a session leaves an error, and a crash leaves no end.
bool is_withdrawn(const StepState& step) {
  return step.state == State::interrupted && step.finished != 0 && step.value.empty() &&
         !is_ending(step.path);
}

bool has_work_during_withdrawn_decision(const RunState& state) {
  const InputHistory::Steps withdrawn = withdrawn_steps(state);
  return std::ranges::any_of(state.steps, [&](const StepState& step) {
    return step.state == State::ok && std::ranges::any_of(withdrawn, [&](const StepState* other) {
             return has_finished_during_decision(step, *other) && !is_under(step.path, other->path);
           });
  });
}

void add_withdrawals(Insertions& insertions, const Session& session, const Evaluation& now,
                     const std::set<std::string>& finished) {
  const RunState& state = session.state();
  const InputHistory::Steps withdrawn = withdrawn_steps(state);
  if (withdrawn.empty()) {
    return;
  }
  const InputHistory history(state);
  std::vector<std::pair<const StepState*, const Evaluation::Request*>> preceding;
  for (const Evaluation::Request& request : now.requests) {
    for (const StepState* step : finished_steps_at(state, request.path, finished)) {
      for (const auto& [other, place] : preceding) {
        if (has_finished_during_decision(*step, *other) &&
            history.current_at(*step) < other->finished &&
            has_run_without(session, *step, *place, other->finished)) {
          std::vector<std::string>& inserted = insertions[step->path].inserted;
          std::erase(inserted, other->path);
          inserted.push_back(other->path);
        }
      }
    }
    for (const StepState* other : withdrawn) {
      // A group has no request of its own, and the steps of a called recipe have that of the call.
      const bool is_here = is_under(request.path, other->path) ||
                           (request.is_call && is_under(other->path, request.path));
      const auto is_placed = [other](const auto& entry) { return entry.first == other; };
      if (is_here && std::ranges::none_of(preceding, is_placed)) {
        preceding.emplace_back(other, &request);
      }
    }
  }
}

Insertions find_insertions(const Session& session, const Evaluation& now,
                           const std::set<std::string>& finished) {
  const std::map<std::string_view, Sequence> starts = first_starts_by_path(session.state());
  std::multimap<Sequence, const Evaluation::Request*> preceding;  // by their first start
  Insertions insertions;
  for (const Evaluation::Request& request : now.requests) {
    for (const StepState* step : finished_steps_at(session.state(), request.path, finished)) {
      for (auto next = preceding.upper_bound(step->finished); next != preceding.end(); ++next) {
        if (has_run_without(session, *step, *next->second, next->first)) {
          Insertion& insertion = insertions[step->path];
          insertion.position = request.path;
          insertion.inserted.push_back(next->second->path);
        }
      }
    }
    const auto start = starts.find(request.path);
    if (!request.is_renamed) {
      preceding.emplace(start == starts.end() ? kNotStartedYet : start->second, &request);
    }
  }
  return insertions;
}

void remove_known_insertions(Insertions& insertions, const Evaluation& baseline,
                             const std::set<std::string>& finished) {
  std::map<std::string_view, std::size_t> positions;
  for (const Evaluation::Request& request : baseline.requests) {
    positions.emplace(request.path, positions.size());
  }
  for (const std::string& path : finished) {
    Insertion& insertion = insertions.at(path);
    const auto own = positions.find(insertion.position);
    std::erase_if(insertion.inserted, [&](const std::string& other) {
      return own == positions.end() ||
             (positions.contains(other) && positions.at(other) < own->second);
    });
  }
}

void add_requests_of_call(Evaluation& caller, const std::string& call, const Evaluation& called,
                          const std::set<std::string>& finished) {
  const auto own = std::ranges::find(caller.requests, call, &Evaluation::Request::path);
  if (own == caller.requests.end()) {
    return;
  }
  std::vector<Evaluation::Request> added;
  for (const Evaluation::Request& request : called.requests) {
    const auto below = finished.lower_bound(request.path + '/');
    if (!finished.contains(request.path) &&
        (below == finished.end() || !is_under(*below, request.path))) {
      added.push_back(request);
      added.back().item = request.item.empty() ? own->item : request.item;
    }
  }
  caller.requests.insert(std::next(own), added.begin(), added.end());
}

std::string inserted_steps_name(const std::vector<std::string>& inserted) {
  constexpr std::size_t kNamedSteps = 4;
  const std::set<std::string_view> paths(inserted.begin(), inserted.end());
  std::string text;
  std::size_t count = 0;
  for (const std::string& path : inserted) {
    if (!is_under_any(parent_path(path), paths) && ++count <= kNamedSteps) {
      text += fmt::format("{}\"{}\"", count == 1 ? "" : ", ", path);
    }
  }
  return count <= kNamedSteps ? text : fmt::format("{} and {} more", text, count - kNamedSteps);
}

std::vector<std::string> names_of_missed_steps(const RunState& state,
                                               const std::vector<std::string>& paths) {
  std::vector<std::string> inserted;
  std::vector<std::string> withdrawn;
  for (const std::string& path : paths) {
    const StepState* step = state.find_step(path);
    (step != nullptr && is_withdrawn(*step) ? withdrawn : inserted).push_back(path);
  }
  std::vector<std::string> names;
  if (!inserted.empty()) {
    names.push_back(inserted_steps_name(inserted));
  }
  if (!withdrawn.empty()) {
    names.push_back(inserted_steps_name(withdrawn) + kWithdrawnSuffix);
  }
  return names;
}

}  // namespace runbook
