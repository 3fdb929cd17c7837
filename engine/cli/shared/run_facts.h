#pragma once
// What is true of a run now beside its events: who drives it, which of its services live.

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/view/run_page.h"

namespace runbook {

/// Throws Error(run_finished) if the run has ended for good.
void refuse_finished(const RunRow& row);
/// Throws Error(run_locked) if somebody drives the run.
void refuse_driven(Store& store, const std::string& run);
/// Returns the pid of the process that executes a listed run, or 0. A shared store is only asked
/// about runs with an open session, because each question is a round trip.
int listed_driver(Store& store, const RunRow& row);
/// Returns the state of a run: `running` if `driver`, the pid of who drives it, is not 0, or
/// the run is submitted; else that
/// of the row, but `interrupted` if the row says `running`.
RunPhase row_phase(const RunRow& row, int driver);
/// Returns indirect_failure() of a listed run, or says that a replay conflict blocks it.
std::string listed_failure(Store& store, const RunRow& row);
/// Returns a run as a line of a list, with a newline at its end: id, state, when it last moved,
/// name, recipe and, in a shared store, who started it.
std::string run_line(Store& store, const RunRow& row, int driver, Timestamp now,
                     std::string_view indent);
/// Returns what `status` shows besides events, but for `all_steps`. Fails as service_lines() does.
RunFacts run_facts(Context& context, const Project& project, Store& store, const RunRow& row,
                   const RunState& state);
/// Returns a line for each service of the run: its state now. Throws Error if that cannot be read.
std::vector<ServiceLine> service_lines(Context& context, const Project& project,
                                       const std::string& run, const RunState& state);

}  // namespace runbook
