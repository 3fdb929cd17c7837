// create_job, replace_job, delete_job: declared and called. A job is known by its externalJobID,
// which every spec that is posted has; so whether one was made can be looked up.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>

#include "modules/chainlink/job_spec.h"
#include "modules/chainlink/jobs.h"
#include "modules/chainlink/node_options.h"
#include "modules/chainlink/preview.h"
#include "modules/chainlink/settle.h"
#include "modules/declaration.h"

namespace runbook::chainlink {

namespace {

std::string quoted_name(const JobSpec& spec) {
  return spec.name.empty() ? "without a name" : fmt::format("\"{}\"", spec.name);
}

Intent intent_of(Call& call, const Node& node, const JobSpec& spec, const char* verb) {
  Json intent = {
      {"external_id", spec.external_id},
      {"name", spec.name},
      {"begun", call.host().loop.clock().now()},
      {"text", fmt::format("{} the job {} on {}", verb, quoted_name(spec), node.name())}};
  return {std::move(intent), {}};
}

/// Without the node's response, an error of the job may be a failure to start or a later one.
Task<Outcome> unless_job_has_errors(OutcomeQuery look) {
  const Outcome outcome = co_await look();
  if (outcome.kind != Outcome::Kind::done || outcome.value.at("errors").empty()) {
    co_return outcome;
  }
  co_return Outcome::cannot_tell(fmt::format(
      "job {} exists, but may not have started, because it has the error: {}. If it is not "
      "running, delete it and resume",
      string_field(outcome.value, "id"),
      string_field(outcome.value.at("errors").front(), "description")));
}

/// The node validates one spec at a time for each plugin and contract, and continues to validate
/// that of an interrupted request.
bool is_validating_plugin(const Error& error) {
  return error.code == Code::chainlink_refused &&
         error.message.find("plugin already registered") != std::string::npos;
}

using SpecRequest = std::function<Task<Json>()>;

/// Repeats the request while the node validates an earlier one, which may still create the job.
Task<Json> send_spec(Node& node, SpecRequest send, OutcomeQuery look) {
  constexpr std::chrono::milliseconds kValidationPause{1'000};
  Call& call = node.call();
  const Timestamp deadline = call.host().loop.clock().now() + node.left().count();
  for (;;) {
    try {
      const Json document = co_await send();
      co_return job_of(node, resource_of(node, document));
    } catch (Error& error) {
      if (!is_validating_plugin(error)) {
        throw;
      }
      if (node.left() < 2 * kValidationPause) {
        error.hint =
            "wait until the node has validated the earlier request, or restart the node, then "
            "runbook resume";
        error.with_transient();
        throw;
      }
    }
    call.waits(node.name() + " is still validating an earlier job spec", deadline);
    co_await call.host().loop.sleep(kValidationPause, call.cancel());
    call.waits({}, 0);
    const Outcome earlier = co_await unless_job_has_errors(look);
    if (earlier.kind == Outcome::Kind::done) {
      co_return earlier.value;
    }
  }
}

/// Deletes a job that did not start, which would otherwise block its name and count as created.
/// Returns the error of the call.
Task<Error> discard_unstarted(Node& node, std::string id, Error failure) {
  Error error(Code::chainlink_failed,
              fmt::format("{} could not start the job: {}", node.name(),
                          string_field(failure.detail, "said")),
              "correct the spec or the node's configuration, then runbook resume", failure.detail);
  try {
    std::string path = job_path(id);
    co_await node.remove(std::move(path));
    error.effect = EffectDone::none;
  } catch (const Error& deletion) {
    error.message += fmt::format("; deleting job {} also failed: {}", id, deletion.message);
    error.effect = EffectDone::unknown;
  }
  co_return error;
}

/// Sends a spec and returns the started job. Throws as settle(), or discard_unstarted().
Task<Json> submit_spec(Node& node, SpecRequest send, OutcomeQuery look) {
  std::optional<Error> failure;
  try {
    co_return co_await send_spec(node, send, look);
  } catch (const Error& error) {
    failure = error;
  }
  if (failure->code != Code::chainlink_failed || !failure->detail.value("from_node", false)) {
    OutcomeQuery checked = [look] { return unless_job_has_errors(look); };
    co_return co_await settle(node.call(), *failure, std::move(checked));
  }
  // The node stores a job before it starts it: if the job exists, it is the start that failed.
  const Json job = co_await settle(node.call(), *failure, look);
  std::string id = job.at("id");
  const Error unstarted = co_await discard_unstarted(node, std::move(id), *failure);
  throw Error(unstarted);
}

// What an earlier attempt of this very call has made is for `run` to find.
Task<Intent> prepare_create(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  const std::optional<Resource> other = co_await find_job(node, spec.external_id);
  if (other && !call.was_begun_before()) {
    throw taken_by(node, *other, "externalJobID");
  }
  co_return intent_of(call, node, spec, "create");
}

/// Whether there is a job of this externalJobID; if not, whose the name is.
Task<Outcome> look_for_job(Call& call, std::string external_id, std::string name) {
  Node node(call);
  const std::optional<Resource> own = co_await find_job(node, std::move(external_id));
  if (own) {
    co_return Outcome::done(job_of(node, *own));
  }
  if (!name.empty()) {
    const std::optional<Resource> other = co_await find_job_named(node, std::move(name));
    if (other) {
      co_return Outcome::failed(taken_by(node, *other, "name"));
    }
  }
  co_return Outcome::not_done();
}

Task<Json> create_job(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  const Json body = {{"toml", spec.toml}};
  SpecRequest send = [&node, &body] { return node.send("POST", kJobs, body); };
  OutcomeQuery look = [&call, spec] { return look_for_job(call, spec.external_id, spec.name); };
  co_return co_await submit_spec(node, std::move(send), std::move(look));
}

Task<Outcome> probe_create(Call& call) {
  const Json intent = call.intents().back();
  OutcomeQuery look = [&call, intent] {
    return look_for_job(call, intent.at("external_id"), intent.at("name"));
  };
  co_return co_await unless_job_has_errors(std::move(look));
}

/// Whether this step has tried it before, with whatever spec.
bool was_being_replaced(const Call& call, const std::string& id) {
  if (call.was_begun_before()) {
    return true;
  }
  const std::string url = call.text("url");
  return std::ranges::any_of(call.failed_intents(), [&](const Json& intent) {
    return intent.value("id", id) == id && intent.value("url", url) == url;
  });
}

// PUT deletes and then makes, so what it interrupts or refuses may leave no job at all.
Task<Intent> prepare_replace(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  std::string id = digits_option(call, "id");
  const std::optional<Resource> old = co_await find_job(node, id);
  if (!old && !was_being_replaced(call, id)) {
    refuse(Code::chainlink_not_found, fmt::format("{} has no job {}", node.name(), id));
  }
  co_await require_no_conflict(node, spec, id);
  Intent intent = intent_of(call, node, spec, "replace");
  intent.data["before"] = old ? Json(digest_of(*old)) : Json();
  intent.data["id"] = id;
  intent.data["url"] = call.text("url");
  co_return intent;
}

Task<Outcome> look_for_replaced(Call& call, Json intent) {
  std::string external_id = intent.at("external_id");
  Node node(call);
  const std::optional<Resource> found = co_await find_job(node, std::move(external_id));
  const bool is_new = found && intent.at("before") != digest_of(*found);
  co_return is_new ? Outcome::done(job_of(node, *found)) : Outcome::not_done();
}

Task<Json> put_or_post(Node& node, std::string id, Json body) {
  try {
    std::string path = job_path(id);
    co_return co_await node.send("PUT", std::move(path), body);
  } catch (const Error& error) {
    if (error.code != Code::chainlink_not_found) {
      throw;
    }
  }
  // The job was there when this call began; what deleted it has made no other.
  co_return co_await node.send("POST", kJobs, body);
}

/// Says so where the node has deleted the old job and refused the new one.
Task<Error> with_loss(Node& node, std::string id, Error failure) {
  try {
    const std::optional<Resource> old = co_await find_job(node, id);
    if (!old) {
      failure.message += fmt::format("; the node had already deleted job {}", id);
      const bool is_node_fault = failure.transient || failure.code == Code::chainlink_failed ||
                                 failure.code == Code::chainlink_unreachable;
      failure.hint = fmt::format("{}, then runbook resume to create the new job",
                                 is_node_fault ? "check the node's log" : "correct the spec");
    }
  } catch (const Error&) {  // what cannot be seen is not said
  }
  co_return failure;
}

Task<Json> replace_job(Call& call) {
  const JobSpec spec = read_job_spec(call);
  Node node(call);
  const std::string id = digits_option(call, "id");
  const Json body = {{"toml", spec.toml}};
  SpecRequest send = [&node, &id, &body] { return put_or_post(node, id, body); };
  OutcomeQuery look = [&call] { return look_for_replaced(call, call.intent()); };
  std::optional<Error> failure;
  try {
    co_return co_await submit_spec(node, std::move(send), std::move(look));
  } catch (const Error& error) {
    failure = error;
  }
  const Error told = co_await with_loss(node, id, *failure);
  throw told;
}

Task<Outcome> probe_replace(Call& call) {
  const Json intent = call.intents().back();
  OutcomeQuery look = [&call, intent] { return look_for_replaced(call, intent); };
  OutcomeQuery checked = [look] { return unless_job_has_errors(look); };
  co_return co_await settle_recorded(call, intent.at("begun"), std::move(checked));
}

Task<Json> delete_job(Call& call) {
  Node node(call);
  const std::optional<Resource> job = co_await find_selected(node);
  if (!job) {
    co_return Json{{"deleted", false}};
  }
  std::string path = job_path(job->id);
  const bool deleted = co_await node.remove(std::move(path));
  Json result = job_of(node, *job);
  result.erase("errors");
  result["deleted"] = deleted;
  co_return result;
}

/// The same job on the same node, however one logs in.
Json job_identity(Call& call) {
  Json same = Json::object();
  for (const char* key : {"url", "id", "toml", "external_id"}) {
    same[key] = call.options().value(key, Json());
  }
  return same;
}

std::vector<Option> spec_options(std::vector<Option> more) {
  more.push_back({"toml", Type::string, Required::yes,
                  "job spec (TOML); if the spec has no externalJobID, runbook inserts one after "
                  "the line that sets the job's name"});
  more.push_back(
      {"external_id", Type::string, Required::no,
       "externalJobID for the job (a UUID); default: derived from the run, the node and the spec"});
  return with_connection(std::move(more));
}

Function create_job_declared() {
  return {
      .name = "create_job",
      .effect = Effect::once,  // names are unique, and a job without a name is made twice
      .summary =
          "Creates a job at most once. If the node's response is inconclusive, the job is "
          "looked up by externalJobID and name. If the node cannot start the job, it is deleted "
          "again, and the call fails.",
      .options = spec_options({}),
      .returns = table_with(job_fields()),
      .errors = with_connection_errors(
          {Code::chainlink_name_taken, Code::chainlink_key_missing, Code::chainlink_not_found}),
      .identity = job_identity,
      .run = create_job,
      .prepare = prepare_create,
      .probe = probe_create,
      .evidence = Evidence::remote,
      .describe = describe_create_job,
      .preview = preview_create_job};
}

Function replace_job_declared() {
  return {
      .name = "replace_job",
      .effect = Effect::once,  // the node deletes the old job and then makes the new one
      .summary =
          "Replaces the spec of a job at most once. The node deletes the old job before it creates "
          "the new one. If only the deletion took effect, runbook creates the new job.",
      .options = spec_options({{"id", Type::data, Required::yes, "numeric job ID on the node"}}),
      .returns = table_with(job_fields()),
      .errors = with_connection_errors(
          {Code::chainlink_name_taken, Code::chainlink_key_missing, Code::chainlink_not_found}),
      .identity = job_identity,
      .run = replace_job,
      .prepare = prepare_replace,
      .probe = probe_replace,
      .evidence = Evidence::remote,
      .describe = describe_replace_job,
      .preview = preview_replace_job};
}

Function delete_job_declared() {
  return {.name = "delete_job",
          .effect = Effect::idempotent,  // what is gone is gone
          .summary = "Deletes a job. Succeeds if the job does not exist.",
          .options = with_connection(selecting_options()),
          .returns = {"table",
                      "if the job did not exist, the result contains only the `deleted` field",
                      {{"deleted", "boolean", "false if the job did not exist"},
                       {"id", "string?"},
                       {"name", "string?"},
                       {"type", "string?"},
                       {"external_id", "string?"},
                       {"contract_id", "string?"},
                       {"workflow_id", "string?"},
                       {"workflow_owner", "string?"},
                       {"workflow_name", "string?"}}},
          .errors = with_connection_errors({}),
          .run = delete_job,
          .describe = describe_delete_job,
          .preview = preview_delete_job};
}

}  // namespace

std::vector<Function> change_job_functions() {
  return {create_job_declared(), replace_job_declared(), delete_job_declared()};
}

}  // namespace runbook::chainlink
