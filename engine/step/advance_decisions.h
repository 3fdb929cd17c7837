#pragma once
// Skips and marks that an operator has given before the run knew what their path names: a step, a
// group or loop, or the new name of a removed step.

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/step/options.h"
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

/// A step that was skipped or marked in advance may be the new name of a removed step, whose open
/// payment would be resent. Throws SessionStop to ask about that. After --same, or
/// with renamed_from, transfers the removed step's records instead.
void check_former_payments(Session& session, const StepState& step, const StepSpec& spec);

/// Asks about all other skips and marks in advance, before such a payment would be resent: by a
/// call of `primitive` or, if that is empty, at the end of the recipe.
void check_payments_before_resending(const Session& session, std::string_view primitive = {});

}  // namespace runbook
