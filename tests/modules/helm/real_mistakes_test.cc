// What an operator does wrong most, with the real helm: the message names the cause, and a command
// that helps. And where no secret may be found. The second tier.
#include "engine/base/fs/file.h"
#include "tests/modules/helm/helm_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

HelmVersion both() {
  return GENERATE(HelmVersion::four, HelmVersion::three);
}

std::string upgrade(const std::string& options) {
  return "step('upgrade', function()\n  return cluster:upgrade { 'web', " + options + " }\nend)\n";
}

}  // namespace

TEST_CASE("The five usual mistakes name their cause and a way on", "[.releases]") {
  const auto check = [](const std::string& options, const std::string& code,
                        const std::string& cause, const std::string& way) {
    const HelmProject project(both(), upgrade(options));
    const Ran ran = project.type({"run", "r.lua"});
    INFO(options << "\n" << ran.err);
    CHECK(ran.exit != 0);
    CHECK_THAT(ran.err, ContainsSubstring(code));
    CHECK_THAT(ran.err, ContainsSubstring(cause));
    CHECK_THAT(ran.err, ContainsSubstring(way));
  };
  SECTION("another context") {
    check("'charts/web', context = 'nope'", "RB3108", "nope", "kubectl config get-contexts");
  }
  SECTION("no right") {
    check("'charts/web', context = 'nobody'", "RB3103", "cannot list resource \"secrets\"",
          "permission");
  }
  SECTION("no such chart") {
    check("'./charts/nope'", "RB3301", "there is no chart at this path", "project root");
  }
  SECTION("a repository that nobody has added") {
    check("'bitnami/web'", "RB3301", "bitnami", "helm repo add");
  }
  SECTION("a wrong value") {
    check("'charts/web', values = { node = { 5 } }", "RB3", "nodeName", "");
  }
}

TEST_CASE("What the cluster has already is named, with the ways on", "[.releases]") {
  const HelmVersion version = both();
  const auto said = [](const HelmProject& project) {
    const Ran ran = project.type({"run", "r.lua"});
    CHECK(ran.exit == 1);
    UNSCOPED_INFO(ran.err);
    return ran.err;
  };
  SECTION("an object of somebody else") {
    const HelmProject project(version, upgrade("'charts/web'"));
    project.space.kubectl({"create", "configmap", "settings"});
    CHECK_THAT(said(project), ContainsSubstring("RB3305") &&
                                  ContainsSubstring("get ConfigMap/settings --output=yaml") &&
                                  ContainsSubstring("take_ownership = true"));
  }
  SECTION("a field that cannot be changed") {
    const HelmProject project(version, upgrade("'charts/web', values = { label = 'other' }"));
    REQUIRE(project.helm({"upgrade", "web", "charts/web", "--install"}).exit == 0);
    CHECK_THAT(said(project), ContainsSubstring("RB3106") && ContainsSubstring("spec.selector") &&
                                  ContainsSubstring("delete Deployment/web"));
  }
  if (version == HelmVersion::four) {  // helm 3 takes the field over
    SECTION("a field of somebody else") {
      const HelmProject project(version, upgrade("'charts/web'"));
      REQUIRE(project.helm({"upgrade", "web", "charts/web", "--install"}).exit == 0);
      project.space.kubectl({"scale", "deployment/web", "--replicas=3"});
      CHECK_THAT(said(project), ContainsSubstring("RB3107") &&
                                    ContainsSubstring(".spec.replicas") &&
                                    ContainsSubstring("force_conflicts = true"));
    }
  }
}

