#pragma once
// Keeps secret parameters and the values of secret() out of the journal and the secret file.

#include <string>
#include <string_view>
#include <vector>

#include "engine/session/engine_parts.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Masks the variables of a source's literal secret() calls before it runs.
void mask_secret_variables(EngineParts& parts, std::string_view source);

/// Does the same for the recipes and libraries that the session may load later, and for their
/// secret parameters. Call it after the session has recorded its sources.
void mask_later_secret_variables(EngineParts& parts, const RunOptions& options);

/// Returns a note for each of these secrets that a call's recorded result contains.
std::vector<std::string> unmasked_secret_notes(const RunState& state, const Redactor& secrets);

/// A secret that a command prints in another encoding is stored, so that a replay returns the same
/// text. This deletes those that neither --rerun nor undo can replay. REQUIRES: the run is ending.
void delete_unused_encodings(EngineParts& parts, const Redactor& secrets);

/// Deletes the copies of secrets.json that earlier sessions were writing when they were killed.
void delete_interrupted_writes(EngineParts& parts);

}  // namespace runbook
