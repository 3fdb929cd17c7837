// Steps that wait: for a condition, for a time.

#include "tests/engine/step/step_run.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

using std::chrono::milliseconds;

WaitSpec quickly(milliseconds timeout = milliseconds(10'000)) {
  WaitSpec wait;
  wait.every = milliseconds(1);
  wait.timeout = timeout;
  return wait;
}

TEST_CASE("wait_until looks until there is something, and records it") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope& scope) -> Task<std::optional<Json>> {
      CHECK(scope.mode == Mode::look);
      if (++looks < 3) {
        co_return std::nullopt;
      }
      co_return Json{{"height", 7}};
    };
    WaitSpec wait = quickly();
    wait.why = [&](Scope&) -> Task<std::string> { co_return "height is " + std::to_string(looks); };
    const RawJson found = co_await wait_until(session, session.root, named("w"), wait, look);
    CHECK(found.parse() == Json{{"height", 7}});
    co_await run_step(session, session.root, named("end"), run.fails_at_first());
  };
  CHECK(run.session(recipe).phase == RunPhase::failed);
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(looks == 3);
  CHECK(run.count_of("step.waiting w#1") == 2);
}

TEST_CASE("a wait says that it waits, also without why") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      if (++looks < 3) {
        co_return std::nullopt;
      }
      co_return Json(true);
    };
    co_await wait_until(session, session.root, named("w"), quickly(), look);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.count_of("step.waiting w#1") == 1);
}

TEST_CASE("a call that waits says each reason once, and that it goes on") {
  StepRun run;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Body body = [&](Scope& scope) -> Task<Json> {
      session.show_wait(scope, "pod web-1: no image", 99'000);
      session.show_wait(scope, "pod web-1: no image", 99'000);
      CHECK(session.state().find_step("roll out")->state == State::running);
      CHECK(session.state().find_step("roll out")->waiting_for.text() == "pod web-1: no image");
      session.show_wait(scope, "", 0);
      co_return nullptr;
    };
    co_await run_step(session, session.root, named("roll out"), body);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.count_of("step.waiting roll out#1") == 2);
}

TEST_CASE("a transient error is not yet, another error is the step's") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      if (++looks == 1) {
        throw failure("connection refused").with_transient();
      }
      throw failure("no such method");
      co_return std::nullopt;
    };
    co_await wait_until(session, session.root, named("w"), quickly(), look);
  };
  const StepRun::End end = run.session(recipe);
  CHECK(end.error.value_or(failure("")).message == "no such method");
  CHECK(looks == 2);
}

TEST_CASE("whatever a look finds out about the world is not yet") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      switch (++looks) {
        case 1:
          throw Error(Code::http_status, "status 404", {}, Json{{"status", 404}});
        case 2:
          throw Error(Code::file_not_found, "no file ready");
        case 3:
          throw Error(Code::process_failed, "exit status 1", {}, Json{{"exit", 1}});
        case 4:
          throw Error(Code::http_tls, "bad certificate");
        default:
          co_return Json(true);
      }
    };
    co_await wait_until(session, session.root, named("w"), quickly(), look);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(looks == 5);
  CHECK(run.count_of("step.waiting w#1") == 4);
}

TEST_CASE("a refused login ends a wait, and an unknown host does once it has lasted a minute") {
  StepRun run;
  int looks = 0;
  Error error(Code::http_connection, "no such host", {}, Json{{"unknown_host", true}});
  int expected = 3;
  SECTION("an unknown host") {
    error.with_transient();
  }
  SECTION("a refused login") {
    error = Error(Code::http_status, "status 401", {}, Json{{"status", 401}});
    expected = 1;
  }
  SECTION("a program that is not installed") {
    error = Error(Code::program_not_found, "no kubectl");
    expected = 1;
  }
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      if (++looks == 3) {
        run.clock.advance(std::chrono::minutes(1));
      }
      throw error;
    };
    co_await wait_until(session, session.root, named("w"), quickly(std::chrono::hours(1)), look);
  };
  CHECK(run.session(recipe).error.value_or(failure("")).code == error.code);
  CHECK(looks == expected);
}

