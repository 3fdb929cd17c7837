// What an operator may say to the steps of a run and to the run itself, and what is recorded of it.
#include "engine/base/advice_text.h"
#include "tests/engine/operator/steered.h"

namespace runbook {
namespace {

using Kind = Instruction::Kind;

// --- secrets that are typed ---------------------------------------------------------------------

TEST_CASE("A number that is a secret is recorded as its reference, driven or not", "[steering]") {
  const History h = at_question({{"count", {{"type", "integer"}}}});
  Instruction marked = say(Kind::mark_done, "where");
  marked.result = {{"count", 12345678}};
  for (const bool driven : {false, true}) {
    for (const Instruction& said : {marked, answer({{"count", "12345678"}})}) {
      const std::string text = recorded_text(steered(h, said, driven, {{"pin", "12345678"}}));
      CHECK_THAT(text, ContainsSubstring(R"({"$secret":"pin"})"));
      CHECK_THAT(text, !ContainsSubstring("12345678"));
    }
  }
}

TEST_CASE("No secret of the run is recorded of what is typed, whatever is said", "[steering]") {
  const Known known = {{"key", "correct-horse-battery"}};
  for (const Kind kind :
       {Kind::approve, Kind::deny, Kind::mark_done, Kind::mark_failed, Kind::skip, Kind::cancel}) {
    Instruction said = say(kind, kind == Kind::cancel ? "" : "go-live");
    said.reason = "since correct-horse-battery was typed";
    said.result = {{"used", {"correct-horse-battery"}}};
    const std::string text = recorded_text(steered(at_gate(), said, false, known));
    CHECK_THAT(text, !ContainsSubstring("horse"));
    CHECK_THAT(text, ContainsSubstring("since rbsecret-"));
  }
  Instruction said = answer({{"note", "it is correct-horse-battery"}});
  const SteeringResult done =
      steered(at_question({{"note", {{"type", "string"}}}}), said, false, known);
  CHECK_THAT(recorded_text(done), !ContainsSubstring("horse"));
}

// --- mark and skip -----------------------------------------------------------------------------

TEST_CASE("A marked step has the result that was given, or an error with the reason",
          "[steering]") {
  History h;
  h.session().start("pay").fail("pay");
  Instruction said = say(Kind::mark_done, "pay");
  said.result = {{"id", 7}};
  carry_out(h, steered(h, said));
  CHECK(h.step("pay").state == State::ok);
  CHECK(h.step("pay").value.parse() == Json{{"id", 7}});
  CHECK_THROWS_WITH(steered(h, say(Kind::mark_failed, "pay")),
                    "\"pay\" is marked done. Nothing was changed");
  h.start("ship").fail("ship");
  carry_out(h, steered(h, say(Kind::mark_failed, "ship")));
  CHECK(h.step("ship").state == State::failed);
  const Error failure = Error::from_json(h.step("ship").value.parse());
  CHECK(failure.code == Code::step_marked_failed);
  CHECK(failure.message == "because");
}

TEST_CASE("What is typed as a result stays as it was typed, but for amounts", "[steering]") {
  History h;
  h.session().start("pay").fail("pay");
  Instruction said = say(Kind::mark_done, "pay");
  const Json amount = {{"$bigint", "5"}};
  said.result = {{"token", {{"$secret", "key"}}}, {"wrong", {{"$bigint", 5}}}, {"paid", {amount}}};
  carry_out(h, steered(h, said));
  CHECK(h.step("pay").value.parse() == Json{{"token", {{"$$secret", "key"}}},
                                            {"wrong", {{"$$bigint", 5}}},
                                            {"paid", Json::array({amount})}});
}

TEST_CASE("A reason in another encoding is recorded as far as it is text", "[steering]") {
  History h;
  h.session().start("pay").fail("pay");
  Instruction said = say(Kind::mark_failed, "pay");
  said.reason = "caf\xe9";
  const Json failure = payload<event::StepMarked>(steered(h, said)).value.parse();
  CHECK(failure.at("message") == "caf\xef\xbf\xbd");
}

TEST_CASE("Marking settles the calls of a step but those that use something up", "[steering]") {
  History h;
  h.session().start("pay");
  h.call("pay");
  h.add(event::CallBegun{.primitive = "eth.send", .fingerprint = "f", .resource = "eth/1/0xabc"},
        "pay", 1);
  h.crash();
  const SteeringResult done = steered(h, say(Kind::mark_done, "pay"));
  CHECK(payload<event::CallEnded>(done, 1).settled == "mark");
  CHECK(done.events.size() == 2);
  CHECK_THAT(sentence_text(done.sentence),
             ContainsSubstring("This call may still take effect: eth.send in "));
  const SteeringResult skipped = steered(h, say(Kind::skip, "pay"));
  CHECK(payload<event::CallEnded>(skipped, 1).settled == "skip");
  CHECK(payload<event::CallEnded>(skipped, 1).error["message"] == "because");
}

TEST_CASE("A step can be skipped before it begins, with a result for the next lines",
          "[steering]") {
  History h;
  h.session().done("a");
  Instruction said = say(Kind::skip, "announce/slack");
  said.result = "nobody told";
  const SteeringResult done = steered(h, said, true);
  CHECK_THAT(sentence_text(done.sentence), ContainsSubstring("has not started"));
  carry_out(h, done);
  CHECK(h.step("announce/slack").state == State::skipped);
  CHECK(h.step("announce/slack").value.parse() == "nobody told");
  refused(Code::step_name_invalid, h, say(Kind::skip, "announce/"));
  refused(Code::step_name_invalid, h, say(Kind::skip, ""));
  refused(Code::step_not_found, h, say(Kind::mark_done, "announce/mail"));
}

TEST_CASE("A step that acts is not marked or skipped while the run is driven", "[steering]") {
  History h;
  h.session().start("p").start("p/deploy");
  for (const Kind kind : {Kind::mark_done, Kind::mark_failed, Kind::skip}) {
    CHECK_THAT(refused(Code::step_acting, h, say(kind, "p/deploy"), true).message,
               ContainsSubstring("p/deploy is currently executing (running since"));
    refused(Code::step_acting, h, say(kind, "p"), true);
    CHECK_NOTHROW(steered(h, say(kind, "p/deploy"), false));  // nobody drives it: it was cut off
  }
}

TEST_CASE("A step whose calls are examined is not marked while the run is driven", "[steering]") {
  History h;
  h.session().start("pay");
  h.call("pay");
  h.crash();
  refused(Code::step_acting, h, say(Kind::mark_done, "pay"), true);
  CHECK_NOTHROW(steered(h, say(Kind::mark_done, "pay"), false));
}

TEST_CASE("A step that waits or has ended is marked and skipped while the run is driven",
          "[steering]") {
  History h = at_gate();
  h.done("done").start("failed").fail("failed");
  h.start("until", runbook::Kind::wait).start("nap", runbook::Kind::sleep);
  h.start("retried");
  h.add(event::StepRetrying{.error = History::error_of("retried"), .delay_ms = 500}, "retried", 1);
  for (const char* step : {"go-live", "failed", "until", "nap", "retried"}) {
    INFO(step);
    CHECK_NOTHROW(steered(h, say(Kind::mark_done, step), true));
    CHECK_NOTHROW(steered(h, say(Kind::skip, step), true));
  }
  CHECK_NOTHROW(steered(h, say(Kind::mark_done, "done"), true));
  CHECK_THROWS_WITH(steered(h, say(Kind::skip, "done"), true),
                    "\"done\" has already succeeded. Nothing was changed");
}

// --- the run -----------------------------------------------------------------------------------

TEST_CASE("A cancel is recorded once, asking again says whose it was", "[steering]") {
  History h;
  h.session().start("a");
  carry_out(h, steered(h, say(Kind::cancel, ""), true));
  REQUIRE(h.state.cancel);
  CHECK(h.state.cancel->reason == "because");
  const SteeringResult again = steered(h, say(Kind::cancel, "", "bob@ops-2"), true);
  CHECK(again.events.empty());
  CHECK_THAT(sentence_text(again.sentence), ContainsSubstring("alice@ops-1"));
}

TEST_CASE("Nothing can be said to a run that has ended", "[steering]") {
  History h = at_gate();
  h.add(event::RunFinished{.state = RunPhase::cancelled});
  for (const Kind kind : {Kind::approve, Kind::mark_done, Kind::skip, Kind::cancel}) {
    CHECK_THAT(refused(Code::run_finished, h, say(kind, "go-live")).message,
               ContainsSubstring("cancelled"));
  }
}

}  // namespace
}  // namespace runbook
