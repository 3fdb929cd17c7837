#include "engine/view/errors/decision_cards.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>

#include "engine/advice/correction_plan.h"
#include "engine/advice/gate_evidence.h"
#include "engine/advice/invocation.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/text/markdown_text.h"
#include "engine/base/text/value_outline.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/journal/open_call.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/journal/waits/earlier_decisions.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/view/diff_colors.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

constexpr std::size_t kLongestValue = 600;

const StepState* unknown_step(const RunState& state, const std::string& named) {
  if (const StepState* step = state.find_step(named)) {
    return step;
  }
  for (const StepState& step : state.steps) {
    if (step.state == State::unknown) {
      return &step;
    }
  }
  return nullptr;
}

void add_intent(Card& card, const CallState& call) {
  card.block("intended", fmt::format("{}, started {} in attempt {}", call.primitive,
                                     date_and_time(call.begun_time), call.attempt));
  if (const std::string description = call_description(call); description != intent_text(call)) {
    card.block("", description);
  }
  if (!call.intents.empty() && !call.intents.back().empty()) {
    const std::string text = intent_text(call);
    card.block("prepared",
               text.empty() ? one_line(value_text(call.intents.back()), kLongestValue) : text);
  }
  if (!call.resource.empty()) {
    card.exact("consumes", call.resource);
  }
}

/// The option does not apply to payments, nor to a run that is being cancelled.
bool takes_on_unknown(const RunState& state, const StepState& step) {
  const std::vector<const CallState*> open = state.open_calls_of(step.path);
  return !open.empty() && open.front()->resource.empty() && !state.cancel;
}

std::string until(Timestamp expires, Timestamp now) {
  if (expires == 0) {
    return {};
  }
  return expires <= now ? fmt::format(", expired {}", ago(expires, now))
                        : fmt::format(", expires in {} ({})",
                                      format_duration(std::chrono::milliseconds(expires - now)),
                                      date_and_time(expires));
}

/// "one of eu, us", "list of address", "integer, at least 1", as the recipe declared it.
std::string field_type(const Json& declared) {
  if (declared.contains("values")) {
    std::string text;
    for (const Json& value : declared["values"]) {
      text += (text.empty() ? "one of " : ", ") + value_text(value);
    }
    return text;
  }
  std::string text = value_text(declared.value("type", Json("string")));
  if (declared.contains("of")) {
    const Json& of = declared["of"];
    text += " of " + (of.is_object() ? field_type(of) : value_text(of));
  }
  for (const auto& [limit, word] : {std::pair("min", "at least"), std::pair("max", "at most")}) {
    text +=
        declared.contains(limit) ? fmt::format(", {} {}", word, value_text(declared[limit])) : "";
  }
  return text;
}

void add_fields(Card& card, const Json& fields) {
  if (!fields.is_object()) {
    return;
  }
  std::string_view name = "answers";
  for (const auto& field : fields.items()) {
    const Json& declared = field.value();
    std::string text = field.key();
    if (declared.is_object()) {
      text += "  " + field_type(declared);
      if (declared.contains("default")) {
        text += "; default: " + value_text(declared["default"]);
      } else if (declared.value("required", Json(true)) == Json(false)) {
        text += "; optional";
      }
      if (declared.contains("help")) {
        text += "; " + value_text(declared["help"]);
      }
    }
    card.block(name, one_line(text, kLongestValue));
    name = {};
  }
}

void add_question(Card& card, const CardFacts& facts, const StepState& step,
                  const Question& question, const LoopsByPath& loops) {
  card.exact("step", shown_step(facts.state, step.path));
  card.block("waiting",
             "for " + one_line(step.waiting_for.text()) + until(question.asked.expires, facts.now));
  if (!question.asked.text.empty()) {
    card.block("", markdown_as_text(question.asked.text));
  }
  std::string_view name = "shows";
  OutlineColors colors;
  for (const std::string& line : value_outline(question.asked.shown)) {
    card.block(name, line, colors.next(line));
    name = {};
  }
  for (const std::string& line : remaining_item_lines(loops, step.path)) {
    card.block("loop", line);
  }
  name = "history";
  for (const std::string& line : earlier_decision_lines(question)) {
    card.block(name, line);
    name = {};
  }
  if (const auto stale = stale_evidence(facts.state, facts.run, step); !stale.warning.empty()) {
    card.block("warning", stale.warning + " To refresh it:", Color::wait);
    card.quote({plain_text(facts.state_option.line(stale.command))});
  }
  add_fields(card, question.asked.fields);
}

