// The stand-in for a cluster answers what the module's own code makes of what the real kubectl
// said.
#include <set>

#include "tests/engine/stdlib/stand_ins.h"
#include "tests/modules/kubectl/kubectl_calls.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// One call, and the recorded cases that answer it.
struct Recorded {
  std::vector<std::string> cases;
  std::string name;
  Json options;
  bool has_same_words = true;
};

Json config_map(const char* name, const Json& data) {
  return {
      {"apiVersion", "v1"}, {"kind", "ConfigMap"}, {"metadata", {{"name", name}}}, {"data", data}};
}

const Json kSettings = config_map("settings", {{"colour", "red"}});
const Json kBlue = config_map("settings", {{"colour", "blue"}});
const Json kLogin{{"name", "login"}, {"data", {{"user", "web"}, {"password", "hunter2-hunter2"}}}};

Json with(Json options, const Json& more) {
  options.update(more);
  return options;
}

/// In the order in which they were recorded (record_cases.sh).
std::vector<Recorded> recorded() {
  const Json web{{"file", "manifests/web.yaml"}};
  const Json deployment{{"object", "deployment/web"}};
  const Json ttl{{"object", "namespace/web"}, {"labels", {{"cleanup.kyverno.io/ttl", "72h"}}}};
  return {
      {{"get-unknown-context"}, "get", with(deployment, {{"context", "nope"}})},
      {{"apply-no-namespace"}, "apply", web},
      {{"namespace-missing", "namespace-created"}, "create_namespace", {{"name", "web"}}},
      {{"namespace-found"}, "create_namespace", {{"name", "web"}}},
      {{"namespace-found", "namespace-patched"},
       "create_namespace",
       {{"name", "web"}, {"labels", {{"network", "crib"}}}}},
      {{"apply-created"}, "apply", web},
      {{"apply-unchanged"}, "apply", web},
      {{"apply-partly"}, "apply", {{"file", "manifests/partly.yaml"}}, false},
      {{"apply-configured"}, "apply", {{"objects", {kSettings}}}},
      {{"apply-dry-run"}, "apply", {{"objects", {kSettings}}, {"dry_run", true}}},
      {{"apply-server-side"},
       "apply",
       {{"objects", {kSettings}}, {"server_side", true}, {"field_manager", "one"}}},
      {{"apply-conflict"},
       "apply",
       {{"objects", {kBlue}}, {"server_side", true}, {"field_manager", "two"}}},
      {{"apply-forced"},
       "apply",
       {{"objects", {kBlue}},
        {"server_side", true},
        {"force_conflicts", true},
        {"field_manager", "two"}}},
      {{"apply-no-file"}, "apply", {{"file", "manifests/none.yaml"}}},
      {{"apply-broken"}, "apply", {{"file", "manifests/broken.yaml"}}, false},
      {{"apply-elsewhere"}, "apply", {{"file", "manifests/elsewhere.yaml"}}},
      {{"apply-where-they-say", "config-view", "get-where-they-say"},
       "apply",
       {{"file", "manifests/elsewhere.yaml"}, {"all_namespaces", true}}},
      {{"apply-unknown-kind"},
       "apply",
       {{"text", "apiVersion: v1\nkind: Nope\nmetadata: {name: x}\n"}}},
      {{"apply-nothing"}, "apply", {{"text", "# nothing\n"}}},
      {{"secret-applied", "secret-absent"}, "create_secret", kLogin},
      {{"secret-type", "secret-absent"},
       "create_secret",
       with(kLogin, {{"type", "example.test.other"}})},
      {{"get-secret"}, "get", {{"object", "secret/login"}}},
      {{"get-deployment"}, "get", deployment},
      {{"get-missing"}, "get", {{"object", "deployment/nope"}}},
      {{"get-unknown-type"}, "get", {{"object", "nosuchthing/x"}}},
      {{"list-pods"}, "list", {{"kind", "pods"}, {"selector", "app=web"}}},
      {{"list-none"}, "list", {{"kind", "pods"}, {"selector", "app=nobody"}}},
      {{"label"}, "label", with(ttl, {{"overwrite", true}})},
      {{"label-again"}, "label", with(ttl, {{"overwrite", true}})},
      {{"label-conflict"},
       "label",
       {{"object", "namespace/web"}, {"labels", {{"cleanup.kyverno.io/ttl", "8d"}}}}},
      {{"label-removed"},
       "label",
       {{"object", "namespace/web"}, {"labels", {{"cleanup.kyverno.io/ttl", false}}}}},
      {{"label-missing"}, "label", {{"object", "namespace/nope"}, {"labels", {{"a", "b"}}}}},
      {{"label-selected"},
       "label",
       {{"kind", "pods"}, {"selector", "app=web"}, {"labels", {{"tier", "front"}}}}},
      {{"annotate"}, "annotate", with(deployment, {{"annotations", {{"owner", "ops"}}}})},
      {{"scale"}, "scale", with(deployment, {{"replicas", 3}})},
      {{"patch-valid", "patch"},
       "patch",
       with(deployment, {{"patch", {{"spec", {{"replicas", 1}}}}}})},
      {{"patch-valid", "patch-again"},
       "patch",
       with(deployment, {{"patch", {{"spec", {{"replicas", 1}}}}}})},
      {{"patch-bad-checked", "patch-bad"},
       "patch",
       with(deployment, {{"patch", {{"spec", {{"replicas", "x"}}}}}, {"type", "merge"}}),
       false},
      {{"logs-missing"}, "logs", {{"object", "pod/nope"}}, false},
      {{"can-i-yes"}, "can_i", {{"verb", "create"}, {"kind", "deployments"}}},
      {{"whoami"}, "whoami", Json::object()},
      {{"version"}, "version", Json::object()},
      {{"events"}, "events", deployment},
      {{"events-none"}, "events", with(deployment, {{"warnings", true}})},
      {{"delete"}, "delete", {{"object", "service/web"}}},
      {{"delete-gone"}, "delete", {{"object", "service/web"}}},
      {{"get-file", "delete-file"}, "delete", web},
      {{"delete-namespace"}, "delete", {{"object", "namespace/web"}, {"wait", false}}},
      {{"namespace-terminating"}, "create_namespace", {{"name", "web"}}, false},
      {{"apply-terminating"}, "apply", web},
  };
}

