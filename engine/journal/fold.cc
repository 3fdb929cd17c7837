#include "engine/journal/fold.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/error.h"
#include "engine/journal/failures.h"
#include "engine/journal/given_up.h"
#include "engine/journal/history.h"
#include "engine/journal/moved_calls.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/value_key.h"
#include "engine/journal/session_start.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/stops/failed_command.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/question_history.h"

namespace runbook {
namespace {

bool has_option(const Json& options, const char* name) {
  return options.is_object() && options.value(name, Json()) == true;
}

class Fold {
 public:
  Fold(RunState& state, const Event& event) : state_(state), event_(event) {}

  void operator()(event::RunCreated& created) {
    state_.created = std::move(created);
    state_.created_time = event_.time;
  }

  void operator()(event::SessionStarted& session) {
    start_session(state_, event_, std::move(session));
  }

  void operator()(event::SessionEnded& session) {
    if (!state_.session_open) {
      contradicts("the session never started");
    }
    note_session_end(state_, session.error);
    state_.session_open = false;
    state_.phase = session.state;
    state_.exit = session.exit;
    state_.error = std::move(session.error);
  }

  void operator()(event::RunFinished& run) {
    state_.finished = true;
    state_.phase = run.state;
  }
  void operator()(event::RunRewound& rewound) { forget_results(state_, rewound); }

  void operator()(event::StepStarted& started) {
    note_progress(state_, event_.step, Progress::began);
    StepState& step = begin_attempt();
    if (step.state != State::waiting || step.session != state_.sessions) {  // else it is a retry
      keep_former_record(state_, step);
    }
    if (step.handled) {
      reopen(state_, step.path);
    }
    record_body(state_, step, started);
    step.kind = started.kind;
    record_loop_size(state_, step, started);
    step.state = State::running;
    note_change(step);
    step.attempts = event_.attempt;
    step.handled = false;
    step.marked = false;
    step.is_skipped_by_operator = false;
    step.has_undo = started.has_undo;
    step.value = {};
    step.waiting_for = {};
    step.is_moved = false;
    step.started = event_.sequence;
    step.started_time = event_.time;
    step.finished = 0;
    step.finished_time = 0;
    step.session = state_.sessions;
    if (step.first_started == 0) {
      step.first_started = event_.sequence;
      step.first_started_time = event_.time;
      step.is_new = has_option(state_.session.options, "accept_new");
    }
  }

  void operator()(event::StepFinished& finished) {
    StepState& step = begun_step();
    if (has_result(step.state)) {
      contradicts("the step has already ended");
    }
    finish(step, finished.state, std::move(finished.value));
    step.marked = false;
    const bool failed = finished.state == State::failed;
    note_end(state_, step.path,
             failed && !state_.handled_failures.empty() ? step.value.parse() : Json());
    if (failed) {
      note_failure(state_, step);
      if (const auto question = state_.questions.find(step.path);
          question != state_.questions.end() && question->second.answer) {
        question->second.is_failed = true;
      }
    }
  }

  // The attempt failed, and another follows in this session.
  void operator()(event::StepRetrying& retrying) {
    StepState& step = begun_step();
    note_end(state_, step.path, retrying.error);
    step.state = State::waiting;
    step.waiting_for = SharedText("the next attempt");
    if (__builtin_add_overflow(event_.time, retrying.delay_ms, &step.waiting_until)) {
      contradicts("the delay is out of range");
    }
    step.value = RawJson::of(retrying.error);
  }

  void operator()(event::StepWaiting& waiting) {
    StepState& step = begun_step();
    if (only_waits(step.kind)) {
      step.state = State::waiting;
    }
    step.waiting_for = SharedText(std::move(waiting.why));
    step.waiting_until = waiting.until;
  }

  void operator()(event::StepMarked& marked) {
    const bool as_in_0_1_0 = event_.attempt == 0;  // whose renames have no attempt
    state_.running_from = 0;  // a step that runs may get the place of an earlier one
    if (!marked.renamed_from.empty() &&
        rename_step(state_, marked.renamed_from, event_.step, as_in_0_1_0)) {
      return;
    }
    StepState& step = find_or_add();
    keep_record_before_mark(state_, step, marked.state);
    reopen(state_, step.path);
    finish(step, marked.state, std::move(marked.value));
    step.marked = true;
  }
  void operator()(event::StepSkipped& skipped) {
    StepState& step = find_or_add();
    if (!skipped.actor.empty()) {
      keep_former_record(state_, step);
    }
    step.is_skipped_by_operator = !skipped.actor.empty();
    reopen(state_, step.path);
    finish(step, State::skipped, std::move(skipped.value));
    note_end(state_, step.path, nullptr);
  }

