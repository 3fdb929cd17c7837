#pragma once
// The rule of the option self_approval = false.

#include <string>
#include <string_view>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns whether the question excludes the run's starter, and `actor` ("user@host") is that user.
/// The host and letter case are ignored, and so is an email domain that only one name has.
bool is_self_approval(const RunState& state, const event::GateOpened& asked,
                      std::string_view actor);

/// Returns who may approve, such as "@sre, except ada". Empty if anyone may.
std::string permitted_people(const RunState& state, const event::GateOpened& asked);

}  // namespace runbook
