// runbook schedule list | pause | resume | trigger | remove

#include "engine/cluster/schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/schedule_history.h"
#include "engine/cluster/schedule_inputs.h"
#include "engine/cluster/schedule_list.h"
#include "engine/cluster/volumes.h"
#include "engine/session/run_search.h"
#include "engine/view/errors/failure_card.h"
#include "engine/view/schedule_table.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

constexpr std::size_t kTicksInOverview = 20;
constexpr std::size_t kTicksOfOneSchedule = 100;
constexpr std::size_t kAllTicks = std::numeric_limits<std::size_t>::max();

std::vector<ListedSchedule> schedules_named(std::vector<ListedSchedule> schedules,
                                            const std::string& name) {
  std::erase_if(schedules, [&](const ListedSchedule& schedule) {
    return schedule.name() != name && schedule.job != name;
  });
  return schedules;
}

/// The name of a removed schedule never selects another one by its recipe, so that repeating
/// `remove` is safe.
std::vector<ListedSchedule> select_schedules(const Project& project, const ScheduleList& list,
                                             const std::string& text) {
  std::vector<ListedSchedule> selected = schedules_named(list.schedules, text);
  if (!selected.empty() || !schedules_named(list.removed, text).empty()) {
    return selected;
  }
  for (const ListedSchedule& schedule : list.schedules) {
    RunRow row;
    row.recipe = string_field(schedule.definition, "recipe");
    row.name = string_field(schedule.definition, "name");
    if (is_of_recipe(project, row, text)) {
      selected.push_back(schedule);
    }
  }
  return selected;
}

[[noreturn]] void reject_unknown_schedule(const ScheduleList& list, const std::string& text) {
  std::vector<std::string> names;
  names.reserve(list.schedules.size());
  for (const ListedSchedule& schedule : list.schedules) {
    names.push_back(schedule.name());
  }
  refuse(Code::schedule_not_found,
         fmt::format("no schedule matches \"{}\"{}", one_line(text), did_you_mean(text, names)));
}

ListedSchedule schedule_to_change(const Project& project, const ScheduleList& list,
                                  const std::string& action, const std::string& text) {
  if (!list.errors.empty()) {  // the name may mean a schedule of that cluster
    Error error = list.errors.front();
    error.hint += list.schedules.empty() ? "" : "\nor select another cluster with --on";
    throw Error(error);
  }
  std::vector<ListedSchedule> selected = select_schedules(project, list, text);
  if (selected.empty() && action == "remove") {
    selected = schedules_named(list.removed, text);  // its volume may be left
  }
  if (selected.empty()) {
    reject_unknown_schedule(list, text);
  }
  if (selected.size() > 1) {
    Decision advice = format_advice("choose one:");
    for (const ListedSchedule& schedule : selected) {
      const bool is_unique = schedules_named(list.schedules, schedule.name()).size() == 1;
      advice.answers.push_back(
          {"",
           {CommandLine{.command = "schedule",
                        .words = {action, is_unique ? schedule.name() : schedule.job}}}});
    }
    refuse_with_advice(Code::schedule_not_found,
                       fmt::format("\"{}\" matches several schedules", one_line(text)), advice);
  }
  return selected.front();
}

std::string schedule_page(const Json& schedules, bool with_details) {
  std::vector<std::string> blocks;
  for (const Json& schedule : schedules) {
    auto fields = schedule_fields(schedule);
    if (with_details) {
      const auto inputs = schedule_input_rows(schedule);
      fields.insert(fields.end(), inputs.begin(), inputs.end());
    } else if (schedule.at("options").is_string()) {
      fields.emplace_back("options", string_field(schedule, "options"));
    }
    std::erase_if(fields, [](const auto& field) { return field.second.empty(); });
    blocks.push_back(aligned(fields, ""));
    if (with_details && !schedule.at("ticks").empty()) {
      blocks.push_back("Ticks\n" + tick_lines(schedule.at("ticks")));
    }
  }
  return plain_text(fmt::format("{}", fmt::join(blocks, "\n")));
}

