// Why pods are not ready, and when that is no longer worth waiting for.
#include "modules/kubectl/pod_problem.h"

#include "tests/support/catch.h"

namespace runbook::kubectl {
namespace {

constexpr Timestamp kBegin = 1'800'000'000'000;
constexpr Timestamp kMinute = 60'000;

Json pod_with(const Json& status, const std::string& name = "web-1") {
  return {{"kind", "Pod"},
          {"metadata", {{"name", name}, {"uid", "uid-" + name}}},
          {"spec", Json::object()},
          {"status", status}};
}

Json pod_in(const Json& state, std::int64_t restarts = 0, const Json& last = Json::object()) {
  return pod_with({{"phase", "Pending"},
                   {"containerStatuses",
                    {{{"name", "web"},
                      {"image", "web:2"},
                      {"ready", false},
                      {"restartCount", restarts},
                      {"state", state},
                      {"lastState", last}}}}});
}

const Json kNoImage{{"waiting", {{"reason", "ImagePullBackOff"}, {"message", "no such image"}}}};
const Json kCrashed{{"terminated", {{"exitCode", 1}, {"reason", "Error"}}}};
const Json kCrashLoop{{"waiting", {{"reason", "CrashLoopBackOff"}}}};
/// The last state of a container that has run.
Json ended_as(const std::string& id) {
  return {{"terminated", {{"exitCode", 1}, {"reason", "Error"}, {"containerID", id}}}};
}
const Json kNoNode{{"phase", "Pending"},
                   {"conditions",
                    {{{"type", "PodScheduled"},
                      {"status", "False"},
                      {"reason", "Unschedulable"},
                      {"message", "0/3 nodes are available: 3 Insufficient cpu."}}}}};

Json event_of(const std::string& reason, const std::string& message, const std::string& time,
              const std::string& pod = "web-1") {
  return {{"involvedObject", {{"uid", "uid-" + pod}}},
          {"reason", reason},
          {"message", message},
          {"lastTimestamp", time}};
}

Json one_of(Json item) {
  return Json::array({std::move(item)});
}

PodProblem worst(PodProblemFinder& patience, const Json& pods, Timestamp now,
                 const Json& events = Json::array()) {
  const std::vector<PodProblem> problems = patience.judge(pods, events, now);
  REQUIRE_FALSE(problems.empty());
  return problems.front();
}

}  // namespace

TEST_CASE("kubectl waits: an image that cannot be pulled is given up after its limit") {
  PodProblemFinder patience({});
  const Json pods = Json::array({pod_in(kNoImage)});
  const PodProblem first = worst(patience, pods, kBegin);
  CHECK(first.sentence() ==
        "pod web-1: cannot pull image \"web:2\" (ImagePullBackOff, tolerated for 2m00s): no such "
        "image");
  CHECK(first.gives_up == kBegin + 2 * kMinute);
  CHECK_FALSE(first.will_not_heal);
  CHECK_FALSE(worst(patience, pods, kBegin + 2 * kMinute - 1).will_not_heal);
  CHECK(worst(patience, pods, kBegin + 2 * kMinute).will_not_heal);
}

TEST_CASE(
    "kubectl waits: between two pulls the time of the image goes on, when it runs it is over") {
  PodProblemFinder patience({});
  worst(patience, one_of(pod_in(kNoImage)), kBegin);
  worst(patience, one_of(pod_in({{"waiting", {{"reason", "ContainerCreating"}}}})), kBegin + 1);
  const Json error{{"waiting", {{"reason", "ErrImagePull"}}}};
  CHECK(worst(patience, one_of(pod_in(error)), kBegin + kMinute).gives_up == kBegin + 2 * kMinute);
  worst(patience, one_of(pod_in({{"running", Json::object()}})), kBegin + kMinute);
  const Json again = one_of(pod_in(error, 0, ended_as("containerd://1")));
  CHECK(worst(patience, again, kBegin + kMinute).gives_up == kBegin + 3 * kMinute);
}

TEST_CASE("kubectl waits: the time of an image begins anew after a crash, not after a back-off") {
  PodProblemFinder patience({});
  worst(patience, one_of(pod_in(kNoImage)), kBegin);
  const Json crashed = ended_as("containerd://1");
  worst(patience, one_of(pod_in(kCrashLoop, 0, crashed)), kBegin + kMinute);
  const Json no_image = one_of(pod_in(kNoImage, 0, crashed));
  CHECK(worst(patience, no_image, kBegin + 2 * kMinute).gives_up == kBegin + 4 * kMinute);
  worst(patience, one_of(pod_in(kCrashLoop, 0, crashed)), kBegin + 3 * kMinute);
  CHECK(worst(patience, no_image, kBegin + 4 * kMinute).will_not_heal);
}

TEST_CASE("kubectl waits: restarts count from the beginning of the wait") {
  PodProblemFinder patience({});
  CHECK(worst(patience, one_of(pod_in(kCrashLoop, 7, kCrashed)), kBegin).text ==
        "container web crashed (exit code 1, Error)");
  const PodProblem second = worst(patience, one_of(pod_in(kCrashLoop, 11, kCrashed)), kBegin);
  CHECK(second.text ==
        "container web crashed (exit code 1, Error); restart 4 of 5 since the wait began");
  CHECK_FALSE(second.will_not_heal);
  CHECK(second.has_crashed);
  CHECK(worst(patience, one_of(pod_in(kCrashLoop, 12, kCrashed)), kBegin).will_not_heal);
}

TEST_CASE("kubectl waits: old restarts do not count of a pod that was ready when the wait began") {
  PodProblemFinder patience({});
  const Json ready =
      pod_with({{"phase", "Running"},
                {"conditions", {{{"type", "Ready"}, {"status", "True"}}}},
                {"containerStatuses", {{{"name", "web"}, {"ready", true}, {"restartCount", 9}}}}});
  CHECK(patience.judge(one_of(ready), Json::array(), kBegin).empty());
  CHECK_FALSE(worst(patience, one_of(pod_in(kCrashLoop, 10, kCrashed)), kBegin).will_not_heal);
}

TEST_CASE("kubectl waits: all restarts count of a pod that came while it waited") {
  PodProblemFinder patience({.restarts = 2});
  patience.judge(Json::array(), Json::array(), kBegin);
  CHECK(worst(patience, one_of(pod_in(kCrashLoop, 2, kCrashed)), kBegin).will_not_heal);
}

TEST_CASE("kubectl waits: a pod without a node is given up unless the cluster grows for it") {
  PodProblemFinder patience({});
  const Json pods = Json::array({pod_with(kNoNode)});
  const Json failed =
      event_of("FailedScheduling", "0/3 nodes are available", "2026-11-21T10:00:00Z");
  CHECK(worst(patience, pods, kBegin, one_of(failed)).sentence() ==
        "pod web-1: not scheduled (Unschedulable, tolerated for 5m00s): 0/3 nodes are available: 3 "
        "Insufficient cpu.");
  CHECK(worst(patience, pods, kBegin + 5 * kMinute, one_of(failed)).will_not_heal);
  const Json grows = event_of("TriggeredScaleUp", "pod triggered scale-up", "2026-11-21T10:01:00Z");
  const PodProblem waits = worst(patience, pods, kBegin + 60 * kMinute, {grows, failed});
  CHECK_FALSE(waits.will_not_heal);
  CHECK(waits.gives_up == 0);
  CHECK_THAT(waits.sentence(), ContainsSubstring("waiting for the cluster to scale up"));
  CHECK_THAT(waits.sentence(),
             ContainsSubstring("last event: TriggeredScaleUp: pod triggered scale-up"));
  const Json nominated =
      event_of("Nominated", "Pod should schedule on: nodeclaim/default-x1", "2026-11-21T10:01:00Z");
  CHECK(worst(patience, pods, kBegin + 60 * kMinute, {nominated, failed}).gives_up == 0);
  const Json others = event_of("TriggeredScaleUp", "x", "2026-11-21T10:01:00Z", "web-2");
  CHECK(worst(patience, pods, kBegin, one_of(others)).gives_up != 0);
}

TEST_CASE("kubectl waits: what is ready, has ended well or goes away is no trouble") {
  PodProblemFinder patience({});
  const Json ready{{"phase", "Running"}, {"conditions", {{{"type", "Ready"}, {"status", "True"}}}}};
  Json going = pod_in(kNoImage);
  going["metadata"]["deletionTimestamp"] = "2026-11-21T10:00:00Z";
  CHECK(patience
            .judge({pod_with(ready), pod_with({{"phase", "Succeeded"}}), going}, Json::array(),
                   kBegin)
            .empty());
}

TEST_CASE("kubectl waits: the worst pod comes first, with its newest event") {
  PodProblemFinder patience({});
  const Json starting = pod_with({{"phase", "Pending"}}, "web-0");
  const std::vector<PodProblem> problems =
      patience.judge({starting, pod_in(kNoImage)},
                     {event_of("Pulling", "pulling", "2026-11-21T10:00:02Z"),
                      event_of("Scheduled", "assigned", "2026-11-21T10:00:01Z")},
                     kBegin);
  REQUIRE(problems.size() == 2);
  CHECK(problems[0].pod == "web-1");
  CHECK(problems[0].event == "Pulling: pulling");
  CHECK(problems[1].sentence() == "pod web-0: phase is Pending");
}

TEST_CASE("kubectl waits: a container that prepares the pod counts as the others do") {
  PodProblemFinder patience({});
  const Json pod = pod_with(
      {{"phase", "Pending"},
       {"initContainerStatuses",
        {{{"name", "migrate"}, {"ready", false}, {"restartCount", 0}, {"state", kCrashed}}}},
       {"containerStatuses",
        {{{"name", "web"},
          {"ready", false},
          {"restartCount", 0},
          {"state", {{"waiting", {{"reason", "PodInitializing"}}}}}}}}});
  const PodProblem problem = worst(patience, one_of(pod), kBegin);
  CHECK(problem.container == "migrate");
  CHECK(problem.text == "container migrate crashed (exit code 1, Error)");
}

}  // namespace runbook::kubectl
