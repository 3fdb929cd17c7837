// From an instruction to events. What is refused here is refused the same whether a driver or a
// command asks.

#include "engine/operator/steering.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/given_up.h"
#include "engine/journal/open_call.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/rewind.h"
#include "engine/operator/permitted_actors.h"
#include "engine/operator/replaced_results.h"
#include "engine/operator/settled_call.h"
#include "engine/operator/stale_instruction.h"
#include "engine/operator/typed_answer.h"
#include "engine/operator/typed_secrets.h"
#include "engine/operator/unstarted_step.h"
#include "engine/session/location/moved_project.h"
#include "engine/step/examination.h"

namespace runbook {
namespace {

class Steering {
 public:
  Steering(const RunState& state, const Instruction& instruction, Timestamp now, bool driven,
           SecretVault& vault)
      : state_(state), said_(instruction), now_(now), driven_(driven), vault_(vault) {}

  SteeringResult run() {
    recognise_secrets(vault_, state_, {said_.reason, said_.answers, said_.result});
    require_permitted(
        state_, said_.run,
        said_.kind == Instruction::Kind::cancel ? RunCommand::cancel : RunCommand::decide);
    reject_stale(state_, said_, driven_);
    switch (said_.kind) {
      case Instruction::Kind::approve:
      case Instruction::Kind::deny:
      case Instruction::Kind::answer:
        answer();
        break;
      case Instruction::Kind::mark_done:
      case Instruction::Kind::mark_failed:
        mark();
        break;
      case Instruction::Kind::skip:
        skip();
        break;
      case Instruction::Kind::cancel:
        cancel();
        break;
      case Instruction::Kind::call_done:
      case Instruction::Kind::not_done:
        mark_call();
        break;
    }
    return std::move(steered_);
  }

 private:
  // --- questions -------------------------------------------------------------------------------

  void answer() {
    const Question& question = open_question();
    check_actor(said_, said_.step, question.asked.by);
    check_self_approval(state_, said_, said_.step, question);
    event::AnswerRecorded recorded;
    recorded.actor = said_.actor;
    if (!said_.roles.empty()) {
      recorded.role = valid_text(said_.roles.front());
    }
    if (said_.kind == Instruction::Kind::answer) {
      const TypedAnswer typed = read_answer(question, said_.answers, said_.step, path_root(state_));
      keep(typed.secrets);
      recorded.answer = recordable_typed(vault_, typed.values);
    }
    recorded.comment = reason();
    recorded.verdict = verdict_of(said_.kind);
    steered_.sentence = fmt::format("{} {}.",
                                    said_.kind == Instruction::Kind::approve ? "Approved"
                                    : said_.kind == Instruction::Kind::deny  ? "Denied"
                                                                             : "Answered",
                                    said_.step);
    add(std::move(recorded));
  }

  static std::string verdict_of(Instruction::Kind kind) {
    return kind == Instruction::Kind::approve ? "approved"
           : kind == Instruction::Kind::deny  ? "denied"
                                              : "answered";
  }

  const Question& open_question() const {
    const StepState& step = known_step();
    const auto found = state_.questions.find(said_.step);
    if (found == state_.questions.end() ||
        (!found->second.answer && (step.marked || has_result(step.state)))) {
      throw Error(Code::nothing_asked,
                  fmt::format("{} is not waiting for an answer: its state is {}{}", said_.step,
                              state_name(step.state), other_questions()));
    }
    const Question& question = found->second;
    check_form(question);
    if (question.answer) {
      throw advised_error(
          Code::answered_already,
          fmt::format("{} was already {} by {} at {}", said_.step, question.answer->verdict,
                      question.answer->actor, format_timestamp(question.answered_time)),
          question.answer->verdict == "denied"
              ? format_advice("to reopen the question, run: {}", CommandLine{"resume", said_.run})
              : Decision{});
    }
    if (!question.is_open(now_)) {
      throw advised_error(
          Code::gate_expired,
          fmt::format("the question in {} expired at {}", said_.step,
                      format_timestamp(question.asked.expires)),
          format_advice("to reopen the question, run: {}", CommandLine{"resume", said_.run}));
    }
    return question;
  }

  std::string other_questions() const {
    std::vector<std::string_view> open;
    for (const auto& [step, question] : state_.questions) {
      if (question.is_open(now_) && step != said_.step) {
        open.push_back(step);
      }
    }
    return open.empty() ? "" : fmt::format("; waiting for an answer: {}", fmt::join(open, ", "));
  }

