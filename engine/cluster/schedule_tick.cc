#include "engine/cluster/schedule_tick.h"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <cstdint>
#include <thread>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/tick_key.h"
#include "engine/cluster/schedule.h"
#include "engine/cluster/submission_record.h"
#include "engine/files/file_archive.h"
#include "engine/journal/load.h"
#include "engine/journal/records/parameter_records.h"
#include "engine/journal/submission.h"
#include "engine/session/admission.h"
#include "engine/store/unused_run_id.h"

namespace runbook {
namespace {

RunDraft scheduled_draft(Store& store, const Json& schedule, const std::string& once_for) {
  RunDraft draft{.id = unused_run_id(store),
                 .created = {.recipe = schedule.at("recipe"),
                             .name = schedule.at("name"),
                             .root = schedule.at("root"),
                             .parameters = schedule.at("parameters"),
                             .sources = schedule.at("sources"),
                             .secrets = Json::object(),
                             .user = schedule.at("user"),
                             .host = schedule.at("host"),
                             .profile = schedule.at("profile"),
                             .once_for = once_for,
                             .item_limit = schedule.at("limit")},
                 .lock = schedule.at("lock"),
                 .is_fresh = schedule.at("fresh"),
                 .is_tick = true,
                 .commands = {shell_line("create the schedule with --fresh")}};
  if (schedule.contains("parameter_files")) {
    draft.parameter_files =
        records::kParameterFiles.event(schedule.at("parameter_files").get<records::FileList>());
  }
  return draft;
}

bool is_run_conflict(const Error& error) {
  return error.code == Code::unfinished_run || error.code == Code::lock_held ||
         error.code == Code::run_locked || error.code == Code::once_for_ended;
}

/// Decides how long a tick waits for the runs that conflict with it.
class TickQueue {
 public:
  TickQueue(const ClusterContext& context, const Json& schedule, Tick tick)
      : context_(context),
        tick_(std::move(tick)),
        limit_(schedule.value("wait", kDefaultTickWait.count())) {
    tick_.state = "queued";
    tick_.deadline = context.clock.now() + limit_.count();
  }

  /// Returns whether the tick should try again later. Throws the conflict if waiting cannot help.
  bool must_wait(const RunDraft& draft) {
    Admission asked{.run = {}, .alone_of_recipe = !draft.is_fresh, .is_tick = true};
    asked.run.recipe = tick_.recipe;
    asked.run.once_for = tick_.once_for;
    asked.run.lock = draft.lock;
    const std::optional<Rival> rival = find_rival(context_.store, context_.project, asked);
    if (!rival) {
      return false;
    }
    const RunRow& other = rival->run;
    if (rival->driver.pid != 0 || is_submitted(other)) {
      queue_behind(rival->refusal(draft.commands));
    } else if (context_.store.find_run(other.id).value_or(RunRow()).head == other.head) {
      throw rival->refusal(draft.commands);  // it did not just finish during the search
    }
    return true;
  }

  /// Throws the conflict after the deadline.
  void queue_behind(const Error& conflict) {
    if (context_.clock.now() >= tick_.deadline) {
      throw Error(conflict.code,
                  fmt::format("after a wait of {}, {}", format_duration(limit_), conflict.message),
                  conflict.hint, conflict.detail);
    }
    if (tick_.reason != conflict.message) {
      tick_.reason = conflict.message;
      tick_.blocked_by = string_field(conflict.detail, "run");
      context_.store.shared()->put_tick(tick_);
      context_.print(fmt::format("Waiting up to {}: {}", format_duration(limit_), tick_.reason));
    }
  }

