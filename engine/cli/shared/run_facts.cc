#include "engine/cli/shared/run_facts.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/tick_key.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cluster/schedule_history.h"
#include "engine/io/loop.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/lost_work.h"
#include "engine/journal/pseudo_run.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/resume/other_runs/later_runs.h"
#include "engine/service/service.h"
#include "engine/store/driver_text.h"
#include "engine/store/lost_events.h"
#include "engine/store/shared_store.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/schedule_table.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

std::string describe(const ServiceStatus& status, const Json& recorded, Timestamp now) {
  std::string text;
  if (status.running) {
    text = fmt::format("running  pid {}", status.pid);
    if (recorded.is_object() && recorded.value("port", 0) != 0) {
      text += fmt::format("  port {}", recorded.value("port", 0));
    }
  } else if (status.exit) {
    text = fmt::format("exited with code {}", *status.exit);
  } else if (status.signal) {
    text = fmt::format("killed by signal {}", *status.signal);
  } else {
    return "not running";
  }
  return status.since == 0 ? text : fmt::format("{}  since {}", text, ago(status.since, now));
}

std::vector<SilentHost> silent_hosts(Store& store, const RunRow& row, const RunState& state,
                                     Timestamp now) {
  std::vector<SilentHost> hosts;
  if (store.shared() == nullptr || !is_unfinished(row)) {
    return hosts;
  }
  for (const LostSession& lost : store.shared()->lost_sessions(row.id)) {
    const bool has_open_call = std::ranges::any_of(
        state.calls, [&lost](const CallState& call) { return may_still_act(lost, call); });
    const bool is_awaited = lost.remaining.count() > 0;
    const bool matters = is_awaited ? lost.place != LostSession::Place::this_directory
                                    : lost.place == LostSession::Place::other_host && has_open_call;
    if (matters && !has_job_stopped(store, row.id, lost) &&
        !steps_under_way(store, row.id, lost).empty()) {
      hosts.push_back({lost.host, is_awaited ? now + lost.remaining.count() : 0});
    }
  }
  return hosts;
}

std::string_view listed_state(Store& store, const RunRow& row, int driver) {
  if (row.recipe == kScheduleRecipe) {
    return "recorded";
  }
  if (driver == 0 && is_submitted(row)) {
    return "submitted";
  }
  const RunPhase phase = row_phase(row, driver);
  const std::optional<RunState> state =
      phase == RunPhase::unknown ? read_intact_run_state(store, row.id) : std::nullopt;
  return state ? phase_label(*state, false) : phase_name(phase);
}

}  // namespace

void refuse_finished(const RunRow& row) {
  if (!is_unfinished(row)) {
    throw Error(Code::run_finished, fmt::format("run {} has already ended: {}", row.id,
                                                phase_name(static_cast<RunPhase>(row.state))));
  }
}

void refuse_driven(Store& store, const std::string& run) {
  if (const Driver driver = store.driver_of(run); driver.pid != 0) {
    throw advised_error(Code::run_locked,
                        fmt::format("run {} is being executed by {}", run, driver_text(driver)),
                        format_advice("stop the run first: press Ctrl-C in its terminal, or use {}",
                                      CommandLine{"stop", run}));
  }
}

int listed_driver(Store& store, const RunRow& row) {
  const bool may_execute = store.shared() == nullptr
                               ? is_unfinished(row)
                               : static_cast<RunPhase>(row.state) == RunPhase::running;
  return may_execute ? store.driver_of(row.id).pid : 0;
}

RunPhase row_phase(const RunRow& row, int driver) {
  const auto phase = static_cast<RunPhase>(row.state);
  if (driver != 0 || is_submitted(row)) {
    return RunPhase::running;
  }
  return phase == RunPhase::running ? RunPhase::interrupted : phase;
}

std::string listed_failure(Store& store, const RunRow& row) {
  const auto phase = static_cast<RunPhase>(row.state);
  if (phase != RunPhase::cancelled && phase != RunPhase::unknown &&
      tick_scope(row.once_for).empty()) {
    return {};
  }
  const std::optional<RunState> state = read_intact_run_state(store, row.id);
  if (state && !unanswered_conflicts(*state).empty()) {
    return "blocked by " + conflict_label(*state);
  }
  return state ? indirect_failure(*state) : std::string();
}

std::string run_line(Store& store, const RunRow& row, int driver, Timestamp now,
                     std::string_view indent) {
  constexpr std::size_t kStateAndAge = 22;  // a long state uses the padding of the age
  const std::string file = std::filesystem::path(row.recipe).stem().string();
  const std::string_view state = listed_state(store, row, driver);
  return fmt::format("{}{:<22} {} {:>{}}  {}{}{}{}\n", indent, row.id, state, ago(row.updated, now),
                     kStateAndAge - state.size(), row.name == file ? "" : row.name + "  ",
                     row.recipe, row.once_for.empty() ? "" : "  for " + one_line(row.once_for),
                     row.started_by.empty() ? "" : "  by " + one_line(row.started_by));
}

std::vector<ServiceLine> service_lines(Context& context, const Project& project,
                                       const std::string& run, const RunState& state) {
  std::vector<ServiceLine> lines;
  if (state.services.empty()) {
    return lines;
  }
  Loop loop(context.clock);
  Services services(loop, run_folder(project, run), run);
  const std::vector<std::string> started_here = services.names();
  for (const auto& [name, recorded] : state.services) {
    if (project.shared && std::ranges::count(started_here, name) == 0) {
      lines.push_back({name, "unknown: started in another working directory"});
    } else {
      lines.push_back({name, describe(services.status(name), recorded, context.clock.now())});
    }
  }
  return lines;
}

RunFacts run_facts(Context& context, const Project& project, Store& store, const RunRow& row,
                   const RunState& state) {
  RunFacts facts;
  facts.row = row;
  const Driver driver = store.driver_of(row.id);
  facts.driver = driver.pid;
  facts.driver_host = driver.host;
  facts.now = context.clock.now();
  facts.state_option = context.state_option.for_run(row.id);
  facts.services = service_lines(context, project, row.id, state);
  facts.silent_hosts = silent_hosts(store, row, state, facts.now);
  facts.blocked_ticks = ticks_json(ticks_without_run(store, {.blocked_by = row.id}, facts.now));
  if (const auto lost = find_lost_events(store, row.id)) {
    facts.lost_events = lost->error().message;
  }
  if (!steps_to_undo(state).empty()) {
    facts.later_run = find_later_changes(project, store, row).value_or(RunRow()).id;
  }
  return facts;
}

}  // namespace runbook