int print_schedules(Context& context, const ClusterContext& cluster, const ScheduleList& list,
                    bool is_json) {
  const bool is_selected = context.arguments.has("name");
  const auto selected =
      is_selected ? select_schedules(cluster.project, list, context.arguments.text("name"))
                  : list.schedules;
  if (selected.empty() && list.errors.empty()) {
    if (is_selected) {
      reject_unknown_schedule(list, context.arguments.text("name"));
    }
    cluster.print("no schedules on the clusters of runbook.yaml");
  }
  Json result{{"v", 1}, {"schedules", Json::array()}, {"errors", Json::array()}};
  for (const ListedSchedule& schedule : selected) {
    Json& listed = result["schedules"].emplace_back(
        schedule_json(cluster, schedule, is_selected ? kTicksOfOneSchedule : kTicksInOverview));
    if (is_selected) {
      listed["changed_files"] = files_changed_in_checkout(cluster, schedule.definition);
    }
  }
  for (const Error& error : list.errors) {
    result["errors"].push_back(
        {{"code", code_text(error.code)}, {"message", error.message}, {"hint", error.hint}});
    context.err.write(error_lines(error, context.state_option));
  }
  context.out.write(is_json ? dump_json(result) + "\n"
                            : schedule_page(result.at("schedules"), is_selected));
  return list.errors.empty() ? 0 : code_info(list.errors.front().code).exit;
}

CommandLine schedule_action(const std::string& action, const ListedSchedule& schedule) {
  return {.command = "schedule",
          .options = {{"--on " + schedule.cluster}},
          .words = {action, schedule.name()}};
}

Json trigger_schedule(const ClusterContext& cluster, const ClusterLauncher& launcher,
                      const ListedSchedule& schedule) {
  if (schedule.is_paused) {
    refuse_with_advice(Code::usage, fmt::format("schedule {} is paused", schedule.name()),
                       format_advice("resume it first: {}", schedule_action("resume", schedule)));
  }
  const std::string job =
      change_schedule(launcher, "trigger_schedule", {{"name", schedule.job}}).at("job");
  cluster.print(format_sentence("Triggered {} on {} as job {}.\nCheck it:  {}", schedule.name(),
                                schedule.cluster, job, schedule_action("list", schedule)));
  return {{"state", "active"}, {"triggered", job}};
}

void print_removal(const ClusterContext& cluster, const ListedSchedule& schedule,
                   const Json& removed) {
  cluster.print(fmt::format("Removed {} from {}.", schedule.name(), schedule.cluster));
  if (removed.contains("stop_command")) {
    cluster.print("Its active jobs continue. To delete them:  " +
                  string_field(removed, "stop_command"));
  }
}

Json remove_schedule(const ClusterContext& cluster, const ClusterLauncher& launcher,
                     const ListedSchedule& schedule) {
  // Ticks are read first, because a queued tick becomes a run.
  const bool is_queued = std::ranges::any_of(
      ticks_without_run(cluster.store, {.job = schedule.job}, cluster.clock.now()),
      [](const Tick& tick) { return tick.state == "queued"; });
  std::vector<std::string> unfinished;
  for (const RunRow& row : schedule_runs(cluster.store, schedule, unfinished_states(), kAllTicks)) {
    unfinished.push_back(row.id);
  }
  const std::string& volume = string_field(schedule.definition.at("request"), "volume");
  const auto needs_volume = [&](const RunRow& row) {
    return !volume.empty() && !is_workspace_unneeded(cluster, row.id, volume);
  };
  const bool is_in_use =
      !unfinished.empty() ||
      std::ranges::any_of(schedule_runs(cluster.store, schedule, {}, kAllTicks), needs_volume);
  const Json removed = change_schedule(launcher, "remove_schedule",
                                       {{"name", schedule.job}, {"is_in_use", is_in_use}});
  print_removal(cluster, schedule, removed);
  if (is_queued) {
    cluster.warn("schedule", "a queued tick can still start its run");
  }
  if (!unfinished.empty()) {
    cluster.print(fmt::format("Its unfinished runs remain: {}", fmt::join(unfinished, ", ")));
  }
  if (removed.contains("kept_volume")) {
    cluster.print(format_sentence("Its volume is still needed. To delete it later:  {}",
                                  schedule_action("remove", schedule)));
  }
  return {{"state", "removed"}, {"unfinished", unfinished}};
}

/// Its runs are unknown, so its volume stays.
Json remove_unrecorded_schedule(const ClusterContext& cluster, const ListedSchedule& schedule) {
  const Json removed =
      change_schedule(ClusterLauncher(cluster, schedule.cluster), "remove_schedule",
                      {{"name", schedule.job}, {"is_in_use", true}});
  print_removal(cluster, schedule, removed);
  if (removed.contains("kept_volume")) {
    cluster.print(
        "The database has no record of its runs. If you do not need their files, delete the "
        "PersistentVolumeClaim " +
        string_field(removed, "kept_volume"));
  }
  return {{"state", "removed"}, {"unfinished", Json::array()}};
}

