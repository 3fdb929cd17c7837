// Killed at any moment, each change of a job happens once, and no person is asked.
#include <signal.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "tests/modules/nomad/nomad_project.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr int kWasKilled = 128 + SIGKILL;
using Moment = NomadCluster::Moment;

const Json kCanary = {{"Canary", 1}};

/// One way to act on job web, which has a stable version 0, and what the cluster has afterwards.
struct Act {
  std::string recipe;
  std::string method, path;  ///< of the request that does it
  std::function<void(const NomadCluster&)> prepare, check;
};

void expect_versions(const NomadCluster& cluster, std::size_t count) {
  CHECK(cluster.versions("web").size() == count);
}

std::vector<Act> acts() {
  const auto nothing = [](const NomadCluster&) {};
  return {
      {"cluster:run_job 'two.json'", "PUT", "/v1/jobs", nothing,
       [](const NomadCluster& cluster) {
         expect_versions(cluster, 2);
         CHECK(cluster.versions("web")[0]["TaskGroups"][0]["Count"] == 2);
       }},
      {"cluster:stop_job('web')", "DELETE", "/v1/job/web", nothing,
       [](const NomadCluster& cluster) {
         expect_versions(cluster, 2);
         CHECK(cluster.versions("web")[0]["Stop"] == true);
       }},
      {"cluster:revert { 'web', version = 0 }", "PUT", "/revert",
       [](const NomadCluster& cluster) { cluster.register_job(web_job(5)); },
       [](const NomadCluster& cluster) {
         expect_versions(cluster, 3);
         CHECK(cluster.versions("web")[0]["TaskGroups"][0]["Count"] == 1);
       }},
      {"cluster:promote('web')", "PUT", "/deployment/promote/",
       [](const NomadCluster& cluster) { cluster.register_job(web_job(2, "sleep 601", kCanary)); },
       [](const NomadCluster& cluster) {
         expect_versions(cluster, 2);
         const Json deployments = cluster.ask("job/web/deployments");
         CHECK(std::ranges::any_of(deployments, [](const Json& one) {
           return one.at("TaskGroups").at("g").at("Promoted") == true;
         }));
       }}};
}

/// A run that is killed when the cluster is asked for something.
struct Trial {
  explicit Trial(const Act& act)
      : project("step('act', function() return " + act.recipe + " end)") {
    project.write("two.json", web_job(2));
    project.cluster.register_job(web_job(1));
    act.prepare(project.cluster);
  }
  void die_when_asked(Moment moment, const std::string& method, const std::string& path) const {
    std::atomic<int> pid = 0;
    project.cluster.on_request(moment, method, path, [&pid] {
      while (pid == 0) {
        std::this_thread::yield();
      }
      ::kill(pid, SIGKILL);
    });
    pid = start_runbook({"run", "r.lua"}, project.folder.path(), project.environment());
    CHECK(wait_for(pid) == kWasKilled);
  }

  NomadProject project;
};

}  // namespace

TEST_CASE("Killed before, after and while it waits, a job is changed once", "[nomad][cluster]") {
  const std::vector<Act> all = acts();
  const Act& act = all.at(static_cast<std::size_t>(GENERATE(0, 1, 2, 3)));
  const int moment = GENERATE(from_range(test::sampled({0, 1, 2})));
  INFO(act.recipe << ", moment " << moment);
  const Trial trial(act);
  const NomadCluster& cluster = trial.project.cluster;
  if (moment == 0) {
    trial.die_when_asked(Moment::instead, act.method, act.path);
  } else if (moment == 1) {
    trial.die_when_asked(Moment::after, act.method, act.path);
  } else {
    cluster.hold(true);
    trial.die_when_asked(Moment::after, "GET", "index=");
    cluster.hold(false);
  }
  const Ran resumed = trial.project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  act.check(cluster);
}

TEST_CASE("Where others have changed the job since, theirs is not undone by a resume",
          "[nomad][cluster]") {
  const Trial trial(acts()[0]);
  const NomadCluster& cluster = trial.project.cluster;
  cluster.hold(true);
  trial.die_when_asked(Moment::after, "PUT", "/v1/jobs");
  cluster.hold(false);
  cluster.register_job(web_job(7));
  const Ran resumed = trial.project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 1);
  CHECK_THAT(resumed.err, ContainsSubstring("RB3606") &&
                              ContainsSubstring("no longer has the content") &&
                              ContainsSubstring("nomad job history -p -namespace=default web"));
  expect_versions(cluster, 3);
  CHECK(cluster.versions("web")[0]["TaskGroups"][0]["Count"] == 7);
  CHECK(trial.project.type({"resume"}).exit == 0);  // a person has seen it
  expect_versions(cluster, 4);
}

TEST_CASE("What is gone when nobody knows whether it was changed is for a person",
          "[nomad][cluster]") {
  const Trial trial(acts()[0]);
  trial.die_when_asked(Moment::after, "PUT", "/v1/jobs");
  trial.project.cluster.purge("web");
  const Ran resumed = trial.project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err, ContainsSubstring("job web does not exist"));
  CHECK(trial.project.cluster.versions("web").empty());
}

TEST_CASE("A Nomad before 1.6 does not say whose a version is, so a person does", "[nomad]") {
  const Trial trial(acts()[0]);
  trial.project.cluster.be_old();
  trial.die_when_asked(Moment::after, "PUT", "/v1/jobs");
  const Ran resumed = trial.project.type({"resume"});
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err,
             ContainsSubstring("Nomad does not record who changed it: version 1 submitted at"));
  expect_versions(trial.project.cluster, 2);
}

TEST_CASE("A lost answer to a registration is settled at once", "[nomad][cluster]") {
  const Trial trial(acts()[0]);
  trial.project.cluster.on_request(Moment::instead, "PUT", "/v1/jobs", [] {});
  const Ran lost = trial.project.type({"run", "r.lua"});
  INFO(lost.err);
  CHECK(lost.exit == 1);
  CHECK_THAT(lost.err, ContainsSubstring("RB3601"));
  expect_versions(trial.project.cluster, 1);
  CHECK(trial.project.type({"resume"}).exit == 0);
  expect_versions(trial.project.cluster, 2);
}
