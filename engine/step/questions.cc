#include "engine/step/questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/waits/expired_questions.h"
#include "engine/journal/waits/question_history.h"
#include "engine/journal/waits/self_approval.h"
#include "engine/step/answer_validity.h"
#include "engine/step/dry_run.h"
#include "engine/step/fingerprint.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/replay/finished_work.h"
#include "engine/step/step_events.h"
#include "engine/step/steps.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

std::string waiting_for(Kind kind, const std::string& by) {
  const std::string_view what = kind == Kind::gate  ? "an approval"
                                : kind == Kind::ask ? "an answer"
                                                    : "a manual action";
  return by.empty() ? std::string(what) : fmt::format("{} by {}", what, by);
}

/// Returns whether the record has this question, answered or still open. A denial or a recorded
/// expiry fails the step once, and the question is then asked again.
bool is_asked(const Session& session, const std::string& path, const event::GateOpened& asked,
              bool has_expired) {
  const auto known = session.state().questions.find(path);
  if (known == session.state().questions.end() || known->second.asked.digest != asked.digest) {
    return false;
  }
  const Question& question = known->second;
  if (!question.answer) {
    return question.asked.by == asked.by && question.asked.self_approval == asked.self_approval &&
           (has_expired || question.is_open(session.loop.clock().now()));
  }
  // An older program records an approval without checking self_approval.
  return question.answer->verdict == "denied"
             ? !question.is_failed
             : !is_self_approval(session.state(), asked, question.answer->actor);
}

/// Adds the files that have changed since a waiting gate was shown to its text. Returns false if
/// there are none, or if --reuse accepts them.
bool list_changed_files(Session& session, const std::string& path, event::GateOpened& asked) {
  constexpr std::size_t kListedFiles = 10;
  const RunState& state = session.state();
  const StepState& step = *state.find_step(path);
  const std::optional<event::AnswerRecorded>& answer = state.questions.at(path).answer;
  if (!is_shown_gate(state, step) || (answer && answer->verdict == "denied")) {
    return false;
  }
  std::vector<std::string> files = changed_files_of_gate(state, step);
  if (!files.empty() && reuse_flag_for(session.settings, path) != nullptr) {
    session.journal.append(records::kChangesAccepted.event(state.last), path);
    return false;
  }
  if (const std::size_t count = files.size(); count > kListedFiles) {
    files.resize(kListedFiles);
    files.push_back(fmt::format("and {} more", count - kListedFiles));
  }
  if (!files.empty()) {
    asked.text +=
        fmt::format("{}Changed since this gate last asked: {}", asked.text.empty() ? "" : "\n\n",
                    plain_text(fmt::format("{}", fmt::join(files, ", "))));
  }
  return !files.empty();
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

/// Applies renamed_from before run_step() would, so that the recorded question can be compared.
void adopt_renamed_question(Session& session, const std::string& path, const StepSpec& spec) {
  const Action action = next_action(session.state(), session.view, spec.request(path));
  if (const auto* renamed = std::get_if<Adopt>(&action)) {
    record_rename(session, path, std::string(renamed->from->path));
  }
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
  bool has_expired = is_expiry_recorded(state, path, number);
  bool is_open = is_asked(session, path, asked, has_expired);
  if (is_open && !has_expired && list_changed_files(session, path, asked)) {
    session.reasked_gates.insert(path);
    is_open = false;
  }
  if (!is_open) {
    has_expired = false;
    asked.expires = expires.count() == 0 ? 0 : session.loop.clock().now() + expires.count();
    session.journal.append(asked, path, number);
  }
  const Question& question = state.questions.find(path)->second;
  if (!question.answer && !has_expired) {
    const Timestamp until = question.asked.expires;
    session.journal.append(
        event::StepWaiting{.why = waiting_for(kind, permitted_people(state, asked)),
                           .until = until},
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
  asked.text = session.journal.protect(session.vault.conceal(question.text)).get<std::string>();
  asked.shown = session.journal.protect(std::move(content["shown"]));
  asked.fields = std::move(content["fields"]);
  asked.by = std::move(question.by);
  const std::string path = join_path(outer.path, spec.segment);
  const RunState& state = session.state();
  const bool may_ask = !session.settings.replay_only && outer.mode == Mode::act &&
                       !outer.attempt->names.contains(state.find_step(path), path);
  if (may_ask) {
    adopt_renamed_question(session, path, spec);
  }
  // An edit cannot lift the restriction. A mocked run has one user, who answers for everyone.
  const Question* earlier = latest_question(state, path);
  if ((!question.self_approval && state.created.mocked.is_null()) ||
      (earlier != nullptr && earlier->asked.excludes_starter())) {
    asked.self_approval = false;
  }
  spec.is_restricted = is_restricted(asked);
  keep_digest_if_only_moved(session, path, asked);
  if (may_ask) {
    forget_invalid_end(session, path, asked);
  }
  const std::chrono::milliseconds expires = question.expires.value_or(std::chrono::milliseconds(0));
  Body body = [&session, kind = spec.kind, asked = std::move(asked), expires](Scope& scope) {
    return ask_and_wait(session, scope, kind, asked, expires);
  };
  co_return co_await run_step(session, outer, std::move(spec), std::move(body));
}

}  // namespace runbook
