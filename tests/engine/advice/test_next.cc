#include "engine/advice/decision.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/advice_text.h"
#include "engine/view/errors/stop_reason.h"
#include "tests/engine/view/script.h"
#include "tests/support/catch.h"

using namespace runbook;

namespace {

std::vector<std::string> rendered(const std::vector<CommandLine>& steps) {
  std::vector<std::string> commands;
  for (const CommandLine& step : steps) {
    commands.push_back(line_text(step));
  }
  return commands;
}

std::vector<std::string> next_commands(const RunState& state, const std::string& run,
                                       RunPhase phase, Timestamp now) {
  return rendered(safe_commands(
      decision_of(state, {.run = run, .phase = phase, .now = now, .is_for_scripts = true})));
}

}  // namespace

TEST_CASE("a session without an end that nobody drives is interrupted", "[view]") {
  Script script;
  script.session().begin("one");
  const RunState state = script.state();
  CHECK(phase_now(state, true) == RunPhase::running);
  CHECK(phase_now(state, false) == RunPhase::interrupted);
  CHECK(step_state_now(state.steps.front(), false) == State::interrupted);
  CHECK(step_state_now(state.steps.front(), true) == State::running);
  CHECK_THAT(why_not_moving(state, RunPhase::interrupted, 0, script.now()),
             ContainsSubstring("pid 4121 on ops-1"));
  CHECK(next_commands(state, "7f3a-lucky-heron", RunPhase::interrupted, script.now()) ==
        std::vector<std::string>{"runbook resume 7f3a-lucky-heron"});
}

TEST_CASE("a driven run says what it is doing and offers nothing", "[view]") {
  Script script;
  script.session().begin("one");
  const RunState state = script.state();
  CHECK(next_commands(state, "7f3a", RunPhase::running, script.now()).empty());
  const std::string why = why_not_moving(state, RunPhase::running, 99, script.now());
  CHECK_THAT(why, ContainsSubstring("pid 99"));
  CHECK_THAT(why, ContainsSubstring("one since"));
}

TEST_CASE("a failed run names the step, the reason and how to go on", "[view]") {
  Script script;
  const Error error = command_failure("roll out");
  script.session()
      .begin("roll out")
      .fail("roll out", error)
      .end(RunPhase::failed, 1, error.to_json());
  const RunState state = script.state();
  CHECK(why_not_moving(state, RunPhase::failed, 0, script.now()) ==
        "roll out: RB0612 kubectl exited with 1");
  const std::vector<std::string> commands =
      next_commands(state, "7f3a", RunPhase::failed, script.now());
  CHECK(commands == std::vector<std::string>{"runbook resume 7f3a",
                                             "runbook mark 7f3a 'roll out' done --reason '...'",
                                             "runbook skip 7f3a 'roll out' --reason '...'"});
  CHECK(rendered(look_commands(state, "7f3a", RunPhase::failed)) ==
        std::vector<std::string>{"runbook logs 7f3a 'roll out'", "runbook show 7f3a 'roll out'"});
}

TEST_CASE("a failed run whose steps can be undone suggests that before a skip", "[view]") {
  Script script;
  event::StepStarted started{Kind::step, 0, "recipes/deploy.lua:3"};
  started.has_undo = true;
  script.session().add(started, "switch", 1).ok("switch").begin("look");
  const Error error = command_failure("look");
  script.fail("look", error).end(RunPhase::failed, 1, error.to_json());
  const std::vector<Answer> steps =
      decision_of(
          script.state(),
          {.run = "7f3a", .phase = RunPhase::failed, .now = script.now(), .is_for_scripts = true})
          .answers;
  REQUIRE(steps.size() == 4);
  CHECK(line_text(steps[2].command.value()) == "runbook undo 7f3a");
  CHECK(steps[2].meaning == "rolls back switch");
}

