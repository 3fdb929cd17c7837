// connect, job and logs: what only looks.

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"
#include "engine/io/http/http_url.h"
#include "modules/declaration.h"
#include "modules/nomad/change.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/reasons.h"
#include "modules/nomad/shown_job.h"
#include "modules/tool.h"

namespace runbook::nomad {

namespace {

constexpr std::int64_t kMostLines = 10'000;

// A list of what is in a namespace that does not exist is empty, so it is asked for by name.
Task<Json> connect(Call& call) {
  Agent agent(call);
  const Json leader = co_await agent.get("/v1/status/leader");
  if (!leader.is_string() || leader == "") {
    throw Error(Code::nomad_unreachable, "the cluster has no leader")
        .with_transient()
        .with_effect(EffectDone::none);
  }
  const std::optional<Json> space =
      co_await agent.find("/v1/namespace/" + percent_encode(agent.space()));
  if (!space) {
    refuse(Code::nomad_not_found, fmt::format("there is no namespace {}", agent.space()),
           "to list the namespaces, run: nomad namespace list; to create one, run: nomad namespace "
           "apply NAME");
  }
  Json result = {{"address", call.text("address")}, {"namespace", agent.space()}};
  if (call.has("region")) {
    result["region"] = call.text("region");
  }
  co_return result;
}

/// The wanted version, the current one if none is; null if there is none.
Json chosen_version(const Call& call, const Json& versions) {
  for (const Json& job : versions) {
    if (!call.has("version") || number_in(job, "Version") == call.integer_or("version", 0)) {
      return job;
    }
  }
  return nullptr;
}

Json groups_of_job(const Json& job, const Json& summary) {
  Json groups = Json::object();
  for (const Json& group : field(job, "TaskGroups")) {
    const std::string name = string_field(group, "Name");
    const Json& counts = field(field(summary, "Summary"), name.c_str());
    groups[name] = {{"count", number_in(group, "Count")},
                    {"running", number_in(counts, "Running")},
                    {"failed", number_in(counts, "Failed")},
                    {"queued", number_in(counts, "Queued")}};
  }
  return groups;
}

Json shown_allocation(const Json& allocation) {
  Json shown = {{"id", string_field(allocation, "ID")},
                {"name", string_field(allocation, "Name")},
                {"node", string_field(allocation, "NodeName")},
                {"status", string_field(allocation, "ClientStatus")},
                {"version", number_in(allocation, "JobVersion")}};
  const std::vector<TaskProblem> problems = problems_of({allocation});
  if (!problems.empty()) {
    shown["why"] = problems.front().sentence;
  }
  return shown;
}

/// The pointers of `keep`, as the specification has them.
Json kept_pointers(const Call& call) {
  Json pointers = Json::object();
  const Json keep = call.options().value("keep", Json::object());
  for (const auto& [name, pointer] : keep.items()) {
    const std::string text = pointer.is_string() ? pointer.get<std::string>() : "";
    if (!keep.is_object() || !text.starts_with("/spec/")) {
      refuse(Code::option_invalid,
             "keep: must map secret names to JSON pointers that start with /spec/",
             "keep = { password = \"/spec/TaskGroups/0/Tasks/0/Env/DB_PASSWORD\" }");
    }
    pointers[name] = text.substr(5);
  }
  return pointers;
}

Task<Json> job(Call& call) {
  Agent agent(call);
  const std::string id = call.text("id");
  const Json kept = kept_pointers(call);
  const Json versions = co_await versions_of(agent, id);
  const Json found = chosen_version(call, versions);
  if (found.is_null()) {
    co_return nullptr;
  }
  const std::optional<Json> summary = co_await agent.find(job_path(id, "/summary"));
  const Json allocations = co_await agent.get(job_path(id, "/allocations"));
  Json shown = Json::array();
  for (const Json& allocation : allocations) {
    shown.push_back(shown_allocation(allocation));
  }
  co_return Json{{"id", id},
                 {"type", string_field(found, "Type")},
                 {"status", string_field(found, "Status")},
                 {"stopped", flag_in(found, "Stop")},
                 {"version", number_in(found, "Version")},
                 {"index", number_in(found, "JobModifyIndex")},
                 {"stable", flag_in(found, "Stable")},
                 {"groups", groups_of_job(found, summary ? *summary : Json())},
                 {"allocations", std::move(shown)},
                 {"spec", shown_job(found, kept)}};
}

/// Of the newest version: the newest that has failed, else the newest.
Task<Json> allocation_to_read(Call& call, Agent& agent) {
  if (call.has("allocation")) {
    std::string path = "/v1/allocation/" + percent_encode(call.text("allocation"));
    co_return co_await agent.get(std::move(path));
  }
  if (!call.has("id")) {
    refuse(Code::option_missing, "specify a job id or the allocation option");
  }
  const std::string id = call.text("id");
  const Json allocations = co_await agent.get(job_path(id, "/allocations"));
  Json chosen;
  const auto weight = [](const Json& allocation) {
    return std::tuple(number_in(allocation, "JobVersion"),
                      string_field(allocation, "ClientStatus") == "failed",
                      number_in(allocation, "CreateIndex"));
  };
  for (const Json& allocation : allocations) {
    if (chosen.is_null() || weight(allocation) > weight(chosen)) {
      chosen = allocation;
    }
  }
  if (chosen.is_null()) {
    refuse(Code::nomad_not_found,
           fmt::format("job {} has no allocation that has run in namespace {}", id, agent.space()),
           agent.command("job status", id));
  }
  co_return chosen;
}

std::string task_to_read(const Call& call, const Json& allocation) {
  if (call.has("task")) {
    return call.text("task");
  }
  std::vector<std::string> tasks;
  for (const auto& [task, state] : field(allocation, "TaskStates").items()) {
    tasks.push_back(one_line(task));
  }
  if (tasks.size() != 1) {
    refuse(Code::option_missing,
           tasks.empty() ? "the allocation has not started a task"
                         : fmt::format("the allocation has {} tasks: {}", tasks.size(),
                                       fmt::join(tasks, ", ")),
           "set the task option to select a task");
  }
  return tasks.front();
}

Task<Json> logs(Call& call) {
  const std::int64_t lines = call.integer_or("lines", 0);
  if (lines < 1 || lines > kMostLines) {
    refuse(Code::option_invalid, fmt::format("the lines option must be from 1 to {}", kMostLines));
  }
  Agent agent(call);
  const Json allocation = co_await allocation_to_read(call, agent);
  const std::string id = string_field(allocation, "ID"), task = task_to_read(call, allocation);
  const auto count = static_cast<std::size_t>(lines);
  const std::string out = co_await log_of(agent, id, task, "stdout", count);
  const std::string err = co_await log_of(agent, id, task, "stderr", count);
  co_return Json{{"stdout", tool::plain_output(out)},
                 {"stderr", tool::plain_output(err)},
                 {"allocation", id},
                 {"task", task},
                 {"node", string_field(allocation, "NodeName")}};
}

}  // namespace

Function connect_function() {
  return {.name = "connect",
          .effect = Effect::read,
          .summary =
              "Checks that the cluster responds and the namespace exists. nomad.cluster records "
              "the result as a target of the run.",
          .options = with_agent({}),
          .returns =
              table_with({{"address", "string"}, {"namespace", "string"}, {"region", "string?"}}),
          .errors = with_agent_errors({}),
          .run = connect,
          .reverts_nothing = true};
}

Function job_function() {
  return {
      .name = "job",
      .effect = Effect::read,
      .summary =
          "Returns a job's status, allocations and specification. Values that look like secrets "
          "are replaced by \"(redacted)\" unless the keep option stores them as secrets of the "
          "run.",
      .options = with_agent(
          {positional({"id", Type::string, Required::yes, "job ID"}),
           {"version", Type::integer, Required::no, "job version; default: the current version"},
           {.name = "keep",
            .type = Type::data,
            .help = "values to store as secrets of the run instead of redacting them. For example, "
                    "{ password = \"/spec/TaskGroups/0/Tasks/0/Env/DB_PASSWORD\" } stores the "
                    "string at that path as the secret `password`"}}),
      .returns =
          {"table?",
           "nil if there is no such job or version",
           {{"id", "string"},
            {"type", "string", "service, batch, system or sysbatch"},
            {"status", "string", "pending, running or dead"},
            {"stopped", "boolean", "true if the job was stopped"},
            {"version", "integer"},
            {"index", "integer", "Nomad's JobModifyIndex, which uniquely identifies this version"},
            {"stable", "boolean", "true if Nomad marked this version as stable"},
            {"groups", "table<string, table>",
             "the fields count, running, failed and queued for each task group"},
            {"allocations", "table[]",
             "list of { id, name, node, status, version, why }; `why` is the failure reason"},
            {"spec", "table", "the job specification in the API's format"}}},
      .errors = with_agent_errors({Code::secret_missing}),
      .returns_configuration = true,
      .run = job};
}

Function logs_function() {
  return {.name = "logs",
          .effect = Effect::read,
          .summary = "Returns the last lines of a task's logs.",
          .options = with_agent(
              {positional({"id", Type::string, Required::no,
                           "job ID; the logs come from the job's newest allocation, but failed "
                           "allocations take priority"}),
               {"allocation", Type::string, Required::no,
                "allocation ID; alternative to the id option"},
               {"task", Type::string, Required::no,
                "task name; required if the allocation has several tasks"},
               with_fallback({"lines", Type::integer, Required::no, "number of lines"}, 100)}),
          .returns = table_with({{"stdout", "string"},
                                 {"stderr", "string"},
                                 {"text", "string", "stdout without its trailing newline"},
                                 {"allocation", "string"},
                                 {"task", "string"},
                                 {"node", "string"}}),
          .errors = with_agent_errors({Code::option_missing}),
          .run = logs};
}

}  // namespace runbook::nomad
