#include "engine/cluster/schedule.h"

#include <fmt/format.h>

#include <cstddef>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <string_view>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/cluster/file_selection.h"
#include "engine/cluster/job_webhooks.h"
#include "engine/cluster/submit.h"
#include "engine/journal/load.h"
#include "engine/journal/pseudo_run.h"
#include "engine/journal/records/kinds.h"
#include "engine/recipe/profile.h"
#include "engine/session/context/git_state.h"

namespace runbook {
namespace {

/// Finds the usual typos, also for --print. The cluster validates the fields themselves.
void check_schedule_syntax(const std::string& platform, const std::string& cron,
                           const std::string& time_zone) {
  std::istringstream words(cron);
  const auto fields = std::distance(std::istream_iterator<std::string>(words), {});
  const int most_fields = platform == "nomad" ? 7 : 5;
  if (!cron.starts_with('@') && (fields < 5 || fields > most_fields)) {
    refuse(Code::usage,
           "--schedule needs five fields: minute, hour, day, month and day of the week",
           "for 02:30 every day: --schedule '30 2 * * *'");
  }
  const std::filesystem::path zones = "/usr/share/zoneinfo";
  if (std::filesystem::exists(zones / "UTC") &&
      !std::filesystem::is_regular_file(zones / time_zone)) {
    refuse(Code::usage, fmt::format("unknown time zone \"{}\"", one_line(time_zone)),
           "use a name of the tz database, such as Europe/Berlin");
  }
}

std::string find_schedule_record(Store& store, const std::string& digest) {
  for (const RunRow& row : store.runs_once_for(digest)) {
    if (is_schedule_record(row) && row.head > 0 && store.find_run(row.id)) {
      return row.id;
    }
  }
  return {};
}

void write_schedule_record(const ClusterContext& context, const std::string& id,
                           const std::string& digest, const Json& schedule,
                           const std::string& archive) {
  write_pseudo_run(context.store, context.clock, id,
                   {.recipe = kScheduleRecipe,
                    .name = schedule.at("job"),
                    .root = context.project.root.string(),
                    .parameters = schedule.at("parameters"),
                    .once_for = digest},
                   {records::kSchedule.event(schedule),
                    event::OutputSet{.values = {{"recipe", schedule.at("recipe")},
                                                {"cluster", schedule.at("cluster")},
                                                {"schedule", schedule.at("cron")}}}},
                   archive);
}

/// Is equal in all checkouts, so that `--print` gives everyone the same manifest.
std::string schedule_digest(const StateKeys& keys, Json schedule, const Json& paths,
                            const Json& flags, const std::string& packed) {
  schedule.erase("root");
  schedule.erase("sources");
  schedule.erase("parameter_files");
  schedule["parameters"].update(paths.value("relative", Json::object()));
  return to_hex(sha256(keys.digest(dump_json({schedule, flags}) + packed))).substr(0, 16);
}

void check_schedule_name(const std::string& name) {
  if (!is_schedule_name(name)) {
    refuse(Code::usage, fmt::format("\"{}\" is not a valid schedule name", one_line(name)),
           "use up to 63 lowercase letters, digits, - and _, such as orders-backup");
  }
}

}  // namespace

Json record_schedule(const ClusterContext& context, const ClusterLauncher& launcher,
                     const RunOptions& options, const ScheduleSettings& settings) {
  const ClusterSettings& cluster = launcher.settings();
  check_schedule_syntax(cluster.platform, settings.cron, settings.time_zone);
  if (settings.name) {
    check_schedule_name(*settings.name);
  }
  const RunDraft draft = draft_run(context, cluster, options);
  if (!draft.url_secrets.empty()) {
    refuse(Code::parameters_invalid,
           fmt::format("a schedule cannot record {}, the secret part of a URL",
                       draft.url_secrets.begin()->first),
           fmt::format("declare the parameter with env = 'NAME', and add NAME: SECRET/KEY to "
                       "clusters.{}.secrets in runbook.yaml",
                       cluster.name));
  }
  const event::RunCreated& created = draft.created;
  const std::string& project = context.project.shared->project;
  const std::string profile = options.profile ? "/" + options.profile->name : "";
  const std::string scope = cluster.name + (settings.name ? ":" + *settings.name : profile);
  const std::string name =
      settings.name ? named_schedule_job(context, cluster.name, *settings.name)
                    : "runbook-" + dns_label(options.recipe.stem().string() + "-" + scope,
                                             dump_json({project, created.recipe, scope}));
  JobRequest request{.paths = draft.paths, .settings = setting_fingerprints(cluster)};
  if (is_on_volume(cluster.workspace)) {
    request.workspace = JobWorkspace::schedule;
    request.volume = name;
  }
  Json schedule{{"job", name},
                {"cron", fmt::format("{} ({})", settings.cron, settings.time_zone)},
                {"label", settings.name.value_or(name)},
                {"wait", settings.wait.count()},
                {"scope", scope},
                {"cluster", cluster.name},
                {"place", launcher.place()},
                {"recipe", created.recipe},
                {"name", created.name},
                {"root", created.root},
                {"parameters", created.parameters},
                {"sources", created.sources},
                {"profile", created.profile},
                {"limit", created.item_limit},
                {"lock", draft.lock},
                {"fresh", draft.is_fresh},
                {"request", request.to_json()}};
  if (draft.parameter_files) {
    schedule["parameter_files"] = draft.parameter_files->value;
  }
  const FileArchive files = select_files(context, cluster, options, draft.paths);
  const std::string packed = pack_archive(files);
  const Json flags = session_flags(options);
  const std::string digest = schedule_digest(context.keys(), schedule, draft.paths, flags, packed);
  const std::string existing = find_schedule_record(context.store, digest);
  const std::string& id = existing.empty() ? draft.id : existing;

  Json job = launcher.describe_job(name, {id}, request.volume);
  job["schedule"] = {{"cron", settings.cron}, {"time_zone", settings.time_zone}};
  if (options.profile != nullptr) {
    add_job_webhooks(context, cluster, *options.profile, schedule, job);
  }
  launcher.call("render", job);  // rejects an invalid schedule before anything is recorded
  if (existing.empty()) {
    const std::string archive = encrypt_archive(context.keys(), packed);
    request.files = to_hex(sha256(archive));
    request.git = inspect_git(options.root);
    request.flags = encrypt_flags(*context.store.shared(), flags);
    schedule["user"] = created.user;
    schedule["host"] = created.host;
    schedule["request"] = request.to_json();
    write_schedule_record(context, id, digest, schedule, archive);
  }
  context.print(fmt::format("Recorded {} as {}{}.", archive_summary(files), id,
                            existing.empty() ? "" : " (unchanged)"));
  return job;
}

Json change_schedule(const ClusterLauncher& launcher, std::string_view function, const Json& job) {
  try {
    return launcher.call(function, job);
  } catch (const Error& error) {
    throw schedule_error(error, launcher.settings().name);
  }
}

Error schedule_error(Error error, const std::string& cluster) {
  error.message = fmt::format("cluster {}: {}", cluster, error.message);
  complete_hint(error, {.continuation = Continuation::repeat_command});
  if (error.code == Code::nomad_job_invalid) {
    set_decision(error, format_advice("check --schedule, and {}", hint_sentence(error)));
  }
  return error;
}

bool is_schedule_name(const std::string& name) {
  constexpr std::size_t kLongestName = 63;
  return !name.empty() && name.size() <= kLongestName && !name.starts_with('-') &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
}

std::string named_schedule_job(const ClusterContext& context, const std::string& cluster,
                               const std::string& name) {
  return "runbook-" +
         dns_label(name + "-" + cluster,
                   fmt::format("{} {}:{}", context.project.shared->project, cluster, name));
}

bool is_schedule_record(const RunRow& row) {
  return row.recipe == kScheduleRecipe;
}

Json read_schedule(Store& store, const std::string& id) {
  const std::optional<RunRow> row = store.find_run(id);
  if (!row || !is_schedule_record(*row)) {
    throw Error(Code::run_not_found, fmt::format("this project has no schedule {}", one_line(id)),
                "check that the cluster's state: names the project's database, and create the "
                "schedule again");
  }
  const RunState state = read_run_state(store, id);
  const Json* schedule = records::kSchedule.find(state);
  if (schedule == nullptr) {
    throw Error(Code::journal_corrupt, fmt::format("the definition of schedule {} is missing", id));
  }
  return *schedule;
}

std::string schedule_name(const Json& schedule) {
  return schedule.value("label", string_field(schedule, "job"));
}

ScheduleSettings recorded_settings(const Json& schedule) {
  const std::string& times = string_field(schedule, "cron");  // "CRON (ZONE)"
  const std::size_t zone = times.rfind('(') + 1;
  ScheduleSettings settings{
      .cron = times.substr(0, zone - 2),
      .time_zone = times.substr(zone, times.size() - zone - 1),
      .wait = std::chrono::milliseconds(schedule.value("wait", kDefaultTickWait.count()))};
  if (schedule_name(schedule) != string_field(schedule, "job")) {
    settings.name = schedule_name(schedule);
  }
  return settings;
}

std::optional<Timestamp> next_tick_time(const ClusterContext& context,
                                        const ScheduleSettings& settings, Timestamp after) {
  const Json found = call_launcher(
      context, "cron", "next_tick", Json::object(),
      {{"cron", settings.cron}, {"time_zone", settings.time_zone}, {"after", after / 1000}});
  if (!found.contains("next")) {
    return std::nullopt;
  }
  return found.at("next").get<Timestamp>() * 1000;
}

}  // namespace runbook
