#include "engine/step/answer_validity.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/failures.h"
#include "engine/journal/waits/earlier_decisions.h"
#include "engine/journal/waits/self_approval.h"
#include "engine/step/recorded_ends.h"

namespace runbook {
namespace {

/// Returns whether anything began after the step had ended. What lies around it does not count.
bool has_begun_since(const RunState& state, const StepState& step) {
  return std::ranges::any_of(state.steps,
                             [&](const StepState& other) {
                               return other.started > step.finished &&
                                      !is_under(step.path, other.path);
                             }) ||
         std::ranges::any_of(state.calls,
                             [&](const CallState& call) { return call.begun > step.finished; });
}

void reopen_question(Session& session, const std::string& path, std::string reason) {
  session.journal.append(event::RunRewound{.kind = "question",
                                           .to = path,
                                           .reason = std::move(reason),
                                           .actor = {},
                                           .forgotten = {path}});
}

void review_changed_question(Session& session, const StepState& step, const Question& question,
                             const event::GateOpened& asked) {
  const RunState& state = session.state();
  // A value may have become a secret after it was shown, so both questions are masked alike.
  const auto shown_here = [&session](const event::GateOpened& opened) {
    return session.locations.present_form(
        recordable(session.vault, Json::array({opened.text, opened.shown})));
  };
  const bool shows_other_values = shown_here(question.asked) != shown_here(asked);
  const bool is_unused = step.state == State::ok && !step.marked && !has_begun_since(state, step);
  // Cleanup must not stop for a second answer, and reopening a closed group would start its steps.
  const bool may_reopen = !is_ending(step.path) && !is_closed(state, step.path);
  const bool is_stale = question.follows_edits || question.inputs_changed > step.started;
  if (is_unused || (shows_other_values && may_reopen && is_stale)) {
    reopen_question(session, step.path, "the question has changed since it was answered");
  } else if (shows_other_values && !question.decisions.empty()) {
    const QuestionDecision& decision = question.decisions.back();
    session.notice(fmt::format("{} has changed since it was {}, but does not ask again: {}",
                               step.path, decision.verdict,
                               fmt::join(changes_since_decision(decision, asked), "; ")));
  }
}

}  // namespace

void keep_digest_if_only_moved(const Session& session, const std::string& path,
                               event::GateOpened& asked) {
  const auto known = session.state().questions.find(path);
  if (!session.locations.has_moved() || known == session.state().questions.end()) {
    return;
  }
  const auto content_here = [&session](const event::GateOpened& question) {
    return session.locations.present_form(
        Json::array({question.text, question.shown, question.fields}));
  };
  if (content_here(known->second.asked) == content_here(asked)) {
    asked.digest = known->second.asked.digest;
  }
}

bool is_restricted(const event::GateOpened& asked) {
  return !asked.by.empty() || asked.excludes_starter();
}

void forget_invalid_end(Session& session, const std::string& path, const event::GateOpened& asked) {
  const RunState& state = session.state();
  const StepState* step = state.find_step(path);
  if (step == nullptr) {
    return;
  }
  if (const auto known = state.questions.find(path); known != state.questions.end()) {
    if (has_result(step->state) && known->second.asked.digest != asked.digest) {
      review_changed_question(session, *step, known->second, asked);
    }
  } else if (is_restricted(asked) && is_ended_by_hand(state, path)) {
    reopen_question(session, path,
                    "the step was marked or skipped in advance, but its question can only be "
                    "answered by " +
                        permitted_people(state, asked));
  }
}

}  // namespace runbook