 private:
  const ClusterContext& context_;
  Tick tick_;
  std::chrono::milliseconds limit_;
};

void record_tick_run(const ClusterContext& context, const Json& schedule, const RunDraft& draft,
                     const std::string& job) {
  // Without the schedule's key, the run could never start, and would hold the recipe's lock.
  load_archive(context.store, schedule.at("request").at("files"));
  record_submitted_run(context, draft,
                       {.number = 1,
                        .cluster = schedule.at("cluster"),
                        .job = job,
                        .place = schedule.at("place"),
                        .request = schedule.at("request")},
                       {});
}

std::optional<std::string> run_of_same_job(const ClusterContext& context, const RunRow& run,
                                           const std::string& job) {
  if (run.head > 0) {  // otherwise it was pruned
    const auto submission = read_run_state(context.store, run.id).submission;
    if (submission && submission->job == job) {
      return run.id;
    }
  }
  context.print(fmt::format("Nothing to do: run {} exists for {}.", run.id, run.once_for));
  return std::nullopt;
}

Tick named_tick(const Json& schedule, const std::string& when, Timestamp time) {
  return {.job = schedule.at("job"),
          .schedule = schedule_name(schedule),
          .recipe = schedule.at("recipe"),
          .once_for = when + " " + string_field(schedule, "scope"),
          .time = time};
}

}  // namespace

std::string scheduled_time(const std::string& schedule_name, const std::string& job) {
  constexpr Timestamp kEarliest = 1'600'000'000'000;  // 2020: "NAME-1" is a manual job
  constexpr Timestamp kLatest = 4'100'000'000'000;    // 2099
  // Kubernetes appends minutes since 1970, and Nomad seconds.
  for (const auto& [separator, unit] : {std::pair{"-", 60'000}, std::pair{"/periodic-", 1000}}) {
    const std::string prefix = schedule_name + separator;
    const char* end = job.data() + job.size();
    std::uint32_t count = 0;
    if (job.starts_with(prefix) &&
        std::from_chars(job.data() + prefix.size(), end, count).ptr == end &&
        Timestamp{count} * unit > kEarliest && Timestamp{count} * unit < kLatest) {
      return tick_time_text(Timestamp{count} * unit);
    }
  }
  return job;
}

Tick tick_of_job(const Json& schedule, const std::string& job, const std::string& uid,
                 Timestamp now) {
  std::string when = scheduled_time(schedule.at("job"), job);
  if (when == job && !uid.empty()) {
    when = fmt::format("{}{}", kManualTick, uid);
  }
  return named_tick(schedule, when, tick_time(when, now).value_or(now));
}

Tick tick_at(const Json& schedule, Timestamp time) {
  return named_tick(schedule, tick_time_text(time), time);
}

std::string tick_time_text(Timestamp time) {
  const std::string text = format_timestamp(time);
  return text.substr(0, text.find('.')) + "Z";
}

std::optional<std::string> start_scheduled_run(const ClusterContext& context, const Json& schedule,
                                               const Tick& tick, const std::string& job) {
  Store& store = context.store;
  TickQueue queue(context, schedule, tick);
  for (;; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    if (const auto found =
            find_once_for(store, context.project, tick.recipe, tick.once_for, false)) {
      if (found->run.head == 0 && store.find_run(found->run.id)) {
        continue;  // another process is recording it, or has died doing so
      }
      return run_of_same_job(context, found->run, job);
    }
    const RunDraft draft = scheduled_draft(store, schedule, tick.once_for);
    if (queue.must_wait(draft)) {
      continue;
    }
    try {
      record_tick_run(context, schedule, draft, job);
      return draft.id;
    } catch (const Error& error) {
      if (!is_run_conflict(error)) {
        throw;
      }
      queue.queue_behind(error);
    }
  }
}

void record_missed_tick(const ClusterContext& context, Tick tick, const Error& cause) {
  tick.state = is_run_conflict(cause) ? "skipped" : "failed";
  tick.reason = fmt::format("{} ({})", cause.message, code_text(cause.code));
  tick.blocked_by = string_field(cause.detail, "run");
  context.store.shared()->put_tick(tick);
}

}  // namespace runbook
