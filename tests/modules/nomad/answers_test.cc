// What Nomad's answers mean: errors, plans, and what has become of a version.
#include "engine/io/passing_clock.h"
#include "modules/hcl.h"
#include "modules/nomad/diagnosis.h"
#include "modules/nomad/fields.h"
#include "modules/nomad/reasons.h"
#include "modules/nomad/rollout.h"
#include "modules/nomad/shown_job.h"
#include "modules/nomad/verdict.h"
#include "tests/modules/nomad/recorded.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/http_server.h"

using namespace runbook;
using namespace runbook::nomad;
using runbook::test::recorded;
using runbook::test::recorded_json;

namespace {

Error error_of(const std::string& recording, bool is_read = false) {
  const test::Recorded answer = recorded(recording);
  return diagnose(is_read, answer.status, answer.body);
}

/// The first version of the recorded job, whose deployment has come to `status`.
JobSnapshot picture_with(const std::string& status, const std::string& said = "") {
  JobSnapshot now{.evaluations = Json::array(),
                  .deployments = recorded_json("deployments"),
                  .allocations = recorded_json("allocations"),
                  .versions = recorded_json("versions").at("Versions")};
  now.deployments[0]["Status"] = status;
  now.deployments[0]["StatusDescription"] = said;
  return now;
}

const JobVersion kWeb{"web", 10, 0};

JobSnapshot batch_with(const std::string& status) {
  JobSnapshot now = picture_with("running");
  now.deployments = Json::array();
  now.versions[0]["Type"] = "batch";
  now.allocations[0]["ClientStatus"] = status;
  return now;
}

}  // namespace

TEST_CASE("A variable that is not UTF-8, such as a binary key, is refused by its name", "[nomad]") {
  const Error error = expect_error(Code::json_invalid, [] {
    as_hcl({{"image", "web:2"}, {"key", "\xff"}});
  });
  CHECK(error.message == "value.key is not valid UTF-8");
}

TEST_CASE("Nomad's refusals become errors that say what to do", "[nomad]") {
  struct Case {
    std::string recording;
    Code code;
    std::string words;
  };
  for (const Case& one : std::vector<Case>{
           {"register-stale-index", Code::nomad_changed, "conflicting job modify index: 10"},
           {"revert-stale", Code::nomad_changed, "Current job has version 2"},
           {"register-invalid", Code::nomad_job_invalid,
            "Task group g validation failed: Task t validation failed: Missing task driver"},
           {"job-in-missing-namespace", Code::nomad_not_found, "nonexistent namespace \"nope\""},
           {"parse-error", Code::nomad_job_invalid, "input.hcl:1,9-10: Unclosed"},
           {"job-missing", Code::nomad_not_found, "job not found"},
           {"logs-missing-task", Code::nomad_not_found, "unknown task name \"nope\""},
           {"unknown-path", Code::nomad_refused, "API endpoint not found"},
           {"dispatch-not-parameterized", Code::nomad_refused, "is not a parameterized job"}}) {
    const Error error = error_of(one.recording);
    INFO(one.recording << ": " << error.message);
    CHECK(error.code == one.code);
    CHECK_THAT(error.message, ContainsSubstring(one.words));
    CHECK(error.effect == EffectDone::none);
    CHECK_FALSE(error.transient);
  }
}

TEST_CASE("An answer that proves nothing of a write leaves it open", "[nomad]") {
  const Error lost = diagnose(false, 500, "leadership lost while committing log");
  CHECK(lost.effect == EffectDone::unknown);
  CHECK(diagnose(true, 500, "leadership lost while committing log").effect == EffectDone::none);
  CHECK(diagnose(false, 500, "<html><title>Oops</title></html>").effect == EffectDone::unknown);
  const Error gateway = diagnose(false, 504, "");
  CHECK(gateway.code == Code::nomad_unreachable);
  CHECK(gateway.effect == EffectDone::unknown);
  const Error leaderless = diagnose(false, 500, "No cluster leader");
  CHECK(leaderless.effect == EffectDone::none);
  CHECK(leaderless.transient);
}