  void operator()(event::CallBegun& begun) {
    StepState& step = begun_step();
    if (!is_copy_for_mark(begun)) {  // only the recipe can show that it has handled a failure
      note_progress(state_, event_.step, Progress::recorded);
    }
    const auto index = static_cast<std::uint32_t>(state_.calls.size());
    CallState call{.begun = event_.sequence,
                   .begun_time = event_.time,
                   .attempt = event_.attempt,
                   .occurrence = begun.occurrence,
                   .step = event_.step,
                   .primitive = std::move(begun.primitive),
                   .fingerprint = std::move(begun.fingerprint),
                   .resource = std::move(begun.resource),
                   .arguments = std::move(begun.arguments),
                   .description = std::move(begun.description)};
    call.intents.push_back(std::move(begun.intent));
    state_.calls.push_back(std::move(call));
    state_.call_index.emplace(event_.sequence, index);
    state_.open_calls.push_back(index);
    step.calls.push_back(index);
  }
  void operator()(event::CallAmended& amended) {
    state_.calls[open_call(amended.call)].intents.push_back(std::move(amended.intent));
  }
  void operator()(event::CallEnded& ended) {
    const std::uint32_t index = open_call(ended.call);
    CallState& call = state_.calls[index];
    const bool failed = !ended.error.is_null();
    call.end = failed ? CallState::End::failed : CallState::End::ok;
    call.result = std::move(ended.result);
    call.error = std::move(ended.error);
    const bool by_hand = ended.settled == "mark" || ended.settled == "skip";
    call.said_done = by_hand ? std::optional(!failed) : std::nullopt;
    call.is_abandoned =
        failed && (by_hand || ended.settled == "rerun" || ended.settled == "on_unknown");
    call.forgotten &= call.forgotten_at != 0;  // `mark not-done` discards only an open payment
    std::erase(state_.open_calls, index);
    settle_unknown(call.step);
  }

  // Its step is cut off again, whatever was said of it before: the body runs, and finished calls
  // return their records.
  void operator()(event::CallMarked& marked) {
    const auto entry = state_.call_index.find(marked.call);
    if (entry == state_.call_index.end()) {
      contradicts(fmt::format("call {} never began", marked.call));
    }
    CallState& call = state_.calls[entry->second];
    if (call.end != CallState::End::open && !call.said_done) {
      contradicts(fmt::format("call {} already has a recorded outcome", marked.call));
    }
    call.said_done = marked.done;
    call.forgotten &= !marked.done;  // the step continues after a discarded payment, too
    if (!marked.done && !call.forgotten && call.end == CallState::End::open && is_payment(call)) {
      call.forgotten = true;  // the step's next call adopts it, or signs with its nonce
      call.forgotten_at = 0;
    }
    call.is_abandoned = false;
    call.result = std::move(marked.result);
    if (call.resource.empty()) {
      call.end = marked.done ? CallState::End::ok : CallState::End::failed;
      call.error = marked.done ? Json() : not_done_error();
      std::erase(state_.open_calls, entry->second);
    }
    StepState& step = *state_.steps.find(call.step);
    keep_record_before_mark(state_, step, State::interrupted);
    reopen(state_, step.path);
    finish(step, State::interrupted, {});
    step.marked = false;
  }

  void operator()(event::ValueRecorded& recorded) {
    note_value(state_, event_.step, recorded.function);
    if (records::kMovedCall.matches(recorded) && !move_call(state_, begun_step(), recorded)) {
      contradicts("the moved call never began");
    }
    if (!event_.step.empty()) {
      state_.scoped_value_keys.insert(value_key("", recorded.function, recorded.key));
    }
    const auto [entry, added] = state_.values.insert_or_assign(
        value_key(event_.step, recorded.function, recorded.key), std::move(recorded.value));
    if (!added && records::kSource.matches(recorded) && event_.step.empty()) {
      note_edit(state_, event_.sequence, recorded.key);
    }
  }

