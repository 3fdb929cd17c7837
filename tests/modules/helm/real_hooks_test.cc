// Integration tests of hooks in failed or interrupted installs and uninstalls, with helm 4 and 3.
#include <csignal>

#include "tests/modules/helm/helm_project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

void add_config_hook(const HelmProject& project, const std::string& name, const char* event) {
  project.folder.write("charts/web/templates/" + name + ".yaml",
                       "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name +
                           ", annotations: {helm.sh/hook: " + event + "}}\n");
}

/// Adds a Job whose pod fits no node.
void add_unschedulable_job(const HelmProject& project, const std::string& annotations) {
  project.folder.write("charts/web/templates/job.yaml",
                       "apiVersion: batch/v1\nkind: Job\nmetadata: {name: stuck, annotations: {" +
                           annotations +
                           "}}\nspec: {template: {spec: {restartPolicy: Never, "
                           "nodeSelector: {disk: none}, containers: [{name: m, image: m}]}}}\n");
}

std::string install_step(const std::string& options) {
  return "output(step('act', function() return cluster:upgrade { 'web', 'charts/web', " + options +
         " } end))\n";
}

/// Runs runbook, checks its exit status, and returns its stderr.
std::string expect_exit(const HelmProject& project, const std::vector<std::string>& arguments,
                        int status) {
  const Ran ran = project.type(arguments);
  INFO(ran.err);
  REQUIRE(ran.exit == status);
  return ran.err;
}

bool has_object(const HelmProject& project, const char* object) {
  return project.space.kubectl({"get", object}).exit == 0;
}

constexpr const char* kUninstallStep =
    "output(step('act', function() return cluster:uninstall { 'web', timeout = '3s' } end))\n";

}  // namespace

TEST_CASE("An interrupted first install is resumed as an install", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three),
                            install_step("values = { node = 'still' }"));
  add_config_hook(project, "seeded", "post-install");
  const int pid = start_runbook({"run", "r.lua"}, project.folder.path(), project.environment());
  CHECK(eventually([&] { return has_object(project, "deployment/web"); }));
  kill(pid, SIGKILL);
  wait_for(pid);
  REQUIRE(eventually([&] { return project.history() == "1 failed"; }));
  project.make_ready();
  expect_exit(project, {"resume", "@last"}, 0);
  CHECK(project.history() == "1 deployed");
  CHECK(has_object(project, "configmap/seeded"));
}

TEST_CASE("A failed first install is resumed without skipping or repeating a hook", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three),
                            install_step("values = { node = 'still' }, timeout = '3s'"));
  const bool has_completed_hook = GENERATE(false, true);
  add_config_hook(project, "seeded", "post-install");
  if (has_completed_hook) {
    add_config_hook(project, "keys", "pre-install");
  }
  expect_exit(project, {"run", "r.lua"}, 1);
  project.make_ready();
  if (has_completed_hook) {
    CHECK_THAT(expect_exit(project, {"resume", "@last"}, 1),
               ContainsSubstring("repeat the hook ConfigMap/keys") &&
                   ContainsSubstring("skip the hook ConfigMap/seeded"));
    REQUIRE(project.space.kubectl({"delete", "secret", "sh.helm.release.v1.web.v1"}).exit == 0);
  }
  project.write_recipe(install_step("values = { node = 'still' }, timeout = '1m'"));
  expect_exit(project, {"resume", "@last"}, 0);
  CHECK(project.history() == "1 deployed");
  CHECK(has_object(project, "configmap/seeded"));
}

TEST_CASE("A Job that helm waits for is reported, and the limits end the wait", "[.releases]") {
  const HelmVersion version = GENERATE(HelmVersion::four, HelmVersion::three);
  const bool is_hook = GENERATE(true, false);
  const std::string wait = is_hook ? "wait = 'no'" : "wait_for_jobs = true";
  const HelmProject project(version,
                            install_step("timeout = '2m', unschedulable_limit = '1s', " + wait));
  add_unschedulable_job(project, is_hook ? "helm.sh/hook: pre-install" : "");
  CHECK_THAT(expect_exit(project, {"run", "r.lua"}, 1),
             ContainsSubstring("RB3110") && ContainsSubstring("Job/stuck: pod stuck-") &&
                 ContainsSubstring("not scheduled"));
  CHECK_THAT(project.type({"logs", "@last"}).out, ContainsSubstring("waiting for Job/stuck"));
}

TEST_CASE("An uninstall keeps failing while objects of the release remain", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), kUninstallStep);
  REQUIRE(project.helm({"install", "web", "charts/web", "--set=hold=true,claim=true"}).exit == 0);
  CHECK_THAT(expect_exit(project, {"run", "r.lua"}, 1),
             ContainsSubstring("still exist: ConfigMap/settings\n"));
  REQUIRE(project.history().empty());
  CHECK_THAT(expect_exit(project, {"resume", "@last"}, 1), ContainsSubstring("ConfigMap/settings"));
  project.space.kubectl({"patch", "configmap/settings", "--type=merge", "--patch",
                         R"({"metadata": {"finalizers": null}})"});
  expect_exit(project, {"resume", "@last"}, 0);
  CHECK(project.outputs().at("was_there") == true);
}

TEST_CASE("An uninstall whose post-delete hook failed is not resumed silently", "[.releases]") {
  const HelmProject project(GENERATE(HelmVersion::four, HelmVersion::three), kUninstallStep);
  add_unschedulable_job(project, "helm.sh/hook: post-delete");
  REQUIRE(project.helm({"install", "web", "charts/web"}).exit == 0);
  expect_exit(project, {"run", "r.lua"}, 11);
  CHECK_THAT(expect_exit(project, {"resume", "@last"}, 11),
             ContainsSubstring("a post-delete hook did not complete"));
}