TEST_CASE("A plan says what differs, without secrets", "[nomad]") {
  CHECK(differences(recorded_json("plan-same").at("Diff")).empty());
  CHECK(differences(recorded_json("plan-changed").at("Diff")) ==
        std::vector<std::string>{"~ group g, Count: 1 -> 2"});
  const Json diff = {
      {"Fields", {{{"Name", "ConsulToken"}, {"Type", "Deleted"}, {"Old", "hunter2"}, {"New", ""}}}},
      {"TaskGroups",
       {{{"Name", "g"},
         {"Fields",
          {{{"Name", "Env[DB-PASSWORD]"}, {"Type", "Edited"}, {"Old", "hunter2"}, {"New", "three"}},
           {{"Name", "Env[URL]"}, {"Type", "Added"}, {"Old", ""}, {"New", "pg://me:hunter2@db/x"}},
           {{"Name", "EmbeddedTmpl"}, {"Type", "Deleted"}, {"Old", "hunter2"}, {"New", ""}}}}}}}};
  CHECK(differences(diff) ==
        std::vector<std::string>{"~ group g, Env[DB-PASSWORD]: (redacted) -> (redacted)",
                                 "+ group g, Env[URL]: pg://(redacted)@db/x",
                                 "- group g, EmbeddedTmpl: (redacted)"});
}

TEST_CASE("A job is shown without its secrets", "[nomad]") {
  const Json job = {{"Env", {{"API_TOKEN", "hunter2"}, {"PORT", "80"}}},
                    {"Templates", {{{"EmbeddedTmpl", "hunter2"}, {"DestPath", "a"}}}},
                    {"Artifacts", {{{"GetterHeaders", {{"X-A", "hunter2"}}}}}}};
  const Json shown = shown_job(job);
  CHECK(shown.dump().find("hunter2") == std::string::npos);
  CHECK(shown["Env"]["PORT"] == "80");
  CHECK(shown["Templates"][0]["DestPath"] == "a");
  const Json kept = shown_job(job, {{"token", "/Env/API_TOKEN"}});
  CHECK(kept["Env"]["API_TOKEN"] == "hunter2");
  CHECK(kept["Templates"] == shown["Templates"]);
  CHECK_THROWS_AS(shown_job(job, {{"token", "/Env/NONE"}}), Error);
}

TEST_CASE("Why no node takes a job is said in a sentence", "[nomad]") {
  const Json failed = recorded_json("evaluations-unplaceable").at(0).at("FailedTGAllocs");
  CHECK(unplaced_text(failed) ==
        "group g cannot be placed on any of 1 nodes: 1 with insufficient memory (999999 MB "
        "requested)");
  CHECK(unplaced_text(recorded_json("plan-unplaceable").at("FailedTGAllocs")) ==
        unplaced_text(failed));
  const Json left_out = {{"g",
                          {{"NodesEvaluated", 3},
                           {"ConstraintFiltered", {{"${node.class} = client", 3}}},
                           {"CoalescedFailures", 1}}}};
  CHECK(unplaced_text(left_out) ==
        "group g cannot be placed on any of 3 nodes: 3 filtered by ${node.class} = client (and 1 "
        "more allocations)");
  CHECK(unplaced_text(left_out, /*is_system=*/true).empty());
  CHECK_THAT(unplaced_text({{"g", {{"NodesEvaluated", 0}, {"NodesAvailable", Json::object()}}}}),
             ContainsSubstring("no nodes are ready in the job's datacenters"));
  CHECK(unplaced_text({{"g", {{"NodesEvaluated", 0}, {"NodesAvailable", {{"dc9", 0}}}}}}) ==
        "group g cannot be placed on any node: no nodes in datacenter dc9");
}

TEST_CASE("A failing task is named with its node and its reason", "[nomad]") {
  const Json allocations = recorded_json("allocations-failed");
  const std::vector<TaskProblem> problems = problems_of({allocations[0]});
  REQUIRE(problems.size() == 1);
  CHECK(problems[0].sentence == "bad.g[0] on vm, task t: Exit Code: 3");
  CHECK(problems_of({recorded_json("allocations")[0]}).empty());
}

TEST_CASE("A version with a deployment is judged by that", "[nomad]") {
  const auto verdict = [](const std::string& status, const std::string& said = "") {
    return judge(kWeb, picture_with(status, said));
  };
  CHECK(verdict("successful").status == "healthy");
  CHECK(verdict("running").kind == Verdict::Kind::waits);
  CHECK(verdict("failed", "Failed due to progress deadline").code == Code::nomad_failed);
  CHECK(verdict("cancelled", "Cancelled due to newer version of job").code == Code::nomad_changed);
  CHECK_THAT(verdict("paused").why, ContainsSubstring("is paused"));
}

TEST_CASE("A version that was rolled back has failed, though the newest deployment is successful",
          "[nomad]") {
  JobSnapshot now = picture_with("failed", "Failed due to x - rolling back to job version 0");
  CHECK(judge(kWeb, now).kind == Verdict::Kind::waits);
  Json back = now.deployments[0];
  back["JobSpecModifyIndex"] = 19;
  back["Status"] = "successful";
  now.deployments.insert(now.deployments.begin(), back);
  const Verdict verdict = judge(kWeb, now);
  CHECK(verdict.code == Code::nomad_reverted);
  CHECK(verdict.reverted == 19);
  CHECK_THAT(verdict.why, ContainsSubstring("that version is running again"));
}

