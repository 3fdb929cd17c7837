// The primitives with a helm and a kubectl that answer as the real ones did, helm 4 and 3: what
// they are asked, and what becomes of the answers.
#include <algorithm>
#include <sstream>

#include "engine/base/fs/file.h"
#include "modules/helm/chart.h"
#include "modules/modules.h"
#include "tests/fakes/tool/fake_tool.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const std::filesystem::path kRecorded = std::filesystem::path(TEST_FOLDER) / "recorded";

struct HelmCalls : CallFixture {
  explicit HelmCalls(const char* version)
      : CallFixture(helm_module()),
        helm("helm", kRecorded / version),
        kubectl("kubectl", kRecorded / version) {
    host.run_id = "recorded";  // it stands in the marks
    helm.play({"version"});
  }
  static Json options(const Json& more = Json::object()) {
    Json all{{"release", "web"}, {"context", "admin"}, {"namespace", "web"}};
    all.update(more);
    return all;
  }
  Error failure_of(const std::string& name, const Json& options) {
    try {
      run_once(name, options);
    } catch (const Error& error) {
      return error;
    }
    throw std::runtime_error("it succeeded");
  }

  FakeTool helm, kubectl;
};

const char* recorded_version() {
  return GENERATE("4", "3");
}

}  // namespace

TEST_CASE("A release is installed by values on stdin, and whole numbers stay whole", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-none", "workloads-none", "releases-installed",
                      "workloads-installed", "crds-applied", "crds-live"});
  calls.helm.play({"crds-of-chart", "template", "install"});
  const Json done = calls.run_once(
      "upgrade",
      HelmCalls::options({{"chart", "charts/web"},
                          {"version", "1.2.0"},
                          {"value_files", {"base.yaml"}},
                          {"values", {{"chain", 11155111}, {"claim", true}, {"image", "web:1"}}},
                          {"create_namespace", true},
                          {"timeout", "5m"},
                          {"flags", {{"skip-schema-validation", true}}}}));
  CHECK(done == Json{{"release", "web"},
                     {"namespace", "web"},
                     {"revision", 1},
                     {"status", "deployed"},
                     {"chart", "web-1.2.0"},
                     {"app_version", "7"},
                     {"installed", true}});
}

TEST_CASE("What would show secrets or change the target is no flag", "[helm]") {
  HelmCalls calls("4");
  for (const char* flag : {"set", "set-string", "password", "kube-token", "debug", "labels"}) {
    INFO(flag);
    try {
      calls.prepare("upgrade", HelmCalls::options({{"chart", "web"}, {"flags", {{flag, "x"}}}}));
      FAIL("it was taken");
    } catch (const Error& error) {
      CHECK(error.code == Code::option_invalid);
    }
  }
}

TEST_CASE("The login of a registry is read from memory, and stands in no argument", "[helm]") {
  HelmCalls calls(recorded_version());
  const Json login{{"username", "ci"}, {"password", "hunter2"}};
  calls.kubectl.play({"releases-none"});
  calls.helm.play({"registry-crds", "registry"});
  calls.helm.before("registry", "cat \"$HELM_REGISTRY_CONFIG\" >" + calls.path("seen"));
  const Error error = calls.error_of(
      "diff",
      HelmCalls::options(
          {{"chart", "oci://127.0.0.1:1/charts/web"}, {"login", login}, {"reuse_values", false}}));
  CHECK(error.code == Code::helm_chart);
  CHECK(read_file(calls.path("seen")) ==
        R"({"auths":{"127.0.0.1:1":{"auth":")" + to_base64("ci:hunter2") + R"("}}})");
  CHECK(calls.error_of("diff", HelmCalls::options({{"chart", "charts/web"}, {"login", login}}))
            .code == Code::option_invalid);
}

TEST_CASE("Credentials for Docker Hub are stored under the key that helm looks up", "[helm]") {
  HelmCalls calls("4");
  RecordedCall call = calls.make(
      "diff", HelmCalls::options({{"chart", "oci://registry-1.docker.io/team/web"},
                                  {"login", {{"username", "ci"}, {"password", "hunter2"}}}}));
  const Json config = Json::parse(helm::upgrade_command(call, {}).attached);
  CHECK(config.at("auths").at("https://index.docker.io/v1/").at("auth") == to_base64("ci:hunter2"));
}

