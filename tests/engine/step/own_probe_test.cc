// A step's own probe: what it is given, and what it means that it fails.

#include "tests/engine/step/step_run.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

TEST_CASE("a step's own probe that fails has not said no, and nothing goes on past the call") {
  StepRun run;
  std::vector<Error> failures;  // of the next looks
  StepSpec spec = named("s");
  spec.options.probe = [&](Scope&, const Json&) -> Task<Outcome> {
    if (!failures.empty()) {
      const Error error = failures.back();
      failures.pop_back();
      throw error;
    }
    co_return Outcome::done("found");
  };
  std::optional<Error> caught;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    const Body body = calls(session, [&run] {
      return run.call("pay", Effect::once, [&run] {
        if (run.sessions() == 1) {
          throw Crash();
        }
      });
    });
    caught = co_await attempt(session, session.root, spec, body);
  };
  run.session(recipe);
  SECTION("for good: a person decides") {
    failures = {failure("no such account")};
    const StepRun::End end = run.session(recipe);
    CHECK(end.phase == RunPhase::unknown);
    CHECK_THAT(end.error.value_or(failure("")).message, ContainsSubstring("no such account"));
    CHECK(run.state_of("s") == "unknown");
  }
  SECTION("for now: it is asked again") {
    failures = {failure("the node is down").with_transient()};
    CHECK(run.session(recipe).phase == RunPhase::ok);
    CHECK(run.result_of("s") == "found");
    REQUIRE(run.notices.size() == 2);
    CHECK_THAT(run.notices[0], ContainsSubstring("the node is down"));
  }
  CHECK_FALSE(caught);
  CHECK(run.world["pay"] == 1);
}

TEST_CASE("a step's own probe gets the results of its finished calls, however large they are") {
  StepRun run;
  const std::string large(std::size_t{300} << 10, 'x');
  Json given;
  StepSpec spec = named("s");
  spec.options.probe = [&](Scope&, Json intents) -> Task<Outcome> {
    given = std::move(intents);
    co_return Outcome::done("found");
  };
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = [&](Scope& scope) -> Task<Json> {
      CallSpec look = run.call("look");
      look.run = [&](CancelPtr, std::vector<Json>, CallSpec::Amend) -> Task<Json> {
        co_return large;
      };
      co_await make_call(session, scope, std::move(look));
      CallSpec pay = run.call("pay", Effect::once, [] { throw Crash(); });
      co_return co_await make_call(session, scope, std::move(pay));
    };
    co_await run_step(session, session.root, spec, body);
  };
  run.session(recipe);
  CHECK(run.session(recipe).phase == RunPhase::ok);
  REQUIRE(given.size() == 2);
  CHECK(given[0]["result"] == large);
  CHECK_FALSE(given[1].contains("result"));
}

}  // namespace
}  // namespace runbook
