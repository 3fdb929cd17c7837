#pragma once
// Describes conflicts. The parts of ReplayConflict::details are whole lines, with secrets masked.

#include <string>

#include "engine/step/replay/trace.h"
#include "engine/step/session.h"

namespace runbook {

/// Returns ReplayConflict::text for a repeated change, without the call's name.
std::string repeated_change_text(const replay::Trace& trace, const replay::TracedCall* follower,
                                 bool is_identical);
/// Describes the call, and also the earlier one if that had other arguments.
std::string call_details(const Session& session, const replay::TracedCall& earlier,
                         const replay::TracedCall& present);
/// Returns the difference between an earlier value and the present one, with their times.
std::string difference_details(const Session& session, const Json& earlier, Timestamp time,
                               const Json& present, bool shows_context);
/// Returns the same for the results of a read, or the reason why they are not shown.
std::string result_details(const Session& session, const replay::TracedCall& earlier,
                           const replay::TracedCall& present);
/// Lists the side effects that began after a call of the trace.
std::string later_effects_details(const Session& session, const replay::Trace& trace,
                                  const replay::TracedCall& call);

}  // namespace runbook
