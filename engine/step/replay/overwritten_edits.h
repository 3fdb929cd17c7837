#pragma once
// Finds a repeated fs.write or fs.copy that would overwrite an edit from outside its step.

#include <string>
#include <string_view>

#include "engine/step/replay/attempt_replay.h"

namespace runbook {

/// Returns whether an fs.write or fs.copy would give an existing file other content. `arguments`
/// are in stored form.
bool overwrites_content(const Session& session, const Json& arguments);
/// Returns the path relative to the project's root, if it is inside the project.
std::string short_file_name(const Session& session, const std::string& target);

/// Returns the earlier call that this one repeats, if it would overwrite such an edit; else null.
/// `identical` is the earlier call with the same arguments, or null.
const replay::TracedCall* find_overwriting_repeat(AttemptReplay& replay, const MadeCall& call,
                                                  const replay::EarlierCall* identical);

}  // namespace runbook
