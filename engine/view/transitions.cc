#include "engine/view/transitions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/advice/next_commands.h"
#include "engine/advice/repeat_from.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/duration.h"
#include "engine/base/path.h"
#include "engine/journal/given_up.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/replaced_calls.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/signed_nonce.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/undo_order.h"
#include "engine/view/answered_question.h"
#include "engine/view/wording.h"

namespace runbook {

using namespace std::chrono_literals;

namespace {

std::string_view label(State state) {
  return state == State::failed ? "FAIL" : state_name(state);
}

/// Abbreviates a long command at the start of the message. The error report has all of it.
Json with_short_command(Json error) {
  constexpr std::size_t kLongest = 30;
  if (!error.contains("detail")) {
    return error;
  }
  std::string command = string_field(error["detail"], "command");
  if (const std::size_t end = command.find('\n'); end != std::string::npos) {
    command = command.substr(0, end) + " ...";
  }
  const std::string message = string_field(error, "message");
  if (command.size() > kLongest && message.starts_with(command)) {
    error["message"] =
        command.substr(0, command.find(' ')) + " ..." + message.substr(command.size());
  }
  return error;
}

/// Returns what became of an interrupted call, as the end of a sentence.
std::string recovery_text(const RunState& state, const event::CallEnded& call) {
  if (call.settled == "idempotent") {
    return "is safe to repeat";
  }
  if (call.settled == "on_unknown") {
    return "has an unknown outcome, so on_unknown applies";
  }
  if (call.settled != "probe" && call.settled != "step probe") {
    return fmt::format("is resolved by the operator's {}", call.settled);
  }
  const auto index = state.call_index.find(call.call);
  const bool is_discarded = index != state.call_index.end() && state.calls[index->second].forgotten;
  if (call.error.is_null()) {
    return is_discarded ? "took effect" : "took effect, and is not repeated";
  }
  if (is_discarded && is_payment(state.calls[index->second]) && call.error == not_done_error()) {
    return is_adopted(state, state.calls[index->second]) ? "was adopted by a later call"
                                                         : "was voided or replaced";
  }
  const Error error = Error::from_json(call.error);
  if (error.code == Code::outcome_unknown) {  // not_done_error()
    const std::string progress = string_field(error.detail, "progress");
    return one_line("did not finish" + (progress.empty() ? "" : "; " + progress), 300);
  }
  if (error.detail.contains("took_effect")) {
    return "took effect, but " + one_line(string_field(call.error, "message"), 300);
  }
  return "failed: " + error_text(call.error);
}

/// Says one event; what it says is kept until it is taken.
class Wording {
 public:
  Wording(const RunState& state, const StateOption& state_option, const std::string& run,
          std::unordered_map<std::string, Timestamp>& started)
      : state_(state), state_option_(state_option), run_(run), started_(started) {}

