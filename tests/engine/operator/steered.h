#pragma once
// Says an operator's word to a short history, and returns what it does to the run.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/secrets/secret.h"
#include "engine/journal/events/event_line.h"
#include "engine/operator/steering.h"
#include "tests/engine/journal/history.h"
#include "tests/support/expect_error.h"

namespace runbook {

inline constexpr Timestamp kNow = 50'000;

inline Instruction say(Instruction::Kind kind, const std::string& step,
                       const std::string& actor = "alice@ops-1") {
  Instruction said;
  said.kind = kind;
  said.run = "7f3a-lucky-heron";
  said.step = step;
  said.actor = actor;
  said.reason = "because";
  return said;
}

/// The secrets of the run that are known where it is steered.
using Known = std::map<std::string, std::string>;

inline SteeringResult steered(const History& h, const Instruction& said, bool driven = false,
                              const Known& known = {}) {
  Redactor redactor;
  SecretVault vault(said.run, redactor);
  for (const auto& [name, value] : known) {
    vault.add(name, value);
  }
  return steer(h.state, said, kNow, driven, vault);
}

/// All that the events hold.
inline std::string recorded_text(const SteeringResult& done) {
  std::string text;
  for (const Event& event : done.events) {
    text += to_json_line(event, "7f3a-lucky-heron").dump() + "\n";
  }
  return text;
}

inline Error refused(Code code, const History& h, const Instruction& said, bool driven = false) {
  return expect_error(code, [&] { steered(h, said, driven); });
}

/// Appends what was steered, as a driver or a command does.
inline void carry_out(History& h, const SteeringResult& done) {
  for (const Event& event : done.events) {
    h.add(event.payload, event.step, event.attempt);
  }
}

inline void ask(History& h, const std::string& step, runbook::Kind kind,
                const event::GateOpened& asked) {
  h.start(step, kind);
  h.add(asked, step, h.attempts(step));
  h.add(event::StepWaiting{.why = "a person", .until = asked.expires}, step, h.attempts(step));
}

inline History at_gate(std::vector<std::string> by = {}, Timestamp expires = 0) {
  History h;
  h.session();
  event::GateOpened asked;
  asked.digest = "8e1f";
  asked.by = std::move(by);
  asked.expires = expires;
  ask(h, "go-live", runbook::Kind::gate, asked);
  return h;
}

inline History at_question(Json fields) {
  History h;
  h.add(event::RunCreated{.recipe = "r.lua", .name = "r", .root = "/srv/project"});
  h.session();
  event::GateOpened asked;
  asked.digest = "8e1f";
  asked.fields = std::move(fields);
  ask(h, "where", runbook::Kind::ask, asked);
  return h;
}

inline Instruction answer(Json answers) {
  Instruction said = say(Instruction::Kind::answer, "where");
  said.answers = std::move(answers);
  return said;
}

template <typename E>
const E& payload(const SteeringResult& done, std::size_t index = 0) {
  REQUIRE(done.events.size() > index);
  return std::get<E>(done.events[index].payload);
}

}  // namespace runbook
