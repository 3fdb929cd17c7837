#pragma once
// Describes conflicts. The parts of ReplayConflict::details are whole lines, with secrets masked.

#include <string>
#include <vector>

#include "engine/step/replay/rules/trace.h"
#include "engine/step/session.h"

namespace runbook {

/// Returns the call's command and its source line, for ReplayConflict::headline.
std::string command_and_site(const Session& session, const replay::TracedCall& call);
/// Returns the result of a read if it is a short value that may be shown; else an empty string.
std::string short_result(const Session& session, const replay::TracedCall& call);
/// Returns ReplayConflict::text for a repeated change, with `{}` in place of both calls.
std::string repeated_change_text(const replay::Trace& trace, const replay::TracedCall* follower,
                                 bool is_identical);
/// Describes the earlier call if it had other arguments.
std::string call_details(const Session& session, const replay::TracedCall& earlier,
                         const replay::TracedCall& present);
/// Returns the difference between an earlier value and the present one, with their times.
std::string difference_details(const Session& session, const Json& earlier, Timestamp time,
                               const Json& present, bool shows_context);
/// Returns the same for the results of a read, or the reason why they are not shown.
std::string result_details(const Session& session, const replay::TracedCall& earlier,
                           const replay::TracedCall& present);
/// Lists the side effects that began after a call of the trace.
std::string later_effects_details(const Session& session, const std::string& step,
                                  const replay::Trace& trace, const replay::TracedCall& call);
/// Lists the other changes that the answer to a question decides.
std::string covered_changes_details(const Session& session,
                                    const std::vector<const replay::TracedCall*>& changes);

}  // namespace runbook
