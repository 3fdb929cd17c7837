// Changes that are cut off before, while and after the real helm makes them: done once, and nobody
// is asked but where a hook has begun or somebody has gone on since. The second tier.
#include <signal.h>

#include <stop_token>
#include <thread>

#include "tests/modules/helm/helm_project.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr int kKilled = 128 + SIGKILL;

/// One of the two: through both it would take ten minutes.
HelmVersion any_version() {
  return runbook::test::seed() % 2 == 0 ? HelmVersion::four : HelmVersion::three;
}

std::string upgrade_recipe(const std::string& values, const std::string& more = "") {
  return "output(step('upgrade', function()\n  return cluster:upgrade { 'web', 'charts/web', "
         "timeout = "
         "'30s', values = " +
         values + more + " }\nend))\n";
}

/// While it lives, pods that were still become ready.
class Readiness {
 public:
  explicit Readiness(const HelmProject& project)
      : thread_([&project](const std::stop_token& over) {
          while (!over.stop_requested()) {
            project.make_ready();
            std::this_thread::sleep_for(std::chrono::milliseconds(200));
          }
        }) {}

 private:
  std::jthread thread_;
};

void install(const HelmProject& project, const std::string& set = "image=web:1") {
  const Ran ran = project.helm({"upgrade", "web", "charts/web", "--install", "--set", set});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
}

void patch(const HelmProject& project, const std::string& object, const std::string& with) {
  const Ran ran = project.space.kubectl({"patch", object, "--type=merge", "--patch", with});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
}

}  // namespace

TEST_CASE("An upgrade that was cut off is done once, and nobody is asked", "[.releases]") {
  const Cut moment = GENERATE(Cut::before, Cut::during, Cut::after);
  const bool is_first = GENERATE(true, false);
  const bool helm_too = moment == Cut::during && GENERATE(false, true);
  INFO("moment " << static_cast<int>(moment) << ", first " << is_first << ", helm " << helm_too);
  const HelmProject project(any_version(),
                            upgrade_recipe(moment == Cut::during ? "{ node = 'still' }" : "{}"));
  if (!is_first) {
    install(project);
  }
  project.cut(moment, "upgrade", helm_too);
  const Ran cut = project.type({"run", "r.lua"});
  INFO(cut.err);
  REQUIRE(cut.exit == kKilled);
  const Readiness readiness(project);
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  REQUIRE(resumed.exit == 0);
  CHECK(project.history().ends_with("deployed"));
  CHECK(project.outputs().at("status") == "deployed");
  CHECK(project.outputs().at("installed") == is_first);
  CHECK(project.count_of("upgrade") == (moment == Cut::after ? 1 : 2));
}

TEST_CASE("Pods that become ready late are waited for by the resume, and decide its end",
          "[.releases]") {
  const bool become_ready = GENERATE(true, false);
  const HelmProject project(any_version(),
                            upgrade_recipe("{ node = 'still', hasty = true }",
                                           std::string(", wait = 'legacy', timeout = ") +
                                               (become_ready ? "'1m'" : "'3s'")));
  project.cut(Cut::after, "upgrade");
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  REQUIRE(project.history() == "1 deployed");
  const int pid = start_runbook({"resume", "@last"}, project.folder.path(), project.environment());
  if (become_ready) {
    CHECK(eventually([&] {
      return project.type({"status", "@last"}).out.find("replicas are available") !=
             std::string::npos;
    }));
    project.make_ready();
  }
  const int exit = wait_for(pid);
  INFO(project.folder.read("background.out"));
  CHECK(exit == (become_ready ? 0 : 1));
  CHECK(project.count_of("upgrade") == 1);
}

TEST_CASE("A rollback that was cut off is brought to its end, once", "[.releases]") {
  const Cut moment = GENERATE(Cut::before, Cut::during, Cut::after);
  const bool helm_too = moment == Cut::during && GENERATE(false, true);
  INFO("moment " << static_cast<int>(moment) << ", helm " << helm_too);
  const HelmProject project(
      any_version(),
      "output(step('back', function()\n"
      "  return cluster:rollback { 'web', revision = 'previous', timeout = '30s' }\nend))\n");
  install(project, moment == Cut::during ? "node=still" : "image=web:1");
  install(project, "image=web:2");
  project.cut(moment, "rollback", helm_too);
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  const Readiness readiness(project);
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  REQUIRE(resumed.exit == 0);
  CHECK(project.history() == "1 superseded, 2 superseded, 3 deployed");
  CHECK(project.outputs().at("to") == 1);
  CHECK(project.count_of("rollback") == (moment == Cut::before || helm_too ? 2 : 1));
}

TEST_CASE("An uninstall that was cut off is brought to its end, once", "[.releases]") {
  const Cut moment = GENERATE(Cut::before, Cut::during, Cut::after);
  const bool helm_too = moment == Cut::during && GENERATE(false, true);
  INFO("moment " << static_cast<int>(moment) << ", helm " << helm_too);
  const HelmProject project(any_version(),
                            "output(step('remove', function()\n"
                            "  return cluster:uninstall { 'web', timeout = '30s' }\nend))\n");
  install(project);
  if (moment == Cut::during) {
    patch(project, "configmap/settings", R"({"metadata": {"finalizers": ["example.test/hold"]}})");
  }
  project.cut(moment, "uninstall", helm_too);
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  if (moment == Cut::during) {
    patch(project, "configmap/settings", R"({"metadata": {"finalizers": null}})");
  }
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  REQUIRE(resumed.exit == 0);
  CHECK(project.history().empty());
  CHECK(project.outputs().at("was_there") == true);
  CHECK(project.space.kubectl({"get", "deployments", "--output=name"}).out.empty());
}

