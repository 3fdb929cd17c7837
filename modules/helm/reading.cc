// What there is of a release: its newest revision, or any other, and all of them.

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/helm/connection.h"
#include "modules/helm/hiding.h"
#include "modules/helm/history.h"
#include "modules/helm/record.h"
#include "modules/kubectl/cluster.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/redaction.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

using kubectl::text_at;

void add_hidden(const Call& call, const Json& record, Json& result) {
  std::vector<Json> objects;
  std::string notes = text_at(record, "/info/notes");
  try {
    objects = objects_of(record, true);
  } catch (const Error&) {  // Kubernetes reads more than we do
    if (call.flag("manifest")) {
      throw;
    }
    notes = kRedacted;  // which secrets may stand in it is not known
  }
  const HiddenSecrets hidden(objects);
  const Json values = kubectl::at_path(record, "/config");
  result["notes"] = hidden.in_text(std::move(notes));
  result["description"] =
      one_line(hidden.in_text(text_at(record, "/info/description")), kDescriptionLimit);
  result["values"] = values.is_null() ? Json::object() : hidden.in_values(values);
  if (call.flag("manifest")) {
    result["manifest"] = Json::array();
    for (const Json& object : objects_of(record)) {
      result["manifest"].push_back(hidden.in_object(object));
    }
  }
}

// Read from the record, which has all of it, without helm.
Task<Json> status(Call& call) {
  const std::vector<Revision> history = co_await history_of(call);
  const std::int64_t wanted = call.integer_or("revision", 0);
  for (auto release = history.rbegin(); release != history.rend(); ++release) {
    if (wanted != 0 && release->revision != wanted) {
      continue;
    }
    const Json record = co_await record_of(call, *release);
    if (record.is_null()) {
      refuse(Code::helm_failed,
             "helm's record of the release cannot be read: " + release->secret());
    }
    Json result{{"release", release->name},
                {"namespace", release->space},
                {"revision", release->revision},
                {"status", release->status},
                {"chart", chart_of(record)},
                {"app_version", app_version_of(record)},
                {"updated", text_at(record, "/info/last_deployed")}};
    add_hidden(call, record, result);
    co_return result;
  }
  co_return nullptr;
}

Task<Json> history(Call& call) {
  tool::Command command =
      command_of(call, "history",
                 {"history", release_of(call),
                  "--max=" + std::to_string(call.integer_or("max", 10)), "--output=json"});
  const tool::Tool helm = tool_of(call);
  try {
    co_return co_await tool::run_json(call, helm, std::move(command));
  } catch (const Error& error) {
    if (error.code != Code::helm_not_found) {
      throw;
    }
  }
  co_return Json::array();
}

}  // namespace

Function connect_function() {
  return kubectl::connect_function(
      "Looks up the cluster that a kubeconfig context refers to. helm.cluster records the result "
      "as a target of the run.");
}

Function status_function() {
  return {.name = "status",
          .effect = Effect::read,
          .summary =
              "Returns helm's record of a release, or nil if the release does not exist. The "
              "status \"deployed\" does not mean that the pods are healthy; check them with "
              "kubectl.rollout_status.",
          .options = kubectl::with_namespace(
              {kReleaseOption,
               {"revision", Type::integer, Required::no, "revision number; default: the latest"},
               {"manifest", Type::boolean, Required::no,
                "include the release's objects, with secret values redacted"}}),
          .returns = {"table?",
                      "",
                      {{"release", "string"},
                       {"namespace", "string"},
                       {"revision", "integer"},
                       {"status", "string", "deployed, failed, pending-upgrade, uninstalled …"},
                       {"description", "string", "reason for the status"},
                       {"chart", "string", "such as \"web-1.2.0\""},
                       {"app_version", "string", "the chart's appVersion"},
                       {"updated", "string", "time of the last update"},
                       {"notes", "string", "the chart's rendered NOTES.txt"},
                       {"values", "table",
                        "user-supplied values. A value is replaced by \"(redacted)\" if its key "
                        "suggests a secret, or if the value appears in one of the chart's Secrets"},
                       {"manifest", "table[]?", "one table per object"}}},
          .errors = with_errors({Code::yaml_invalid}),
          .returns_configuration = true,
          .run = status};
}

Function history_function() {
  return {.name = "history",
          .effect = Effect::read,
          .summary =
              "Lists the revisions of a release, oldest first. The list is empty if the release "
              "does not exist.",
          .options = kubectl::with_namespace(
              {kReleaseOption, with_fallback({"max", Type::integer, Required::no,
                                              "maximum number of recent revisions to return"},
                                             10)}),
          .returns = {"table[]",
                      "",
                      {{"revision", "integer"},
                       {"status", "string"},
                       {"chart", "string", "such as \"web-1.2.0\""},
                       {"app_version", "string"},
                       {"updated", "string"},
                       {"description", "string"}}},
          .errors = with_errors({Code::tool_output}),
          .run = history};
}

}  // namespace runbook::helm