TEST_CASE("A rendering takes reused values, then value files, then values", "[helm]") {
  HelmCalls calls("4");
  write_file_atomically(calls.path("base.yaml"), "op: {enabled: false}\n");
  RecordedCall call =
      calls.make("diff", HelmCalls::options({{"chart", "charts/web"},
                                             {"value_files", {"base.yaml"}},
                                             {"values", {{"image", "web:2"}}},
                                             {"flags", {{"history-max", 3}, {"no-hooks", true}}}}));
  const Json reused{{"op", {{"enabled", true}, {"size", 2}}}, {"image", "web:1"}};
  const tool::Command command = helm::template_command(call, reused, {});
  CHECK(Json::parse(command.input) == Json{{"op", {{"size", 2}}}, {"image", "web:2"}});
  CHECK(command.arguments ==
        std::vector<std::string>{"--kube-context=admin", "--namespace=web", "template", "web",
                                 "charts/web", "--values=base.yaml", "--values=-", "--no-hooks"});
}

TEST_CASE("An uninstall intent without an inventory is settled by the records alone", "[helm]") {
  HelmCalls calls("4");
  calls.kubectl.play({"releases-none"});
  const Intent intent{{{"text", "helm uninstall"}, {"uid", "gone"}, {"crds", Json::array()}}, {}};
  CHECK(calls.probe("uninstall", HelmCalls::options(), intent).kind == Outcome::Kind::done);
}

TEST_CASE("A value that is not UTF-8, such as a binary key, is refused by its name", "[helm]") {
  HelmCalls calls("4");
  const Error error = calls.error_of(
      "diff", HelmCalls::options({{"chart", "charts/web"}, {"values", {{"key", "\xff"}}}}));
  CHECK(error.code == Code::json_invalid);
  CHECK(error.message == "value.key is not valid UTF-8");
}

TEST_CASE("A release that somebody else left half-way stops every change", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-pending", "workloads-none"});
  for (const char* name : {"upgrade", "rollback", "uninstall"}) {
    INFO(name);
    Json options = HelmCalls::options({{"release", "back"}});
    if (name == std::string("upgrade")) {
      options["chart"] = "web";
    }
    const Error error = calls.failure_of(name, options);
    CHECK(error.code == Code::helm_pending);
    CHECK(error.transient);
    CHECK(error.effect == EffectDone::none);
  }
}

TEST_CASE("A failed upgrade says why, and what takes back the fields that helm 3 would leave",
          "[helm]") {
  const std::string version = recorded_version();
  HelmCalls calls(version.c_str());
  calls.kubectl.play({"releases-installed", "workloads-installed", "releases-failed"});
  calls.helm.play({"no-crds", "fail"});
  const Error error = calls.failure_of(
      "upgrade", HelmCalls::options({{"chart", "charts/web"},
                                     {"values", {{"claim", true}, {"node", "still"}}},
                                     {"timeout", "1s"}}));
  CHECK(error.code == Code::kubernetes_not_ready);
  CHECK(error.effect == EffectDone::none);
  CHECK((error.hint.find("rollback web 1") != std::string::npos) == (version == "3"));
}

TEST_CASE("A rollback to the previous release passes over a failed revision", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-failed", "mark-target", "workloads-installed", "releases-back"});
  calls.helm.play({"rollback"});
  const Json done = calls.run_once("rollback", HelmCalls::options({{"revision", "previous"}}));
  CHECK(done.at("from") == 2);
  CHECK(done.at("to") == 1);
  CHECK(done.at("revision") == 3);
}

TEST_CASE("A rollback goes to a revision that there is", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-failed", "workloads-installed"});
  const Intent intent = calls.prepare("rollback", HelmCalls::options({{"revision", 1}}));
  CHECK(intent.data.at("result").at("to") == 1);
  const Error error = calls.failure_of("rollback", HelmCalls::options({{"revision", 9}}));
  CHECK(error.code == Code::helm_not_found);
}

TEST_CASE("Who may not see what helm waits for may upgrade all the same", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-as-nobody", "workloads-as-nobody"});
  calls.helm.play({"no-crds-as-nobody", "no-chart-as-nobody"});
  const Error error = calls.failure_of("upgrade", HelmCalls::options({{"context", "nobody"},
                                                                      {"release", "new"},
                                                                      {"chart", "charts/nope"},
                                                                      {"reuse_values", false}}));
  CHECK(error.code == Code::helm_chart);
  CHECK(error.effect == EffectDone::none);
}

