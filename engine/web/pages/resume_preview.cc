#include "engine/web/pages/resume_preview.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/advice/correction_plan.h"
#include "engine/advice/decision.h"
#include "engine/advice/decision_commands.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/next_action.h"
#include "engine/journal/next_session.h"
#include "engine/journal/open_call.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/undo_order.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/view/resume_table.h"

namespace runbook::web {

namespace {

constexpr std::size_t kListedKeptSteps = 8;
constexpr std::size_t kListedOtherSteps = 100;

runbook::Action action_on_resume(const RunState& state, const StepState& step) {
  if (step.state == State::pending) {
    return Execute{};
  }
  return next_action(state, {}, {.path = step.path, .kind = step.kind});
}

/// Returns the steps that an answer in the dialog would run again.
std::set<std::string> steps_of_answers(const RunView& run) {
  std::set<std::string> steps;
  std::vector<ReplayConflict> conflicts = unanswered_conflicts(run.state);
  if (asks_about_corrections(conflicts)) {
    CorrectionPlan plan = correction_plan(run.state, conflicts);
    while (const auto position = next_question(plan)) {
      answer_question(plan, *position, CorrectionEntry::Verdict::rerun);
    }
    const std::vector<std::string> restarted = restarted_steps(run.state, plan_options(plan));
    return {restarted.begin(), restarted.end()};
  }
  std::erase_if(conflicts, asks_about_correction);
  for (const ReplayConflict& conflict : conflicts) {
    for (const Answer& answer : decision_of(run.state, run.id, conflict).answers) {
      const std::vector<std::string> restarted =
          restarted_steps(run.state, answering_options(answer));
      steps.insert(restarted.begin(), restarted.end());
    }
  }
  return steps;
}

Html preview_row(const char* style, const char* verdict, const Html& steps, const Html& why) {
  return html(
      R"(<tr><th scope="row"><span class="badge {}">{}</span></th><td>{}<div class="muted">{}</div></td></tr>)",
      {style, verdict, steps, why});
}

Html unfinished_row(const RunView& run, const StepState& step, const std::set<std::string>& held) {
  const std::string path = run.step_name(step.path);
  if (is_tolerated(run.state, step)) {
    return preview_row("tolerated", "failed", path,
                       "Runs again only if you retry the tolerated failures.");
  }
  if (is_in_held_failure(held, step.path)) {
    return preview_row("failed", "failed", path, "Runs again only if you retry the failed items.");
  }
  if (suspension_of(run.state, step)) {
    return preview_row("waiting", "check", path, "Checks its condition again.");
  }
  if (const auto open = run.state.open_calls_of(step.path); !open.empty()) {
    return preview_row("unknown", "unknown", path,
                       open.front()->primitive +
                           " may or may not have taken effect. Unless a probe or an option of the "
                           "step settles that, the resume stops here, and you must mark the step.");
  }
  if (std::ranges::count(unanswered_conflicts(run.state), step.path, &ReplayConflict::step) > 0) {
    return preview_row("unknown", "decide", path, "Continues with your answer, or asks again.");
  }
  if (std::holds_alternative<Refuse>(action_on_resume(run.state, step))) {
    return preview_row("unknown", "stop", path, "Its outcome is unknown. Mark the step first.");
  }
  if (run.open_question(step) != nullptr) {
    return preview_row("waiting", "wait", path, "It still needs an answer.");
  }
  if (step.state == State::waiting) {
    return preview_row("running", "run", path, "Continues.");
  }
  const auto calls = run.state.calls_of(step);
  const auto done =
      static_cast<std::size_t>(std::ranges::count(calls, CallState::End::ok, &CallState::end));
  return preview_row("running", "run", path,
                     done == 0 ? "Runs again from its start."
                               : "Runs again, without repeating its " +
                                     report_count(done, "completed non-idempotent call") + ".");
}

}  // namespace

Html resume_preview(const RunView& run) {
  if (run.state.cancel) {
    return html("<p>The run is being cancelled. Only its finally steps will run.</p>");
  }
  if (undo_has_begun(run.state)) {
    return html("<p>The run is being undone. Only its undo and finally steps will run.</p>");
  }
  const std::set<std::string> held = held_failures(run.state);
  Html names;
  Html rows;
  std::size_t kept = 0;
  std::size_t others = 0;
  const NextSession next = next_session(run.state);
  std::vector<const StepState*> unfinished = next.unfinished;
  const std::set<std::string> undecided = steps_of_answers(run);
  std::size_t answered = 0;
  for (const StepState* step : next.kept) {
    if (has_result(step->state) && undecided.contains(step->path)) {
      ++answered;
    } else if (is_tolerated(run.state, *step)) {
      unfinished.push_back(step);
    } else if (!is_in_tolerated_item(run.state, step->path) && ++kept <= kListedKeptSteps) {
      names += (kept > 1 ? ", " : "") + run.step_name(step->path) +
               (step->state == State::ok ? "" : " (" + report_step_state(run.source, *step) + ")");
    }
  }
  if (answered > 0) {
    rows += preview_row("unknown", "decide", report_count(answered, "finished step"),
                        "Repeated only if your answer says so.");
  }
  for (const auto& [label, text] : next_session_rows(run.state, run.facts.now)) {
    rows += preview_row("waiting", label.c_str(), run.text.line(text, 2000), {});
  }
  std::ranges::sort(unfinished, {}, &StepState::index);
  for (const StepState* step : unfinished) {
    rows += ++others <= kListedOtherSteps ? unfinished_row(run, *step, held) : Html();
  }
  if (kept > kListedKeptSteps) {
    names += html(" and {} more", {kept - kListedKeptSteps});
  }
  if (others > kListedOtherSteps) {
    rows += preview_row("running", "run",
                        report_count(others - kListedOtherSteps, "more unfinished step"), {});
  }
  return html(R"(<table class="preview" aria-label="What the resume does">{}{}{}</table>)",
              {kept == 0 ? Html()
                         : preview_row("ok", "keep", names,
                                       report_count(kept, "step") + " will not run again."),
               rows,
               preview_row("pending", "then", "The steps that have not started",
                           "Plan lists their changes.")});
}

}  // namespace runbook::web