  void show(const Event& /*event*/, const event::RunCreated& /*created*/) {}
  void show(const Event& /*event*/, const event::SessionStarted& started) {
    started_.clear();
    const bool ends_it = started.resumed && state_.cancel;
    line(ends_it           ? "ending"
         : started.resumed ? "resume"
                           : "start",
         fmt::format("{} run={}", state_.created.name, run_));
  }
  void show(const Event& event, const event::SessionEnded& ended) {
    if (follows_plan(ended)) {
      return;
    }
    std::string text = fmt::format("{} exit={}", phase_name(ended.state), ended.exit);
    const bool for_good = ended.state == RunPhase::ok || ended.state == RunPhase::cancelled ||
                          ended.state == RunPhase::undone;
    if (const auto next = command_instead_of_resume(state_, run_, ended.state, event.time)) {
      text += fmt::format(" next=\"{}\"", state_option_.line(with_shown_steps(*next, state_)));
    } else if (!for_good && !is_ended_next(state_, ended.error)) {
      const CommandLine resume = with_kept_options(
          {undo_has_begun(state_) ? "undo" : "resume", run_}, kept_options(state_, run_));
      text += fmt::format(" resume=\"{}\"", state_option_.line(resume));
    }
    line("end", text);
  }
  void show(const Event& /*event*/, const event::RunFinished& /*finished*/) {}
  void show(const Event& /*event*/, const event::RunRewound& rewound) {
    if (rewound.kind == "retry") {
      return;  // --retry-failed reopens the steps around an item, whose start is shown anyway
    }
    const std::string to = shown_step(state_, rewound.to);
    std::string text = to;
    if (rewound.kind == "question") {
      text += ": " + one_line(rewound.reason);
    }
    line("rewind", text);
  }
  void show(const Event& event, const event::StepStarted& started) {
    const bool is_repeated = event.attempt > 1 && started.kind != Kind::gate;
    started_[event.step] = event.time;
    line("running",
         is_repeated ? fmt::format("{} (attempt {})", step_name(event), event.attempt)
                     : step_name(event),
         Color::busy);
  }
  void show(const Event& event, const event::StepFinished& finished) {
    std::string text = step_name(event);
    if (const auto start = started_.find(event.step); start != started_.end()) {
      text += " " + format_duration(std::chrono::milliseconds(event.time - start->second));
      started_.erase(start);
    }
    if (!has_result(finished.state) && !finished.value.empty()) {
      text += " " + error_text(with_short_command(finished.value.parse()));
    }
    line(label(finished.state), text, state_color(finished.state));
  }
  void show(const Event& event, const event::StepRetrying& retrying) {
    line("retry",
         fmt::format("{} in {}: {}", step_name(event),
                     format_duration(std::chrono::milliseconds(retrying.delay_ms)),
                     error_text(retrying.error)),
         Color::wait);
  }
  void show(const Event& event, const event::StepWaiting& waiting) {
    const StepState* known = state_.find_step(event.step);
    if (waiting.why.empty() && known != nullptr && !only_waits(known->kind)) {
      return;  // it goes on
    }
    std::string text = step_name(event);
    if (!waiting.why.empty()) {
      text += " " + one_line(waiting.why);
    }
    if (waiting.until != 0) {
      const bool is_soon = waiting.until - event.time < std::chrono::milliseconds(24h).count();
      text += " until " + (is_soon ? clock_time(waiting.until) : date_and_time(waiting.until));
    }
    line("waiting", text, Color::wait);
  }
  void show(const Event& event, const event::StepMarked& marked) {
    started_.erase(event.step);
    line("marked", marked.renamed_from.empty()
                       ? fmt::format("{} {}: {}", step_name(event), state_name(marked.state),
                                     one_line(marked.reason))
                       : fmt::format("{} was renamed from {}", step_name(event),
                                     shown_step(state_, marked.renamed_from)));
  }
  void show(const Event& event, const event::StepSkipped& skipped) {
    started_.erase(event.step);
    line("skipped", fmt::format("{} {}", step_name(event), one_line(skipped.reason)));
  }
  void show(const Event& /*event*/, const event::CallBegun& /*call*/) {}
  void show(const Event& /*event*/, const event::CallAmended& /*call*/) {}
  void show(const Event& event, const event::CallMarked& marked) {
    line("marked",
         fmt::format("{}: the interrupted call {}: {}", step_name(event),
                     marked.done ? "took effect" : "did not finish", one_line(marked.reason)));
  }
  void show(const Event& event, const event::CallEnded& call) {
    if (call.settled == "probe" && call.error.is_null() && started_.contains(event.step)) {
      // The attempt is still running, so no session was interrupted.
      line("recovered",
           step_name(event) +
               ": the call failed or timed out, but there is nothing left for it to do");
    } else if (!call.settled.empty()) {
      line("recovered", fmt::format("{}: the interrupted call {}", step_name(event),
                                    recovery_text(state_, call)));
    }
  }
  void show(const Event& event, const event::ValueRecorded& value) {
    if (records::kTolerated.read(value).value_or(0) != 0) {
      line("tolerated", step_name(event) + " failed within max_failures", Color::wait);
    }
  }
  void show(const Event& event, const event::GateOpened& /*gate*/) {
    line("gate", step_name(event), Color::wait);
  }
  void show(const Event& event, const event::AnswerRecorded& answer) {
    line(answer.verdict, fmt::format("{} by {}", step_name(event), answerer_text(answer)));
  }
  void show(const Event& /*event*/, const event::CancelRequested& cancel) {
    line("cancel",
         "by " + cancel.actor + (cancel.reason.empty() ? "" : ": ") + one_line(cancel.reason));
  }
  void show(const Event& /*event*/, const event::TargetRecorded& target) {
    line("target", target_text(target.name, target.value));
  }
  void show(const Event& /*event*/, const event::ServiceStarted& started) {
    std::string text = started.name;
    for (const char* fact : {"pid", "port"}) {
      if (started.service.is_object() && started.service.value(fact, Json(0)) != Json(0)) {
        text += fmt::format(" {}={}", fact, value_text(started.service[fact]));
      }
    }
    line("service", text);
  }
  void show(const Event& /*event*/, const event::ServiceEnded& ended) {
    const bool stopping = ended.status.is_object() && ended.status.contains("stopping");
    line("service", ended.name + (stopping ? " stopping" : " ended"));
  }
  void show(const Event& /*event*/, const event::StatePut& /*put*/) {}
  void show(const Event& /*event*/, const event::OutputSet& /*output*/) {}
  void show(const Event& /*event*/, const event::AttachmentAdded& attachment) {
    line("attached", fmt::format("{} ({} bytes) {}", attachment.name, attachment.size,
                                 one_line(attachment.caption)));
  }
  void show(const Event& /*event*/, const event::NoteAdded& note) {
    line("note", one_line(note.text, 2000));
  }

  std::optional<Transition> said;

 private:
  std::string step_name(const Event& event) const { return shown_step(state_, event.step); }

  void line(std::string_view what, std::string text, Color color = Color::none) {
    said = Transition{std::string(what), std::move(text), color};
  }

  const RunState& state_;
  const StateOption& state_option_;
  const std::string& run_;
  std::unordered_map<std::string, Timestamp>& started_;
};

}  // namespace

std::string error_text(const Json& error) {
  if (!error.is_object()) {
    return {};
  }
  // A message that is nothing but a secret is recorded as a reference to it.
  return one_line(fmt::format("{} {}", value_text(error.value("code", Json(""))),
                              value_text(error.value("message", Json("")))),
                  300);
}

std::optional<Transition> Transitions::of(const Event& event, const RunState& state) {
  Wording wording(state, state_option_, run_, started_);
  std::visit([&](const auto& payload) { wording.show(event, payload); }, event.payload);
  return std::move(wording.said);
}

RunningSteps Transitions::running_in(std::string_view path) const {
  RunningSteps running;
  for (const auto& [step, started] : started_) {
    if (parent_path(step) != path) {
      continue;
    }
    if (++running.count == 1 || std::pair(started, std::string_view(step)) <
                                    std::pair(running.oldest_started, running.oldest)) {
      running.oldest = step;
      running.oldest_started = started;
    }
  }
  return running;
}

}  // namespace runbook
