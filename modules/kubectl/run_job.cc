// run_job: starts a Job at most once, and waits for its outcome.
//
// The Job is created suspended, and released when its UID is in the journal. A missing Job with no
// recorded UID has therefore never run. A later attempt takes over the intent, which has:
//   call, source, digest   identify the call, the declared name and the manifest
//   name, mark, uid        identify the Job
//   may_have_run           whether its pods may have started
//   cleanup                the patch of postpone_job_cleanup()
//   outcome, succeeded     "complete", "failed" or "lost", and the number of successful pods
//   lost_pod, hidden_pods  JobEnd::has_lost_pod, with and without permission to list pods

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/journal/stops/conflict.h"
#include "engine/module/planned_objects.h"
#include "modules/declaration.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/job_manifest.h"
#include "modules/kubectl/job_status.h"
#include "modules/kubectl/job_watch.h"
#include "modules/kubectl/manifests.h"
#include "modules/kubectl/object_difference.h"
#include "modules/kubectl/outcome.h"
#include "modules/kubectl/pod_watch.h"
#include "modules/kubectl/preview.h"
#include "modules/kubectl/previewed_objects.h"
#include "modules/kubectl/waiting.h"
#include "modules/kubectl/workload.h"

namespace runbook::kubectl {

namespace {

/// Passes manifests from prepare to run, by mark. They may contain secrets, unlike intents.
struct PreparedJobs {
  std::map<std::string, Json> manifests;
};

/// Under this key, the step remembers the mark of a Job until it has returned that Job's result.
std::string job_source(const Call& call, const Json& manifest) {
  return memory_key(call, "run_job", declared_job_name(manifest));
}

Task<Json> find_own_job(Call& call, Json intent) {
  Json job = co_await find_job(call, text_at(intent, "/name"));
  const std::string uid = text_at(job, "/metadata/uid");
  if (intent.at("mark") != job_mark(job) || intent.value("uid", uid) != uid) {
    co_return nullptr;
  }
  co_return job;
}

/// Throws if the new Job would replace an unfinished one, or run beside one that forbids it.
Task<void> check_no_active_job(Call& call, Json existing) {
  std::string active;
  if (!is_job_complete(existing) && !is_job_failed(existing)) {
    active = text_at(existing, "/metadata/name");
  }
  if (call.has("cronjob")) {
    std::vector<std::string> words{"get", "cronjob.batch/" + call.text("cronjob"), "--output=json"};
    const Json cronjob = co_await read_quietly(call, "get", std::move(words), true);
    if (text_at(cronjob, "/spec/concurrencyPolicy") != "Allow") {
      active = text_at(cronjob, "/status/active/0/name");
    }
  }
  if (!active.empty()) {
    refuse(Code::kubernetes_exists,
           fmt::format("job/{} has not finished, and this call did not start it", active),
           fmt::format("wait for it, or stop it: {}; then start a new Job with runbook resume",
                       job_command_text(call, "delete", active)));
  }
}

/// Returns the latest intent of this call, or of one that an edit has turned into it; else null.
Json earlier_job_intent(const Call& call, const Json& intent) {
  const Json unreported = call.recall(Memory::step, text_at(intent, "/source"));
  Json latest;
  for (const Json& earlier : call.failed_intents()) {
    if (earlier.at("call") == intent.at("call") || earlier.at("mark") == unreported) {
      latest = earlier;
    }
  }
  return latest;
}

/// Returns whether the call must report on the Job of an earlier attempt instead of starting one.
Task<bool> continues_earlier_job(Call& call, Json earlier, bool is_changed) {
  const std::string name = text_at(earlier, "/name");
  const std::string outcome = text_at(earlier, "/outcome");
  if (outcome == "failed" && number_at(earlier, "/succeeded") > 0) {
    call.resolve_conflict(
        {.kind = StopKind::repeated_work,
         .call = "kubectl.run_job " + name,
         .text = fmt::format("a new Job repeats the work of the {} pod(s) of job/{} that succeeded",
                             number_at(earlier, "/succeeded"), name),
         .can_reuse = false});
  }
  if (outcome == "failed" || outcome == "lost") {
    co_return false;
  }
  if (!is_changed) {
    co_return true;
  }
  const Json job = co_await find_own_job(call, earlier);
  if (job.is_null()) {
    co_return earlier.value("may_have_run", false);
  }
  const bool has_work = co_await has_work_to_lose(call, job);
  if (has_work && !call.has("cronjob")) {  // the recipe has no control over a CronJob's template
    refuse(
        Code::kubernetes_exists,
        fmt::format("the manifest has changed since this step started job/{}, which {}", name,
                    is_job_complete(job) ? "has completed" : "is still running"),
        fmt::format("to keep that Job, restore the manifest, then runbook resume; to run the new "
                    "manifest as well: {}; then runbook resume, and answer not-done",
                    job_command_text(call, "delete", name)));
  }
  co_return has_work || number_at(job, "/status/succeeded") > 0;
}

Task<Intent> prepare_job(Call& call) {
  Json manifest = co_await read_job_manifest(call);
  const std::string mark = new_uuid();
  const std::string name = new_job_name(manifest, mark);
  Json intent{{"call", to_hex(sha256(call.own_bytes()))},
              {"source", job_source(call, manifest)},
              {"digest", to_hex(sha256(without_run_secrets(manifest).dump()))},
              {"name", name},
              {"mark", mark},
              {"text", fmt::format("job/{} in namespace {}", name, call.text("namespace"))}};
  Json earlier = earlier_job_intent(call, intent);
  if (!earlier.is_null()) {
    const bool is_changed = earlier.at("digest") != intent.at("digest");
    const bool continues = co_await continues_earlier_job(call, earlier, is_changed);
    if (continues) {
      earlier["call"] = intent.at("call");
      intent = std::move(earlier);
    } else if (!earlier.contains("outcome")) {
      intent["replaces"] = {{"name", earlier.at("name")}, {"mark", earlier.at("mark")}};
    }
  }
  call.host().of_session<PreparedJobs>().manifests[text_at(intent, "/mark")] = std::move(manifest);
  co_return Intent{std::move(intent), {}};
}

/// Deletes a Job, unless it is null, and waits until its pods are gone.
Task<void> delete_job(Call& call, Json job) {
  if (job.is_null()) {
    co_return;
  }
  tool::Command command =
      command_of(call, {.name = "delete",
                        .words = {"delete", "job.batch/" + text_at(job, "/metadata/name"),
                                  "--ignore-not-found", "--cascade=foreground",
                                  "--timeout=" + go_duration(call.duration_or("timeout", {}))},
                        .lasts = true});
  co_await run(call, std::move(command));
}

Task<void> patch_own_job(Call& call, Json patch) {
  patch["metadata"]["uid"] = call.intent().at("uid");  // a precondition
  tool::Command command =
      command_of(call, {.name = "patch",
                        .words = {"patch", "job.batch/" + text_at(call.intent(), "/name"),
                                  "--type=merge", "--patch-file=/dev/stdin"}});
  command.input = dump_json(patch);
  command.logged = tool::Logged::errors;
  co_await run(call, std::move(command));
}

Task<Json> create_job(Call& call) {
  Json intent = call.intent();
  if (intent.contains("replaces")) {
    const Json unstarted = co_await find_own_job(call, intent.at("replaces"));
    co_await delete_job(call, unstarted);
  }
  const Json existing = co_await find_job(call, text_at(intent, "/name"));
  co_await check_no_active_job(call, existing);

  Json manifest = call.host().of_session<PreparedJobs>().manifests.at(text_at(intent, "/mark"));
  manifest["metadata"]["name"] = intent.at("name");
  set_job_mark(manifest, text_at(intent, "/mark"));
  if (!existing.is_null()) {
    co_await validate_replacement(call, manifest);
    co_await delete_job(call, existing);
  }
  bool is_held = false;
  const bool may_patch = co_await may_patch_jobs(call);
  if (may_patch) {
    intent["cleanup"] = postpone_job_cleanup(manifest);
    is_held = hold_job(manifest);
  }
  if (!is_held) {  // a rejected manifest must not look like a lost Job
    co_await submit_job(call, manifest, true);
    intent["may_have_run"] = true;
  }
  co_await call.amend(intent);
  co_return co_await submit_job(call, manifest, false);
}

/// Starts the Job or attaches to it, and records its outcome in the intent.
Task<JobEnd> finish_job(Call& call) {
  const std::string name = text_at(call.intent(), "/name");
  Json job = co_await find_own_job(call, call.intent());
  if (!job.is_null()) {
    call.log(Stream::out, fmt::format("attached to job/{} of an earlier attempt", name));
  } else if (!call.intent().contains("may_have_run")) {
    job = co_await create_job(call);
    call.log(Stream::out, "created job/" + name);
  }
  Json intent = call.intent();
  JobEnd end;
  if (!job.is_null()) {
    intent["uid"] = text_at(job, "/metadata/uid");
    intent["may_have_run"] = true;
    co_await call.amend(intent);
    if (is_job_held(job)) {
      co_await patch_own_job(call, job_release_patch());
    }
    end = co_await watch_job(call, name, text_at(intent, "/uid"));
  }
  record_job_end(end, intent);
  co_await call.amend(std::move(intent));
  co_return end;
}

Task<void> allow_job_cleanup(Call& call) {
  const Json patch = at_path(call.intent(), "/cleanup");
  if (patch.is_null()) {
    co_return;
  }
  try {
    co_await patch_own_job(call, patch);
  } catch (const Error& error) {
    if (error.code != Code::kubernetes_not_found) {
      call.warn("kept_job", fmt::format("job/{} stays in the cluster for longer than specified: {}",
                                        text_at(call.intent(), "/name"), error.message));
    }
  }
}

Task<Json> run_job(Call& call) {
  const std::string source = text_at(call.intent(), "/source");
  co_await call.remember(Memory::step, source, call.intent().at("mark"));
  JobEnd end;
  try {
    if (!call.intent().contains("outcome")) {
      end = co_await finish_job(call);
    }
  } catch (Error& error) {  // the next attempt attaches to the Job, so the call need not stay open
    error.effect = call.intent().contains("may_have_run") ? EffectDone::done : EffectDone::none;
    throw;
  }
  if (call.intent().at("outcome") == "lost") {
    throw Error(Code::kubernetes_not_found, lost_job_text(call.intent()))
        .with_effect(EffectDone::unknown);
  }
  co_await allow_job_cleanup(call);
  if (end.failure) {
    throw end.failure->with_effect(EffectDone::done);
  }
  co_await call.remember(Memory::step, source, nullptr);
  co_return Json{{"kind", "job.batch"},
                 {"namespace", call.text("namespace")},
                 {"name", call.intent().at("name")},
                 {"succeeded", call.intent().at("succeeded")}};
}

// Waiting is left to the next attempt, which can copy the log and has the call's timeout.
Task<Outcome> probe_job(Call& call) {
  const Json& intent = call.intent();
  if (!intent.contains("may_have_run")) {
    co_return Outcome::not_done();
  }
  if (text_at(intent, "/outcome") == "lost") {
    Outcome lost = Outcome::cannot_tell(lost_job_text(intent));
    lost.is_over = true;
    co_return lost;
  }
  const std::string name = text_at(intent, "/name");
  if (text_at(intent, "/outcome") == "failed") {
    co_return Outcome::failed(
        Error(Code::kubernetes_job_failed, fmt::format("job/{} failed", name)));
  }
  co_return Outcome::failed(
      Error(Code::kubernetes_not_ready,
            fmt::format("the wait for job/{} was interrupted; the Job was not stopped", name), {},
            {{"took_effect", true}}));
}

Task<Preview> preview_job(Call& call) {
  Json manifest = co_await read_job_manifest(call);
  const std::string name = text_at(manifest, "/metadata/name");
  const Json unreported = call.recall(Memory::step, job_source(call, manifest));
  Json existing;
  if (unreported.is_string()) {
    const std::string earlier = new_job_name(manifest, unreported.get<std::string>());
    existing = co_await find_job(call, earlier);
    if (unreported != job_mark(existing) || !is_job_failed(existing)) {
      co_return Preview::unknown(fmt::format(
          "continues with job/{} of an earlier attempt, unless that Job failed or could not start",
          earlier));
    }
  } else if (!name.empty()) {
    existing = co_await find_job(call, name);
  }
  co_await check_no_active_job(call, existing);
  Preview preview = Preview::change(
      fmt::format("runs job/{}{}", declared_job_name(manifest), name.empty() ? "*" : ""));
  preview.result = {{"kind", "job.batch"}, {"namespace", call.text("namespace")}};
  for (const Json& container : at_path(manifest, "/spec/template/spec/containers")) {
    add_note(preview, "image: " + text_at(container, "/image"));
  }
  if (!name.empty()) {
    preview.result["name"] = name;
    name_object(call, manifest);
  }
  if (!name.empty() && !existing.is_null()) {
    add_note(preview, "deletes the finished Job of that name first");
    report_object_change(call, ObjectChange::Action::replace, "job.batch/" + name);
    manifest["metadata"].erase("name");  // the dry run would find it taken
    manifest["metadata"]["generateName"] = name;
  }
  co_await submit_job(call, manifest, true);
  co_return preview;
}

Json run_job_identity(Call& call) {
  Json same = call.options();
  for (const char* key :
       {"timeout", "every", "request_timeout", "image_pull_limit", "unschedulable_limit"}) {
    same.erase(key);
  }
  return same;
}

std::vector<Option> run_job_options() {
  std::vector<Option> options = with_waiting(
      with_manifests({{"cronjob", Type::string, Required::no,
                       "instead of a manifest: the name of a CronJob whose Job template to run"}}));
  std::erase_if(options, [](const Option& option) {
    return option.name == "recursive" || option.name == "restart_limit";
  });
  std::ranges::find(options, "timeout", &Option::name)->fallback = "1h";
  return options;
}

}  // namespace

Function run_job_function() {
  return {.name = "run_job",
          .effect = Effect::once,
          .summary =
              "Starts a Job from a manifest or a CronJob, copies its log, and waits until it "
              "completes. "
              "A resume attaches to the same Job, or starts a new one if it has failed.",
          .options = run_job_options(),
          .returns = table_with(
              object_fields({{"succeeded", "integer", "number of pods that succeeded"}})),
          .errors = with_errors({Code::kubernetes_job_failed, Code::kubernetes_not_ready,
                                 Code::kubernetes_will_not_heal, Code::kubernetes_exists,
                                 Code::kubernetes_invalid, Code::kubernetes_not_found,
                                 Code::file_not_found, Code::mask_in_input}),
          .identity = run_job_identity,
          .run = run_job,
          .prepare = prepare_job,
          .probe = probe_job,
          .evidence = Evidence::remote,
          .describe = describe_run_job,
          .preview = if_permitted<preview_job>};
}

}  // namespace runbook::kubectl
