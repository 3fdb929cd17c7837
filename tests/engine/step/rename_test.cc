// Renamed and removed steps.

#include "tests/engine/step/step_run.h"
#include "tests/support/catch.h"

namespace runbook {
namespace {

/// A step of this name and body, then one that fails in the first session.
StepRun::Recipe one_step(StepRun& run, StepSpec spec) {
  return [&run, spec](Session& session) -> Task<void> {
    Body body = calls(session, [&] { return run.call("pay"); });
    co_await run_step(session, session.root, spec, body);
    co_await run_step(session, session.root, named("end", 99), run.fails_at_first());
  };
}

TEST_CASE("a renamed parent takes its children along, into a group as well") {
  StepRun run;
  const auto recipe = [&](const std::string& name, const std::string& from) -> StepRun::Recipe {
    return [&run, name, from](Session& session) -> Task<void> {
      Scope group = open_group(session, session.root, "g");
      StepSpec outer = named(name);
      outer.options.renamed_from = from;
      Body body = [&](Scope& scope) -> Task<Json> {
        Body send = calls(session, [&] { return run.call("pay"); });
        co_await run_step(session, scope, named("inner"), send);
        co_return run.sessions() > 1 ? Json("done") : throw failure("no");
      };
      co_await run_step(session, group, outer, body);
    };
  };
  CHECK(run.session(recipe("old", "")).phase == RunPhase::failed);
  CHECK(run.session(recipe("new", "old")).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 1);
  CHECK(run.state_of("g/new/inner") == "ok");
  CHECK(run.state_of("g/old/inner").empty());
}

TEST_CASE("renamed_from may stay in the recipe: a fresh run and a later resume are not disturbed") {
  StepRun run;
  StepSpec spec = named("new", 5);
  spec.options.renamed_from = "old";
  CHECK(run.session(one_step(run, spec)).phase == RunPhase::failed);
  CHECK(run.session(one_step(run, spec)).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 1);
}

/// The recipe that this session loads is another one than before.
void edit(Session& session) {
  session.journal.append(event::ValueRecorded{
      .function = "source", .key = "r.lua", .value = session.state().sessions});
}

/// One step that pays, then one that fails in the first session.
StepRun::Recipe paying(StepRun& run, const std::string& name, const std::string& from = {}) {
  return [&run, name, from](Session& session) -> Task<void> {
    edit(session);
    StepSpec spec = named(name);
    spec.options.renamed_from = from;
    Body body = calls(session, [&] { return run.call("pay"); });
    co_await run_step(session, session.root, spec, body);
    co_await run_step(session, session.root, named("end", 99), run.fails_at_first());
  };
}

TEST_CASE("a new step does not do again what a former one did") {
  StepRun run;
  run.session(paying(run, "old"));
  const Error error = run.session(paying(run, "new")).error.value_or(failure(""));
  CHECK(error.code == Code::step_renamed);
  CHECK(error.detail.at("step") == "new");
  CHECK(error.detail.at("missing") == Json::array({"old"}));
  CHECK(run.session(paying(run, "new")).phase == RunPhase::interrupted);
  CHECK(run.session(paying(run, "new", "odl")).phase == RunPhase::interrupted);
  CHECK(run.world["pay"] == 1);
  SECTION("renamed_from works for a step that was stopped for it") {
    CHECK(run.session(paying(run, "new", "old")).phase == RunPhase::ok);
    CHECK(run.world["pay"] == 1);
    CHECK(run.result_of("new") == Json{{"did", "pay"}});
    CHECK(run.state().find_step("old")->is_moved);
  }
  SECTION("--accept-new holds for the step from then on") {
    SessionSettings settings;
    settings.accept_new = true;
    CHECK(run.session(paying(run, "new"), settings).phase == RunPhase::ok);
    CHECK(run.world["pay"] == 2);
  }
}

TEST_CASE("a call that was cut off is examined, though the new name was skipped and rewound") {
  StepRun run;
  const StepRun::Recipe recipe = [&run](Session& session) -> Task<void> {
    edit(session);
    const bool is_first = run.sessions() == 1;
    StepSpec spec = named(is_first ? "old" : "new");
    if (is_first) {
      session.journal.append(event::StepSkipped{.reason = "not today", .actor = "ada"}, "new");
      session.journal.append(
          event::RunRewound{.kind = "rewind", .to = "new", .forgotten = {"new"}});
    } else {
      spec.options.renamed_from = "old";
    }
    Body body = calls(session, [&run, is_first] {
      return run.call("pay", Effect::once, [is_first] {
        if (is_first) {
          throw Crash();
        }
      });
    });
    co_await run_step(session, session.root, spec, body);
  };
  CHECK(run.session(recipe).phase == RunPhase::running);
  CHECK(run.session(recipe).phase == RunPhase::unknown);
  CHECK(run.state_of("new") == "unknown");
  run.probe_call = [](const CallState&, CancelPtr) -> Task<std::optional<Outcome>> {
    co_return Outcome::done("receipt");
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.result_of("new") == Json("receipt"));
  CHECK(run.world["pay"] == 1);
}

TEST_CASE("without an edit, or where the old step may still come, nothing is asked") {
  StepRun run;
  const bool is_edited = GENERATE(false, true);
  const auto recipe = [&](bool early) -> StepRun::Recipe {
    return [&run, early, is_edited](Session& session) -> Task<void> {
      if (is_edited) {
        edit(session);
        session.look_ahead = [](const std::set<std::string>& /*wanted*/) {
          return std::vector<ExpectedRequest>{{.path = "early"}, {.path = "old"}, {.path = "end"}};
        };
      }
      Body body = calls(session, [&] { return run.call("pay"); });
      if (early) {
        co_await run_step(session, session.root, named("early"), body);
      }
      co_await run_step(session, session.root, named("old"), body);
      co_await run_step(session, session.root, named("end", 99), run.fails_at_first());
    };
  };
  run.session(recipe(false));
  CHECK(run.session(recipe(true)).phase == RunPhase::ok);
  CHECK(run.world["pay"] == 2);
}

TEST_CASE("a library that is loaded after the first call counts as an edit too") {
  StepRun run;
  const auto recipe = [&run](const std::string& name) -> StepRun::Recipe {
    return [&run, name](Session& session) -> Task<void> {
      const std::string early = "early " + std::to_string(run.sessions());
      Body first = calls(session, [&] { return run.call(early); });
      co_await run_step(session, session.root, named(early), first);
      edit(session);
      Body body = calls(session, [&] { return run.call("pay"); });
      co_await run_step(session, session.root, named(name), body);
      co_await run_step(session, session.root, named("end", 99), run.fails_at_first());
    };
  };
  run.session(recipe("old"));
  CHECK(run.session(recipe("new")).error.value_or(failure("")).code == Code::step_renamed);
  CHECK(run.world["pay"] == 1);
}

TEST_CASE("a new group with the old name of another one keeps what is its own") {
  StepRun run;
  const StepRun::Recipe recipe = [&run](Session& session) -> Task<void> {
    const bool is_old = run.sessions() == 1;
    if (run.sessions() < 3) {
      edit(session);
    }
    Scope group = open_group(session, session.root, is_old ? "crew" : "team", is_old ? "" : "crew");
    Body ada = calls(session, [&] { return run.call("ada"); });
    co_await run_step(session, group, named("pay"), ada);
    if (!is_old) {
      Scope other = open_group(session, session.root, "crew");
      Body bob = calls(session, [&] { return run.call("bob"); });
      co_await run_step(session, other, named("pay"), bob);
    }
    co_await run_step(session, session.root, named("end", 99), fails_if(run.sessions() < 4));
  };
  for (int session = 0; session < 4; ++session) {
    run.session(recipe);
  }
  CHECK(run.world == std::map<std::string, int>{{"ada", 1}, {"bob", 1}});
}

TEST_CASE("a group does not take over from one that the same session has asked for") {
  StepRun run;
  const StepRun::Recipe recipe = [&run](Session& session) -> Task<void> {
    Scope crew = open_group(session, session.root, "crew");
    Body ada = calls(session, [&] { return run.call("ada"); });
    co_await run_step(session, crew, named("pay"), ada);
    Scope team = open_group(session, session.root, "team", "crew");
    Body bob = calls(session, [&] { return run.call("bob"); });
    co_await run_step(session, team, named("pay"), bob);
  };
  CHECK(run.session(recipe).phase == RunPhase::ok);
  CHECK(run.world == std::map<std::string, int>{{"ada", 1}, {"bob", 1}});
  CHECK(run.state_of("crew/pay") == "ok");
}

TEST_CASE("a payment is not made again for an item that a corrected list names in another way") {
  StepRun run;
  const bool is_payment = GENERATE(true, false);
  const auto recipe = [&run, is_payment](const std::string& name) -> StepRun::Recipe {
    return [&run, is_payment, name](Session& session) -> Task<void> {
      std::vector<FanOutItem> items(1);
      items[0].step = named(name);
      items[0].step.kind = Kind::item;
      items[0].body = calls(session, [&run, is_payment] {
        CallSpec spec = run.call("pay");
        if (is_payment) {
          spec.prepare = [](CancelPtr, std::uint32_t) -> Task<Intent> {
            co_return Intent{.data = nullptr, .resource = "eth/1/0xabc"};
          };
        }
        return spec;
      });
      FanOutSpec fan;
      fan.segment = "team";
      co_await run_items(session, session.root, fan, std::move(items));
      co_await run_step(session, session.root, named("end", 99), run.fails_at_first());
    };
  };
  run.session(recipe("adda"));
  CHECK(run.session(recipe("ada")).phase == (is_payment ? RunPhase::interrupted : RunPhase::ok));
  CHECK(run.world["pay"] == (is_payment ? 1 : 2));
}

}  // namespace
}  // namespace runbook
