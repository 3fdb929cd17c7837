#pragma once
// Why a run is not making progress.

#include <string>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns a sentence that says why the run is not moving, or who drives it and what it does now;
/// empty if it is done or undone. `driver` is the pid that drives it, 0 if nobody does;
/// `host` is set if that is on another host.
std::string why_not_moving(const RunState& state, RunPhase phase, int driver, Timestamp now,
                           const std::string& host = {});

/// Returns whether the run was cancelled because of an error, and not by a person.
bool is_cancelled_by_failure(const RunState& state);
/// Returns the error of a run that has failed without being in that state: the error has cancelled
/// it, or the job of its schedule has rejected it. Otherwise returns an empty string.
std::string indirect_failure(const RunState& state);

}  // namespace runbook