TEST_CASE("Where a hook has begun a person is asked, unless it may run twice", "[.releases]") {
  const bool repeat = GENERATE(false, true);
  const HelmProject project(any_version(),
                            upgrade_recipe("{ hook = 'still' }", repeat ? ", repeat_hooks = true, "
                                                                          "timeout = '3s'"
                                                                        : ""));
  install(project);
  project.cut(Cut::during, "upgrade", true, "job/migrate");
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  const Ran asked = project.type({"resume", "@last"});
  INFO(asked.err);
  if (repeat) {
    CHECK(asked.exit == 1);  // the hook does not end this time either
    CHECK_THAT(asked.err, ContainsSubstring("RB3306") && ContainsSubstring("Job/migrate"));
    return;
  }
  CHECK(asked.exit == 11);
  CHECK_THAT(asked.err, ContainsSubstring("Job/migrate, started at") &&
                            ContainsSubstring("repeat_hooks = true"));
  project.folder.write("charts/web/templates/all.yaml", "");  // no hook any more
  const Ran said =
      project.type({"mark", "@last", "upgrade", "not-done", "--reason", "the job was looked at"});
  INFO(said.err);
  REQUIRE(said.exit == 0);
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  CHECK(resumed.exit == 0);
  CHECK(project.history() == "1 superseded, 2 deployed");
}

TEST_CASE("A hook that had not begun runs, and nobody is asked", "[.releases]") {
  const HelmProject project(any_version(), upgrade_recipe("{ hook = 'yes' }"));
  install(project, "hook=yes");
  // Helm first removes the job of the last time, and waits until it is gone.
  patch(project, "job/migrate", R"({"metadata": {"finalizers": ["example.test/hold"]}})");
  project.cut(Cut::during, "upgrade", true);
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  patch(project, "job/migrate", R"({"metadata": {"finalizers": null}})");
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  CHECK(resumed.exit == 0);
  CHECK(project.history() == "1 superseded, 2 deployed");
}

TEST_CASE("What a run has left half-way it may take back in its finally", "[.releases]") {
  const std::string back = GENERATE("uninstall", "rollback");
  INFO(back);
  const HelmProject project(any_version(), "finally(function() cluster:" + back + " 'web' end)\n" +
                                               upgrade_recipe("{ node = 'still' }"));
  if (back == "rollback") {
    install(project);
  }
  project.cut(Cut::during, "upgrade", true);
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  const Ran cancelled = project.type({"cancel", "@last"});
  INFO(cancelled.err << project.history());
  CHECK(cancelled.exit == 0);
  CHECK(
      (back == "rollback" ? project.history().ends_with("3 deployed") : project.history().empty()));
}

TEST_CASE("A first install that was cut off while helm took it back is made again", "[.releases]") {
  // helm 3 does not wait for the finalizer, so its uninstall is too short to interrupt reliably.
  const HelmProject project(HelmVersion::four,
                            upgrade_recipe("{ node = 'still', hold = true }",
                                           ", rollback_on_failure = true, timeout = '5s'"));
  project.cut(Cut::during, "upgrade", true, "secrets --selector=owner=helm,status=uninstalling");
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  patch(project, "configmap/settings", R"({"metadata": {"finalizers": null}})");
  const Readiness readiness(project);
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err << project.history());
  CHECK(resumed.exit == 0);
  CHECK(project.history() == "1 deployed");
}

TEST_CASE("After a way back that failed a new run goes to the same revision", "[.releases]") {
  const HelmProject project(
      any_version(),
      "output(step('back', function()\n"
      "  return cluster:rollback { 'web', revision = 'previous', timeout = '3s' }\n"
      "end))\n");
  install(project, "node=still");
  install(project, "image=web:2");
  const Ran failed = project.type({"run", "r.lua"});
  INFO(failed.err << project.history());
  REQUIRE(failed.exit == 1);
  const Readiness readiness(project);
  const Ran again = project.type({"run", "--fresh", "r.lua"});
  INFO(again.err << project.history());
  REQUIRE(again.exit == 0);
  CHECK(project.outputs().at("to") == 1);
}

TEST_CASE("What somebody did while a run was cut off is not undone", "[.releases]") {
  const HelmProject project(any_version(), upgrade_recipe("{ node = 'still' }"));
  install(project);
  project.cut(Cut::during, "upgrade", true);
  REQUIRE(project.type({"run", "r.lua"}).exit == kKilled);
  REQUIRE(project.helm({"rollback", "web", "1"}).exit == 0);
  const Ran asked = project.type({"resume", "@last"});
  INFO(asked.err);
  CHECK(asked.exit == 11);
  CHECK_THAT(asked.err, ContainsSubstring("another operation has since created revision 3"));
  CHECK(project.history().ends_with("3 deployed"));
}

TEST_CASE("Somebody else's half-way release is refused and left alone", "[.releases]") {
  const HelmProject project(any_version(), upgrade_recipe("{}"));
  install(project);
  REQUIRE(project.space
              .kubectl({"label", "secret", "sh.helm.release.v1.web.v1", "status=pending-upgrade",
                        "--overwrite"})
              .exit == 0);
  const Ran refused = project.type({"run", "r.lua"});
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring("RB3303") &&
                              ContainsSubstring("delete secret sh.helm.release.v1.web.v1"));
  CHECK(project.count_of("upgrade") == 0);
  CHECK(project.space.kubectl({"get", "secret", "sh.helm.release.v1.web.v1"}).exit == 0);
}