const std::set<std::string> kOnlyReal{"uid",
                                      "resourceVersion",
                                      "generateName",
                                      "pod-template-hash",
                                      "ownerReferences",
                                      "message",
                                      "lastState",
                                      "podIP",
                                      "podIPs",
                                      "hostIP",
                                      "imageID",
                                      "qosClass",
                                      "startedAt",
                                      "nodeName",
                                      "tolerations",
                                      "priority",
                                      "startTime",
                                      "lastProbeTime",
                                      "lastUpdateTime",
                                      "lastTransitionTime",
                                      "preemptionPolicy",
                                      "enableServiceLinks",
                                      "creationTimestamp",
                                      "time"};

/// "pod web-5f774d5f85-5mh4v: …" → "pod web-…: …".
std::string without_pod_names(std::string text) {
  constexpr std::size_t kShortestHash = 8, kOwnPart = 5;
  for (const std::string keeper : {"web-", "stuck-"}) {
    for (std::size_t at = text.find(keeper); at != std::string::npos; at = text.find(keeper, at)) {
      at += keeper.size();
      const std::size_t end = text.find_first_not_of("0123456789abcdef", at);
      if (end != std::string::npos && end - at >= kShortestHash && text[end] == '-') {
        text.replace(at, end - at + 1 + kOwnPart, "…");
      }
    }
  }
  return text;
}

/// Without names that a cluster makes up, and what only a real one writes of an object.
Json comparable(const Json& answer) {
  if (answer.is_string()) {
    return without_pod_names(answer.get<std::string>());
  }
  if (!answer.is_structured()) {
    return answer;
  }
  Json same = answer.is_array() ? Json::array() : Json::object();
  for (const auto& [key, value] : answer.items()) {
    if (answer.is_array()) {
      same.push_back(comparable(value));
    } else if (!value.is_null() && (answer.contains("failed") || !kOnlyReal.contains(key))) {
      same[key] = comparable(value);
    }
  }
  return same;
}

