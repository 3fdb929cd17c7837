#include "engine/step/questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/step/dry_run.h"
#include "engine/step/fingerprint.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/steps.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

std::string waiting_for(Kind kind, const std::vector<std::string>& by) {
  const std::string_view what = kind == Kind::gate  ? "an approval"
                                : kind == Kind::ask ? "an answer"
                                                    : "a manual action";
  return by.empty() ? std::string(what) : fmt::format("{} by {}", what, fmt::join(by, ", "));
}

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

/// Forgets the end of a step whose answer was given to another question, if nothing has begun
/// since. Also an end that was said by hand before the question was asked, if it is for certain
/// people: nobody could know that yet.
void forget_old_end(Session& session, const Scope& outer, const std::string& path,
                    const event::GateOpened& asked) {
  const RunState& state = session.state();
  const StepState* step = state.find_step(path);
  const bool is_requested = outer.mode == Mode::act && !outer.attempt->names.contains(step, path);
  if (session.settings.replay_only || !is_requested || step == nullptr) {
    return;
  }
  const auto known = state.questions.find(path);
  const bool was_asked = known != state.questions.end();
  const bool has_changed = was_asked && step->state == State::ok && !step->marked &&
                           known->second.asked.digest != asked.digest &&
                           !has_begun_since(state, *step);
  const bool was_too_early = !was_asked && !asked.by.empty() && is_ended_by_hand(state, path);
  if (!has_changed && !was_too_early) {
    return;
  }
  std::string reason = has_changed ? "the question has changed since it was answered"
                                   : fmt::format(
                                         "the step was marked or skipped in advance, but its "
                                         "question can only be answered by {}",
                                         fmt::join(asked.by, ", "));
  session.journal.append(event::RunRewound{.kind = "question",
                                           .to = path,
                                           .reason = std::move(reason),
                                           .actor = {},
                                           .forgotten = {path}});
}

/// A question that differs from the recorded one only in the location of the project is the same.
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

/// Returns whether the record has this question, answered or still open. A denial counts once: the
/// step has failed for it.
bool is_asked(const Session& session, const std::string& path, const event::GateOpened& asked) {
  const auto known = session.state().questions.find(path);
  if (known == session.state().questions.end() || known->second.asked.digest != asked.digest) {
    return false;
  }
  const Question& question = known->second;
  return question.answer
             ? !(question.is_failed && question.answer->verdict == "denied")
             : question.asked.by == asked.by && question.is_open(session.loop.clock().now());
}

/// Asks at the terminal while the step waits. Never throws: what goes wrong is kept in `failure`,
/// and ends the wait.
Task<void> ask_beside(const Session& session, std::string path, CancelPtr node,
                      std::shared_ptr<std::exception_ptr> failure) {
  try {
    co_await session.ask(path, node);
  } catch (const std::exception&) {
    if (!node->requested()) {  // else it was answered elsewhere meanwhile
      *failure = std::current_exception();
      node->request(CancelReason::stop);
    }
  }
}

/// Waits until the question is answered or the step is ended by hand; at most until `expires`, and
/// not longer than `longest`, whatever becomes of the clock. 0: without a limit.
Task<void> wait_for_person(Session& session, std::string path, Timestamp expires,
                           std::chrono::milliseconds longest, CancelPtr cancel) {
  const CancelPtr node = cancel->child();
  const WaitingSteps::Wait wait(session.waiting, path, node);
  const WaitingSteps::PersonWait person(session.waiting);
  const auto failure = std::make_shared<std::exception_ptr>();
  if (session.ask) {
    session.loop.spawn(ask_beside(session, path, node, failure));
  }
  try {
    if (expires == 0) {
      Latch never(session.loop);
      co_await never.wait(node);
    } else {
      const Timestamp left =
          std::clamp<Timestamp>(expires - session.loop.clock().now(), 0, longest.count());
      co_await session.loop.sleep(std::chrono::milliseconds(left), node);
    }
  } catch (const Cancelled&) {
    if (cancel->requested()) {
      throw;
    }
  }
  node->request(CancelReason::timeout);  // the prompt ends with the question
  if (*failure) {
    std::rethrow_exception(*failure);
  }
}

