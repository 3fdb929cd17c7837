#pragma once
// The parameters of a session: checked when the run begins, compared with the record when it is
// resumed.

#include <map>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/secrets/secret.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/run_state.h"
#include "engine/recipe/header.h"
#include "engine/session/parameter_sources.h"
#include "engine/session/run_options.h"

namespace runbook {

struct Inputs {
  Json values = Json::object();        ///< as the recipe gets them: secrets as placeholders
  Json fingerprints = Json::object();  ///< of the secrets, by name
  Json sources = Json::object();       ///< by name: "default", "env RPC_URL", "-p" …
  Json kept_sources = Json::object();  ///< of the values that the session may take from the journal
  std::vector<RecordedFile> recorded_files;  ///< the -P files of earlier sessions
  std::vector<GivenFile> files;              ///< those of them that were read, and then its own
  std::map<std::string, std::string>
      url_secrets;                     ///< parts of URLs, to be kept in the run's secret file
  std::vector<Sentence> notices;       ///< sentences about what was given and does not count
  std::vector<std::string> late;       ///< had no value when the run began, and have a new one now
  std::vector<std::string> corrected;  ///< secrets that have changed before their first use
  Json paths = Json::object();         ///< recorded with the session (moved_project.h)
  std::vector<std::string> path_notices;  ///< how a move of the project affects this session
  SessionContext::Parameters current{};   ///< for the context of this session
  SessionContext::Parameters previous{};  ///< of the previous one, with paths at this location
};

/// Returns the parameters of a new run. `vault` learns the secrets. Throws
/// Error(parameters_invalid), which lists all that is wrong.
Inputs first_inputs(const Header& header, const RunOptions& options, SecretVault& vault);

/// Resolves the parameters again, and compares them with `recorded`. Throws
/// Error(parameters_invalid) as first_inputs(), so also if a secret is not supplied again;
/// Error(parameters_changed), or secret_changed for a secret, if one without may_change has another
/// value now. The detail of the former has `is_untyped` unless -p or -P has given such a value.
/// REQUIRES: allow_changes(header, …), for --may-change. With `can_restart`, messages suggest
/// --restart.
Inputs resumed_inputs(const Header& header, const RunOptions& options,
                      const RecordedParameters& recorded, SecretVault& vault,
                      bool can_restart = false);
/// Returns the same for a recorded run, starting from the values of its latest session. Adjusts
/// path parameters if the project has moved. Also throws as session_paths() does.
Inputs resumed_inputs(const Header& header, const RunOptions& options, const RunState& state,
                      SecretVault& vault);

/// Resolves the parameters that a job cannot, because it lacks this machine's variables and files.
/// Returns `{NAME: {value, source}}`, with secret parts in clear. The job makes the comparison.
/// Throws Error(parameters_invalid), whose answer gets the options in `placement`.
Json values_for_job(const Header& header, const RunOptions& options, const RunState& state,
                    const SecretVault& vault, const CommandLine::Options& placement);

}  // namespace runbook
