#include "modules/nomad/change.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/nomad/batch_rerun.h"
#include "modules/nomad/deployed_job.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/job_versions.h"

namespace runbook::nomad {

namespace {

/// So long a server may hold a request while it has no leader.
constexpr Timestamp kSettles = 5'000;
/// Nomad deletes a job that has ended after four hours.
constexpr Timestamp kKeepsBatch = 3'600'000;

/// Of a job that is not there: whether ours never was.
Outcome judge_missing(const Json& intent, Timestamp age) {
  const bool may_have_ended =
      string_field(intent, "type") == "batch" || string_field(intent, "type") == "sysbatch";
  if (number_in(intent, "before") == 0 && (!may_have_ended || age < kKeepsBatch)) {
    return Outcome::not_done();
  }
  return Outcome::cannot_tell(
      fmt::format("job {} does not exist: it may have been purged or garbage collected. Whether "
                  "the call took effect is unknown",
                  string_field(intent, "id")));
}

std::string history_of(const Json& versions) {
  std::string text;
  for (const Json& job : versions) {
    text += fmt::format("{}version {} submitted at {}", text.empty() ? "" : ", ",
                        number_in(job, "Version"),
                        format_timestamp(number_in(job, "SubmitTime") / 1'000'000));
  }
  return text;
}

/// Of a change without an answer: done, with `index` in the intent, where the version is ours.
Task<Outcome> find_made(Call& call, Agent& agent, Json intent) {
  const Json versions = co_await versions_of(agent, string_field(intent, "id"));
  const Timestamp age = call.host().loop.clock().now() - number_in(intent, "begun");
  const std::int64_t before = number_in(intent, "before"), number = number_in(intent, "version");
  Outcome outcome = versions.empty() ? judge_missing(intent, age) : Outcome::not_done();
  const bool is_changed =
      !versions.empty() && number_in(versions.front(), "JobModifyIndex") != before;
  if (!is_changed) {
    const bool may_come = outcome.kind == Outcome::Kind::not_done && age >= 0 && age < kSettles;
    co_return may_come ? Outcome::in_progress("the servers may still be processing the request")
                       : outcome;
  }
  for (const Json& job : versions) {
    if (number_in(job, "Version") != number) {
      continue;
    }
    std::optional<bool> is_ours = digest_of(job) == string_field(intent, "digest");
    if (!intent.contains("digest")) {
      is_ours = co_await has_mark(agent, intent);
    }
    if (is_ours && !*is_ours) {
      co_return Outcome::not_done();  // that place was taken by another
    }
    if (is_ours) {
      intent["index"] = number_in(job, "JobModifyIndex");
      co_return Outcome::done(std::move(intent));
    }
  }
  co_return Outcome::cannot_tell(
      fmt::format("job {} has changed, and Nomad does not record who changed it: {}",
                  string_field(intent, "id"), history_of(versions)));
}

/// After a failure that leaves it open: the intent with its `index`, or throws what is known now.
Task<Json> settle(Call& call, Agent& agent, Error failure) {
  for (;;) {
    std::optional<Outcome> found;
    try {
      found = co_await find_made(call, agent, call.intent());
    } catch (const Error& error) {
      failure.message += "; cannot check whether the request took effect: " + error.message;
    }
    if (!found || found->kind == Outcome::Kind::cannot_tell) {
      throw failure;
    }
    if (found->kind == Outcome::Kind::done) {
      call.log(Stream::err, failure.message + "; the request took effect despite this error");
      co_return found->value;
    }
    if (found->kind == Outcome::Kind::not_done) {
      throw failure.with_effect(EffectDone::none);
    }
    co_await call.host().loop.sleep(std::chrono::milliseconds{500}, call.cancel());
  }
}

/// Returns the version of the call's job with this index, or null if it cannot be read.
Task<Json> read_version(Call& call, Agent& agent, std::int64_t index) {
  Json versions;
  try {
    versions = co_await versions_of(agent, string_field(call.intent(), "id"));
  } catch (const Error& error) {  // the job is registered, so the call must continue
    call.announce("note: cannot read the job that later calls would check: " + error.message);
  }
  co_return element_with(versions, "JobModifyIndex", index);
}

std::string mark_of(const Call& call) {
  return to_hex(sha256(call.own_bytes())).substr(0, 16);
}

}  // namespace

Task<std::optional<bool>> has_mark(Agent& agent, Json intent) {
  std::string path =
      fmt::format("{}?version={}", job_path(string_field(intent, "id"), "/submission"),
                  number_in(intent, "version"));
  std::optional<bool> has;
  try {
    const Json submission = co_await agent.get(std::move(path));
    const std::string mark = string_field(intent, "mark");
    has = string_field(submission, "Variables").find(mark) != std::string::npos;
  } catch (const Error& error) {
    if (error.detail.value("status", 0) != 404) {
      throw;
    }
    // Before 1.6 the path is that of a job called "web/submission", which is not found.
    if (string_field(error.detail, "said") == "job source not found") {
      has = false;
    }
  }
  co_return has;
}

Json change_identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"address", "region", "namespace", "id", "version", "deployment", "groups",
                          "purge", "children"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
}

