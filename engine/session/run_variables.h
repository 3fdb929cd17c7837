#pragma once
// The env files of a session: when they are loaded, and what happens if they have changed.

#include <string>

#include "engine/session/engine_parts.h"
#include "engine/session/opened_run.h"

namespace runbook {

/// Sets OpenedRun::variables. Throws as read_env_files() does. A cancel or an undo with
/// --accept-files continues without a missing file, and so does a test.
void load_run_variables(OpenedRun& run, const RunOptions& options);

/// The same for a cancel or an undo. Throws Error(files_differ) if the files are gone, or not as
/// the run's last step left them, because its commands could then act on another system.
void load_ending_variables(OpenedRun& run, const RunOptions& options, const RunState& state);

/// Returns the present content of the loaded files, except pipes. It may contain secrets.
std::string env_files_content();

/// Records the fingerprint that load_ending_variables() compares. Call it when a session begins,
/// and when it ends.
void record_env_files(EngineParts& parts);

/// Warns of the variables in the files that the environment has overridden.
void warn_of_overridden_variables(const OpenedRun& run, RunReporter& reporter);

struct EnvFileWatch {
  bool has_waited = false;   ///< set it when the session waits for an operator
  bool is_recorded = false;  ///< the journal has the fingerprint of what the session has loaded
  bool has_changed = false;  ///< the session has been ended, and a new one must load the files
};

/// Ends the session before the step that follows a wait, if the files have changed. `watch` must
/// outlive the session.
void watch_env_files(Session& session, EnvFileWatch& watch);

}  // namespace runbook