TEST_CASE("a wait that times out says what it last saw, and looks again in the next session") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      ++looks;
      if (run.sessions() > 1) {
        co_return Json(true);
      }
      throw failure("connection refused").with_transient();
    };
    co_await wait_until(session, session.root, named("w"), quickly(milliseconds(5)), look);
  };
  const Error error = run.session(recipe).error.value_or(failure(""));
  CHECK(error.code == Code::wait_timed_out);
  CHECK(error.message == "w did not happen within 5ms; last seen: RB1212 connection refused");
  CHECK(run.session(recipe).phase == RunPhase::ok);
}

TEST_CASE("a wait looks a last time at its end, however long the pause would be") {
  StepRun run;
  int looks = 0;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [&](Scope&) -> Task<std::optional<Json>> {
      co_return ++looks == 1 ? std::nullopt : std::optional<Json>(true);
    };
    WaitSpec wait = quickly(milliseconds(20));
    wait.every = std::chrono::hours(1);
    co_await wait_until(session, session.root, named("w"), wait, look);
  };
  const Timestamp before = run.clock.now();
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(looks == 2);
  CHECK(run.clock.now() - before < 10'000);
}

TEST_CASE("it looks at least once, however short its timeout") {
  StepRun run;
  const StepRun::Recipe recipe = [&](Session& session) -> Task<void> {
    Look look = [](Scope&) -> Task<std::optional<Json>> { co_return Json(1); };
    co_await wait_until(session, session.root, named("w"), quickly(milliseconds(0)), look);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
}

TEST_CASE("a sleep waits for what is left of it") {
  StepRun run;
  const auto sleep = [](bool die) -> StepRun::Recipe {
    return [die](Session& session) -> Task<void> {
      if (die) {
        const auto kill = [](Session& dying) -> Task<void> {
          co_await dying.loop.sleep(milliseconds(5), nullptr);
          throw Crash();
        };
        session.loop.spawn(kill(session));
      }
      co_await sleep_step(session, session.root, named("cool down"), std::chrono::hours(24));
    };
  };
  CHECK(run.session(sleep(true)).phase == RunPhase::running);
  CHECK(run.state_of("cool down") == "waiting");
  const Timestamp until = run.state().find_step("cool down")->waiting_until;
  run.clock.advance(std::chrono::hours(24));
  CHECK(run.session(sleep(false)).phase == RunPhase::ok);
  CHECK(run.state().find_step("cool down")->attempts == 2);
  CHECK(run.count_of("step.waiting cool down#1") == 1);
  CHECK(run.count_of("step.waiting cool down#2") == 0);
  CHECK(until <= run.clock.now());
}

TEST_CASE("a sleep never waits longer than the recipe says, whatever became of the clock") {
  StepRun run;
  const auto sleep = [](milliseconds duration, bool die) -> StepRun::Recipe {
    return [duration, die](Session& session) -> Task<void> {
      const auto kill = [](Session& dying) -> Task<void> {
        co_await dying.loop.sleep(milliseconds(5), nullptr);
        throw Crash();
      };
      if (die) {
        session.loop.spawn(kill(session));
      }
      co_await sleep_step(session, session.root, named("cool down"), duration);
    };
  };
  CHECK(run.session(sleep(std::chrono::hours(24), true)).phase == RunPhase::running);
  SECTION("it was set back") {
    run.clock.advance(-std::chrono::hours(1));
  }
  SECTION("the recipe says less now") {}
  const Timestamp before = run.clock.now();
  CHECK(run.session(sleep(milliseconds(20), false)).phase == RunPhase::ok);
  CHECK(run.clock.now() - before < 10'000);
  CHECK(run.count_of("step.waiting cool down#2") == 1);
}

}  // namespace
}  // namespace runbook
