// Attempts: which failures are tried again, and what the journal keeps of them.

#include "tests/engine/step/step_run.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

StepSpec retried(const std::string& name, int attempts) {
  StepSpec spec = named(name);
  spec.options.retry.attempts = attempts;
  spec.options.retry.initial = std::chrono::milliseconds(1);
  return spec;
}

Body transient_until(int& bodies, int good) {
  return [&bodies, good](Scope&) -> Task<Json> {
    if (++bodies < good) {
      throw failure("busy").with_transient();
    }
    co_return bodies;
  };
}

TEST_CASE("a transient failure is tried again, every attempt in the journal") {
  StepRun run;
  int bodies = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = transient_until(bodies, 3);
    co_await run_step(session, session.root, retried("a", 3), body);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.journal() == std::vector<std::string>{"step.started a#1", "step.retrying a#1",
                                                  "step.started a#2", "step.retrying a#2",
                                                  "step.started a#3", "step.finished a#3"});
}

TEST_CASE("attempts are counted in all: retry = 2 gives up after the second") {
  StepRun run;
  int bodies = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = transient_until(bodies, 3);
    co_await run_step(session, session.root, retried("a", 2), body);
  };
  CHECK(run.session(recipe).phase == RunPhase::failed);
  CHECK(bodies == 2);
  CHECK(run.state_of("a") == "failed");
  INFO("a new session has all its attempts again");
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.attempts_of("a") == 3);
}

TEST_CASE("a definite failure is not tried again unless its number is listed") {
  StepRun run;
  int bodies = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = [&](Scope&) -> Task<Json> {
      ++bodies;
      throw failure("wrong");
      co_return 1;
    };
    const std::optional<Error> plain =
        co_await attempt(session, session.root, retried("plain", 3), body);
    CHECK(plain.has_value());
    CHECK(bodies == 1);
    StepSpec listed = retried("listed", 3);
    listed.options.retry.on = {Code::recipe_failed};
    co_await attempt(session, session.root, listed, body);
    CHECK(bodies == 4);
    StepSpec other = retried("other", 3);
    other.options.retry.on = {Code::process_failed};
    co_await attempt(session, session.root, other, body);
    CHECK(bodies == 5);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
}

/// An error as of a command: it ended, and its status proves nothing.
Error exit_status() {
  Error error(Code::process_failed, "cp exited with status 12", {}, Json{{"exit", 12}});
  return error.with_effect(EffectDone::none);
}

/// A step that calls `first`, and then `second`, which fails with `error` twice.
StepRun::Recipe two_calls(StepRun& run, StepSpec spec, Effect effect, const Error& error) {
  return [&run, spec, effect, error](Session& session) -> Task<void> {
    Body body = [&run, &session, effect, error](Scope& scope) -> Task<Json> {
      CallSpec first = run.call("first", Effect::idempotent);
      co_await make_call(session, scope, std::move(first));
      CallSpec second = run.call("second", effect, [&run, error] {
        if (run.world["second"] < 3) {
          throw error;
        }
      });
      co_return co_await make_call(session, scope, std::move(second));
    };
    co_await run_step(session, session.root, spec, body);
  };
}

TEST_CASE("after an exit status a call that may be repeated is repeated alone") {
  StepRun run;
  StepSpec spec = retried("a", 3);
  const Effect effect = GENERATE(Effect::idempotent, Effect::read, Effect::once);
  spec.options.idempotent = effect == Effect::once;
  CHECK(run.session(two_calls(run, spec, effect, exit_status())).phase == RunPhase::ok);
  CHECK(run.world["first"] == 1);
  CHECK(run.world["second"] == 3);
  CHECK(run.attempts_of("a") == 1);
}

TEST_CASE("the attempts of a call count as those of its step") {
  StepRun run;
  const StepRun::End end =
      run.session(two_calls(run, retried("a", 2), Effect::idempotent, exit_status()));
  CHECK(end.error.value_or(failure("")).message == "cp exited with status 12");
  CHECK(run.world["second"] == 2);
}

TEST_CASE("a once call is repeated only if it has surely done nothing, and the error says so") {
  StepRun run;
  SECTION("its exit status proves nothing") {
    const StepRun::End end =
        run.session(two_calls(run, retried("a", 3), Effect::once, exit_status()));
    CHECK(end.error.value_or(failure("")).message ==
          "cp exited with status 12 (not retried: world.send may have taken effect; set idempotent "
          "= true to allow retries)");
    CHECK(run.world["second"] == 1);
  }
  SECTION("the server refused it") {
    const Error refused = Error(Code::http_status, "status 409").with_effect(EffectDone::none);
    CHECK(run.session(two_calls(run, retried("a", 3), Effect::once, refused)).phase ==
          RunPhase::ok);
    CHECK(run.world["second"] == 3);
    CHECK(run.state().calls.size() == 3);
  }
}

TEST_CASE("what cannot heal, and what the recipe catches itself, is not repeated") {
  StepRun run;
  SECTION("a wrong option") {
    const Error wrong = Error(Code::option_invalid, "no").with_effect(EffectDone::none);
    run.session(two_calls(run, retried("a", 3), Effect::idempotent, wrong));
    CHECK(run.world["second"] == 1);
  }
  SECTION("a program that a shell did not find") {
    Error missing = exit_status();
    missing.detail["exit"] = 127;
    run.session(two_calls(run, retried("a", 3), Effect::idempotent, missing));
    CHECK(run.world["second"] == 1);
  }
  SECTION("a pcall") {
    const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
      Body body = [&](Scope& scope) -> Task<Json> {
        CallSpec call = run.call("look", Effect::read, [] { throw exit_status(); });
        call.is_handled = true;
        co_return co_await make_call(session, scope, std::move(call));
      };
      co_await run_step(session, session.root, retried("a", 3), body);
    };
    run.session(recipe);
    CHECK(run.world["look"] == 1);
  }
}

TEST_CASE("a once call of a failed attempt is not repeated by the next one") {
  StepRun run;
  int bodies = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = [&](Scope& scope) -> Task<Json> {
      CallSpec first = run.call("first");
      const Json did = co_await make_call(session, scope, std::move(first));
      CallSpec second = run.call("second", Effect::once, [&] {
        if (++bodies == 1) {
          throw failure("definitely not").with_transient();
        }
      });
      co_await make_call(session, scope, std::move(second));
      co_return did;
    };
    co_await run_step(session, session.root, retried("a", 2), body);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.world["first"] == 1);
  CHECK(run.world["second"] == 2);
  CHECK(run.result_of("a") == Json{{"did", "first"}});
}

TEST_CASE("a cancellation during the pause between attempts leaves no step waiting") {
  StepRun run;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    std::vector<FanOutItem> items(2);
    items[0].step = retried("busy", 5);
    items[0].step.options.retry.initial = std::chrono::seconds(30);
    items[0].body = [](Scope&) -> Task<Json> {
      throw failure("busy").with_transient();
      co_return 1;
    };
    items[1].step = named("bad");
    items[1].body = [&](Scope& scope) -> Task<Json> {
      co_await session.loop.sleep(std::chrono::milliseconds(5), scope.cancel);
      throw failure("bad");
      co_return 1;
    };
    FanOutSpec fan;
    fan.segment = "f";
    co_await run_items(session, session.root, fan, std::move(items));
  };
  CHECK(run.session(recipe).phase == RunPhase::failed);
  CHECK(run.state_of("f/busy") == "cancelled");
  CHECK(run.state_of("f/bad") == "failed");
}

}  // namespace
}  // namespace runbook
