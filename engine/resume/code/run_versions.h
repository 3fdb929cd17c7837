#pragma once
// The earlier sources, parameters and results of a run, which its state no longer has.

#include <map>
#include <string>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/store/store.h"

namespace runbook {

class ProtectedValues;

struct RunVersions {
  struct SessionEnd {
    std::map<std::string, std::string> sources{};  ///< hashes by path
    Json parameters = Json::object();              ///< secrets are references
  };
  std::vector<SessionEnd> sessions;          ///< as RunState::starts
  std::map<std::string, std::string> texts;  ///< by hash
  /// The discarded results of each step, by the event that discarded them.
  std::map<std::string, std::map<Sequence, StepState>> results;
  struct Rename {
    std::string from, to;
  };
  /// By their event. Those of items are left out, because a new key usually means a new value.
  std::map<Sequence, Rename> renames;
  std::map<Sequence, std::string> new_paths;  ///< of all renames, likewise

  /// Returns the present path of the step that had this one at the event.
  std::string present_path(std::string path, Sequence event) const;
  /// Returns whether a step below this path has been renamed or moved since the event.
  bool has_rename_below(const std::string& path, Sequence event) const;
  /// Returns the step with the result that it had at this event, or else with its nearest result.
  /// Returns null if the run has no such step.
  const StepState* step_at(const RunState& state, const std::string& path, Sequence event) const;
};

/// Throws as the store does, and Error(journal_corrupt) if a source is missing. `values` may be
/// null.
RunVersions read_run_versions(Store& store, const std::string& run, const ProtectedValues* values);

}  // namespace runbook