Json result_of(const std::string& path, const Question& question) {
  if (!question.answer) {
    refuse(Code::gate_expired, fmt::format("{}: no answer was given before {}", path,
                                           format_timestamp(question.asked.expires)));
  }
  const event::AnswerRecorded& answer = *question.answer;
  if (answer.verdict == "denied") {
    refuse(Code::gate_denied, fmt::format("{} was denied by {}{}{}", path, answer.actor,
                                          answer.comment.empty() ? "" : ": ", answer.comment));
  }
  if (!question.asked.fields.is_null()) {
    return answer.answer.is_object() ? answer.answer : Json::object();
  }
  return Json{{"by", answer.actor},
              {"at", format_timestamp(question.answered_time)},
              {"comment", answer.comment}};
}

/// In a dry run no operator is asked. Fields can be answered on the command line.
Task<Json> plan_question(Session& session, const Scope& scope, Kind kind) {
  const Question& question = session.state().questions.find(scope.path)->second;
  if (!question.asked.fields.is_null()) {
    co_await session.ask(scope.path, scope.cancel);
  }
  const bool is_answered = question.answer.has_value();
  Json stand_in = session.dry_run->add_question(scope.path, kind, question.asked, is_answered);
  co_return is_answered ? result_of(scope.path, question) : stand_in;
}

bool asks_for_secret(const Json& fields) {
  return std::ranges::any_of(fields,
                             [](const Json& field) { return field.value("type", "") == "secret"; });
}

/// The body of the step.
Task<Json> ask_and_wait(Session& session, const Scope& scope, Kind kind, event::GateOpened asked,
                        std::chrono::milliseconds expires) {
  const std::string path = scope.path;
  const std::uint32_t number = scope.attempt->number;
  const RunState& state = session.state();
  const SharedStore* shared = session.journal.shared_store();
  if (shared != nullptr && asks_for_secret(asked.fields)) {
    require_state_key(shared, "a secret answer");
  }
  if (!is_asked(session, path, asked)) {
    asked.expires = expires.count() == 0 ? 0 : session.loop.clock().now() + expires.count();
    session.journal.append(asked, path, number);
  }
  const Question& question = state.questions.find(path)->second;
  if (!question.answer) {
    const Timestamp until = question.asked.expires;
    session.journal.append(event::StepWaiting{.why = waiting_for(kind, asked.by), .until = until},
                           path, number);
    if (session.dry_run != nullptr) {
      co_return co_await plan_question(session, scope, kind);
    }
    co_await wait_for_person(session, path, until, expires, scope.cancel);
    if (is_ended_by_hand(state, path)) {
      co_return nullptr;  // the attempt ends as was recorded
    }
  }
  co_return result_of(path, state.questions.find(path)->second);
}

}  // namespace

Task<RawJson> ask_question(Session& session, Scope& outer, StepSpec spec, QuestionSpec question) {
  Json content = recordable(
      session.vault,
      Json{{"text", question.text}, {"shown", question.shown}, {"fields", question.fields}});
  event::GateOpened asked;
  asked.digest = fingerprint(content);
  asked.text = session.vault.conceal(question.text);
  asked.shown = std::move(content["shown"]);
  asked.fields = std::move(content["fields"]);
  asked.by = std::move(question.by);
  const std::string path = join_path(outer.path, spec.segment);
  keep_digest_if_only_moved(session, path, asked);
  forget_old_end(session, outer, path, asked);
  const std::chrono::milliseconds expires = question.expires.value_or(std::chrono::milliseconds(0));
  Body body = [&session, kind = spec.kind, asked = std::move(asked), expires](Scope& scope) {
    return ask_and_wait(session, scope, kind, asked, expires);
  };
  co_return co_await run_step(session, outer, std::move(spec), std::move(body));
}

}  // namespace runbook
