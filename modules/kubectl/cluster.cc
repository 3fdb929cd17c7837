#include "modules/kubectl/cluster.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "engine/base/text/utf8.h"
#include "modules/declaration.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/events.h"

namespace runbook::kubectl {

namespace {

/// What `config view --minify` has one of: { name, cluster = { server, … } }.
Json only_of(const Json& config, const char* list, const char* field) {
  const Json::json_pointer where = Json::json_pointer() / list / 0 / field;
  return config.contains(where) ? config.at(where) : Json::object();
}

/// Returns the namespace that client-go falls back to in a pod, or an empty string elsewhere.
std::string pod_namespace() {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  const std::filesystem::path account = "/var/run/secrets/kubernetes.io/serviceaccount";
  std::error_code absent;
  if (variable("KUBERNETES_SERVICE_HOST").empty() || variable("KUBERNETES_SERVICE_PORT").empty() ||
      !std::filesystem::is_regular_file(account / "token", absent)) {
    return {};
  }
  std::string space = variable("POD_NAMESPACE");
  if (space.empty()) {
    std::ifstream(account / "namespace") >> space;
  }
  return space;
}

// Of the kubeconfig alone: whether the cluster answers is found out by what needs it.
Task<Json> connect(Call& call) {
  const Json config = co_await context_configuration(call);
  co_return chosen_cluster(call, config);
}

Task<Json> contexts(Call& call) {
  tool::Command command = configuration_command(call, {"config", "get-contexts", "--output=name"});
  command.logged = tool::Logged::errors;
  const tool::Output ran = co_await run(call, std::move(command));
  Json names = Json::array();
  for (std::size_t at = 0; at < ran.out.size();) {
    const std::size_t end = std::min(ran.out.find('\n', at), ran.out.size());
    if (end > at) {
      names.push_back(ran.out.substr(at, end - at));
    }
    at = end + 1;
  }
  co_return names;
}

Task<Json> current_context(Call& call) {
  tool::Command command = configuration_command(call, {"config", "current-context"});
  command.logged = tool::Logged::errors;
  const tool::Output ran = co_await run(call, std::move(command));
  co_return std::string(trimmed(ran.out));
}

Json version_of(const Json& versions, const char* side) {
  const std::string text = versions.value(side, Json::object()).value("gitVersion", "");
  return text.empty() ? Json() : Json(first_version(text));
}

Task<Json> version(Call& call) {
  tool::Command command = command_of(
      call, {.name = "version", .words = {"version", "--output=json"}, .is_namespaced = false});
  const Json versions = co_await read_json(call, std::move(command));
  co_return Json{{"client", version_of(versions, "clientVersion")},
                 {"server", version_of(versions, "serverVersion")}};
}

Task<Json> whoami(Call& call) {
  tool::Command command = command_of(call, {.name = "auth whoami",
                                            .words = {"auth", "whoami", "--output=json"},
                                            .is_namespaced = false});
  const Json review = co_await read_json(call, std::move(command));
  const Json user = review.value("status", Json::object()).value("userInfo", Json::object());
  co_return Json{{"name", user.value("username", "")},
                 {"groups", user.value("groups", Json::array())}};
}

Task<Json> can_i(Call& call) {
  const std::string kind = call.text("kind");
  refuse_option_like("verb", call.text("verb"));
  refuse_option_like("kind", kind);
  tool::Command command = command_of(call, {.name = "auth can-i",
                                            .words = {"auth", "can-i", call.text("verb"), kind},
                                            .is_namespaced = is_namespaced(call, kind)});
  if (call.flag("all_namespaces")) {
    command.arguments.emplace_back("--all-namespaces");
  }
  command.accepted = {0, 1};
  command.logged = tool::Logged::errors;
  const tool::Output ran = co_await run(call, std::move(command));
  if (ran.exit != 0 && !ran.out.starts_with("no")) {
    throw diagnose({"kubectl auth can-i", ran.out, ran.err, ran.exit});
  }
  co_return ran.exit == 0;
}

Task<Json> events(Call& call) {
  std::vector<std::string> words{"events", "--output=json"};
  if (call.flag("all_namespaces")) {
    words.emplace_back("--all-namespaces");
  }
  if (call.has("object")) {
    words.push_back("--for=" + object_of(call));
  }
  if (call.flag("warnings")) {
    words.emplace_back("--types=Warning");
  }
  tool::Command command = command_of(call, {.name = "events",
                                            .words = std::move(words),
                                            .is_namespaced = is_namespaced(call, "events")});
  const Json found = co_await read_json(call, std::move(command));
  co_return found.is_object() ? event_rows(found.value("items", Json::array())) : Json::array();
}

Function contexts_function() {
  return {.name = "contexts",
          .effect = Effect::read,
          .summary = "Lists the contexts in the kubeconfig.",
          .options = {kKubeconfigOption},
          .returns = {"string[]", "the context names"},
          .errors = {Code::kubernetes_context, Code::tool_missing, Code::tool_failed},
          .run = contexts};
}

Function current_context_function() {
  return {.name = "current_context",
          .effect = Effect::read,
          .summary = "Returns the current context of the kubeconfig.",
          .options = {kKubeconfigOption},
          .returns = {"string", "the context name"},
          .errors = {Code::kubernetes_context, Code::tool_missing, Code::tool_failed},
          .run = current_context};
}

Function version_function() {
  return {.name = "version",
          .effect = Effect::read,
          .summary = "Returns the client and server versions.",
          .options = with_cluster({}),
          .returns = table_with({{"client", "string", "such as 1.32.4"}, {"server", "string"}}),
          .errors = with_errors({}),
          .run = version};
}

Function whoami_function() {
  return {.name = "whoami",
          .effect = Effect::read,
          .summary = "Returns the name and groups of the authenticated user.",
          .options = with_cluster({}),
          .returns = table_with({{"name", "string"}, {"groups", "string[]"}}),
          .errors = with_errors({}),
          .run = whoami};
}

Function can_i_function() {
  return {
      .name = "can_i",
      .effect = Effect::read,
      .summary = "Checks whether the authenticated user has permission to perform an action.",
      .options = with_namespace({positional({"verb", Type::string, Required::yes,
                                             "get, list, create, update, patch, delete …"}),
                                 positional({"kind", Type::string, Required::yes,
                                             "\"deployments\", \"pods/exec\", \"secret/login\""}),
                                 kAllNamespacesOption}),
      .returns = {"boolean", ""},
      .errors = with_errors({}),
      .run = can_i};
}

Function events_function() {
  return {.name = "events",
          .effect = Effect::read,
          .summary = "Lists the events of a namespace or of one object.",
          .options = with_namespace(
              {positional({"object", Type::string, Required::no,
                           "list only the events of this object, such as \"pod/web-1\""}),
               {"warnings", Type::boolean, Required::no, "list only events of type Warning"},
               kAllNamespacesOption}),
          .returns = {"table[]",
                      "oldest first",
                      {{"time", "string"},
                       {"type", "string", "Normal or Warning"},
                       {"reason", "string"},
                       {"object", "string", "such as \"Pod/web-1\""},
                       {"message", "string"},
                       {"count", "integer", "number of occurrences"}}},
          .errors = with_errors({}),
          .run = events};
}

}  // namespace

Task<Json> context_configuration(Call& call) {
  std::vector<std::string> words{"config", "view", "--minify", "--output=json"};
  if (call.has("context")) {
    words.push_back("--context=" + call.text("context"));
  }
  return read_json(call, configuration_command(call, std::move(words)));
}

std::string context_namespace(const Json& config) {
  const std::string of_pod = pod_namespace();
  return only_of(config, "contexts", "context")
      .value("namespace", of_pod.empty() ? "default" : of_pod);
}

Json chosen_cluster(const Call& call, const Json& config) {
  const std::string server = only_of(config, "clusters", "cluster").value("server", "");
  if (server.empty()) {
    refuse(Code::kubernetes_context, "the context does not refer to a cluster with a server URL",
           "check the kubeconfig: kubectl config view");
  }
  const Json context = only_of(config, "contexts", "context");
  Json cluster{{"context", config.value("current-context", call.text_or("context", ""))},
               {"server", server},
               {"namespace", call.text_or("namespace", context.value("namespace", "default"))}};
  if (!call.has("namespace") && !context.contains("namespace")) {
    if (const std::string space = pod_namespace(); !space.empty()) {
      cluster["pod_namespace"] = space;
    }
  }
  return cluster;
}

Function connect_function(std::string_view summary) {
  return {.name = "connect",
          .effect = Effect::read,
          .summary = summary,
          .options = with_namespace({}),
          .returns =
              {"table",
               "the context, its server and the namespace; by default, the current context is used",
               {{"context", "string"},
                {"server", "string", "URL of the API server"},
                {"namespace", "string"},
                {"pod_namespace", "string?",
                 "the namespace of runbook's pod, if neither the call nor the context names one"}}},
          .errors = {Code::kubernetes_context, Code::tool_missing, Code::tool_failed},
          .run = connect,
          .reverts_nothing = true};
}

std::vector<Function> cluster_functions() {
  return {connect_function("Looks up the cluster that a kubeconfig context refers to. "
                           "kubectl.cluster records the result as a target of the run."),
          contexts_function(),
          current_context_function(),
          version_function(),
          whoami_function(),
          can_i_function(),
          events_function()};
}

}  // namespace runbook::kubectl