/// A recipe that caught the failure of "look" and gave up by itself.
struct GaveUp {
  bool had_switched = false;  ///< a step was done before
  bool has_reacted = false;   ///< a step was done because of the failure
  bool calls = false;         ///< that made a call
  bool is_on_purpose = true;  ///< by fail, not by a mistake in Lua
  std::vector<std::string> advice() const {
    Script script;
    script.session();
    if (had_switched) {
      script.begin("switch").ok("switch");
    }
    script.begin("look").fail("look", command_failure("look"));
    if (has_reacted) {
      script.begin("switch back");
      if (calls) {
        event::CallBegun call;
        call.primitive = "process.run";
        const Sequence begun = script.events().size() + 1;
        script.add(call, "switch back", 1)
            .add(event::CallEnded{begun, {}, {}, {}}, "switch back", 1);
      }
      script.ok("switch back");
    } else {
      script.begin("a moment", 1, Kind::sleep).ok("a moment");
    }
    const Error error(is_on_purpose ? Code::recipe_failed : Code::lua_error, "it is rolled back");
    script.end(RunPhase::failed, 1, error.to_json());
    return next_commands(script.state(), "7f3a", RunPhase::failed, script.now());
  }
};

TEST_CASE("what a recipe did after a failure that it caught decides how it is tried again",
          "[view]") {
  using Commands = std::vector<std::string>;
  // Without --yes, the rewind only lists the failed command that it would repeat.
  const Commands rewind{"runbook status 7f3a", "runbook rewind 7f3a --to look"};
  CHECK(GaveUp{}.advice() == rewind);
  CHECK(GaveUp{.had_switched = true}.advice() == rewind);
  CHECK(GaveUp{.has_reacted = true}.advice() == rewind);
  CHECK(GaveUp{.has_reacted = true, .calls = true}.advice() == Commands{"runbook cancel 7f3a"});
  CHECK(GaveUp{.had_switched = true, .has_reacted = true}.advice() ==
        Commands{"runbook cancel 7f3a"});
  CHECK(GaveUp{.had_switched = true, .has_reacted = true, .is_on_purpose = false}.advice() ==
        Commands{"runbook resume 7f3a", "runbook cancel 7f3a"});
}

TEST_CASE("of several items that failed the first one is where it goes on", "[view]") {
  Script script;
  script.session();
  for (const char* item : {"copy/one", "copy/two", "copy/three"}) {
    script.begin(item, 1, Kind::item).fail(item, command_failure(item));
  }
  Error several(Code::process_failed, "3 failed");
  several.path = "copy";
  script.end(RunPhase::failed, 1, several.to_json());
  const std::vector<Answer> steps =
      decision_of(
          script.state(),
          {.run = "7f3a", .phase = RunPhase::failed, .now = script.now(), .is_for_scripts = true})
          .answers;
  REQUIRE(steps.size() == 3);
  CHECK(steps.front().meaning == "continues at copy/one");
}

TEST_CASE("an unknown outcome is settled by what is said of its call", "[view]") {
  Script script;
  Error error(Code::outcome_unknown, "process.run may have happened");
  error.path = "pay";
  const bool can_look_again = GENERATE(false, true);
  if (can_look_again) {
    error.detail = {{"looked", true}};
  }
  event::CallBegun call;
  call.primitive = "process.run";
  script.session().begin("pay").add(call, "pay", 1);
  script.fail("pay", error, 1, State::unknown).end(RunPhase::unknown, 11, error.to_json());
  std::vector<std::string> expected = {"runbook mark 7f3a pay call-done --reason '...'",
                                       "runbook mark 7f3a pay not-done --reason '...'",
                                       "runbook mark 7f3a pay done --reason '...'",
                                       "runbook resume 7f3a --rerun pay"};
  if (can_look_again) {
    expected.insert(expected.begin(), "runbook resume 7f3a");
  }
  CHECK(next_commands(script.state(), "7f3a", RunPhase::unknown, script.now()) == expected);
}