std::string digest_of(Json job) {
  for (const char* changing :
       {"Status", "StatusDescription", "Stable", "Version", "VersionTag", "CreateIndex",
        "ModifyIndex", "JobModifyIndex", "SubmitTime", "NomadTokenID"}) {
    job.erase(changing);
  }
  return to_hex(sha256(job.dump(-1, ' ', false, Json::error_handler_t::replace))).substr(0, 16);
}

Json intent_for(Call& call, const Agent& agent, const std::string& id, const Json& versions,
                const std::string& verb) {
  const Json newest = versions.empty() ? Json() : versions.front();
  return {{"id", id},
          {"namespace", agent.space()},
          {"type", string_field(newest, "Type")},
          {"before", number_in(newest, "JobModifyIndex")},
          {"version", versions.empty() ? 0 : number_in(newest, "Version") + 1},
          {"mark", mark_of(call)},
          {"begun", call.host().loop.clock().now()},
          {"text", fmt::format("{} job {} in namespace {}", verb, id, agent.space())}};
}

std::optional<Intent> cut_off_intent(const Call& call) {
  const std::vector<Json> failed = call.failed_intents();
  if (failed.empty() || !flag_in(failed.back(), "cut_off") ||
      string_field(failed.back(), "mark") != mark_of(call)) {
    return std::nullopt;
  }
  Json intent = failed.back();
  intent.erase("cut_off");
  return Intent{std::move(intent), {}};
}

// Scaling a group to the count that it has makes a new version.
ChangeRequest another_try(const Json& job, Json& intent) {
  const Json& group = field(job, "TaskGroups").front();
  intent["sends"] = true;
  intent["digest"] = digest_of(job);
  return {"PUT",
          job_path(string_field(job, "ID"), "/scale"),
          {{"Count", number_in(group, "Count")},
           {"Target", {{"Group", string_field(group, "Name")}}},
           {"Message", "the same again, by runbook"}}};
}

bool is_restartable_service(const Json& job) {
  return string_field(job, "Type") == "service" &&
         std::ranges::all_of(field(job, "TaskGroups"), [](const Json& group) {
           const Json& policy = field(group, "ReschedulePolicy");
           return flag_in(policy, "Unlimited") || number_in(policy, "Attempts") > 0;
         });
}

Task<Json> carry_out(Call& call, Agent& agent, ChangeRequest request) {
  Json intent = call.intent();
  const std::int64_t before = number_in(intent, "before");
  std::string warnings;
  if (!request.path.empty()) {
    std::optional<Error> failure;
    try {
      const Json answer = co_await agent.send(request.method, request.path, request.body);
      intent["index"] = number_in(answer, "JobModifyIndex");
      warnings = one_line(string_field(answer, "Warnings"), 1'000);
    } catch (const Error& error) {
      if (error.effect != EffectDone::unknown) {
        throw;
      }
      failure = error;
    }
    if (failure) {
      intent = co_await settle(call, agent, *failure);
    }
    co_await call.amend(intent);
  }
  if (!warnings.empty()) {  // before the wait, whose failure they may explain
    call.warn("nomad_warning",
              fmt::format("Nomad accepted job {} with {}", string_field(intent, "id"), warnings));
  }
  const bool changed = intent.contains("index") && intent.at("index") != before;
  const bool is_revert = intent.contains("to");
  const std::int64_t index = changed ? number_in(intent, "index") : before;
  if (!intent.contains("content")) {
    const Json job = co_await read_version(call, agent, index);
    if (!is_revert) {
      record_job_outcome(call, intent, changed, job);
    }
    if (!job.is_null()) {
      intent["content"] = job_content(job);
      if (changed && !intent.contains("digest") &&
          intent.at("content") == field(intent, "replaced_content")) {
        intent["exact"] = digest_of(job);
      }
      co_await call.amend(intent);
    }
  }
  JobVersion version{.id = string_field(intent, "id"),
                     .index = index,
                     .number = number_in(intent, "version") - (changed ? 0 : 1),
                     .content = string_field(intent, "content"),
                     .exact = string_field(intent, "exact")};
  co_await note_unfinished_batch(call, index);
  Json result = co_await follow(call, agent, std::move(version),
                                is_revert ? RolloutGoal::replaced : RolloutGoal::healthy);
  if (call.flag("wait")) {
    co_await note_unfinished_batch(call, nullptr);
  }
  result["changed"] = changed;
  if (!warnings.empty()) {
    result["warnings"] = warnings;
  }
  co_return result;
}

Task<Outcome> leave_to_next_attempt(Call& call, Json intent) {
  const Error ended = Error(Code::nomad_timed_out,
                            fmt::format("runbook was interrupted while waiting for job {}",
                                        string_field(intent, "id")),
                            {}, {{"took_effect", true}})
                          .with_effect(EffectDone::done);
  intent["cut_off"] = true;
  co_await call.amend(std::move(intent));
  co_return Outcome::failed(ended);
}

Task<Outcome> probe_change(Call& call) {
  Json intent = call.intents().back();
  if (!intent.contains("index")) {
    if (!flag_in(intent, "sends")) {
      co_return Outcome::not_done();
    }
    Agent agent(call);
    agent.enter(string_field(intent, "namespace"));
    Outcome found = co_await find_made(call, agent, intent);
    if (found.kind != Outcome::Kind::done) {
      co_return found;
    }
    intent = std::move(found.value);
  }
  co_return co_await leave_to_next_attempt(call, std::move(intent));
}

}  // namespace runbook::nomad
