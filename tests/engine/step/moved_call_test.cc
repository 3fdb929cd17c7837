// Once calls that an edit of the recipe moves from one step to another.

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"
#include "tests/engine/step/step_run.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

/// A step that pays so many times, runs its children, and then ends as specified.
struct PlannedStep {
  std::string name;
  int payments = 0;
  bool fails = false;
  bool crashes = false;  ///< in its last payment
  bool uses_nonce = false;
  std::vector<PlannedStep> children{};
};

Task<void> run_planned(StepRun& run, Scope& outer, const PlannedStep& planned) {
  Body body = [&run, &planned](Scope& scope) -> Task<Json> {
    for (const PlannedStep& child : planned.children) {
      co_await run_planned(run, scope, child);
    }
    Json result;
    for (int i = 0; i < planned.payments; ++i) {
      CallSpec spec = run.call("pay", Effect::once, [&planned, i] {
        if (planned.crashes && i + 1 == planned.payments) {
          throw Crash();
        }
      });
      if (planned.uses_nonce) {
        spec.prepare = [](CancelPtr, std::uint32_t) -> Task<Intent> {
          co_return Intent{.data = nullptr, .resource = "eth/1/0xabc"};
        };
      }
      result = co_await make_call(*run.current, scope, std::move(spec));
    }
    if (planned.fails) {
      throw failure("broken");
    }
    co_return result;
  };
  co_await run_step(*run.current, outer, named(planned.name), body);
}

void list_planned(const std::vector<PlannedStep>& steps, const std::string& parent,
                  std::vector<ExpectedRequest>& requests) {
  for (const PlannedStep& step : steps) {
    const std::string path = join_path(parent, step.name);
    requests.push_back({.path = path});
    list_planned(step.children, path, requests);
  }
}

/// Runs one session of a recipe whose source has this version. `options` are those of the command
/// line, such as {"same": ["pay"]}.
StepRun::End run_version(StepRun& run, int version, const std::vector<PlannedStep>& steps,
                         const Json& options = nullptr) {
  run.options = options;
  return run.session([&](Session& session) -> Task<void> {
    session.look_ahead = [&steps](const std::set<std::string>& /*wanted*/) {
      std::vector<ExpectedRequest> requests;
      list_planned(steps, "", requests);
      return requests;
    };
    if (records::kSource.find(session.state(), "r.lua") != std::to_string(version)) {
      session.journal.append(records::kSource.event(std::to_string(version), "r.lua"));
    }
    for (const PlannedStep& step : steps) {
      co_await run_planned(run, session.root, step);
    }
  });
}

PlannedStep pays(const std::string& name) {
  return {.name = name, .payments = 1};
}

PlannedStep pays_and_fails(int payments = 1) {
  return {.name = "release", .payments = payments, .fails = true};
}

Json said(const char* option, const std::string& step) {
  return {{option, Json::array({step})}};
}

TEST_CASE("a finished call that is moved out of a failed step is not repeated without a decision") {
  const PlannedStep release{.name = "release"};
  const PlannedStep parent{.name = "release", .children = {pays("pay")}};
  using Layout = std::pair<std::string, std::vector<PlannedStep>>;
  const std::vector<Layout> layouts = {
      {"pay", {pays("pay"), release}}, {"pay", {release, pays("pay")}}, {"release/pay", {parent}}};
  const Layout& layout = layouts[GENERATE(0U, 1U, 2U)];
  const std::string& path = layout.first;
  StepRun run;
  run_version(run, 1, {pays_and_fails()});
  for (int session = 0; session < 2; ++session) {
    const Error error = run_version(run, 2, layout.second).error.value_or(failure(""));
    CHECK(error.code == Code::step_renamed);
    CHECK(error.path == path);
  }
  CHECK(run.world["pay"] == 1);
  SECTION("--same returns the recorded result") {
    CHECK(run_version(run, 2, layout.second, said("same", path)).phase == RunPhase::ok);
    CHECK(run.world["pay"] == 1);
    CHECK(run.result_of(path) == Json{{"did", "pay"}});
    CHECK(run.state().calls.front().step == path);
  }
  SECTION("--new makes the call") {
    CHECK(run_version(run, 2, layout.second, said("new", path)).phase == RunPhase::ok);
    CHECK(run.world["pay"] == 2);
  }
}

