#pragma once
// Secrets of the run in what people type to it: reasons, comments, results, answers.

#include <filesystem>
#include <map>
#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// Returns the fingerprints of the run's secrets, by name: of parameters and of secret().
std::map<std::string, std::string> secret_fingerprints(const RunState& state);

/// Declares the secrets that the journal names, without their values.
void declare_recorded_secrets(SecretVault& vault, const RunState& state);

/// Adds the values in the run's secret file to the vault. Fails as read_secret_file() does.
void add_kept_secrets(SecretVault& vault, const std::filesystem::path& run_folder);

/// Adds to the vault the secrets of the run that stand in `typed`, and declares the others. Of what
/// the vault lacks there are only fingerprints: they are compared with all that may be a secret
/// (secret_candidates.h), for seconds at most. Throws Error(secret_missing) if `typed` is too long
/// for that. REQUIRES: add_kept_secrets(), if nobody drives the run.
void recognise_secrets(SecretVault& vault, const RunState& state, const Json& typed);

/// Returns `typed` as the journal may hold it, like recordable(); a number that is a secret becomes
/// its reference, too. REQUIRES: recognise_secrets() was called.
Json recordable_typed(const SecretVault& vault, const Json& typed);

}  // namespace runbook
