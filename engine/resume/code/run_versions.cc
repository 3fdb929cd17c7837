#include "engine/resume/code/run_versions.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/journal/events/protected_event.h"
#include "engine/journal/fold.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

/// `state` precedes the event.
void add_to_versions(RunVersions& versions, const RunState& state, const Event& event) {
  auto& sessions = versions.sessions;
  if (const auto* started = std::get_if<event::SessionStarted>(&event.payload)) {
    sessions.push_back(sessions.empty()
                           ? RunVersions::SessionEnd{.parameters = state.created.parameters}
                           : sessions.back());
    const SessionContext context =
        recorded_context(*started, state.created).value_or(SessionContext());
    for (const auto& [name, parameter] :
         context.parameters.value_or(SessionContext::Parameters())) {
      sessions.back().parameters[name] = parameter.value;
    }
  } else if (const auto* recorded = std::get_if<event::ValueRecorded>(&event.payload)) {
    if (const auto hash = records::kSource.read(*recorded); hash && !sessions.empty()) {
      sessions.back().sources[recorded->key] = *hash;
      versions.texts.try_emplace(*hash);
    }
  } else if (const auto* marked = std::get_if<event::StepMarked>(&event.payload)) {
    const StepState* old = state.find_step(marked->renamed_from);
    if (!marked->renamed_from.empty()) {
      versions.new_paths[event.sequence] = event.step;
    }
    if (!marked->renamed_from.empty() && (old == nullptr || old->kind != Kind::item)) {
      versions.renames[event.sequence] = {marked->renamed_from, event.step};
    }
  } else if (const auto* rewound = std::get_if<event::RunRewound>(&event.payload)) {
    for (const std::string& path : rewound->forgotten) {
      if (const StepState* step = state.find_step(path);
          step != nullptr && has_result(step->state)) {
        versions.results[path].emplace(event.sequence, *step);
      }
    }
  }
}

}  // namespace

std::string RunVersions::present_path(std::string path, Sequence event) const {
  for (auto next = renames.upper_bound(event); next != renames.end(); ++next) {
    const auto& [from, to] = next->second;
    if (is_under(path, from) && !(is_under(to, from) && is_under(path, to))) {
      path.replace(0, from.size(), to);
    }
  }
  return path;
}

bool RunVersions::has_rename_below(const std::string& path, Sequence event) const {
  return std::any_of(renames.upper_bound(event), renames.end(), [&path](const auto& entry) {
    return is_under(parent_path(entry.second.from), path);
  });
}

const StepState* RunVersions::step_at(const RunState& state, const std::string& path,
                                      Sequence event) const {
  const StepState* step = state.find_step(path);
  const auto former = results.find(path);
  if (former == results.end()) {
    return step;
  }
  if (const auto then = former->second.upper_bound(event); then != former->second.end()) {
    return &then->second;
  }
  const bool has_ended = step != nullptr && (has_result(step->state) || step->handled);
  return has_ended ? step : &former->second.rbegin()->second;
}

RunVersions read_run_versions(Store& store, const std::string& run, const ProtectedValues* values) {
  RunVersions versions;
  RunState state;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    Event event = decode(std::move(stored));
    if (values != nullptr && !values->empty()) {
      event = restored_event(*values, std::move(event));
    }
    add_to_versions(versions, state, event);
    apply(state, std::move(event));
  });
  for (auto& [hash, text] : versions.texts) {
    std::optional<std::string> blob = store.get_blob(hash);
    if (!blob) {
      throw Error(Code::journal_corrupt, "an earlier source of the run is missing from the store");
    }
    text = std::move(*blob);
  }
  return versions;
}

}  // namespace runbook