TEST_CASE("What is there is read from helm's record, without its secrets", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-installed"});
  calls.helm.play({"history", "no-crds", "diff"});
  const Json status = calls.run("status", HelmCalls::options({{"manifest", true}}));
  CHECK(status.at("values") == Json{{"chain", 11155111}, {"claim", true}, {"image", "web:1"}});
  CHECK(status.at("manifest").size() == 4);
  CHECK(status.dump().find("\"none\"") == std::string::npos);
  const Json history = calls.run("history", HelmCalls::options());
  REQUIRE(history.size() == 1);
  CHECK(history.at(0).at("chart") == "web-1.2.0");
  const Json change = calls.run(
      "diff", HelmCalls::options({{"chart", "charts/web"}, {"values", {{"image", "web:2"}}}}));
  CHECK(change.at("text") ==
        "~ ConfigMap/settings data.chain: \"11155111\" → \"1\"\n"
        "~ Deployment/web spec.template.spec.containers[web].image: \"web:1\" → \"web:2\"\n"
        "- ConfigMap/data");
}

TEST_CASE("A record beyond the output limit of the history is read separately", "[helm]") {
  HelmCalls calls("4");
  std::vector<std::string> arguments;
  std::istringstream lines(read_file(kRecorded / "4/releases-installed.argv"));
  for (std::string line; std::getline(lines, line);) {
    arguments.push_back(line);
  }
  // The limit falls inside the last line, which has the record of the deployed revision.
  std::string out = read_file(kRecorded / "4/releases-installed.out");
  const std::size_t last_line = out.rfind('\n', out.size() - 2) + 1;
  const std::size_t filler = (std::size_t{16} << 20) - last_line - 200;
  out.insert(last_line, "other-uid\t\t" + std::string(filler, 'A') + "\n");
  calls.kubectl.play("releases-large", arguments, out);
  calls.kubectl.play({"record-installed"});
  CHECK(calls.run("status", HelmCalls::options()).at("chart") == "web-1.2.0");
  CHECK(calls.kubectl.played().size() == 2);
}

TEST_CASE("Only a chart that can have CRDs is asked for them", "[helm]") {
  HelmCalls calls("4");
  std::filesystem::create_directories(calls.path("charts/web/charts"));
  write_file_atomically(calls.path("charts/web/Chart.yaml"), "name: web\n");
  const std::string directory = GENERATE("templates", "crds", "charts");
  std::filesystem::create_directories(calls.path("charts/web/" + directory + "/entry"));
  calls.kubectl.play({"releases-installed"});
  calls.helm.play({"no-crds", "diff"});
  calls.helm.play("dependencies",
                  {"--kube-context=admin", "--namespace=web", "dependency", "list", "charts/web"},
                  "");
  calls.run("diff",
            HelmCalls::options({{"chart", "charts/web"}, {"values", {{"image", "web:2"}}}}));
  const auto is_show = [](const std::string& name) { return name.ends_with("no-crds"); };
  CHECK(std::ranges::any_of(calls.helm.played(), is_show) == (directory != "templates"));
}

TEST_CASE("What is uninstalled leaves what the chart keeps, and its kinds", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-last", "labels-last", "releases-none", "crds"});
  calls.helm.play({"uninstall"});
  CHECK(calls.run_once("uninstall", HelmCalls::options()) ==
        Json{{"release", "web"},
             {"namespace", "web"},
             {"was_there", true},
             {"kept", {"ConfigMap/data", "CustomResourceDefinition/widgets.example.test"}}});
}

TEST_CASE("What is not there is uninstalled, has no status and no history", "[helm]") {
  HelmCalls calls(recorded_version());
  calls.kubectl.play({"releases-none"});
  CHECK(calls.run_once("uninstall", HelmCalls::options()).at("was_there") == false);
  CHECK(calls.run("status", HelmCalls::options()).is_null());
  calls.helm.play({"history-none"});
  CHECK(calls.run("history", HelmCalls::options({{"release", "nope"}})) == Json::array());
}