  void operator()(event::GateOpened& gate) {
    note_progress(state_, event_.step, Progress::recorded);
    note_question(state_, event_, std::move(gate));
  }
  void operator()(event::AnswerRecorded& answer) {
    const auto question = state_.questions.find(event_.step);
    if (question == state_.questions.end()) {
      contradicts("no question was asked");
    }
    note_progress(state_, event_.step, Progress::recorded);
    question->second.answer = std::move(answer);
    question->second.answered = event_.sequence;
    question->second.answered_time = event_.time;
  }
  void operator()(event::CancelRequested& cancel) { state_.cancel = std::move(cancel); }
  void operator()(event::TargetRecorded& target) {
    note_progress(state_, event_.step, Progress::recorded);
    state_.targets.insert_or_assign(std::move(target.name), std::move(target.value));
  }
  // They outlive the step that starts them, and are of none: the call is the progress.
  void operator()(event::ServiceStarted& service) {
    state_.services.insert_or_assign(std::move(service.name), std::move(service.service));
  }
  // Noticed whenever it happens, whatever the recipe is doing: no progress of a scope.
  void operator()(event::ServiceEnded& service) {
    Json& known = state_.services[service.name];
    if (!known.is_object()) {
      known = Json::object();
    }
    known["ended"] = std::move(service.status);
  }
  void operator()(event::StatePut& put) {
    note_progress(state_, event_.step, Progress::recorded);
    state_.state_puts.insert_or_assign(std::move(put.key), std::move(put.value));
  }
  void operator()(event::OutputSet& output) {
    note_progress(state_, event_.step, Progress::recorded);
    for (auto& [name, value] : output.values.items()) {
      state_.outputs.insert_or_assign(name, std::move(value));
    }
  }
  void operator()(event::AttachmentAdded& attachment) {
    note_progress(state_, event_.step, Progress::recorded);
    state_.attachments.push_back(std::move(attachment));
  }
  void operator()(event::NoteAdded& note) {
    note_progress(state_, event_.step, Progress::recorded);
    state_.notes.push_back(std::move(note.text));
  }

 private:
  [[noreturn]] void contradicts(std::string_view what) const {
    const std::string_view name = event_name(event_.payload);
    throw Error(Code::journal_corrupt,
                event_.step.empty() ? fmt::format("event {} ({}): {}", event_.sequence, name, what)
                                    : fmt::format("event {} ({} of {}): {}", event_.sequence, name,
                                                  event_.step, what),
                {}, Json{{"sequence", event_.sequence}});
  }

  StepState& find_or_add() {
    StepState* step = state_.steps.find(event_.step);
    return step == nullptr ? state_.steps.add(event_.step) : *step;
  }

  StepState& begin_attempt() {
    StepState* step = state_.steps.find(event_.step);
    const std::uint32_t attempts = step == nullptr ? 0 : step->attempts;
    if (event_.attempt != attempts + 1) {
      contradicts(fmt::format("attempt {} follows attempt {}", event_.attempt, attempts));
    }
    return step == nullptr ? state_.steps.add(event_.step) : *step;
  }

  StepState& begun_step() {
    StepState* step = state_.steps.find(event_.step);
    if (step == nullptr) {
      contradicts("the step never began");
    }
    const bool is_begun = step->attempts > 0 || !step->calls.empty();  // by its former self
    if (!is_begun || event_.attempt > step->attempts) {
      contradicts(fmt::format("attempt {} never began", event_.attempt));
    }
    return *step;
  }

  /// Makes the next session look whether this step was left running.
  void note_change(const StepState& step) {
    state_.running_from = std::min<std::size_t>(state_.running_from, step.index);
  }

  void finish(StepState& step, State end, RawJson value) {
    step.state = end;
    note_change(step);
    step.is_moved = false;
    step.value = std::move(value);
    step.waiting_for = {};
    step.finished = event_.sequence;
    step.finished_time = event_.time;
  }

  std::uint32_t open_call(Sequence sequence) {
    const auto entry = state_.call_index.find(sequence);
    if (entry == state_.call_index.end()) {
      contradicts(fmt::format("call {} never began", sequence));
    }
    if (state_.calls[entry->second].end != CallState::End::open) {
      contradicts(fmt::format("call {} has already ended", sequence));
    }
    return entry->second;
  }

  // A step that was unknown for its open calls is merely cut off once they are all settled.
  void settle_unknown(const std::string& path) {
    StepState& step = *state_.steps.find(path);
    if (step.state == State::unknown &&
        std::ranges::all_of(state_.open_calls_of(path), &CallState::forgotten)) {
      step.state = State::interrupted;
    }
  }

  RunState& state_;
  const Event& event_;  ///< all but its payload, which each operator() gets and may empty
};

/// Changes the state by `event`, and moves from `payload`, which is that of the event or a copy.
void fold(RunState& state, const Event& event, Payload&& payload) {
  if (event.sequence != state.last + 1) {
    throw Error(Code::journal_corrupt,
                fmt::format("event {} follows event {}", event.sequence, state.last), {},
                Json{{"sequence", event.sequence}});
  }
  fold_question_history(state, event);
  if (!fold_submission(state, event)) {
    std::visit(Fold(state, event), payload);
  }
  state.last = event.sequence;
  state.updated = event.time;
}

}  // namespace

void apply(RunState& state, Event&& event) {
  fold(state, event, std::move(event.payload));
}

void apply(RunState& state, const Event& event) {
  fold(state, event, Payload(event.payload));
}

}  // namespace runbook
