#pragma once
// Locates state files and reads their versions, without running terraform. A version is
// { lineage, serial }, or null if there is no state.

#include <filesystem>
#include <string>

#include "engine/module/module.h"

namespace runbook::terraform {

/// Returns the file in which the `local` backend stores the call's workspace; empty for any other
/// backend. The path is relative to the project root if it is inside it. REQUIRES: init has run.
std::filesystem::path local_state_file(Call& call);

/// Returns whether the backend's address means the same on every host: it is neither a file nor a
/// loopback address. REQUIRES: init has run.
bool has_shared_backend(Call& call);

/// Returns the version of a state file; null if the file is missing or incomplete.
Json version_of_file(const std::filesystem::path& file);

/// Returns whether `version` is `wanted` or a later revision of the same state.
bool is_at_least(const Json& version, const Json& wanted);

/// Returns "serial 4 of lineage 1f0c8e2a". REQUIRES: the version is not null.
std::string version_text(const Json& version);

}  // namespace runbook::terraform
