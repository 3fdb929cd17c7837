#pragma once
// Says in sentences why a job does not run: what its allocations report, and why no node takes it.

#include "modules/nomad/agent.h"

namespace runbook::nomad {

/// Returns a sentence for each group in `FailedTGAllocs`: "group g fits on none of 3 nodes: 2 left
/// out by ${node.class} = client, 1 with too little memory (999999 MB asked)". Empty if there are
/// none. `is_system` is for a job on every node that fits, which leaves nodes out on purpose.
std::string unplaced_text(const Json& failed_groups, bool is_system = false);
/// The same for a system job that runs on no node. Nomad reports no failure if it had none to try.
std::string unplaced_job_text(const Json& failed_groups);

/// A task that fails or is not healthy.
struct TaskProblem {
  std::string allocation, name, task;
  std::string sentence;  ///< "web.g[1] on node-3, task t, restarted 2 times: Exit Code: 3"
};
/// Returns the problems of these allocations, the worst first.
std::vector<TaskProblem> problems_of(const std::vector<Json>& allocations);

/// Returns what the failing health check of an allocation says, if Nomad itself makes the check;
/// empty if none fails, or if that cannot be read.
Task<std::string> failing_check(Agent& agent, std::string allocation);

/// Returns the last lines of a task's stderr, or of its stdout if that is empty. If they cannot be
/// read, returns the reason as a line.
Task<std::vector<std::string>> last_lines(Call& call, Agent& agent, TaskProblem problem);

/// Returns the last `count` lines that a task has printed on `stream`, "stdout" or "stderr"; empty
/// if it has not started. Throws as Agent::get().
Task<std::string> log_of(Agent& agent, std::string allocation, std::string task, std::string stream,
                         std::size_t count);

}  // namespace runbook::nomad