Json apply_schedule_action(const ClusterContext& cluster, const ListedSchedule& schedule,
                           const std::string& action) {
  const ClusterLauncher launcher(cluster, schedule.cluster);
  if (action == "trigger") {
    return trigger_schedule(cluster, launcher, schedule);
  }
  if (action == "remove") {
    return remove_schedule(cluster, launcher, schedule);
  }
  const bool pauses = action == "pause";
  const Json changed =
      change_schedule(launcher, "pause_schedule", {{"name", schedule.job}, {"paused", pauses}});
  cluster.print(fmt::format("{} {} on {}.{}", pauses ? "Paused" : "Resumed", schedule.name(),
                            schedule.cluster,
                            pauses ? " A tick that has already started continues." : ""));
  if (changed.contains("catches_up") && changed.at("catches_up") == true) {
    cluster.warn("schedule", "a tick was due within the last hour, and Kubernetes starts it now");
  }
  return {{"state", pauses ? "paused" : "active"}};
}

/// Returns the schedule with this name if only its cluster knows it. It can only be removed.
std::optional<ListedSchedule> unrecorded_schedule(const Arguments& arguments,
                                                  const ClusterContext& cluster,
                                                  const ScheduleList& list) {
  if (!arguments.has("name") || !list.errors.empty()) {
    return std::nullopt;
  }
  const std::string& name = arguments.text("name");
  if (!schedules_named(list.schedules, name).empty() ||
      !schedules_named(list.removed, name).empty()) {
    return std::nullopt;
  }
  // `remove` must not select another schedule by a recipe that has this name.
  if (arguments.text("action") != "remove" &&
      !select_schedules(cluster.project, list, name).empty()) {
    return std::nullopt;
  }
  auto schedule =
      find_unrecorded_schedule(cluster, name, arguments.has("on") ? arguments.text("on") : "");
  if (schedule && arguments.text("action") != "remove") {
    refuse_with_advice(
        Code::schedule_not_found,
        fmt::format("schedule {} exists on {}, but its ticks fail, because the database has no "
                    "record of it",
                    name, schedule->cluster),
        format_advice("create it again, or remove it: {}", schedule_action("remove", *schedule)));
  }
  return schedule;
}

int manage_schedules(Context& context) {
  const Arguments& arguments = context.arguments;
  const std::string& action = arguments.text("action");
  const bool is_json = output_format(arguments, false) == OutputFormat::json;
  if (action != "list" && !arguments.has("name")) {
    refuse_with_advice(Code::usage, fmt::format("schedule {} needs the name of a schedule", action),
                       format_advice("{}", CommandLine{.command = "schedule", .words = {"list"}}));
  }
  const Project project = project_of(arguments);
  if (!project.shared) {
    refuse(Code::cluster_invalid, "schedules need a PostgreSQL store",
           "set state: and project: in runbook.yaml; for an example, run: runbook explain RB3701");
  }
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  const ClusterContext cluster = cluster_context(context, project, *store);
  // The launcher rejects an unknown cluster.
  const ScheduleList list = list_schedules(
      cluster,
      arguments.has("on") ? ClusterLauncher(cluster, arguments.text("on")).settings().name : "");
  const std::optional<ListedSchedule> unrecorded = unrecorded_schedule(arguments, cluster, list);
  if (action == "list") {
    return print_schedules(context, cluster, list, is_json);
  }
  const ListedSchedule schedule =
      unrecorded ? *unrecorded : schedule_to_change(project, list, action, arguments.text("name"));
  Json result{
      {"v", 1}, {"name", schedule.name()}, {"job", schedule.job}, {"cluster", schedule.cluster}};
  result.update(unrecorded ? remove_unrecorded_schedule(cluster, schedule)
                           : apply_schedule_action(cluster, schedule, action));
  if (is_json) {
    context.out.write(dump_json(result) + "\n");
  }
  return 0;
}

}  // namespace

Command schedule_command() {
  using enum CommandParameter::Count;
  return {"Housekeeping",
          "schedule",
          "list, pause, resume, trigger or remove schedules on a cluster",
          {{"action", "",
            "list, pause, resume, trigger (start a tick now) or remove; to create a schedule, use "
            "run --schedule",
            required, "list pause resume trigger remove"},
           {"name", "NAME",
            "name of a schedule, or its recipe; with list, also shows its command and its ticks",
            optional},
           {"--on", "CLUSTER", "only schedules on this cluster of runbook.yaml", optional},
           kOutputParameter,
           kStateParameter},
          manage_schedules};
}

}  // namespace runbook
