#pragma once
// Decides whether the recorded end of a gate, ask or manual step still covers its question.

#include <string>

#include "engine/step/session.h"

namespace runbook {

/// Returns whether only some people may answer. No skip or mark in advance ends such a question.
bool is_restricted(const event::GateOpened& asked);

/// Gives `asked` the recorded digest if the question differs only in the project's location.
void keep_digest_if_only_moved(const Session& session, const std::string& path,
                               event::GateOpened& asked);

/// Forgets the step's end, so that it asks again, in these cases:
/// - The question has changed, and nothing has begun since the answer.
/// - Its text or values have changed. An `ask` or `manual` step also needs a changed input
///   (Question::inputs_changed), so that reworded instructions do not repeat a task.
/// - It restricts who may answer, but was marked or skipped before it was asked.
/// Any other change of the text or values is only reported.
void forget_invalid_end(Session& session, const std::string& path, const event::GateOpened& asked);

}  // namespace runbook