TEST_CASE("a step that looks like a former one is said to be it, or not", "[view]") {
  Script script;
  Error error(Code::step_renamed, "it looks like it", {},
              Json{{"step", "pay all"}, {"renamed_from", "pay"}});
  script.session().begin("pay").ok("pay").end(RunPhase::interrupted, 12, error.to_json());
  CHECK(next_commands(script.state(), "7f3a", RunPhase::interrupted, script.now()) ==
        std::vector<std::string>{"runbook resume 7f3a --same 'pay all'",
                                 "runbook resume 7f3a --new 'pay all'"});
}

TEST_CASE("a step whose name begins with a dash is named behind the mark", "[view]") {
  Script script;
  Error error(Code::outcome_unknown, "process.run may have happened");
  error.path = "-pay";
  script.session().begin("-pay").fail("-pay", error, 1, State::unknown);
  script.end(RunPhase::unknown, 11, error.to_json());
  CHECK(next_commands(script.state(), "7f3a", RunPhase::unknown, script.now()) ==
        std::vector<std::string>{"runbook resume 7f3a --new -pay",
                                 "runbook mark --reason '...' -- 7f3a -pay done",
                                 "runbook resume 7f3a --rerun -pay"});
}

TEST_CASE("a waiting run says how to answer", "[view]") {
  Script script;
  event::GateOpened gate;
  event::GateOpened question;
  question.fields = Json{{"region", {{"type", "string"}}}, {"size", {{"type", "integer"}}}};
  script.session().begin("go live", 1, Kind::gate).add(gate, "go live", 1);
  script.add(event::StepWaiting{"an approval", 0}, "go live", 1);
  script.begin("where", 1, Kind::ask).add(question, "where", 1);
  script.add(event::StepWaiting{"an answer", 0}, "where", 1).end(RunPhase::waiting, 10);
  CHECK(next_commands(script.state(), "7f3a", RunPhase::waiting, script.now()) ==
        std::vector<std::string>{"runbook approve 7f3a 'go live'", "runbook deny 7f3a 'go live'",
                                 "runbook answer 7f3a where region=... size=...",
                                 "runbook resume 7f3a"});
}

TEST_CASE("a question that nobody answered in time is asked again, not answered", "[view]") {
  Script script;
  event::GateOpened gate;
  gate.expires = script.now() + 60'000;
  script.session().begin("go live", 1, Kind::gate).add(gate, "go live", 1);
  script.add(event::StepWaiting{"an approval", gate.expires}, "go live", 1);
  script.end(RunPhase::waiting, 10);
  CHECK(next_commands(script.state(), "7f3a", RunPhase::waiting, script.now()).size() == 3);
  CHECK(next_commands(script.state(), "7f3a", RunPhase::waiting, gate.expires) ==
        std::vector<std::string>{"runbook resume 7f3a"});
}

TEST_CASE("a run whose cancel was cut off is ended by a resume", "[view]") {
  Script script;
  script.session().begin("one").add(event::CancelRequested{"wrong cluster", "bob@ops-2"});
  CHECK(next_commands(script.state(), "7f3a", RunPhase::interrupted, script.now()) ==
        std::vector<std::string>{"runbook resume 7f3a", "runbook cancel 7f3a --force"});
}

TEST_CASE("a finished run has nothing left to type", "[view]") {
  Script script;
  script.session().begin("one").ok("one").end(RunPhase::ok, 0);
  script.add(event::RunFinished{RunPhase::ok});
  CHECK(next_commands(script.state(), "7f3a", RunPhase::ok, script.now()).empty());
}

TEST_CASE("an error that the recipe made up leads to no command made of nothing", "[view]") {
  const Code code = GENERATE(Code::secret_changed, Code::target_changed, Code::step_renamed,
                             Code::unfinished_run, Code::lock_held);
  for (const Json& detail :
       {Json(), Json("text"), Json{{"secrets", 5}, {"again", {1}}, {"run", 7}}}) {
    Script script;
    const Error error(code, "mine", {}, detail);
    script.session().end(RunPhase::failed, 1, error.to_json());
    CHECK(next_commands(script.state(), "7f3a", RunPhase::failed, script.now()) ==
          std::vector<std::string>{"runbook resume 7f3a"});
  }
}
