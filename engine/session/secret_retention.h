#pragma once
// Keeps secret parameters and the values of secret() out of the journal and the secret file.

#include <string>
#include <string_view>
#include <vector>

#include "engine/session/engine_parts.h"

namespace runbook {

/// Masks the variables of a source's literal secret() calls before it runs. Other
/// recipes may use such a value as ordinary text until they declare it.
void mask_secret_variables(EngineParts& parts, std::string_view source);

/// Returns a note for each of these secrets that a call's recorded result contains.
std::vector<std::string> unmasked_secret_notes(const RunState& state, const Redactor& secrets);

/// A secret that a command prints in another encoding is stored, so that a replay returns the same
/// text. This deletes those that neither --rerun nor undo can replay. REQUIRES: the run is ending.
void delete_unused_encodings(EngineParts& parts, const Redactor& secrets);

/// Deletes the copies of secrets.json that earlier sessions were writing when they were killed.
void delete_interrupted_writes(EngineParts& parts);

}  // namespace runbook
