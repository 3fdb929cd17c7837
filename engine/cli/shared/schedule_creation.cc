#include "engine/cli/shared/schedule_creation.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/clock.h"
#include "engine/base/duration.h"
#include "engine/cluster/schedule.h"
#include "engine/cluster/schedule_history.h"
#include "engine/cluster/schedule_inputs.h"
#include "engine/cluster/schedule_list.h"
#include "engine/cluster/schedule_tick.h"
#include "engine/view/schedule_table.h"

namespace runbook {
namespace {

ScheduleSettings schedule_settings(const Arguments& arguments) {
  ScheduleSettings settings{.cron = arguments.text("schedule")};
  if (arguments.has("time-zone")) {
    settings.time_zone = arguments.text("time-zone");
  }
  if (arguments.has("schedule-name")) {
    settings.name = arguments.text("schedule-name");
  }
  if (arguments.has("schedule-wait")) {
    settings.wait = parse_duration(arguments.text("schedule-wait"));
  }
  return settings;
}

void print_other_schedules(const ClusterContext& cluster, const ScheduleList& list,
                           const Json& created) {
  std::string lines;
  for (const ListedSchedule& other : list.schedules) {
    const auto has_same = [&](const char* key) {
      return other.definition.at(key) == created.at(key);
    };
    if (!has_same("job")) {
      if (has_same("name") && has_same("profile") && has_same("parameters")) {
        cluster.warn(
            "schedule",
            format_sentence("{} has the same recipe name, profile and parameters. If the new "
                            "schedule replaces it:  {}",
                            other.name(),
                            CommandLine{.command = "schedule", .words = {"remove", other.job}}));
      }
      lines += fmt::format("\n  {}{}: {}", other.name(), other.is_paused ? " (paused)" : "",
                           schedule_summary(schedule_json(cluster, other, 0)));
    }
  }
  if (!lines.empty()) {
    cluster.print("The project's other schedules on this cluster:" + lines);
  }
}

/// Shows how the cluster has read the expression. Both platforms accept dates that do not exist.
void print_next_tick(const ClusterContext& cluster, const ClusterLauncher& launcher,
                     const std::string& job, const ScheduleSettings& settings) {
  const Json found = launcher.call("schedules", {{"names", Json::array({job})}});
  const Timestamp next = found.contains(job) ? found.at(job).value("next", Timestamp{0}) * 1000 : 0;
  if (next != 0) {
    cluster.print("Next tick: " + tick_time_text(next));
  } else if (!settings.cron.starts_with('@')) {
    cluster.warn("schedule", "found no next tick; check that the date in --schedule exists");
    return;
  }
  if (!next_tick_time(cluster, settings, cluster.clock.now())) {
    cluster.print(
        "note: runbook cannot compute these times, so a tick that overruns is not reported");
  }
}

}  // namespace

void apply_schedule(Context& context, const ClusterContext& cluster, const RunOptions& options) {
  const ScheduleSettings settings = schedule_settings(context.arguments);
  const std::string& on = context.arguments.text("on");
  const ClusterLauncher launcher(cluster, on);
  Json job = record_schedule(cluster, launcher, options, settings);
  const std::string job_name = job.at("name");
  const std::string record = job.at("arguments").back();
  if (context.arguments.has("print")) {
    context.out.write(string_field(launcher.call("render", job), "text"));
    return;
  }
  const ScheduleList before = list_schedules(cluster, on);
  if (!before.errors.empty()) {
    throw Error(before.errors.front());
  }
  const auto old = std::ranges::find(before.schedules, job_name, &ListedSchedule::job);
  const bool is_paused = old != before.schedules.end() && old->is_paused;
  const Json created = read_schedule(cluster.store, record);
  const bool replaces = old != before.schedules.end() && record != old->record;
  const std::vector<std::string> differences =
      replaces ? schedule_differences(cluster, old->definition, created)
               : std::vector<std::string>();
  job["schedule"]["paused"] = is_paused;
  change_schedule(launcher, "submit", job);

  const std::string name = settings.name.value_or(job_name);
  if (replaces) {
    cluster.print(fmt::format(
        "Replaced {}.{}", schedule_summary(schedule_json(cluster, *old, 0)),
        settings.name ? ""
                      : "\nTo keep several schedules of a recipe, give each a --schedule-name."));
  }
  for (const std::string& difference : differences) {
    cluster.warn("schedule", difference);
  }
  cluster.print(fmt::format("Scheduled {} on {} ({}) as {}: {} ({}).", options.recorded_recipe(),
                            on, launcher.place(), name, settings.cron, settings.time_zone));
  if (!is_paused) {
    print_next_tick(cluster, launcher, job_name, settings);
  }
  if (!options.cancel_on_failure && !options.beside_others) {
    cluster.print(
        "A failed run blocks later ones until you resume or cancel it; see --cancel-on-failure.");
  }
  cluster.print(format_sentence(
      "To change its files, parameters or time, repeat this command.\nTo remove it:  {}",
      CommandLine{.command = "schedule", .options = {{"--on " + on}}, .words = {"remove", name}}));
  print_other_schedules(cluster, before, created);
  if (is_paused) {
    cluster.warn("schedule", format_sentence("the schedule is still paused. To resume it:  {}",
                                             CommandLine{.command = "schedule",
                                                         .options = {{"--on " + on}},
                                                         .words = {"resume", name}}));
  }
}

}  // namespace runbook
