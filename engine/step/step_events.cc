#include "engine/step/step_events.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/secrets/secret.h"
#include "engine/base/text/valid_text.h"
#include "engine/step/values/value_tracker.h"

namespace runbook {
namespace {

/// Adds the error that left the outcome unknown to the question, which otherwise has only the
/// probe's findings. The question's detail keeps that error for later sessions.
void add_earlier_error(const StepState& step, Error& question) {
  if (step.value.empty() || has_result(step.state) || question.code != Code::outcome_unknown ||
      question.detail.contains("error_response") ||
      !(question.detail.is_null() || question.detail.is_object())) {
    return;
  }
  const Error last = Error::from_json(step.value.parse());
  const std::string response =
      last.code == Code::jsonrpc_error ? last.message : string_field(last.detail, "error_response");
  if (!response.empty() && question.detail.empty()) {
    question.detail["error_response"] = response;
    question.message = fmt::format(
        "the outcome of {} is unknown, because the server's error does not show whether the call "
        "took effect: {}",
        step.path, response);
    return;
  }
  const bool is_failure = step.state == State::interrupted && last.code != Code::outcome_unknown &&
                          last.code != Code::cancelled;
  const std::string failure = is_failure ? last.message : string_field(last.detail, "failure");
  if (!failure.empty() && question.message.find(failure) == std::string::npos) {
    question.detail["failure"] = failure;
  }
}

void record_attempt_end(Session& session, const std::string& path, std::uint32_t number,
                        event::StepFinished end) {
  const StepState& step = *session.state().find_step(path);
  if (has_result(end.state)) {
    ValueTracker::of(session).end_step(step);
  }
  session.inputs.end_attempt(step, end.state);
  session.journal.append(std::move(end), path, number);
  session.logs.close(step.index + 1);
}

}  // namespace

std::uint32_t record_begin(Session& session, const std::string& path, const StepSpec& spec) {
  const StepState* before = session.state().find_step(path);
  const std::uint32_t number = (before == nullptr ? 0 : before->attempts) + 1;
  session.journal.append(event::StepStarted{.kind = spec.kind,
                                            .body = spec.body_hash,
                                            .site = spec.site,
                                            .inputs = {},
                                            .has_undo = static_cast<bool>(spec.options.undo),
                                            .items = spec.items},
                         path, number);
  return number;
}

RawJson record_result(Session& session, const std::string& path, std::uint32_t number,
                      Json result) {
  RawJson value = RawJson(dump_json(recordable(session.vault, std::move(result))));
  if (value.text().size() > event::kLargestResult) {
    Error error(Code::result_too_large,
                fmt::format("the result of {} is {} bytes", path, value.text().size()));
    error.path = path;
    error.effect = EffectDone::none;
    record_error(session, path, number, State::failed, error);
    throw error;
  }
  record_attempt_end(session, path, number, {.state = State::ok, .value = value});
  return value;
}

void record_error(Session& session, const std::string& path, std::uint32_t number, State state,
                  const Error& error) {
  const Json value = recordable(session.vault, error.to_json());
  record_attempt_end(session, path, number, {.state = state, .value = valid_json(value)});
}

void record_rename(Session& session, const std::string& path, const std::string& from) {
  const StepState* old = session.state().find_step(from);  // null for a group or a fan-out
  event::StepMarked marked{.state = old == nullptr ? State::ok : old->state,
                           .value = old == nullptr ? RawJson() : old->value,
                           .reason = "renamed",
                           .actor = {},
                           .renamed_from = from};
  // One at least, by which the fold tells it from a rename of version 0.1.0.
  const std::uint32_t attempt = old == nullptr ? 1 : std::max(old->attempts, std::uint32_t{1});
  session.journal.append(std::move(marked), path, attempt);
  session.view.requested.insert(session.state().find_step(from), from);
  if (session.on_renamed) {
    session.on_renamed(from, path);
  }
}

void stop_at(const std::string& path, Error error) {
  error.path = path;
  const bool is_unknown = error.code == Code::outcome_unknown;
  throw SessionStop(is_unknown ? RunPhase::unknown : RunPhase::interrupted, std::move(error));
}

void stop_unknown(Session& session, const std::string& path, std::uint32_t number, Error error) {
  error.path = path;
  add_earlier_error(*session.state().find_step(path), error);
  if (session.state().find_step(path)->state != State::unknown) {
    record_error(session, path, number, State::unknown, error);
  }
  throw SessionStop(RunPhase::unknown, std::move(error));
}

}  // namespace runbook