/// Each call is answered by the module, with the recorded cases, and by one stand-in.
void compare(const std::vector<Recorded>& wanted, const Json& cluster) {
  std::vector<Asked> all;
  for (const Recorded& one : wanted) {
    KubectlCalls calls(one.cases);
    const std::string context = one.options.value("context", "admin");
    Asked asked{one.name, calls.make(one.name, in_web(one.options, context)).options(), nullptr};
    try {
      asked.answer = calls.run(one.name, asked.options);
    } catch (const Error& error) {
      asked.answer = failure_json(error);
    }
    asked.options["at"] = 1'790'000'000 + 100 * all.size();
    all.push_back(std::move(asked));
  }
  const std::vector<Json> answers = answers_of("cluster", "kubectl", cluster, all);
  REQUIRE(answers.size() == all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    CAPTURE(wanted[i].cases.front());
    Json found = comparable(answers[i]);
    Json right = comparable(all[i].answer);
    if (!wanted[i].has_same_words) {
      found.erase("message");
      right.erase("message");
    }
    CHECK(found == right);
  }
}

}  // namespace

TEST_CASE("The stand-in for a cluster answers as the module does with the real kubectl",
          "[stand_ins]") {
  compare(recorded(), {{"contexts", {"admin"}}, {"starts", "250s"}, {"version", "1.32.3"}});
}

TEST_CASE("The stand-in for a cluster waits and gives up as the module does", "[stand_ins]") {
  const auto deployment = [](const char* name, const char* image) {
    const Json labels{{"app", name}};
    return Json{{"apiVersion", "apps/v1"},
                {"kind", "Deployment"},
                {"metadata", {{"name", name}, {"namespace", "web"}}},
                {"spec",
                 {{"replicas", name == std::string("web") ? 2 : 1},
                  {"progressDeadlineSeconds", 2'000'000'000},
                  {"selector", {{"matchLabels", labels}}},
                  {"template",
                   {{"metadata", {{"labels", labels}}},
                    {"spec", {{"containers", {{{"name", name}, {"image", image}}}}}}}}}}};
  };
  const auto job = [](const char* image) {
    const Json container{{"image", image}, {"name", "web"}};
    const Json pod{{"containers", {container}}, {"restartPolicy", "Never"}};
    return Json{{"apiVersion", "batch/v1"},
                {"kind", "Job"},
                {"metadata", {{"name", "migrate"}}},
                {"spec", {{"template", {{"spec", pod}}}}}};
  };
  const auto in_namespace = [](Json object) {
    object["metadata"]["namespace"] = "web";
    return object;
  };
  Json held = config_map("held", Json::object());
  held["metadata"]["finalizers"] = {"example.test/hold"};
  const Json quickly{{"timeout", "1ms"}};
  const Json stuck = with({{"object", "deployment/stuck"}}, quickly);
  const std::vector<std::string> looks{"stuck-deployment", "stuck-pods", "stuck-events"};
  compare(
      {{{"wait-available"}, "wait", {{"object", "deployment/web"}, {"condition", "Available"}}},
       {{"wait-available", "wait-path"},
        "wait",
        {{"object", "deployment/web"}, {"jsonpath", ".status.readyReplicas"}, {"value", 2}}},
       {{"wait-selected"},
        "wait",
        {{"kind", "pods"}, {"selector", "app=web"}, {"condition", "ready"}}},
       {{"wait-missing"},
        "wait",
        with({{"object", "deployment/nope"}, {"condition", "Available"}}, quickly)},
       {{"wait-available"}, "rollout_status", {{"object", "deployment/web"}}},
       {looks, "wait", with(stuck, {{"condition", "Available"}})},
       {looks, "wait", with(stuck, {{"condition", "Available"}, {"image_pull_limit", "0s"}})},
       {looks, "rollout_status", stuck},
       {{"logs"}, "logs", {{"object", "deployment/web"}}},
       {{"apply-job-again"}, "apply", {{"text", job("web:2").dump()}}},
       {{"delete-held"}, "delete", {{"object", "configmap/held"}, {"timeout", "2s"}}}},
      {{"objects",
        {deployment("web", "example.test/web:1"), deployment("stuck", "example.test/stuck:none"),
         in_namespace(job("web:1")), in_namespace(held)}},
       {"broken", {"stuck:none"}},
       {"logs", {{"deployment/web", "hello from the pod\n"}}}});
}
