#include "engine/step/open_call_decisions.h"

#include <fmt/core.h>

#include <set>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/journal/decided_calls.h"
#include "engine/journal/given_up.h"
#include "engine/journal/open_call.h"
#include "engine/journal/records/payment_findings.h"
#include "engine/journal/rewind.h"
#include "engine/journal/signed_nonce.h"

namespace runbook {
namespace {

using records::kPaymentFinding;

void record_payment_finding(Session& session, const CallState& call, const std::string& text,
                            bool was_mined) {
  const std::string key = std::to_string(call.begun);
  if (!kPaymentFinding.exists(session.state(), call.step, key)) {
    session.warn("payment_against_decision", ForeignText{text}, call.step);
    session.journal.append(kPaymentFinding.event({.text = session.vault.conceal(text),
                                                  .was_mined = was_mined,
                                                  .is_accepted = is_ending(call.step)},
                                                 key),
                           call.step);
  }
}

}  // namespace

bool is_below_decision(const RunState& state, const CallState& call) {
  return call.resource.empty() && decided_ancestor(state, call.step) != nullptr;
}

void close_calls_below_decisions(Session& session) {
  const RunState& state = session.state();
  for (const CallState* call : open_calls_under(state, "")) {
    if (!is_below_decision(state, *call)) {
      continue;
    }
    const StepState& decided = *decided_ancestor(state, call->step);
    Json failure;
    if (decided.state != State::ok) {
      failure = Error(Code::step_marked_failed,
                      fmt::format("{} was {}", decided.path, decision_text(decided)))
                    .to_json();
    }
    session.journal.append(
        ended_by_decision(*call, decided.state == State::skipped ? "skip" : "mark",
                          std::move(failure)),
        call->step, call->attempt);
  }
}

void record_if_against_decision(Session& session, const CallState& call, bool was_mined) {
  const RunState& state = session.state();
  const StepState* decided = deciding_step(state, call);
  if (decided == nullptr || !is_payment(call) || was_mined == (decided->state == State::ok)) {
    return;
  }
  // A discarded payment may have a successor, and a rewind and a cancel report their own work.
  if (was_mined || (!call.forgotten && !state.cancel)) {
    record_payment_finding(
        session, call,
        fmt::format("the step is {}, but its transaction was {}: {}", decision_text(*decided),
                    was_mined ? "mined" : "not mined", call_description(call)),
        was_mined);
  }
}

void record_unpaid_mark(Session& session, const CallState& call, const std::string& reason) {
  record_payment_finding(session, call,
                         "runbook has paid nothing for a call that was marked as done: " + reason,
                         false);
}

void record_if_unpaid(Session& session, const CallState& call, const Outcome& outcome) {
  if (!outcome.error.is_null() &&
      Error::from_json(outcome.error).code == Code::payment_against_decision) {
    record_unpaid_mark(session, call, outcome.text);
  }
}

void accept_payment_findings(Session& session) {
  std::set<std::string> used;
  for (const std::string& name : session.settings.reuse) {
    for (auto& [step, key, finding] : kPaymentFinding.all(session.state())) {
      if (!finding.is_accepted && is_under(step, name)) {
        finding.is_accepted = true;
        session.journal.append(kPaymentFinding.event(finding, key), step);
        used.insert(name);
      }
    }
  }
  std::erase_if(session.settings.reuse,
                [&used](const std::string& name) { return used.contains(name); });
}

void check_payment_findings(const Session& session) {
  const RunState& state = session.state();
  if (session.settings.replay_only || state.cancel) {
    return;
  }
  Error error(Code::payment_against_decision, "");
  for (const auto& [step, key, finding] : kPaymentFinding.all(state)) {
    if (finding.is_accepted) {
      continue;
    }
    error.message += fmt::format("{}{}: {}", error.message.empty() ? "" : "\n", step, finding.text);
    error.detail["steps"].push_back(step);
    if (!finding.was_mined) {  // a rerun keeps a mark unless it names its step
      const StepState* own = state.find_step(step);
      const StepState* marked = own != nullptr && own->marked ? own : decided_ancestor(state, step);
      error.detail["unpaid"].push_back(marked == nullptr ? step : marked->path);
    }
  }
  if (!error.message.empty()) {
    throw SessionStop(RunPhase::failed, error);
  }
}

}  // namespace runbook
