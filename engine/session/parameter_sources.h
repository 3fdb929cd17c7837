#pragma once
// Decides for each parameter of a resumed run whether it keeps its recorded value, or is resolved
// again as at the start.

#include <set>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/recipe/parameters.h"
#include "engine/session/recorded_files.h"
#include "engine/session/run_options.h"

namespace runbook {

/// The source of a value that --keep has named.
inline constexpr const char* kKeptSource = "--keep";

/// What the run's latest session has left. Secrets are placeholders.
struct RecordedParameters {
  Json values = Json::object();  ///< null for a parameter that has lost its value
  Json sources = Json::object();
  Json fingerprints = Json::object();  ///< of the secrets
  Json paths = Json::object();         ///< the record of moved_project.h
  std::vector<RecordedFile> files{};
  std::set<std::string> overriding{};  ///< overriding_parameters()
  std::string limit{}, once_for{};     ///< with which the run started
  std::string cluster{};               ///< of this session's job
  bool awaits_first_session = false;   ///< the first cluster job completes the values
};

/// Returns whether a parameter without may_change follows its sources, so that a difference asks.
/// A cancel, an undo and a run that precedes a new one use the recorded values.
bool resolves_parameters_again(const RunOptions& options);

/// Returns null if the source is not a recorded file.
const RecordedFile* file_of_source(const RecordedParameters& recorded, const std::string& source);

/// Returns whether a run can start without a value for the parameter.
bool may_be_unset(const Parameter& parameter);
/// Returns whether -p gives the parameter a value.
bool is_typed_parameter(const RunOptions& options, const std::string& name);

/// Adds the recorded files to `given`, and makes each recorded value that stays the default of its
/// parameter. Returns the sources of those values.
Json prepare_resumed_parameters(std::vector<Parameter>& declared, GivenParameters& given,
                                const RecordedParameters& recorded, const RunOptions& options);

/// Returns the parameters for which --keep avoids the problems of an Error(parameters_invalid).
std::set<std::string> keepable_parameters(const Error& error,
                                          const std::vector<Parameter>& declared,
                                          const RecordedParameters& recorded,
                                          const RunOptions& options);

}  // namespace runbook