TEST_CASE("Without a deployment the allocations decide", "[nomad]") {
  CHECK(judge(kWeb, batch_with("complete")).status == "complete");
  CHECK(judge(kWeb, batch_with("running")).kind == Verdict::Kind::waits);
  CHECK(judge(kWeb, batch_with("failed")).code == Code::nomad_failed);
  JobSnapshot tried_again = batch_with("failed");
  tried_again.allocations[0]["FollowupEvalID"] = "e";
  CHECK(judge(kWeb, tried_again).kind == Verdict::Kind::waits);
  JobSnapshot once_failed = batch_with("complete");
  once_failed.evaluations = {{{"CreateIndex", 8}, {"Status", "failed"}},
                             {{"CreateIndex", 10}, {"Status", "complete"}}};
  CHECK(judge(kWeb, once_failed).status == "complete");
  JobSnapshot forgotten = batch_with("complete");
  forgotten.allocations = Json::array();
  CHECK(judge(kWeb, forgotten).code == Code::nomad_not_found);

  JobSnapshot service = picture_with("running");
  service.deployments = Json::array();
  CHECK(judge(kWeb, service).must_last);
  service.evaluations = {{{"JobModifyIndex", 10}, {"Status", "pending"}}};
  CHECK(judge(kWeb, service).kind == Verdict::Kind::waits);
  service.evaluations = Json::array();
  service.versions[0]["Periodic"] = {{"Spec", "* * * * *"}};
  CHECK(judge(kWeb, service).status == "registered");
}

TEST_CASE("A version that another has replaced was healthy if it is stable", "[nomad]") {
  JobSnapshot now = picture_with("running");
  now.deployments = Json::array();
  Json newer = now.versions[0];
  newer["JobModifyIndex"] = 19;
  newer["Version"] = 1;
  now.versions.insert(now.versions.begin(), newer);
  CHECK(judge(kWeb, now).status == "healthy");
  now.versions[1]["Stable"] = false;
  CHECK(judge(kWeb, now).code == Code::nomad_changed);
  now.versions = Json::array();
  CHECK(judge(kWeb, now).code == Code::nomad_not_found);
}

TEST_CASE("An allocation that is away for a moment, while its job is watched, may come back",
          "[nomad]") {
  PassingClock clock(0);
  const test::HttpServer server([&clock, now = picture_with("successful"),
                                 waits = 0](const test::SeenRequest& request) mutable {
    const auto asks_for = [&](const char* what) {
      return request.target.find(what) != std::string::npos;
    };
    if (asks_for("index=")) {
      clock.pass(std::chrono::seconds(12));
      now.allocations[0]["ClientStatus"] = ++waits == 1 ? "unknown" : "running";
    }
    const Json answer = asks_for("/evaluations")   ? now.evaluations
                        : asks_for("/deployments") ? now.deployments
                        : asks_for("/allocations") ? now.allocations
                                                   : Json{{"Versions", now.versions}};
    return test::reply(200, answer.dump());
  });
  Loop loop(clock);
  Processes processes(loop, nullptr, {});
  HttpClient http(loop);
  Host host{loop, processes, http, nullptr, {}, {}, "run"};
  const Json options{{"address", server.url()}, {"wait", true}, {"watch", "11s"}};
  RecordedCall call(host, options, Cancel::root(), {});
  Agent agent(call);
  Json result;
  const auto work = [&]() -> Task<void> { result = co_await follow(call, agent, kWeb); };
  loop.spawn(work());
  loop.run();
  CHECK(result.at("status") == "healthy");
  CHECK(clock.now() > 36'000);
}

TEST_CASE("Answers of wrong types are no surprise", "[nomad]") {
  for (const Json& odd : {Json(), Json(7), Json("x"), Json::array({1, "x", nullptr}),
                          Json{{"Status", 7}, {"TaskGroups", "x"}, {"JobModifyIndex", "10"}}}) {
    INFO(odd.dump());
    const JobSnapshot now{odd, odd, odd, odd.is_array() ? odd : Json::array({odd})};
    CHECK_NOTHROW(judge(kWeb, now));
    CHECK_NOTHROW(differences(odd));
    CHECK_NOTHROW(unplaced_text(odd));
    CHECK_NOTHROW(problems_of({odd}));
    CHECK_NOTHROW(shown_job(odd));
  }
}