void add_suspended_waits(Card& card, const CardFacts& facts) {
  const std::vector<SuspendedWait> waits = suspended_waits(facts.state);
  for (const auto& [step, record] : waits) {
    card.exact("step", shown_step(facts.state, step->path));
    card.block("waiting", one_line(step->waiting_for.text(), kLongestValue));
    card.block("since", date_and_time(record.since) + until(step->waiting_until, facts.now));
    std::string_view name = "shows";
    for (const std::string& line : value_outline(record.shown)) {
      card.block(name, line);
      name = {};
    }
  }
  if (!waits.empty()) {
    for (const std::string& line : stalled_step_lines(facts.state)) {
      card.block("warning", line);
    }
  }
  if (const std::string why = string_field(facts.error.detail, "not_checked"); !why.empty()) {
    card.block("warning", "could not check: " + why);
  }
}

/// `entries` limits those of a plan.
void add_findings(Card& card, const Decision& decision, std::size_t entries) {
  for (const std::string& finding : decision.findings) {
    card.line(plain_text(finding));
  }
  for (const Answer& answer : decision.answers) {
    for (const std::string& line :
         entries == 0 ? std::vector<std::string>() : plan_lines(answer.plan, entries)) {
      card.line(plain_text(line));
    }
  }
  for (const std::string& note : decision.notes) {
    card.block("note", plain_text(note));
  }
}

void add_rollback_notes(Card& card, const CardFacts& facts) {
  for (const Rollback& rollback : open_rollbacks(facts.state)) {
    card.block("note", rollback.text());
  }
}

std::string correction_card(const CardFacts& facts, const std::vector<ReplayConflict>& conflicts,
                            const Decision& decision, const Style& style) {
  Card card(style, facts.state_option);
  card.head(facts.error.code, Color::wait, correction_heading(conflicts));
  if (!conflicts.front().details.empty()) {
    card.line(conflicts.front().details);
  }
  // A long command needs the rest of the screen, and `status` has all entries.
  const auto undecided =
      decision.answers.empty()
          ? 0
          : std::ranges::count(decision.answers.front().plan, CorrectionEntry::Verdict::undecided,
                               &CorrectionEntry::verdict);
  add_findings(card, decision, undecided <= 5 ? 5 : 3);
  add_open_calls(card, facts, {});
  add_rollback_notes(card, facts);
  add_answers(card, facts, decision);
  return card.take();
}

/// A hint that exists only as text is prose.
Decision decision_in_error(const Error& error) {
  const Decision* decision = current_decision(error);
  return decision != nullptr ? *decision : Decision{.text = hint_sentence(error)};
}

/// A prompt asks about the entries of a plan one by one, so it omits them here.
void add_rejection(Card& card, const Error& error, const Decision& decision, bool has_plan) {
  card.head(error.code, Color::wait, error.message);
  if (const std::string site = site_of(error.detail, nullptr); !site.empty()) {
    card.exact("at", site);
  }
  constexpr std::size_t kShownEntries = 12;
  add_findings(card, decision, has_plan ? kShownEntries : 0);
}

}  // namespace

std::string unknown_card(const CardFacts& facts, const Style& style) {
  const StepState* step = unknown_step(facts.state, facts.error.path);
  Card card(style, facts.state_option);
  card.head(facts.error.code, Color::wait);
  add_step(card, facts, step);
  if (step != nullptr) {
    for (const CallState* call : facts.state.open_calls_of(step->path)) {
      add_intent(card, *call);
    }
  }
  add_open_calls(card, facts, step == nullptr ? "" : step->path);
  if (const std::string& failure = string_field(facts.error.detail, "failure"); !failure.empty()) {
    card.block("failure", one_line(failure, kLongestValue));
  }
  card.block("evidence", facts.error.message);
  add_next_session(card, facts);
  if (const std::string log = log_of(facts, step); !log.empty()) {
    card.exact("log", log);
  }
  if (step != nullptr && takes_on_unknown(facts.state, *step) &&
      !facts.error.detail.contains("needs_secret") &&
      !facts.error.detail.contains("rerun_is_unsafe")) {
    card.block("option", R"(set on_unknown = "rerun" or "fail" on the step to decide in advance)");
  }
  card.exact("more", "runbook explain " + code_text(facts.error.code));
  card.say(kept_sentence(facts.state) +
           (facts.state.cancel ? " The run will end once the call can no longer take effect."
                               : " Check whether the call took effect, then record the outcome."));
  DecisionFacts known = decision_facts(facts);
  if (step != nullptr) {
    known.inspection =
        CommandLine{log_of(facts, step).empty() ? "show" : "logs", facts.run, {}, step->path};
  }
  add_answers(card, facts, decision_of(facts.state, known));
  return card.take();
}

