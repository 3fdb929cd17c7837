#include "engine/cluster/schedule_history.h"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <string>

#include "engine/advice/next_commands.h"
#include "engine/base/tick_key.h"
#include "engine/cluster/launcher.h"
#include "engine/cluster/schedule_inputs.h"
#include "engine/cluster/schedule_tick.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/submission.h"
#include "engine/store/run_conflicts.h"
#include "engine/store/run_cursor.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/schedule_table.h"

namespace runbook {
namespace {

Tick tick_of_run(const ClusterContext& context, const ListedSchedule& schedule, const RunRow& row) {
  Tick tick{.schedule = schedule.name(),
            .once_for = row.once_for,
            .time = tick_time(row.once_for, row.created).value_or(row.created),
            .state = std::string(phase_name(static_cast<RunPhase>(row.state))),
            .run = row.id};
  if (static_cast<RunPhase>(row.state) == RunPhase::ok) {
    return tick;
  }
  if (context.store.driver_of(row.id).pid != 0) {
    tick.state = "running";
  } else if (const auto state = read_intact_run_state(context.store, row.id)) {
    const RunPhase phase = phase_now(*state, false);
    tick.state = is_submitted(*state) ? "submitted" : phase_name(phase);
    tick.reason = indirect_failure(*state);
    if (tick.reason.empty()) {
      tick.reason = why_not_moving(*state, phase, 0, context.clock.now());
    } else {
      tick.state = "failed";
    }
  }
  return tick;
}

/// Adds the newest job if the database knows nothing about it, for example because it cannot start.
void add_unrecorded_tick(std::vector<Tick>& ticks, const ClusterContext& context,
                         const ListedSchedule& schedule) {
  const Json& job = schedule.last_job;
  Tick tick = tick_of_job(schedule.definition, job.at("name"), string_field(job, "uid"),
                          job.value("time", Timestamp{0}) * 1000);
  const auto is_pruned = [&](const RunRow& row) {
    return row.head == 0 && has_ended_permanently(row) && schedule.recipes.contains(row.recipe);
  };
  if (std::ranges::count(ticks, tick.once_for, &Tick::once_for) > 0 ||
      std::ranges::any_of(context.store.runs_once_for(tick.once_for), is_pruned)) {
    return;
  }
  const JobStatus status = inspect_job(
      context, {.cluster = schedule.cluster, .job = job.at("name"), .place = schedule.place});
  tick.state = status.is_over() ? "unrecorded" : "pending";
  tick.reason = fmt::format("the database has no record of job {}{}{}", string_field(job, "name"),
                            status.reason.empty() ? "" : ": ", status.reason);
  if (const std::size_t error = status.output.rfind("error RB"); error != std::string::npos) {
    tick.reason += "; " + status.output.substr(error, status.output.find('\n', error) - error);
  } else if (status.state == "ended" &&
             has_job_succeeded(ClusterLauncher(context, schedule.cluster), job.at("name"))) {
    tick.reason = fmt::format(
        "job {} has succeeded, but the database has no record of it, and may have been restored "
        "from a backup",
        string_field(job, "name"));
  }
  ticks.push_back(tick);
}

}  // namespace

std::vector<Tick> ticks_without_run(Store& store, const TickFilter& filter, Timestamp now) {
  constexpr Timestamp kClockTolerance = 60'000;
  if (store.shared() == nullptr) {
    return {};
  }
  std::vector<Tick> ticks = store.shared()->list_ticks(filter);
  for (Tick& tick : ticks) {
    if (tick.state == "queued" && now > tick.deadline + kClockTolerance) {
      tick.state = "skipped";
      tick.reason = "its job ended while it was waiting: " + tick.reason;
    }
  }
  return ticks;
}

std::vector<RunRow> schedule_runs(Store& store, const ListedSchedule& schedule,
                                  const std::vector<int>& states, std::size_t limit) {
  const std::string suffix = " " + string_field(schedule.definition, "scope");
  std::vector<RunRow> runs;
  for (const std::string& recipe : schedule.recipes) {
    const std::size_t before = runs.size();
    RunCursor rows(store,
                   {.states = states, .file_name = std::filesystem::path(recipe).filename()});
    for (const RunRow* row = rows.next(); row != nullptr && runs.size() - before < limit;
         row = rows.next()) {
      if (row->recipe == recipe && row->once_for.ends_with(suffix)) {
        runs.push_back(*row);
      }
    }
  }
  return runs;
}

Json schedule_json(const ClusterContext& context, const ListedSchedule& schedule,
                   std::size_t tick_limit) {
  std::vector<Tick> ticks =
      ticks_without_run(context.store, {.job = schedule.job}, context.clock.now());
  for (const RunRow& row : schedule_runs(context.store, schedule, {}, tick_limit)) {
    ticks.push_back(tick_of_run(context, schedule, row));
  }
  if (tick_limit > 0 && schedule.last_job.is_object()) {
    add_unrecorded_tick(ticks, context, schedule);
  }
  std::ranges::sort(ticks, std::greater(), &Tick::time);
  ticks.resize(std::min(ticks.size(), tick_limit));
  const Json& definition = schedule.definition;
  const Json listed = ticks_json(ticks);
  Json json{{"name", schedule.name()},
            {"job", schedule.job},
            {"cluster", schedule.cluster},
            {"record", schedule.record},
            {"recipe", definition.at("recipe")},
            {"profile", definition.at("profile")},
            {"params", definition.at("parameters")},
            {"cron", schedule.cron},
            {"time_zone", schedule.time_zone},
            {"state", schedule.is_paused ? "paused" : "active"},
            {"next", schedule.next == 0 ? Json() : Json(format_timestamp(schedule.next))},
            {"created_by", fmt::format("{}@{}", string_field(definition, "user"),
                                       string_field(definition, "host"))},
            {"version", schedule.version()},
            {"last", listed.empty() ? Json() : listed.front()},
            {"skipped", std::ranges::count(ticks, std::string("skipped"), &Tick::state)},
            {"image", schedule.image.empty() ? Json() : Json(schedule.image)},
            {"limit", definition.at("limit")},
            {"ticks", listed}};
  json.update(schedule_inputs_json(context, definition));
  return json;
}

}  // namespace runbook
