#include "engine/view/run_page.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/advice/gate_evidence.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/run_warnings.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/markdown_text.h"
#include "engine/base/text/value_outline.h"
#include "engine/journal/loops/loop_progress.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/stops/other_commit.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/earlier_decisions.h"
#include "engine/journal/waits/open_requests.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/view/answered_question.h"
#include "engine/view/context_rows.h"
#include "engine/view/errors/decision_cards.h"
#include "engine/view/errors/stop_reason.h"
#include "engine/view/remaining_changes.h"
#include "engine/view/resume_table.h"
#include "engine/view/schedule_table.h"
#include "engine/view/step_table.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

/// A call may be open still when its step is not: its intent is a fact of the world.
std::string what_became_of_its_step(const RunState& state, const CallState& call) {
  const StepState* step = state.find_step(call.step);
  if (call.forgotten || step == nullptr) {
    return "  (its step was rewound)";
  }
  const bool ended = has_result(step->state) || step->state == State::failed;
  return ended ? fmt::format("  (its step is {}{})", step->marked ? "marked " : "",
                             state_name(step->state))
               : "";
}

std::string open_call_lines(const RunState& state, Timestamp now) {
  std::string text;
  for (const std::uint32_t index : state.open_calls) {
    const CallState& call = state.calls[index];
    text += fmt::format("  {}  started {} ({}){}{}\n", open_call_text(call),
                        date_and_time(call.begun_time), ago(call.begun_time, now),
                        call.resource.empty() ? "" : "  consumes " + call.resource,
                        what_became_of_its_step(state, call));
  }
  return text;
}

void add_section(std::string& page, std::string_view title, const std::string& lines) {
  if (!lines.empty()) {
    page += fmt::format("\n{}\n{}", title, lines);
  }
}

/// Adds the text and the values that each unanswered question shows.
void add_open_questions(std::string& page, const RunState& state, const RunFacts& facts) {
  const LoopsByPath loops = state.questions.empty() ? LoopsByPath() : loop_progress(state);
  for (const auto& [path, question] : state.questions) {
    const StepState* step = state.find_step(path);
    if (state.finished || question.answer || step == nullptr || step->state != State::waiting) {
      continue;
    }
    std::string lines;
    if (!question.asked.text.empty()) {
      for (const std::string& line : value_outline(markdown_as_text(question.asked.text))) {
        lines += "  " + line + "\n";
      }
    }
    for (const std::string& line : value_outline(question.asked.shown)) {
      lines += "  " + line + "\n";
    }
    for (const std::string& line : remaining_item_lines(loops, path)) {
      lines += "  " + line + "\n";
    }
    for (const std::string& line : earlier_decision_lines(question)) {
      lines += "  " + line + "\n";
    }
    if (const auto stale = stale_evidence(state, facts.row.id, *step); !stale.warning.empty()) {
      lines += fmt::format("  Warning: {} To refresh it:\n    {}\n", stale.warning,
                           plain_text(facts.state_option.line(stale.command)));
    }
    add_section(page, "Question: " + shown_step(state, path), lines);
  }
}

void add_waits_and_requests(std::string& page, const RunState& state, Timestamp now) {
  for (const auto& [step, record] : suspended_waits(state)) {
    std::string lines = state.phase == RunPhase::waiting
                            ? fmt::format("  last checked {}; only a resume checks again\n",
                                          ago(step->started_time, now))
                            : "";
    for (const std::string& line : value_outline(record.shown)) {
      lines += "  " + line + "\n";
    }
    add_section(page, "Wait: " + shown_step(state, step->path), lines);
  }
  std::string requests;
  for (const auto& request : open_requests(state)) {
    requests += "  " + one_line(request.second, 2000) + "\n";
  }
  add_section(page, "Open requests", requests);
}

std::string silent_host_text(const SilentHost& host, Timestamp now) {
  const std::string expired =
      fmt::format("expired on {} while a step was running", one_line(host.name));
  if (host.deadline == 0) {
    return expired + "; its commands have ended, unless that machine is suspended";
  }
  return fmt::format(
      "{}; its commands may continue until {} ({} from now), and a resume waits for that", expired,
      date_and_time(host.deadline),
      format_duration(
          std::chrono::ceil<std::chrono::seconds>(std::chrono::milliseconds(host.deadline - now))));
}

std::string head_lines(const RunState& state, const RunFacts& facts, RunPhase phase) {
  std::vector<std::pair<std::string, std::string>> rows = {
      {"recipe", state.created.recipe},
      {"started", fmt::format("{} ({}){}", date_and_time(state.created_time),
                              ago(state.created_time, facts.now),
                              facts.row.is_own ? "" : " by " + state.created.user)}};
  for (auto& row : run_option_rows(state, facts.item_limit)) {
    rows.push_back(std::move(row));
  }
  if (state.sessions > 1) {
    rows.emplace_back("resumed", fmt::format("{} ({})", date_and_time(state.session_started_time),
                                             ago(state.session_started_time, facts.now)));
  }
  for (auto& row : context_rows(state)) {
    if (row.first == "parameter") {
      rows.push_back(std::move(row));
    }
  }
  for (const auto& [name, value] : state.targets) {
    rows.emplace_back("target", target_text(name, value));
  }
  const std::string why =
      facts.lost_events.empty()
          ? why_not_moving(state, phase, facts.driver, facts.now, facts.driver_host)
          : facts.lost_events +
                ". Before you accept the restore, mark or skip the steps that had finished";
  if (!why.empty()) {
    rows.emplace_back("why", why);
  }
  for (auto& [label, text] : job_rows(state, facts.job, facts.now)) {
    rows.emplace_back(label, facts.state_option.put_into(text));
  }
  for (const SilentHost& host : facts.silent_hosts) {
    rows.emplace_back("lease", silent_host_text(host, facts.now));
  }
  if (!facts.later_run.empty()) {
    rows.emplace_back("later run",
                      facts.later_run + " has made changes since, which an undo may revert");
  }
  std::string_view name = "more";
  for (const CommandLine& command : look_commands(state, facts.row.id, phase)) {
    rows.emplace_back(name, facts.state_option.line(with_shown_steps(command, state)));
    name = {};
  }
  return aligned(rows, "  ");
}

