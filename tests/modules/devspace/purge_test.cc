// Purges in which devspace leaves a deployment and still exits with status 0. The lines follow
// pkg/devspace/deploy in devspace's source; warnings and errors go to stderr.
#include "modules/devspace/purge_report.h"
#include "modules/modules.h"
#include "tests/modules/devspace/fake_tools.h"
#include "tests/modules/recorded_call.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A purge fails until the release that devspace could not delete is gone", "[devspace]") {
  CallFixture calls(devspace_module());
  FakeTools tools;
  const Json options{{"context", "x"}, {"namespace", "crib-a"}};
  tools.devspace.play("failing", recorded_arguments("purge"),
                      "purge:app Deleting deployment app...\n",
                      "purge:app Error deleting deployment app:  error executing 'helm delete "
                      "app': Error: job failed: BackoffLimitExceeded\n");
  tools.devspace.play({"purge-again"});
  tools.devspace.play("print", {"--no-warn", "--kube-context=x", "--namespace=crib-a", "print"},
                      recorded_text("print-crib.out"));
  const std::vector<std::string> question{
      "--context=x",   "get",
      "secrets",       "--selector=owner=helm,status!=superseded,status!=uninstalled,name=app",
      "--output=name", "--namespace=crib-a"};
  tools.kubectl.play("there", question, "secret/sh.helm.release.v1.app.v1\n");
  tools.kubectl.play("gone", question, "");

  const Error first = calls.error_of("purge", options);
  CHECK(first.code == Code::devspace_failed);
  CHECK_THAT(first.message,
             ContainsSubstring("helm release app") && ContainsSubstring("BackoffLimitExceeded"));
  CHECK_THAT(first.hint, ContainsSubstring("helm --kube-context x -n crib-a uninstall app"));
  CHECK(calls.error_of("purge", options).message == first.message);
  CHECK(calls.run("purge", options).at("purged").empty());
}

TEST_CASE("A purge returns the deployments that another project uses", "[devspace]") {
  CallFixture calls(devspace_module());
  FakeTools tools;
  tools.devspace.play("shared", recorded_arguments("purge"),
                      "purge:db Skip purging deployment db as it is still in use by other DevSpace "
                      "project(s) 'shop'. Run with '--force-purge' to force deletion\n");
  CHECK(calls.run("purge", {{"context", "x"}, {"namespace", "crib-a"}}).at("skipped") ==
        Json::array({"db"}));
}

TEST_CASE("A release or object that was already gone is not a failed deletion", "[devspace]") {
  devspace::PurgeReport report;
  report.add(
      "purge:db Error deleting deployment db:  error executing 'helm delete db': WARNING: x");
  report.add("Error: uninstall: Release not loaded: db: release: not found");
  report.add(
      "purge:web error deleting Service web: request: the server could not find the "
      "requested resource");
  CHECK(report.failures().empty());
  report.add("purge:web error deleting ConfigMap web: request: unknown");
  REQUIRE(report.failures().size() == 1);
  CHECK(report.failures().front().object == "ConfigMap/web");
}