TEST_CASE("of two equal calls one can be moved, and the other stays replayed") {
  StepRun run;
  run_version(run, 1, {pays_and_fails(2)});
  const std::vector<PlannedStep> steps = {pays("pay"), pays("release")};
  CHECK(run_version(run, 2, steps, said("same", "pay")).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 2);
}

TEST_CASE("an open call is examined in its new step after a move or a rename") {
  const std::string old_step = GENERATE("release", "inlined");  // the second name is gone
  const bool took_effect = GENERATE(true, false);
  CAPTURE(old_step, took_effect);
  StepRun run;
  run_version(run, 1, {{.name = old_step, .payments = 1, .crashes = true}});
  const std::vector<PlannedStep> steps = {pays("pay"), {.name = "release"}};
  CHECK(run_version(run, 2, steps).phase == RunPhase::interrupted);
  run.probe_call = [took_effect](const CallState&, CancelPtr) -> Task<std::optional<Outcome>> {
    co_return took_effect ? Outcome::done("receipt") : Outcome::not_done();
  };
  CHECK(run_version(run, 2, steps, said("same", "pay")).phase == RunPhase::ok);
  CHECK((run.result_of("pay") == Json("receipt")) == took_effect);
  CHECK(run.world["pay"] == (took_effect ? 1 : 2));  // the count includes the crashed call
}

TEST_CASE("an open call after a finished one is examined when their step is renamed") {
  StepRun run;
  run_version(run, 1, {{.name = "inlined", .payments = 2, .crashes = true}});
  run.probe_call = [](const CallState&, CancelPtr) -> Task<std::optional<Outcome>> {
    co_return Outcome::done("receipt");
  };
  CHECK(run_version(run, 2, {{.name = "pay", .payments = 2}}, said("same", "pay")).phase ==
        RunPhase::ok);
  CHECK(run.world["pay"] == 2);
}

TEST_CASE("an open call that a rerun has discarded does not stop its renamed step") {
  StepRun run;
  run_version(run, 1, {{.name = "inlined", .payments = 1, .crashes = true, .uses_nonce = true}});
  run.rerun("inlined");
  run_version(run, 1, {{.name = "inlined", .payments = 1, .fails = true}});
  REQUIRE(run.state().open_calls.size() == 1);
  run_version(run, 2, {pays("pay")}, said("same", "pay"));
  CHECK(run.state_of("pay") == "ok");
  CHECK(run.world["pay"] == 2);
}

TEST_CASE("a step that is recognized by its call keeps the mark of its former name") {
  const State marked = GENERATE(State::ok, State::failed);
  StepRun run;
  run_version(run, 1, {{.name = "inlined", .payments = 1, .fails = true}});
  run.mark("inlined", marked, marked == State::ok ? Json("by hand") : failure("no").to_json());
  run.clock.advance(std::chrono::seconds(1));
  const std::vector<PlannedStep> steps = {{.name = "pay", .payments = 2}};
  const RunPhase expected = marked == State::ok ? RunPhase::ok : RunPhase::failed;
  CHECK(run_version(run, 2, steps, said("same", "pay")).phase == expected);
  const StepState step = *run.state().find_step("pay");
  CHECK(step.marked);
  CHECK(step.started_time <= step.finished_time);
  CHECK(run.world["pay"] == 1);
}

TEST_CASE("a call of a finished child is not repeated when it is merged into its failed parent") {
  StepRun run;
  run_version(run, 1, {{.name = "release", .fails = true, .children = {pays("inlined")}}});
  CHECK(run_version(run, 2, {pays("release")}).phase == RunPhase::interrupted);
  CHECK(run_version(run, 2, {pays("release")}, said("same", "release")).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 1);
}

TEST_CASE("an equal call is made if the failed step still makes its own") {
  StepRun run;
  run_version(run, 1, {pays_and_fails()});
  SECTION("in the same session") {}
  SECTION("in an earlier session") {
    run_version(run, 2, {pays("release"), {.name = "check", .fails = true}});
  }
  CHECK(run_version(run, 2, {pays("release"), {.name = "check"}, pays("pay")}).phase ==
        RunPhase::ok);
  CHECK(run.world["pay"] == 2);
}

TEST_CASE("a run whose recipe did not change is never asked about moved calls") {
  StepRun run;
  run_version(run, 1, {pays_and_fails()});
  CHECK(run_version(run, 1, {pays("pay"), pays("release")}).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 2);
}

}  // namespace
}  // namespace runbook
