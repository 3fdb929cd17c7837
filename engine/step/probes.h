#pragma once
// Runs probes, and repeats them while they report work in progress.

#include <chrono>
#include <functional>
#include <string>

#include "engine/step/session.h"

namespace runbook {

/// The time limit for the probes of a step without a timeout.
inline constexpr std::chrono::milliseconds kSettleLimit = std::chrono::minutes(15);

using Probe = std::function<Task<Outcome>()>;

/// Repeats the probe at intervals that grow from 1 s to 30 s. Returns `cannot_tell` after `limit`.
Task<Outcome> ask_until_settled(Session& session, Probe probe, std::string path,
                                std::chrono::milliseconds limit, CancelPtr cancel);

/// Does the same for the step's own probe. REQUIRES: the step has a probe and an attempt.
Task<Outcome> ask_step_probe(Session& session, const std::string& path, const StepSpec& spec,
                             std::chrono::milliseconds limit, CancelPtr cancel);

}  // namespace runbook