  /// A deny ends any question; the rest fits what was asked for.
  void check_form(const Question& question) const {
    const bool has_fields = !question.asked.fields.is_null();
    if (said_.kind == Instruction::Kind::approve && has_fields) {
      CommandLine answer{.command = "answer", .run = said_.run, .step = said_.step};
      for (const Parameter& field : question_fields(question)) {
        answer.words.push_back(field.name + "=...");
      }
      throw advised_error(Code::nothing_asked,
                          fmt::format("{} expects values, not an approval", said_.step),
                          format_advice("{}", answer));
    }
    if (said_.kind == Instruction::Kind::answer && !has_fields) {
      throw advised_error(
          Code::nothing_asked,
          fmt::format("{} expects an approval or a denial, not values", said_.step),
          format_advice("{}, or {}",
                        CommandLine{.command = "approve", .run = said_.run, .step = said_.step},
                        CommandLine{.command = "deny", .run = said_.run, .step = said_.step}));
    }
  }

  // --- ends by hand ----------------------------------------------------------------------------

  void mark() {
    reject_mark_of_unstarted(state_, said_.step);
    const StepState& step = known_step();
    reject_started_group(state_, said_.run, step);
    refuse_stranger();
    refuse_acting(step);
    const bool done = said_.kind == Instruction::Kind::mark_done;
    if (!done) {
      reject_succeeded_step(state_, said_.run, step);
    }
    const bool keeps_result =
        done && !said_.has_result && said_.result.is_null() && has_own_result(step);
    const Json value = keeps_result ? step.value.parse() : result();
    const Error failure(Code::step_marked_failed, reason());
    event::StepMarked marked;
    marked.state = done ? State::ok : State::failed;
    marked.value = valid_json(done ? value : failure.to_json());  // the reason may be any bytes
    marked.reason = reason();
    marked.actor = said_.actor;
    add(std::move(marked));
    steered_.sentence =
        format_sentence("Marked {} as {}.{}{}", said_.step, done ? "done" : "failed",
                        result_note(state_, step, done ? &value : nullptr, driven_),
                        done ? left_out_by_hand(state_, said_.run, step) : "");
    settle_calls("mark", done ? Json() : failure.to_json());
  }

  void mark_call() {
    const StepState& step = known_step();
    refuse_stranger();
    refuse_acting(step);
    const bool done = said_.kind == Instruction::Kind::call_done;
    SettledCall settled =
        settle_call(state_, said_.run, step, {done, result(), reason(), said_.actor});
    for (const Payload& event : settled.events) {
      for (const std::string& path : settled.nested) {
        add(event, path);
      }
      add(event);
    }
    steered_.sentence = std::move(settled.sentence);
  }

  void skip() {
    const StepState* step = state_.find_step(said_.step);
    if (step == nullptr) {
      check_unstarted_name(state_, said_.run, said_.step);
    } else {
      reject_started_group(state_, said_.run, *step);
      refuse_stranger();
      refuse_acting(*step);
      reject_succeeded_step(state_, said_.run, *step);
    }
    const Json value = result();
    add(event::StepSkipped{.reason = reason(), .actor = said_.actor, .value = RawJson::of(value)});
    steered_.sentence = "Skipped " + said_.step;
    if (step == nullptr) {
      const std::string near = similar_started_step(state_, said_.step);
      steered_.sentence += ", which has not started: the run has no step with this name yet";
      steered_.sentence += near.empty() ? "." : near;
    } else {
      steered_.sentence += "." + result_note(state_, *step, nullptr, driven_) +
                           left_out_by_hand(state_, said_.run, *step);
    }
    settle_calls("skip", Error(Code::step_marked_failed, reason()).to_json());
  }

  /// Who may not answer a question may not end it in another way either, nor what is around it
  /// before it was passed.
  void refuse_stranger() const {
    for (const auto& [path, question] : state_.questions) {
      if (path == said_.step || (is_under(path, said_.step) && !is_passed(path, question))) {
        check_actor(said_, path, question.asked.by);
        check_self_approval(state_, said_, path, question);
      }
    }
    for (const auto& [path, question] : state_.forgotten_questions) {
      if (is_under(path, said_.step)) {
        check_self_approval(state_, said_, path, question);
      }
    }
  }

  /// Whether somebody whom it is for has let the run go on.
  bool is_passed(std::string_view path, const Question& question) const {
    if (question.answer) {
      return question.answer->verdict != "denied";
    }
    const StepState* step = state_.find_step(path);
    return step != nullptr &&
           (step->state == State::skipped || (step->state == State::ok && step->marked));
  }