TEST_CASE("An image that cannot be pulled ends the upgrade early, with the pod and the reason",
          "[.releases]") {
  const HelmProject project(
      both(), upgrade("'charts/web', values = { node = 'still' }, image_pull_limit = '1s'"));
  const int pid = start_runbook({"run", "r.lua"}, project.folder.path(), project.environment());
  std::string pod;
  CHECK(eventually([&] {
    pod = project.space.kubectl({"get", "pods", "--output=name"}).out;
    return !pod.empty();
  }));
  pod.pop_back();
  project.space.kubectl({"patch", pod, "--subresource", "status", "--type", "merge", "--patch",
                         R"({"status": {"phase": "Pending", "containerStatuses": [{
    "name": "web", "image": "web:none", "imageID": "", "ready": false, "restartCount": 0,
    "state": {"waiting": {"reason": "ErrImagePull", "message": "no such image"}}}]}})"});
  CHECK(wait_for(pid) == 1);
  const std::string said = project.folder.read("background.out");
  INFO(said);
  CHECK_THAT(said, ContainsSubstring("RB3110"));
  CHECK_THAT(said, ContainsSubstring("cannot pull image \"web:none\" (ErrImagePull"));
  CHECK_THAT(said, ContainsSubstring("describe pod " + pod.substr(4)));
  CHECK(project.history() == "1 failed");
}

TEST_CASE("After a failed upgrade of helm 3 the hint is what takes back its fields",
          "[.releases]") {
  const HelmProject project(HelmVersion::three,
                            upgrade("'charts/web', values = { node = 'still' }, timeout = '3s'"));
  REQUIRE(project.helm({"upgrade", "web", "charts/web", "--install"}).exit == 0);
  const Ran failed = project.type({"run", "r.lua"});
  INFO(failed.err);
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err, ContainsSubstring("rollback web 1"));
  REQUIRE(project.helm({"rollback", "web", "1"}).exit == 0);
  project.write_recipe(upgrade("'charts/web', timeout = '20s'"));
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.history().ends_with("4 deployed"));
}

TEST_CASE("No secret stands in an argument, a log, the journal or an error", "[.releases]") {
  const HelmProject project(both(), R"lua(
local password = secret("WEB_PASSWORD", { env = "WEB_PASSWORD" })
local login = { username = "ci", password = secret("REGISTRY_PASSWORD", { env = "REGISTRY_PASSWORD" }) }
local function deploy(values)
  return cluster:upgrade { "web", "charts/web", values = values, timeout = "1m", crds = true }
end
step("upgrade", function() return deploy { password = password } end)
step("look", function() return cluster:status { "web", manifest = true } end)
step("compare", function()
  return cluster:diff { "web", "charts/web", values = { password = "changed" } }.text
end)
step("run", function() return cluster:run { "history", "web", reads = true }.text end)
step("go on", function() return deploy { password = password, image = "web:2" } end)
step("go back", function() return cluster:rollback "web" end)
step("log in", function()
  return pcall(cluster.diff, cluster, { "web", "oci://127.0.0.1:1/web", login = login })
end)
step("fail", function() return deploy { password = password, node = { password } } end)
)lua");
  project.folder.write("bin/kubectl",
                       "#!/bin/sh\nprintf '%s\\n' \"$*\" >>\"${0%/*}/calls\"\nexec '" +
                           (real_cache() / "bin/kubectl").string() + "' \"$@\"\n");
  std::filesystem::permissions(project.folder.path() / "bin/kubectl",
                               std::filesystem::perms::owner_all);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err << ran.out);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("fail"));
  const auto found = [&](const std::string& text) {  // in its journal, logs and the arguments
    return run_program({"grep", "-r", "-l", "--exclude=secrets*", "-e", text, "."},
                       project.folder.path())
        .out;
  };
  const std::string kubeconfig = read_file(project.space.plane().kubeconfig());
  const std::string token = kubeconfig.substr(kubeconfig.find("token: ") + 7, 32);
  for (const std::string& secret :
       {std::string("hunter2"), std::string("aHVudGVyMi"), std::string("s3cret-s3cret"), token}) {
    INFO(secret);
    CHECK(ran.err.find(secret) == std::string::npos);
    CHECK(ran.out.find(secret) == std::string::npos);
    CHECK(found(secret).empty());
  }
  CHECK_THAT(found("get secrets --selector"), ContainsSubstring("bin/calls"));
  CHECK_THAT(found("helm upgrade of web"), ContainsSubstring(".runbook"));
  const Ran there =
      project.space.kubectl({"get", "secret/login", "--output=jsonpath={.data.password}"});
  CHECK(there.out == "aHVudGVyMi1odW50ZXIy");
}