std::string indented(const std::vector<std::string>& lines) {
  return lines.empty() ? "" : fmt::format("  {}\n", fmt::join(lines, "\n  "));
}

}  // namespace

std::vector<std::pair<std::string, std::string>> run_option_rows(const RunState& state,
                                                                 const std::string& item_limit) {
  std::vector<std::pair<std::string, std::string>> rows;
  if (!state.created.profile.is_null()) {
    rows.emplace_back("profile", one_line(value_text(state.created.profile)));
  }
  if (!state.created.once_for.is_null()) {
    rows.emplace_back("once for", one_line(value_text(state.created.once_for)));
  }
  if (!item_limit.empty()) {
    rows.emplace_back("limit", one_line(item_limit, 1000));
  }
  return rows;
}

std::string approval_text(const RunState& state, const StepState& step) {
  const auto question = state.questions.find(step.path);
  if (question == state.questions.end() || !question->second.answer) {
    return {};
  }
  const event::AnswerRecorded& answer = *question->second.answer;
  return fmt::format("{} by {} at {}{}{}", answer.verdict, one_line(answerer_text(answer)),
                     date_and_time(question->second.answered_time),
                     answer.comment.empty() ? "" : ": ", one_line(answer.comment));
}

DecisionFacts decision_facts(const RunState& state, const RunFacts& facts) {
  using Obstacle = DecisionFacts::Obstacle;
  DecisionFacts known{.run = facts.row.id,
                      .phase = phase_now(state, facts.driver != 0),
                      .now = facts.now,
                      .is_own = facts.row.is_own};
  if (!facts.lost_events.empty()) {
    known.obstacle = Obstacle::lost_events;
  } else if (is_submitted(state) && facts.driver == 0) {
    known.obstacle = facts.job.is_over() ? Obstacle::ended_job : Obstacle::pending_job;
  }
  return known;
}

Decision status_decision(const RunState& state, const RunFacts& facts, bool confirms) {
  DecisionFacts known = decision_facts(state, facts);
  known.can_ask = !confirms;
  known.shows_state = true;
  return decision_of(state, known);
}

bool is_in_conflict(const RunState& state, const StepState& step) {
  return (step.state == State::interrupted || step.state == State::unknown) &&
         std::ranges::count(unanswered_conflicts(state), step.path, &ReplayConflict::step) > 0;
}

std::string_view phase_label(const RunState& state, bool driven) {
  const bool is_asking =
      phase_now(state, driven) == RunPhase::unknown && !unanswered_conflicts(state).empty();
  return is_asking ? "needs a decision" : shown_phase(state, driven);
}

std::string step_outline(const RunState& state) {
  return step_table(state, RunFacts());
}

std::string status_page(const RunState& state, const RunFacts& facts, bool confirms,
                        std::size_t width) {
  const RunPhase phase = phase_now(state, facts.driver != 0);
  std::string page =
      fmt::format("{}  run {}  {}\n", state.created.name, facts.row.id,
                  facts.schedule_state.empty() ? std::string(phase_label(state, facts.driver != 0))
                                               : facts.schedule_state);
  page += head_lines(state, facts, phase);
  add_section(page, "Steps", step_table(state, facts, page));
  add_section(page, kExpectedStepsTitle,
              indented(expected_step_lines(expected_steps(facts.outline, state), facts.all_steps)));
  add_open_questions(page, state, facts);
  add_waits_and_requests(page, state, facts.now);
  std::string warnings;
  for (const std::string& line : warning_lines(state)) {
    const std::string kept = render_suggestions(line, kept_options(state, facts.row.id));
    warnings += "  " + facts.state_option.text(ForeignText{kept}) + "\n";
  }
  add_section(page, "Ticks that this run has blocked", tick_lines(facts.blocked_ticks));
  add_section(page, "Warnings", warnings);
  add_section(page, "Calls with no recorded outcome", open_call_lines(state, facts.now));
  if (phase != RunPhase::running) {
    add_section(page, "On resume", aligned(next_session_rows(state, facts.now), "  "));
  }
  add_section(page, "Partly done", indented(abandoned_work(state)));
  add_section(page, "Changes that are not undone", indented(remaining_steps(state)));
  std::string services;
  for (const ServiceLine& service : facts.services) {
    services += fmt::format("  {}  {}\n", service.name, service.status);
  }
  add_section(page, "Services", services);
  std::vector<std::pair<std::string, std::string>> outputs;
  for (const auto& [name, value] : state.outputs) {
    outputs.emplace_back(name, one_line(value_text(value), 400));
  }
  add_section(page, "Outputs", aligned(outputs, "  "));
  page += correction_section(state);
  if (facts.all_steps && phase == RunPhase::failed && state.error.is_object()) {
    const Error error = Error::from_json(state.error);
    page += failure_section(
        {state, facts.row.id, error, phase, LogFile(), facts.now, facts.state_option});
  }
  Style style;
  style.width = width;
  Card next(style, facts.state_option);
  const Decision decision = status_decision(state, facts, confirms);
  next.next(with_typed_steps(decision, state), true);
  return plain_text(page + (decision.answers.empty() ? "" : "\n") + next.take());
}

}  // namespace runbook
