// stop_job: stops a job, once, and waits until nothing of it runs.

#include <fmt/format.h>

#include <limits>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "modules/declaration.h"
#include "modules/nomad/change.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_versions.h"
#include "modules/nomad/preview.h"

namespace runbook::nomad {

namespace {

/// A job file can select a namespace, but stop_job has only an ID. It never stops a job in another
/// namespace, which may belong to another team. It fails if that may be the job that is meant.
Task<void> check_other_namespaces(Call& call, const Agent& agent, Json versions) {
  const bool is_running = !versions.empty() && !flag_in(versions.front(), "Stop");
  const std::string id = call.text("id");
  if (call.has("namespace") || is_running ||
      has_job_changes(call, {{"id", id}, {"namespace", agent.space()}})) {
    co_return;
  }
  Agent everywhere(call);
  everywhere.enter("*");
  Json jobs;
  try {
    jobs = co_await everywhere.get("/v1/jobs?prefix=" + percent_encode(id));
  } catch (const Error& error) {  // stopping a job does not require the list-jobs capability
    call.announce("note: cannot look for the job in other namespaces: " + error.message);
  }
  for (const Json& job : jobs) {
    const std::string space = string_field(job, "Namespace");
    if (string_field(job, "ID") == id && space != "default" && !flag_in(job, "Stop") &&
        string_field(job, "Status") != "dead") {
      refuse(Code::nomad_not_found,
             fmt::format("job {} runs in namespace {}, but stop_job uses the namespace default. "
                         "Nothing was stopped",
                         id, space),
             fmt::format("set namespace = \"{}\" to stop it, or namespace = \"default\" to leave "
                         "it running; then runbook resume",
                         space));
    }
  }
}

Task<Json> begin_stop(Call& call, Agent& agent) {
  const std::string id = call.text("id");
  const Json versions = co_await versions_of(agent, id);
  co_await check_other_namespaces(call, agent, versions);
  Json intent = intent_for(call, agent, id, versions, call.flag("purge") ? "purge" : "stop");
  const bool is_stopped = !versions.empty() && flag_in(versions.front(), "Stop");
  intent["sends"] = !versions.empty() && (!is_stopped || call.flag("purge"));
  intent["stopped"] = !versions.empty() && !is_stopped;
  intent["created"] = versions.empty() ? 0 : number_in(versions.front(), "CreateIndex");
  if (flag_in(intent, "stopped")) {
    co_await record_job_change(call, agent, intent, versions, true);
  }
  co_await withdraw_job(call, intent);
  co_return intent;
}

Task<void> send_stop(Agent& agent, std::string id, bool purge) {
  std::string path = fmt::format("{}?purge={}", job_path(id), purge);
  co_await agent.send("DELETE", std::move(path), nullptr);
}

/// Instances of a periodic or parameterized job, which go on without it.
Task<std::vector<std::string>> running_children(Agent& agent, std::string id) {
  const Json jobs = co_await agent.get("/v1/jobs?prefix=" + percent_encode(id + "/"));
  std::vector<std::string> children;
  for (const Json& job : jobs) {
    if (string_field(job, "ParentID") == id && string_field(job, "Status") != "dead") {
      children.push_back(string_field(job, "ID"));
    }
  }
  co_return children;
}

/// Until no allocation runs that is older than `index`: somebody may have started the job again.
Task<void> until_ended(Call& call, Agent& agent, std::string id, std::int64_t index) {
  Clock& clock = call.host().loop.clock();
  const std::chrono::milliseconds timeout = call.duration_or("timeout", std::chrono::minutes{10});
  const auto deadline = clock.steady() + timeout;
  const Timestamp gives_up = clock.now() + timeout.count();
  for (;;) {
    const Json allocations = co_await agent.get(job_path(id, "/allocations"));
    std::string running;
    for (const Json& allocation : allocations) {
      const std::string status = string_field(allocation, "ClientStatus");
      if (number_in(allocation, "CreateIndex") < index &&
          (status == "running" || status == "pending")) {
        running =
            fmt::format("{} on {} is still running", one_line(string_field(allocation, "Name")),
                        one_line(string_field(allocation, "NodeName")));
      }
    }
    if (running.empty()) {
      call.waits({}, 0);
      co_return;
    }
    if (clock.steady() >= deadline) {
      Error late(Code::nomad_timed_out,
                 fmt::format("job {} is stopped, but the wait timed out after {}: allocation {}",
                             id, format_duration(timeout), running));
      throw late.with_effect(EffectDone::done);
    }
    call.waits(running, gives_up);
    co_await agent.await_change(job_path(id, "/allocations"));
  }
}

Task<Json> stop(Call& call) {
  Agent agent(call);
  Json intent = call.intent();
  const std::string id = string_field(intent, "id");
  if (flag_in(intent, "sends") && !intent.contains("index")) {
    co_await send_stop(agent, id, call.flag("purge"));
    intent["index"] = std::numeric_limits<std::int64_t>::max();
    co_await call.amend(intent);
  }
  if (flag_in(intent, "stopped")) {
    record_job_stop(call, intent);
  }
  std::vector<std::string> children = co_await running_children(agent, id);
  if (call.flag("children")) {
    for (const std::string& child : children) {
      co_await send_stop(agent, child, call.flag("purge"));
    }
    for (const std::string& child : children) {
      co_await until_ended(call, agent, child, std::numeric_limits<std::int64_t>::max());
    }
    children.clear();
  }
  // Also of one that was stopped already: an earlier attempt may have given up while it waited.
  const std::int64_t before = number_in(intent, "before");
  const std::int64_t end = flag_in(intent, "sends") ? number_in(intent, "index")
                           : before > 0             ? before
                                                    : std::numeric_limits<std::int64_t>::max();
  co_await until_ended(call, agent, id, end);
  co_return Json{{"stopped", flag_in(intent, "stopped")}, {"children", children}};
}

/// It was stopped if it is gone, was made anew, or had a stopped version since.
Task<Outcome> probe_stop(Call& call) {
  Json intent = call.intents().back();
  if (!flag_in(intent, "sends")) {
    co_return Outcome::not_done();
  }
  Agent agent(call);
  const Json versions = co_await versions_of(agent, string_field(intent, "id"));
  std::int64_t stopped = std::numeric_limits<std::int64_t>::max();
  if (!versions.empty()) {
    const std::int64_t made = number_in(versions.front(), "CreateIndex");
    stopped = made > number_in(intent, "created") ? made : 0;
  }
  for (const Json& job : versions) {
    const std::int64_t index = number_in(job, "JobModifyIndex");
    if (stopped == 0 && !call.flag("purge") && flag_in(job, "Stop") &&
        index > number_in(intent, "before")) {
      stopped = index;
    }
  }
  if (stopped == 0) {
    co_return Outcome::not_done();
  }
  intent["index"] = stopped;
  co_return co_await leave_to_next_attempt(call, std::move(intent));
}

Task<Preview> preview_stop(Call& call) {
  Agent agent(call);
  const std::string id = call.text("id");
  const Json versions = co_await versions_of(agent, id);
  std::vector<std::string> children = co_await running_children(agent, id);
  co_await check_other_namespaces(call, agent, versions);
  const bool stops = !versions.empty() && !flag_in(versions.front(), "Stop");
  std::vector<std::string> lines;
  if (stops) {
    lines.push_back(
        fmt::format("stops version {} of job {}", number_in(versions.front(), "Version"), id));
  }
  if (!versions.empty() && call.flag("purge")) {
    lines.push_back(fmt::format("removes job {} and its version history", id));
  }
  if (call.flag("children")) {
    for (const std::string& child : children) {
      lines.push_back("stops child job " + one_line(child));
    }
    children.clear();
  }
  Preview preview = Preview::unchanged({{"stopped", stops}, {"children", children}});
  if (!lines.empty()) {
    preview.verdict = Preview::Verdict::change;
    preview.note = fmt::to_string(fmt::join(lines, "\n"));
  }
  co_return preview;
}

}  // namespace

Function stop_job_function() {
  return {.name = "stop_job",
          .effect = Effect::once,
          .summary = "Stops a job, at most once, and waits until all its allocations have stopped.",
          .options = with_agent({positional({"id", Type::string, Required::yes, "job ID"}),
                                 {"purge", Type::boolean, Required::no,
                                  "also remove the job and its version history from the cluster"},
                                 {"children", Type::boolean, Required::no,
                                  "also stop the child jobs of a periodic or parameterized job"},
                                 with_fallback({"timeout", Type::duration, Required::no,
                                                "how long to wait for the tasks to stop"},
                                               "10m")}),
          .returns = table_with({{"stopped", "boolean", "false if the job was not running"},
                                 {"children", "string[]", "child jobs that are still running"}}),
          .errors = with_agent_errors({Code::nomad_timed_out}),
          .identity = change_identity,
          .run = stop,
          .prepare = prepare_change<begin_stop>,
          .probe = probe_stop,
          .evidence = Evidence::remote,
          .describe = describe_stop_job,
          .preview = preview_stop,
          .role = CallRole::convergent};
}

}  // namespace runbook::nomad
