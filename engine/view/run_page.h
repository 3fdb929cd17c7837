#pragma once
// The page of `runbook status`: a run as people read it.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/advice/decision.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/journal/expected_steps.h"
#include "engine/journal/run_state.h"
#include "engine/store/store.h"
#include "engine/view/job_status.h"

namespace runbook {

struct ServiceLine {
  std::string name, status;  ///< "running", "ended with exit 1", …
};

/// A host whose lease expired while it was executing a step.
struct SilentHost {
  std::string name;
  Timestamp deadline = 0;  ///< when its commands must have ended; 0 if that time has passed
};

/// What is true now and is not in the events.
struct RunFacts {
  RunRow row;
  int driver = 0;  ///< pid of the process that drives the run, 0 if nobody does
  Timestamp now = 0;
  std::vector<ServiceLine> services;
  StateOption state_option = {};
  bool all_steps = false;     ///< list finished items of large loops one by one
  std::string item_limit{};   ///< the --limit pattern in effect; empty if there is none
  std::string driver_host{};  ///< set if the run is executed on another host
  std::vector<SilentHost> silent_hosts{};
  JobStatus job{};                     ///< of an open submission, if the cluster was asked
  std::string lost_events{};           ///< describes events that a restored database lacks
  std::string later_run{};             ///< one whose changes an undo of this run could revert
  Json blocked_ticks = Json::array();  ///< ticks_json() of those that this run has blocked
  std::string
      schedule_state{};     ///< of a schedule record: active, paused, replaced, removed, unknown
  RecipeOutline outline{};  ///< of an unfinished run, if the page shows its expected steps
};

/// Returns the profile, --once-for value and --limit pattern as labelled rows, omitting unset ones.
std::vector<std::pair<std::string, std::string>> run_option_rows(const RunState& state,
                                                                 const std::string& item_limit);
/// Returns "approved by ada@host at TIME: COMMENT" if the step's question was answered; otherwise
/// an empty string.
std::string approval_text(const RunState& state, const StepState& step);
/// Returns what decision_of() needs for the state that the run has now.
DecisionFacts decision_facts(const RunState& state, const RunFacts& facts);
/// Returns the decision for a page that shows the run's state.
Decision status_decision(const RunState& state, const RunFacts& facts, bool confirms = false);
/// Returns shown_phase() for people: a run that has stopped at a conflict "needs a decision".
std::string_view phase_label(const RunState& state, bool driven);
/// Returns whether the run has stopped at a conflict in this unfinished step.
bool is_in_conflict(const RunState& state, const StepState& step);

/// Returns the steps of a finished run with their times; the items of a large loop are one line.
std::string step_outline(const RunState& state);
/// Returns the page.
std::string status_page(const RunState& state, const RunFacts& facts, bool confirms = false,
                        std::size_t width = 0);

}  // namespace runbook
