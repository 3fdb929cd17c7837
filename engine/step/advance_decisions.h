#pragma once
// Skips and marks that an operator has given before the run knew what their path names: a step, a
// group or a loop.

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/step/scope.h"
#include "engine/step/session.h"

namespace runbook {

/// Throws the recorded error of a group or loop that is marked as failed.
void raise_failed_group(const Session& session, std::string_view path);

/// The function of a skipped or marked group still runs, so each step in it is skipped instead.
/// Returns whether it has recorded such a skip.
bool skip_in_decided_group(Session& session, const std::string& path, std::uint32_t attempts);

/// Throws SessionStop if the scope is such a group inside a step. A call there belongs to that
/// step, so it cannot be skipped.
void reject_call_in_decided_group(const Session& session, const Scope& scope,
                                  const std::string& primitive);

}  // namespace runbook
