// What a person says of the call in which a step was cut off, and which calls are given up.

#include "engine/journal/given_up.h"
#include "engine/journal/next_action.h"
#include "tests/engine/journal/history.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

event::CallMarked word(Sequence call, bool done) {
  return {.call = call,
          .done = done,
          .result = done ? RawJson("7") : RawJson(),
          .reason = "seen",
          .actor = "ada@desk"};
}

/// "pay" took the money and was cut off while it gave it; `given` is that call.
History cut_off(Sequence& given, const std::string& resource = {}) {
  History h;
  h.session().start("pay");
  h.end_call(h.call("pay", "process.run", "take"));
  given = h.add(event::CallBegun{.primitive = "process.run",
                                 .fingerprint = "give",
                                 .resource = resource,
                                 .arguments = {{"argv", {"give"}}}},
                "pay", 1);
  h.crash().end("pay", State::unknown, History::error_of("pay"));
  return h;
}

CallAction call_again(const History& h, const std::string& fingerprint) {
  return next_call_action(
      h.state, {.step = "pay", .primitive = "process.run", .fingerprint = fingerprint}, {});
}

TEST_CASE("A call that is marked done returns what was said, and the step goes on behind it") {
  Sequence given = 0;
  History h = cut_off(given);
  h.add(word(given, true), "pay", 1);
  CHECK(h.step("pay").state == State::interrupted);
  CHECK(h.state.open_calls.empty());
  const Action action = next_action(h.state, {}, {.path = "pay"});
  CHECK(std::get<Execute>(action).attempt == 2);
  CHECK(std::get<Claim>(call_again(h, "take")).call->result.parse() == 1);
  CHECK(std::get<Claim>(call_again(h, "give")).call->result.parse() == 7);
}

TEST_CASE("A call that is marked not done acts again, the finished one before it does not") {
  Sequence given = 0;
  History h = cut_off(given);
  h.add(word(given, false), "pay", 1);
  CHECK(std::holds_alternative<Execute>(next_action(h.state, {}, {.path = "pay"})));
  CHECK(std::holds_alternative<Claim>(call_again(h, "take")));
  CHECK(std::holds_alternative<Act>(
      next_call_action(h.state, {.step = "pay", .primitive = "process.run", .fingerprint = "give"},
                       {h.state.calls.front().begun})));
}

TEST_CASE("What a person said of a call can be corrected, what it said itself cannot") {
  Sequence given = 0;
  History h = cut_off(given);
  h.add(word(given, false), "pay", 1);
  h.add(word(given, true), "pay", 1);
  CHECK(std::holds_alternative<Claim>(call_again(h, "give")));
  h.add(event::StepMarked{.state = State::ok, .value = RawJson("null")}, "pay", 1);
  h.add(word(given, false), "pay", 1);
  CHECK(h.step("pay").state == State::interrupted);
  const Sequence taken = h.state.calls.front().begun;
  expect_error(Code::journal_corrupt, [&] { h.add(word(taken, false), "pay", 1); });
  expect_error(Code::journal_corrupt, [&] { h.add(word(1, false), "pay", 1); });
}

TEST_CASE("A marked call that uses something up stays open until its primitive has looked") {
  Sequence given = 0;
  History h = cut_off(given, "eth/1/0xabc");
  h.add(word(given, true), "pay", 1);
  CHECK(h.state.open_calls.size() == 1);
  CHECK(h.state.calls.back().said_done == true);
  CHECK(std::holds_alternative<Examine>(next_action(h.state, {}, {.path = "pay"})));
}

TEST_CASE("What the primitive has seen is no person's word any more") {
  Sequence given = 0;
  History h = cut_off(given, "eth/1/0xabc");
  h.add(word(given, false), "pay", 1);
  h.end_call(given, "mined");
  CHECK_FALSE(h.state.calls.back().said_done);
  expect_error(Code::journal_corrupt, [&] { h.add(word(given, false), "pay", 1); });
}

/// The calls that are given up when this happens now, by fingerprint.
std::vector<std::string> given_up(const History& h, Payload payload, const std::string& step = {}) {
  const Event event{.sequence = h.state.last + 1, .step = step, .payload = std::move(payload)};
  std::vector<std::string> prints;
  for (const CallState* call : calls_given_up(event, h.state)) {
    prints.push_back(call->fingerprint);
  }
  return prints;
}

TEST_CASE("A call is given up by whatever says that it is not done") {
  using Prints = std::vector<std::string>;
  Sequence given = 0;
  const History h = cut_off(given, "eth/1/0xabc");
  CHECK(given_up(h, word(given, false), "pay") == Prints{"give"});
  CHECK(given_up(h, event::StepMarked{.state = State::failed}, "pay") == Prints{"give"});
  CHECK(given_up(h, event::StepSkipped{}, "pay") == Prints{"give"});
  CHECK(given_up(h, event::CancelRequested{}) == Prints{"give"});
  CHECK(given_up(h, event::RunRewound{.to = "pay", .forgotten = {"pay"}}) ==
        Prints{"take", "give"});
  CHECK(given_up(h, word(given, true), "pay").empty());
  CHECK(given_up(h, event::StepMarked{.state = State::ok}, "pay").empty());
  CHECK(given_up(h, event::RunRewound{.to = "pay/in", .forgotten = {"pay", "pay/in"}}).empty());
}

}  // namespace
}  // namespace runbook
