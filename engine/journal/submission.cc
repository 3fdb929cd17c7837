#include "engine/journal/submission.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>

#include "engine/base/error.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/stops/open_conflicts.h"

namespace runbook {
namespace {

constexpr int kExitAfterSigterm = 143;

[[noreturn]] void reject_submission_record(const Event& event) {
  throw Error(Code::journal_corrupt,
              fmt::format("event {} does not follow from the run's submissions", event.sequence),
              {}, Json{{"sequence", event.sequence}});
}

void open_submission(RunState& state, const Event& event, const Json& record) {
  const std::uint32_t number = state.submission ? state.submission->number + 1 : 1;
  if (record.value("number", Json()) != number || !record.value("request", Json()).is_object()) {
    reject_submission_record(event);
  }
  Submission next{.number = number,
                  .cluster = string_field(record, "cluster"),
                  .job = string_field(record, "job"),
                  .place = string_field(record, "place"),
                  .actor = string_field(record, "actor"),
                  .request = record.at("request"),
                  .sequence = event.sequence,
                  .time = event.time};
  if (state.submission && record.value("continues", Json()) == true) {
    next.sessions = state.submission->sessions;
    next.reruns = std::move(state.submission->reruns);
  }
  state.submission = std::move(next);
  if (state.sessions == 0) {
    state.phase = RunPhase::interrupted;  // in effect once the submission has ended
  }
}

bool fold_submission_record(RunState& state, const Event& event,
                            const event::ValueRecorded& recorded) {
  const bool is_start = records::kSubmission.matches(recorded);
  const bool is_end = records::kSubmissionEnd.matches(recorded);
  if (!is_start && !is_end && !records::kCompletedInputs.matches(recorded)) {
    return false;
  }
  if (!recorded.value.is_object() || (!is_start && !state.submission)) {
    reject_submission_record(event);
  }
  if (is_start) {
    open_submission(state, event, recorded.value);
  } else if (is_end) {
    state.submission->is_open = false;
    state.submission->error = recorded.value;
  } else {
    state.created.parameters = recorded.value.value("parameters", Json::object());
    state.created.sources = recorded.value.value("sources", Json::object());
    state.created.secrets = recorded.value.value("secrets", Json::object());
  }
  return true;
}

/// An answer can arrive just after the session has decided to stop and wait for it.
bool has_unused_answer(const RunState& state) {
  return std::ranges::any_of(state.questions, [&state](const auto& entry) {
    const StepState* step = state.find_step(entry.first);
    return entry.second.answer && entry.second.answered > state.starts.back() && step != nullptr &&
           step->state == State::waiting;
  });
}

}  // namespace

bool outlasts_session(const RunState& state, const event::SessionEnded& ended) {
  if (!is_submitted(state) || !state.session_open || ended.state == RunPhase::ok ||
      ended.state == RunPhase::cancelled || ended.state == RunPhase::undone) {
    return false;
  }
  const bool was_evicted = ended.state == RunPhase::interrupted && ended.exit == kExitAfterSigterm;
  const bool is_cancel_due = state.cancel && !state.session.options.contains("cancel") &&
                             !state.session.options.contains("undo");
  return was_evicted || is_cancel_due || follows_plan(ended) ||
         (ended.state == RunPhase::waiting && has_unused_answer(state));
}

bool fold_submission(RunState& state, const Event& event) {
  if (const auto* recorded = std::get_if<event::ValueRecorded>(&event.payload)) {
    return fold_submission_record(state, event, *recorded);
  }
  if (!state.submission) {
    return false;
  }
  Submission& submission = *state.submission;
  if (const auto* started = std::get_if<event::SessionStarted>(&event.payload)) {
    if (is_job_session(*started)) {
      ++submission.sessions;
    } else {
      submission.is_open = false;
      submission.is_taken_local = true;
      submission.error = nullptr;
    }
  } else if (const auto* ended = std::get_if<event::SessionEnded>(&event.payload)) {
    submission.is_open = outlasts_session(state, *ended);
  } else if (const auto* rewound = std::get_if<event::RunRewound>(&event.payload)) {
    submission.reruns.push_back(rewound->to);
  }
  return false;
}

}  // namespace runbook
