// helm's words, as errors that say what to do.
#include "modules/helm/diagnosis.h"

#include "engine/base/fs/file.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

Error error_for(const std::string& err) {
  return diagnose({.command = "helm upgrade", .out = "", .err = err, .exit = 1},
                  {"helm -n prod", "kubectl -n prod", "web"});
}

}  // namespace

TEST_CASE("What people do wrong most has a number, a cause and a way on", "[helm]") {
  struct Mistake {
    const char* name;
    Code code;
    const char* hint;
  };
  const std::string version = GENERATE("4", "3");
  for (const Mistake& one : std::initializer_list<Mistake>{
           {"context", Code::kubernetes_context, ""},
           {"right", Code::kubernetes_forbidden, ""},
           {"namespace", Code::kubernetes_not_found, "create_namespace = true"},
           {"path", Code::helm_chart, "project root"},
           {"repository", Code::helm_chart, "helm repo add"},
           {"url", Code::helm_chart, "the repository option"},
           {"registry", Code::helm_chart, "helm registry login"},
           {"type", Code::kubernetes_invalid, ""},
           {"template", Code::helm_values, ""},
           {"file", Code::helm_values, "project root"},
           {"selector", Code::kubernetes_invalid, "kubectl -n prod delete Deployment/web"},
           {"taken", Code::helm_owned, "kubectl -n prod get ConfigMap/taken --output=yaml"},
           {"scaled", Code::kubernetes_conflict, "force_conflicts = true"},
           {"release", Code::helm_not_found, "helm -n prod list"},
           {"revision", Code::helm_not_found, "helm -n prod history web"},
           {"flag", Code::tool_version, "flags ="},
           {"pending", Code::helm_pending, "helm -n prod history web"}}) {
    const std::string said =
        read_file(std::string(SOURCE_FOLDER) + "/tests/modules/helm/recorded/" + version +
                  "/mistake-" + one.name + ".err");
    if (said.empty()) {  // no mistake for helm 3, which takes the field over
      CHECK(one.name == std::string("scaled"));
      continue;
    }
    const Error error = error_for(said);
    INFO(one.name << ", helm " << version << ": " << error.message << "\n" << error.hint);
    CHECK(error.code == one.code);
    CHECK_THAT(error.hint, ContainsSubstring(one.hint));
    CHECK(error.message.starts_with("helm upgrade: "));
    CHECK(error.message.size() < 900);
  }
}

TEST_CASE("Rarer failures are known by the words of helm's source", "[helm]") {
  for (
      const auto& [said, code] : std::initializer_list<std::pair<const char*, Code>>{
          {"Error: INSTALLATION FAILED: cannot re-use a name that is still in use",
           Code::helm_pending},
          {"Error: UPGRADE FAILED: \"web\" has no deployed releases", Code::helm_pending},
          {"Error: values don't meet the specifications of the schema(s) in the following "
           "chart(s):\nweb:\n- replicas: Invalid type. Expected: integer, given: string",
           Code::helm_values},
          {"Error: UPGRADE FAILED: template: web/x.yaml:3:4: nil pointer evaluating interface {}.a",
           Code::helm_values},
          {"Error: UPGRADE FAILED: context deadline exceeded", Code::kubernetes_not_ready},
          {"Error: Kubernetes cluster unreachable: Get \"http://localhost:8080/version\": dial tcp "
           "127.0.0.1:8080: connect: connection refused",
           Code::kubernetes_unreachable},
          {"Error: Kubernetes cluster unreachable: the server has asked for the client to provide "
           "credentials",
           Code::kubernetes_unauthorized},
          {"Error: execution error at (web/x.yaml:3:4): set a password", Code::helm_values},
          {"Error: something new", Code::helm_failed}}) {
    INFO(said);
    CHECK(error_for(said).code == code);
  }
  const Error claim = error_for(
      "Error: UPGRADE FAILED: cannot patch \"data\" with kind PersistentVolumeClaim: "
      "spec: Forbidden: field is immutable");
  CHECK_THAT(claim.hint, ContainsSubstring("would lose its data"));
}

TEST_CASE("The reason is told where helm 4 says it: before its last line, and not in its log",
          "[helm]") {
  const Error error = error_for(
      "level=WARN msg=\"upgrade failed\" name=web error=\"resource not ready\"\n"
      "Error: UPGRADE FAILED: resource Deployment/prod/web not ready. status: InProgress, message: "
      "Available: 0/1\ncontext deadline exceeded\n");
  CHECK(error.code == Code::kubernetes_not_ready);
  CHECK_THAT(error.message, ContainsSubstring("resource Deployment/prod/web not ready"));
  CHECK_THAT(error.message, !ContainsSubstring("level="));
}