std::string waiting_card(const CardFacts& facts, const Style& style,
                         const ExpectedSteps& expected) {
  Card card(style, facts.state_option);
  card.head(facts.error.code, Color::wait);
  const bool is_suspended = facts.error.code == Code::run_suspended;
  // That somebody is asked is no news: what follows says what. An answer that was refused is.
  if (facts.error.code != Code::input_needed && !is_suspended) {
    card.block("why", facts.error.message);
  }
  const LoopsByPath loops = loop_progress(facts.state);
  for (const StepState& step : facts.state.steps) {
    const auto question = facts.state.questions.find(step.path);
    if (step.state == State::waiting && question != facts.state.questions.end() &&
        !question->second.answer) {
      add_question(card, facts, step, question->second, loops);
    }
  }
  add_suspended_waits(card, facts);
  if (const std::string steps = expected_steps_text(expected); !steps.empty()) {
    card.block("then", "expected: " + steps);
  }
  if (!is_suspended) {
    for (const std::string& line : warning_lines(facts.state, kMostRepeatedWarnings)) {
      card.block("warning", facts.state_option.text(ForeignText{line}), Color::wait);
    }
  }
  if (!facts.error.hint.empty() && !is_suspended) {
    card.block("hint", facts.state_option.put_into(facts.error.hint));
  }
  card.say(
      is_suspended
          ? "The run is saved. Nothing checks the condition until you resume it."
          : "The run is saved, so you can close this terminal and answer later from any terminal.");
  add_answers(card, facts, decision_of(facts.state, decision_facts(facts)));
  return card.take();
}

std::string conflict_card(const CardFacts& facts, const std::vector<ReplayConflict>& conflicts,
                          const Style& style) {
  DecisionFacts known = decision_facts(facts);
  known.conflicts = conflicts;
  const Decision decision = decision_of(facts.state, known);
  if (asks_about_corrections(conflicts)) {
    return correction_card(facts, conflicts, decision, style);
  }
  Card card(style, facts.state_option);
  const char* title = "";
  if (facts.error.code == Code::outcome_unknown) {
    title = "a call differs from the one that the step has already made";
  } else if (conflicts.front().row().is_about_finished_work) {
    title = "finished work is no longer current";
  }
  card.head(facts.error.code, Color::wait, title);
  for (const ReplayConflict& conflict :
       std::span(conflicts).first(std::min(conflicts.size(), kShownConflicts))) {
    card.exact("step", shown_step(facts.state, conflict.step));
    card.block("why", conflict.shown_text());
    if (!conflict.details.empty()) {
      card.block("details", conflict.details);
    }
  }
  if (conflicts.size() > kShownConflicts) {
    card.block("also", fmt::format("{} more, which the next session shows",
                                   conflicts.size() - kShownConflicts));
  }
  add_open_calls(card, facts, {});
  if (conflicts.front().row().is_about_finished_work) {  // the answers also decide these
    add_rollback_notes(card, facts);
  }
  card.block("hint", fmt::format("to fix the recipe, {}", conflicts.front().row().prevention));
  add_site(card, facts, facts.state.find_step(conflicts.front().step));
  card.exact("more", "runbook explain " + code_text(facts.error.code));
  if (conflicts.size() > 1) {
    card.say("You can give each step another option.");
  }
  add_answers(card, facts, decision);
  return card.take();
}

std::string correction_section(const RunState& state) {
  const std::vector<ReplayConflict> conflicts = unanswered_conflicts(state);
  if (!asks_about_corrections(conflicts)) {
    return {};
  }
  std::string text;
  for (const ReplayConflict& conflict : conflicts) {
    text += "  " + conflict.text + "\n";
  }
  const CorrectionPlan plan = correction_plan(state, conflicts);
  for (const std::string& line : plan_lines(plan, plan.size())) {
    text += "  " + line + "\n";
  }
  return "\nChanges\n" + text;
}

bool is_stop_error(const Error& error) {
  const int exit = code_info(error.code).exit;
  return exit >= 10 && exit <= 12;
}

std::string stop_findings(const Error& error, const Style& style, const std::string& heading) {
  const StateOption none;
  Card card(style, none);
  add_rejection(card, error, decision_in_error(error), false);
  card.begin_answers(heading);
  return card.take();
}

std::string rejection_card(const Error& error, const Style& style, const StateOption& state_option,
                           bool can_ask, bool has_findings) {
  Decision decision = decision_in_error(error);
  decision.text = state_option.shown(decision.text);
  for (Answer& answer : decision.answers) {
    if (answer.command) {
      answer.command = confirmed(*answer.command, can_ask);
    }
  }
  Card card(style, state_option);
  if (has_findings) {
    add_rejection(card, error, decision, true);
  }
  card.next(decision, true);
  return card.take();
}

}  // namespace runbook
