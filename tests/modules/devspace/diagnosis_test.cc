#include "modules/devspace/diagnosis.h"

#include "modules/kubectl/diagnosis.h"
#include "tests/modules/devspace/fake_tools.h"

using namespace runbook;
using namespace runbook::test;

namespace {

tool::Failure recorded_failure(const std::string& name) {
  return {.command = "devspace deploy",
          .out = tool::plain_output(recorded_text(name + ".out")),
          .err = tool::plain_output(recorded_text(name + ".err")),
          .exit = 1};
}

Error diagnosed(const std::string& name) {
  return devspace::diagnose(recorded_failure(name), {"crib-a", "kubectl --context x"});
}

Error fatal(const std::string& text) {
  return devspace::diagnose(
      {.command = "devspace deploy", .out = "", .err = "fatal " + text + "\n", .exit = 1},
      {"crib-a", "kubectl --context x"});
}

struct Expected {
  std::string name;
  Code code;
  std::string message;
  bool transient = false;
};

}  // namespace

TEST_CASE("Each way in which devspace failed has its number and its sentence", "[devspace]") {
  const std::vector<Expected> all{
      {"deploy-stuck", Code::devspace_failed,
       "app was not deployed: context deadline exceeded (its pods were not ready before helm's "
       "timeout)"},
      {"deploy-pending", Code::devspace_pending,
       "app was not deployed: another operation (install/upgrade/rollback) is in progress: another "
       "helm upgrade of the release is in progress or was interrupted",
       true},
      {"deploy-no-chart", Code::devspace_config,
       "chart was not deployed: path \"/nope\" not found"},
      {"deploy-wrong-type", Code::devspace_failed,
       "app was not deployed: Deployment in version \"v1\" cannot be handled as a Deployment: "
       "json: "
       "cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32"},
      {"deploy-unknown-context", Code::kubernetes_context,
       "the kubeconfig has no such context: Error loading kube config, context 'nope' doesn't "
       "exist"},
      {"deploy-no-kubeconfig", Code::kubernetes_context,
       "the kubeconfig is invalid: kube config is invalid"},
      {"deploy-unknown-flag", Code::devspace_unknown,
       "the command or its pipeline does not define this flag: unknown flag: --nosuch"},
      {"deploy-unknown-profile", Code::devspace_unknown,
       "devspace.yaml has no such profile: Couldn't find profile 'nosuch'"},
      {"deploy-bad-config", Code::devspace_config,
       "the config version of devspace.yaml is not supported: parse variables: Unrecognized config "
       "version v9. Please upgrade devspace with `devspace upgrade`"},
      {"deploy-no-config", Code::devspace_config,
       "devspace.yaml was not found: Cannot find a devspace.yaml for this project. Please run "
       "`devspace init`"},
      {"pipeline-unknown", Code::devspace_unknown,
       "devspace.yaml has no such pipeline: couldn't find pipeline nope"},
      {"run-unknown", Code::devspace_unknown,
       "devspace.yaml has no such command: couldn't find command 'nosuch' in devspace config"},
      {"run-unknown-warned", Code::devspace_unknown,
       "devspace.yaml has no such command: couldn't find command 'nope' in devspace config"},
      {"run-missing-namespace", Code::devspace_failed,
       "devspace deploy exited with status 1: Error from server (NotFound): namespaces \"nope\" "
       "not found"}};
  for (const Expected& expected : all) {
    INFO(expected.name);
    const Error error = diagnosed(expected.name);
    CHECK(error.code == expected.code);
    CHECK(error.message == expected.message);
    CHECK(error.transient == expected.transient);
    CHECK(error.effect == EffectDone::none);
  }
}

TEST_CASE("Hints of devspace's failures are commands for the cluster of the recipe", "[devspace]") {
  CHECK_THAT(diagnosed("deploy-stuck").hint,
             ContainsSubstring("kubectl --context x -n crib-a get pods"));
  CHECK_THAT(diagnosed("deploy-pending").hint,
             ContainsSubstring("kubectl --context x -n crib-a get secrets"));
  CHECK_THAT(diagnosed("deploy-wrong-type").hint, ContainsSubstring("devspace print"));
}

// Not recorded: the words are those of the source of devspace 6.3.
TEST_CASE("A variable that nobody can be asked for is told, and so is another devspace at work",
          "[devspace]") {
  CHECK(fatal("couldn't find environment variable RPC_URL, but is needed for loading the config")
            .code == Code::devspace_variable);
  CHECK(fatal("cannot ask question 'Which image?' because you are not currently using a terminal")
            .code == Code::devspace_variable);
  const Error busy = fatal(
      "couldn't execute 'devspace deploy', because there is another DevSpace session for the "
      "project (web) already running inside this namespace\n\nYou may want to use one of these "
      "commands instead:\n- devspace enter: opens a terminal session for a container\n");
  CHECK(busy.code == Code::devspace_failed);
  CHECK(busy.transient);
  const Error down = fatal(
      "unable to create namespace: dial tcp 127.0.0.1:1: connect: connection "
      "refused");
  CHECK(down.code == Code::kubernetes_unreachable);
  CHECK(down.transient);
}

TEST_CASE("The words of a program of the pipeline are not read as devspace's", "[devspace]") {
  const auto said = [](const std::string& words) {
    return devspace::diagnose(
        {.command = "devspace run", .out = "", .err = words + "\nfatal exit status 1\n", .exit = 1},
        {"crib-a", "kubectl --context x"});
  };
  for (const char* words : {"curl: unknown flag --x", "registry: 401 Unauthorized"}) {
    CHECK(said(words).code == Code::devspace_failed);
    CHECK_THAT(said(words).message, ContainsSubstring(words));
  }
  const std::string down = recorded_text("kubectl-unreachable.err");
  CHECK(said(down.substr(0, down.size() - 1)).code == Code::kubernetes_unreachable);
}

TEST_CASE("A failure of the cluster reads as kubectl's own, whoever was told it", "[devspace]") {
  const std::vector<std::pair<std::string, Code>> all{
      {"kubectl-unreachable", Code::kubernetes_unreachable},
      {"kubectl-unauthorized", Code::kubernetes_unauthorized},
      {"kubectl-forbidden", Code::kubernetes_forbidden},
      {"kubectl-unknown-context", Code::kubernetes_context}};
  for (const auto& [name, code] : all) {
    INFO(name);
    tool::Failure failure = recorded_failure(name);
    const Error of_kubectl = kubectl::diagnose(failure);
    failure.err += "fatal exit status 1\n";
    const Error error = devspace::diagnose(failure, {"crib-a", "kubectl --context x"});
    CHECK(error.code == code);
    CHECK(error.message == of_kubectl.message);
    CHECK(error.hint == of_kubectl.hint);
  }
  // What the real cluster says to the helm in devspace, for which kubectl has other words.
  const std::string expired = "the server has asked for the client to provide credentials";
  CHECK(fatal("Kubernetes cluster unreachable: " + expired).code == Code::kubernetes_unauthorized);
  // kubectl's table has "not found" as an object of the cluster; here it may be anything.
  CHECK(fatal("Dockerfile not found").code == Code::devspace_failed);
}
