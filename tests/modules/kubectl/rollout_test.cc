#include "tests/modules/kubectl/kubectl_calls.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const Json kWeb{{"object", "deployment/web"}};
const Intent kRestart{{{"restarted_at", "2026-01-01T00:00:00.000Z"}}, {}};

}  // namespace

TEST_CASE("kubectl.rollout_restart sets the time that it recorded, and sees it afterwards",
          "[kubectl]") {
  KubectlCalls calls({"rollout-before", "rollout-restart", "rollout-after"});
  const Json options = in_web(kWeb);
  CHECK(calls.prepare("rollout_restart", options).data.contains("restarted_at"));
  const Json restarted = calls.run_with("rollout_restart", options, kRestart);
  CHECK(restarted.at("restarted_at") == kRestart.data.at("restarted_at"));
  const Outcome seen = calls.probe("rollout_restart", options, kRestart);
  CHECK(seen.kind == Outcome::Kind::done);
  CHECK(seen.value.at("name") == "web");
}

TEST_CASE("kubectl.rollout_restart did not happen where the time is not there", "[kubectl]") {
  KubectlCalls calls({"rollout-before"});
  CHECK(calls.probe("rollout_restart", in_web(kWeb), kRestart).kind == Outcome::Kind::not_done);
}

TEST_CASE("kubectl.rollout_restart refuses what is not rolled out, or not there", "[kubectl]") {
  KubectlCalls calls({"rollout-pod", "get-missing"});
  const auto code = [&](const char* object) {
    try {
      calls.prepare("rollout_restart", in_web({{"object", object}}));
    } catch (const Error& error) {
      return error.code;
    }
    return Code::internal;
  };
  CHECK(code("pod/lonely") == Code::option_invalid);
  CHECK(code("deployment/nope") == Code::kubernetes_not_found);
}