  const Question* recorded_question() const {
    const auto found = state_.questions.find(said_.step);
    return found == state_.questions.end() ? nullptr : &found->second;
  }

  /// --result as it is recorded. Where it stands for an answer it has the fields of one, and what
  /// is secret in it is kept; a step that is skipped may have none.
  Json result() {
    const Json typed_result = typed_json(said_.result);
    const Question* question = recorded_question();
    const bool answers = said_.kind == Instruction::Kind::mark_done ||
                         (said_.kind == Instruction::Kind::skip && !said_.result.is_null());
    if (!answers || question == nullptr || question->asked.fields.is_null()) {
      return recordable_typed(vault_, typed_result);
    }
    const TypedAnswer typed = read_result(*question, typed_result, said_.step, path_root(state_));
    keep(typed.secrets);
    return recordable_typed(vault_, typed.values);
  }

  void refuse_acting(const StepState& step) const {
    if (driven_ && is_step_acting(state_, step)) {
      throw Error(Code::step_acting,
                  fmt::format("{} is currently executing ({} since {})", step.path,
                              state_name(step.state), format_timestamp(step.started_time)));
    }
  }

  /// A call whose intent names a resource stays open, because only its primitive can tell its
  /// outcome. So do the calls of nested steps, until close_calls_below_decisions() ends them.
  void settle_calls(std::string_view how, const Json& failure) {
    const std::vector<const CallState*> unmarked = unmarked_calls_under(state_, said_.step);
    for (const CallState* call : open_calls_under(state_, said_.step)) {
      if (!call->resource.empty()) {
        const bool is_awaited = failure.is_null() && !is_given_up(state_, *call, said_.step);
        steered_.sentence += std::ranges::count(unmarked, call) > 0
                                 ? open_call_notice(said_.run, said_.step, *call, is_awaited)
                                 : open_call_notice(said_.run, call->step, *call, true);
      } else if (call->step == said_.step) {
        add(ended_by_decision(*call, how, failure));
      }
    }
  }

  // --- the run ---------------------------------------------------------------------------------

  void cancel() {
    if (state_.cancel) {
      steered_.sentence =
          fmt::format("Run {} was already cancelled by {}.", said_.run, state_.cancel->actor);
      return;
    }
    Event event;
    event.payload = event::CancelRequested{.reason = reason(), .actor = said_.actor};
    steered_.events.push_back(std::move(event));
    steered_.sentence =
        fmt::format("Cancelling run {}: only its finally steps will run.", said_.run);
    for (const std::uint32_t index : state_.open_calls) {
      const CallState& call = state_.calls[index];
      if (!call.resource.empty()) {
        steered_.sentence +=
            fmt::format("\nThis call may still take effect: {}.", open_call_text(call));
      }
    }
  }

  // --- shared ----------------------------------------------------------------------------------

  /// As it is recorded. REQUIRES: what is secret in an answer beside it is kept.
  std::string reason() const { return vault_.conceal(said_.reason); }

  void keep(const std::vector<SecretPart>& secrets) {
    for (const auto& [name, value] : secrets) {
      refuse_short_secret(name, value);
      steered_.secrets[vault_.add_made(name, value)] = value;
    }
  }

  const StepState& known_step() const {
    const StepState* step = state_.find_step(said_.step);
    if (step == nullptr) {
      refuse_step(state_, said_.step);
    }
    return *step;
  }

  void add(Payload payload) { add(std::move(payload), said_.step); }

  void add(Payload payload, const std::string& path) {
    const StepState* step = state_.find_step(path);
    Event event;
    event.step = path;
    event.attempt = step == nullptr ? 0 : step->attempts;
    event.payload = std::move(payload);
    steered_.events.push_back(std::move(event));
  }

  const RunState& state_;
  const Instruction& said_;
  const Timestamp now_;
  const bool driven_;
  SecretVault& vault_;
  SteeringResult steered_;
};

}  // namespace

bool is_step_acting(const RunState& state, const StepState& step) {
  return !std::ranges::all_of(open_calls_under(state, step.path), &CallState::forgotten) ||
         (step.state == State::running && !only_waits(step.kind));
}

SteeringResult steer(const RunState& state, const Instruction& instruction, Timestamp now,
                     bool driven, SecretVault& vault) {
  return Steering(state, instruction, now, driven, vault).run();
}

}  // namespace runbook
