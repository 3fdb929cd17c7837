#pragma once
// The project roots and run directories that a run has used, and what a move means for its record.
//
// The journal holds literal text, because a string does not tell whether it is a local path. A run
// that has moved also has one recorded value, "locations", with the members of LocationRecord.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/locations/path_prefixes.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct Location {
  Sequence after = 0;  ///< applies to later events
  std::string root, run_folder;
};

/// A change that is applied to recorded results when they are replayed.
struct ResultMove {
  Sequence until = 0;  ///< applies to results up to this event
  PrefixChange change;
  /// Empty for a move of the run's directory. For a move of the project root: the run's directory,
  /// whose paths are left alone.
  std::string except;
};

struct LocationRecord {
  std::vector<Location> locations;  ///< oldest first
  std::vector<ResultMove> moves;    ///< oldest first
  std::string root, run_folder;     ///< where the results lead after these moves
  bool keep = false;                ///< true after --paths old
};

/// Returns the run's record. For a run that has never moved, it is derived from run.created and
/// assumes the default state directory.
LocationRecord recorded_locations(const RunState& state, std::string_view run);
bool has_saved_locations(const RunState& state);
/// Returns the event that saves the run directory of a run that has never moved.
event::ValueRecorded first_location_event(const RunState& state, const std::string& run_folder);

/// Reads the record of a run at its present location. Default: a run that has never moved.
class RunLocations {
 public:
  RunLocations() = default;
  /// REQUIRES: the last of `record.locations` is that of this session.
  explicit RunLocations(LocationRecord record);

  bool has_moved() const { return record_.locations.size() > 1; }
  const std::vector<Location>& all() const { return record_.locations; }
  /// Returns the old project root after --paths old; otherwise an empty string.
  std::string kept_root() const { return record_.keep ? record_.root : std::string(); }
  /// Returns the event that saves the record; nullopt if the journal already has it.
  std::optional<event::ValueRecorded> unsaved(const RunState& state) const;

  /// Returns the step's result with the moves applied.
  RawJson result_of(const StepState& step) const;
  /// Returns `result`, which the call returned, with the moves applied. A move of the project root
  /// only applies to the results that the operator was asked about: not to those in blobs, or of
  /// steps that had finished.
  Json result_of(const RunState& state, const CallState& call, Json result) const;
  /// Returns where a local path that the call was given is now.
  std::string local_path(const CallState& call, const std::string& path) const;

  /// Returns what the value would have been at each earlier location. Only for comparisons.
  std::vector<Json> earlier_forms(const Json& value) const;
  /// Returns the value with all earlier locations replaced by this one. Only for comparisons.
  Json present_form(Json value) const;

 private:
  Json moved(Json value, Sequence recorded, bool follows_root) const;

  LocationRecord record_;
  std::vector<std::string> searched_;  ///< the old directory of each move, escaped as in JSON
};

/// Returns the directory as it appears inside a JSON string.
std::string escaped_directory(const std::string& directory);

}  // namespace runbook
