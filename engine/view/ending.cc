#include "engine/view/ending.h"

#include <fmt/format.h>

#include "engine/advice/run_warnings.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/cancel_reasons.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/closing_notes.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/view/errors/decision_cards.h"
#include "engine/view/errors/failure_card.h"
#include "engine/view/notice_lines.h"
#include "engine/view/remaining_changes.h"

namespace runbook {

namespace {

std::string reason_of(const event::CancelRequested& cancel) {
  return cancel.reason.empty() ? "" : ": " + one_line(cancel.reason);
}

/// Returns a sentence with a leading space, or nothing. `has_omissions`: the caller reports other
/// work that is left.
std::string remaining_text(const RunState& state, bool has_omissions) {
  if (state.open_calls.empty()) {
    return has_omissions || !open_requests(state).empty() ? "" : " Nothing is left to do.";
  }
  const CallState& first = state.calls[state.open_calls.front()];
  const std::size_t others = state.open_calls.size() - 1;
  return fmt::format(
      " Check {} in {}{}: it may have taken effect or still be in progress.", first.primitive,
      shown_step(state, first.step),
      others == 0 ? "" : fmt::format(" (and {} more, listed by runbook status)", others));
}

}  // namespace

std::string output_lines(const RunState& state) {
  std::string text;
  for (const auto& [name, value] : state.outputs) {
    text += fmt::format("{}: {}\n", plain_text(name), value_text(value));
  }
  return text;
}

void EndingPrinter::event(const Event& event, const RunState& state) {
  if (std::holds_alternative<event::SessionStarted>(event.payload) &&
      (!state.cancel || is_question_)) {
    failure_.clear();  // of a session before: "run again" at the terminal begins another
  }
  if (const auto* cancel = std::get_if<event::CancelRequested>(&event.payload)) {
    is_restart_ = cancel->reason == kReplacedByNewRun;
  }
  const auto* ended = std::get_if<event::SessionEnded>(&event.payload);
  if (ended == nullptr) {
    return;
  }
  resume_ =
      output_.state_option.line(with_kept_options({"resume", run_}, kept_options(state, run_)));
  is_question_ = ended->state == RunPhase::unknown;
  if (ended->state == RunPhase::ok) {
    results_ = output_lines(state);
    for (const Notice& warning : final_warnings(state, is_quiet)) {
      for (const std::string& line :
           notice_lines(warning, output_.state_option, is_quiet ? 0 : style().width)) {
        failure_ += line + "\n";
      }
    }
  }
  if (!ended->error.is_null()) {
    failure_ = card(event, state, *ended);
    const Json detail = Error::from_json(ended->error).detail;
    has_final_error_ = detail.contains("final") && detail.at("final") == true;
  } else if (ended->state == RunPhase::cancelled && state.cancel) {
    // After the card of a failure that was to cancel it (--cancel-on-failure), if that was why.
    const bool is_forced = state.session.options.contains("force");
    const bool is_replaced = is_restart_ && !is_for_scripts;
    const std::vector<std::string> abandoned = abandoned_work(state);
    const std::string remainder =
        cancel_remainder_text(state, run_, style().width, output_.state_option);
    const std::string cause =
        has_final_error_
            ? "The recipe has ended this run, so it cannot be resumed"
            : "Cancelled permanently by " + state.cancel->actor + reason_of(*state.cancel);
    const std::string sentence = fmt::format(
        "{}.{}{}", cause, is_forced ? " --force skipped any remaining finally handlers." : "",
        remaining_text(state, is_forced || is_replaced || has_final_error_ || !abandoned.empty() ||
                                  !remainder.empty()));
    for (const std::string& line : wrapped(sentence, style().width)) {
      failure_ += line + "\n";
    }
    for (const std::string& text : abandoned) {
      failure_ += plain_text(text) + ".\n";
    }
    if (!is_restart_) {  // its confirmation has listed the work that the new run repeats
      failure_ += plain_text(remainder);
    }
  } else if (ended->state == RunPhase::undone) {
    const std::string remainder = undo_remainder_text(state, run_, output_.state_option);
    failure_ = fmt::format("Undone.{}\n{}", remaining_text(state, !remainder.empty()), remainder);
  }
  if (ended->state == RunPhase::ok || ended->state == RunPhase::cancelled ||
      ended->state == RunPhase::undone) {
    failure_ += open_request_lines(state, run_);
  }
  failure_.insert(0, output_.state_option.put_into(closing_note_lines(state)));
  const auto commits = recorded_other_commit(state);
  if (commits && ended->state == RunPhase::ok) {
    failure_ += "warning: " + commits->text() + ".\n";
  }
}

std::string EndingPrinter::card(const Event& event, const RunState& state,
                                const event::SessionEnded& ended) const {
  Error error = Error::from_json(ended.error);
  if (error.hint.empty() && ended.state != RunPhase::waiting && ended.state != RunPhase::unknown) {
    error.hint = code_info(error.code).hint;
  }
  if (const SuggestionContext kept = kept_options(state, run_); !kept.kept.empty()) {
    error.hint = render_suggestions(error.hint, kept);
  }
  if (const auto lines = last_lines ? last_lines(error.path) : std::nullopt;
      lines && (error.detail.is_object() || error.detail.is_null())) {
    error.detail.emplace("lines", *lines);
  }
  const CardFacts facts{state,
                        run_,
                        error,
                        ended.state,
                        output_.log_file,
                        event.time,
                        output_.state_option,
                        output_.can_ask,
                        is_for_scripts};
  if (std::vector<ReplayConflict> conflicts = conflicts_in_error(Error::from_json(ended.error));
      ended.state == RunPhase::unknown && !conflicts.empty()) {
    if (output_.add_details) {
      output_.add_details(run_, conflicts);
    }
    return conflict_card(facts, conflicts, style());
  }
  switch (ended.state) {
    case RunPhase::unknown:
      return unknown_card(facts, style());
    case RunPhase::waiting:
      return waiting_card(facts, style(),
                          output_.expected_steps && !is_for_scripts ? output_.expected_steps(state)
                                                                    : ExpectedSteps());
    default:
      return failure_card(
          facts, style(),
          ended.state == RunPhase::failed && output_.can_ask && !output_.is_verbose);
  }
}

/// As wide as the terminal is now.
Style EndingPrinter::style() const {
  Style style = output_.style;
  style.width = style.framed ? output_.err.size().columns : 0;
  return style;
}

void EndingPrinter::print_results() {
  if (!results_.empty()) {
    output_.err.flush();
    output_.out.write(results_);
  }
}

std::string EndingPrinter::failure(const RunReport& ending) const {
  // The session that follows an answer can be rejected, and then records no event.
  const bool is_outdated = is_question_ && ending.phase == RunPhase::running && ending.error;
  if (!failure_.empty() && !is_outdated) {
    return failure_;
  }
  if (ending.error && is_stop_error(*ending.error) && !is_for_scripts) {
    return rejection_card(*ending.error, style(), output_.state_option, output_.can_ask);
  }
  if (ending.error) {
    return error_lines(*ending.error, output_.state_option);
  }
  if (ending.exit == 0 || run_.empty()) {
    return {};
  }
  return "Stopped. State saved.\n" + next_command_lines(resume_);
}

}  // namespace runbook
