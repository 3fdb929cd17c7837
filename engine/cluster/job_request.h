#pragma once
// The instructions for a job, which its submission records.

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "engine/base/job_workspace.h"
#include "engine/base/json.h"
#include "engine/base/state_keys.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

struct JobRequest {
  std::string version = program_version();  ///< of the runbook that recorded the files
  std::string files;                        ///< the blob of the archive
  JobWorkspace workspace = JobWorkspace::ephemeral;
  std::string volume;  ///< the name of the claim, unless the workspace is ephemeral
  Purpose purpose = Purpose::run;
  std::string flags;                     ///< encrypt_flags(), because --answer can hold a secret
  Json paths = Json::object();           ///< Inputs::paths, for the run's first session
  bool is_attended = false;              ///< not among the flags, which need the team key
  std::uint32_t consented_sessions = 0;  ///< as in RunOptions; excludes the job's own sessions
  std::map<std::string, std::string> settings{};  ///< setting_fingerprints(); may be empty
  Json git = Json::value_t::null;       ///< the GitState of the archived files, if recorded
  Json checkout = Json::value_t::null;  ///< working_directory_ids() of their submitter, likewise
  std::string until{};   ///< also among the flags; a later resume inherits it without the team key
  std::string values{};  ///< encrypt_flags() of values_for_job(); renewed by each resume

  static std::string program_version();
  static JobRequest from_json(const Json& request);
  Json to_json() const;
};

/// Returns the options of a session that differ from their defaults. `parameters` are the values
/// given to a resume; they are not compared with the run's own.
Json session_flags(const RunOptions& options, const Json& parameters = Json::object());
/// Returns an empty string, and needs no key, if there are no flags. Throws
/// Error(state_key_missing).
std::string encrypt_flags(const SharedStore& store, const Json& flags);
/// Throws Error(state_key_missing).
Json decrypt_flags(const StateKeys& keys, const std::string& text);

/// Sets the options for the next session of the run's open submission. A flag that must take effect
/// only once, such as --rerun, is left out if an earlier attempt has used it. `scratch` receives a
/// parameter file. Throws Error(store_too_new | state_key_missing).
void apply_request(RunOptions& options, const RunState& state, const StateKeys& keys,
                   const std::filesystem::path& scratch);

}  // namespace runbook
