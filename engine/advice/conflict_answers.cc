#include "engine/advice/conflict_answers.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "engine/advice/correction_plan.h"
#include "engine/advice/earlier_work.h"
#include "engine/advice/plan_answers.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/undo_order.h"

namespace runbook {
namespace {

using Remedy = StopRemedy::Type;

RankedAnswer flag_answer(const std::string& run, const char* flag, const std::string& step,
                         std::string_view meaning, const std::string& result = {}) {
  const std::string shown = result.empty() ? "" : " (" + result + ")";
  return RankedAnswer{"resume", run, std::string(meaning) + shown}.with(flag, step);
}

RankedAnswers start_over(const RunState& state, const std::string& run,
                         const ReplayConflict& conflict, std::string_view condition) {
  const std::string& path = conflict.rewind_to.empty() ? conflict.step : conflict.rewind_to;
  if (restarted_steps(state, {{"--rerun", path}}).empty()) {
    return {};  // it was renamed
  }
  RankedAnswer answer =
      conflict.rewind_to.empty()
          ? flag_answer(run, "--rerun", path, std::string(condition) + "starts the step over")
          : rewind_suggestion(state, run, path,
                              fmt::format("{}starts over from \"{}\"", condition, path));
  return {std::move(answer)};
}

/// The meaning of a --rerun lacks the work that it repeats, because it may be merged with others.
RankedAnswers listed_answers(const RunState& state, const std::string& run,
                             const ReplayConflict& conflict) {
  RankedAnswers answers;
  for (const auto& [type, text] : conflict.row().answers) {
    RankedAnswers more;
    if (type == Remedy::reuse && conflict.can_reuse) {
      more = {flag_answer(run, "--reuse", conflict.step, text, conflict.earlier)};
    } else if (type == Remedy::repeat) {
      more = {flag_answer(run, "--repeat", conflict.step, text, conflict.present)};
    } else if (type == Remedy::new_call && !is_under(conflict.step, "undo")) {  // undo has no --new
      more = {flag_answer(run, "--new", conflict.step, text)};
    } else if (type == Remedy::cancel) {
      more = {{"cancel", run,
               fmt::format("{}ends the run{}", conflict.can_reuse ? text : "",
                           new_run_repeats(state))}};
    } else if (type == Remedy::start_over) {
      more = start_over(state, run, conflict, text);
    }
    if (!more.empty() && type == Remedy::repeat && conflict.prefers_repeat) {
      answers.insert(answers.begin(), more.front());
    } else {
      append(answers, more);
    }
  }
  return answers;
}

std::vector<Rollback> stopping_rollbacks(const RunState& state) {
  std::vector<Rollback> rollbacks = open_rollbacks(state);
  std::erase_if(rollbacks, [](const Rollback& one) { return !one.stops_session(); });
  return rollbacks;
}

bool restarts(const RunState& state, const RankedAnswer& suggestion, const Rollback& rollback) {
  return std::ranges::any_of(
      restarted_steps(state, suggestion.options),
      [&](const std::string& step) { return is_under(rollback.step, step); });
}

/// Adapts the commands that would end at the question about a rollback.
RankedAnswers with_rollbacks_answered(const RunState& state, const std::string& run,
                                      RankedAnswers steps) {
  for (const Rollback& rollback : stopping_rollbacks(state)) {
    const auto meets_stop = [&](const RankedAnswer& step) {
      return step.command != "cancel" && step.command != "undo" && !restarts(state, step, rollback);
    };
    const CommandLine::Option excluded{"--repeat", rollback.question};  // by --reuse of that step
    const auto is_excluded = [&excluded](const RankedAnswer& step) {
      return std::ranges::count(step.options, excluded) > 0;
    };
    std::erase_if(steps, [&](const RankedAnswer& step) {
      return meets_stop(step) &&
             (rollback.is_certain || (is_excluded(step) && !step.repeats_failed_command));
    });
    for (RankedAnswer& step : steps) {
      const RankedAnswer answered = step.with("--reuse", rollback.question);
      if (is_excluded(step) && meets_stop(step)) {
        step.meaning += ", after a question about the rollback";
      } else if (step.command == "resume" && meets_stop(step) && !answered.is_same_command(step)) {
        step = answered;
        step.condition = "only if nothing was rolled back; ";
        step.is_recommended = false;
        step.is_choice = true;
      }
    }
    if (!steps.empty() && steps.front().is_choice && meets_stop(steps.front())) {
      RankedAnswer cancel{"cancel", run,
                          "if the change was rolled back: ends the run" + new_run_repeats(state)};
      cancel.is_choice = true;
      steps.insert(steps.begin(), cancel);
    }
    if (std::ranges::none_of(steps, [&](const auto& s) { return restarts(state, s, rollback); })) {
      steps.push_back(
          rewind_suggestion(state, run, rollback.restart, "to make the change again: starts over"));
    }
  }
  return steps;
}

RankedAnswers completed(const RunState& state, const std::string& run, RankedAnswers answers,
                        std::span<const ReplayConflict> conflicts) {
  const bool can_continue = std::ranges::any_of(
      answers, [](const RankedAnswer& one) { return one.has("--reuse") || one.has("--repeat"); });
  for (RankedAnswer& answer : answers) {
    if (answer.has("--rerun")) {
      answer = with_repeated_work(state, answer);
    }
    answer.is_choice = can_continue;
  }
  const bool precedes_attempts = conflicts.front().row().is_about_finished_work;
  return precedes_attempts ? with_rollbacks_answered(state, run, std::move(answers)) : answers;
}

/// Returns the loop if several of its items have this conflict, and none has another. One flag then
/// also answers for the items that the session has not reached.
std::string answered_path(const RunState& state, const ReplayConflict& conflict,
                          const std::vector<ReplayConflict>& conflicts) {
  const StepState* item = item_around(state, state.find_step(conflict.step));
  const std::string_view loop = item == nullptr ? "" : parent_path(item->path);
  std::size_t count = 0;
  for (const ReplayConflict& other : conflicts) {
    if (!loop.empty() && is_under(other.step, loop)) {
      if (other.kind != conflict.kind || other.can_reuse != conflict.can_reuse) {
        return conflict.step;
      }
      ++count;
    }
  }
  const bool can_cover = conflict.row().on_replay == StopRow::Policy::decides;
  return count > 1 && can_cover ? std::string(loop) : conflict.step;
}

void merge_answer(RankedAnswers& merged, const RankedAnswer& answer) {
  const auto same = std::ranges::find(merged, answer_name(answer), answer_name);
  if (same == merged.end()) {
    merged.push_back(answer);
  } else if (answer.command == "resume") {
    *same = same->with(answer.options);
    same->meaning +=
        same->meaning.find(answer.meaning) == std::string::npos ? "; " + answer.meaning : "";
  }
}

/// Adds a rewind to the latest change. It comes last, because it keeps the earlier changes.
void add_narrow_rewind(RankedAnswers& answers, const RunState& state, const std::string& run) {
  const auto broad = std::ranges::find(answers, "rewind", &RankedAnswer::command);
  const std::vector<Rollback> open = stopping_rollbacks(state);
  if (open.size() == 1 && !is_under(open[0].step, open[0].restart) && broad != answers.end() &&
      broad->repeats_calls) {
    const std::string name = shown_step(state, open[0].step);
    answers.push_back(
        rewind_suggestion(state, run, open[0].step, "if only " + name + " was rolled back"));
  }
}

}  // namespace

RankedAnswer plan_answer(const RankedAnswer& resume, CorrectionPlan plan) {
  RankedAnswer answer = resume.with(plan_options(plan));
  answer.meaning = plan_meaning(plan);
  answer.is_choice = next_question(plan).has_value();
  answer.plan = std::move(plan);
  return answer;
}

RankedAnswers conflict_answers(const RunState& state, const std::string& run,
                               const ReplayConflict& conflict) {
  return completed(state, run, listed_answers(state, run, conflict), {&conflict, 1});
}

const std::string& answer_name(const RankedAnswer& answer) {
  if (answer.command != "resume") {
    return answer.command;
  }
  return answer.options.front().flag;
}

CommandLine::Options answer_options(const RunState& state, const RankedAnswer& answer) {
  if (answer.is_blocked || !answer.preparation.empty()) {
    return {};
  }
  if (answer.command == "resume") {
    return answer.options;
  }
  if (!answer.has("--to") || answer.options.front().step.empty() || !state.open_calls.empty() ||
      state.cancel || undo_has_begun(state)) {
    return {};
  }
  return {{"--from", answer.options.front().step}};
}

RankedAnswers answer_commands(const RunState& state, std::vector<ReplayConflict> conflicts,
                              const RankedAnswer& resume, const RankedAnswer& rerun,
                              bool may_name_loops) {
  if (asks_about_corrections(conflicts)) {
    const RankedAnswer cancel{"cancel", resume.run, "ends the run" + new_run_repeats(state)};
    return {plan_answer(rerun, correction_plan(state, conflicts)),
            cancel.ranked(RankedAnswer::Rank::unlisted)};
  }
  std::erase_if(conflicts, asks_about_correction);  // their plan depends on the other answers
  RankedAnswers merged;
  for (ReplayConflict conflict :
       std::span(conflicts).first(std::min(conflicts.size(), kShownConflicts))) {
    if (conflicts.size() > 1) {
      conflict.earlier = conflict.present = "";
    }
    for (RankedAnswer answer : listed_answers(state, resume.run, conflict)) {
      if (may_name_loops && (answer.has("--reuse") || answer.has("--repeat"))) {
        answer.options.front().step = answered_path(state, conflict, conflicts);
        answer.meaning += answer.options.front().step == conflict.step ? "" : ", in every item";
      }
      merge_answer(merged, answer);
    }
  }
  if (conflicts.front().kind == StopKind::rollback) {
    add_narrow_rewind(merged, state, resume.run);
  }
  merged = completed(state, resume.run, std::move(merged), conflicts);
  for (RankedAnswer& answer : merged) {
    if (answer.command == "resume") {
      const bool discards = answer.has("--rerun") && conflicts.front().row().is_about_finished_work;
      answer.options = (discards ? rerun : resume).with(answer.options).options;
      answer.command = resume.command;
    }
  }
  return merged;
}

// A rollback is decided before any attempt, so its answers come first.
std::vector<ReplayConflict> predicted_conflicts(const RunState& state) {
  std::vector<ReplayConflict> conflicts;
  for (const Rollback& rollback : stopping_rollbacks(state)) {
    const bool rewinds =
        rollback.is_certain || rollback.needs_rewind || rollback.restart != rollback.question;
    conflicts.push_back({.kind = StopKind::rollback,
                         .step = rollback.question,
                         .can_reuse = !rollback.is_certain,
                         .rewind_to = rewinds ? rollback.restart : ""});
  }
  if (std::ranges::count(conflicts, false, &ReplayConflict::can_reuse) > 0) {
    return conflicts;  // no attempt follows
  }
  for (const StepState* step : next_session(state).unfinished) {
    const Json detail = step->state == State::failed ? error_of_step(*step).detail : Json();
    if (const Json stop = detail.is_object() ? detail.value("next_stop", Json()) : Json();
        string_field(stop, "step") == step->path) {
      conflicts.push_back(
          {.kind = stored_stop_kind(string_field(stop, "kind")), .step = step->path});
    }
  }
  return conflicts;
}

RankedAnswers with_stops_answered(const RunState& state, const std::string& run,
                                  RankedAnswers steps) {
  if (undo_has_begun(state)) {
    return steps;
  }
  const std::vector<ReplayConflict> conflicts = predicted_conflicts(state);
  const RankedAnswer resume = continuing(state, run);
  const auto is_plain = [&resume](const RankedAnswer& step) {
    return step.is_same_command(resume);
  };
  if (const auto plain = std::ranges::find_if(steps, is_plain);
      plain != steps.end() && !conflicts.empty()) {
    // A flag for the loop would also answer for the items that have no prediction.
    const bool is_complete =
        std::ranges::all_of(next_session(state).unfinished, [&](const StepState* step) {
          return std::ranges::count(conflicts, step->path, &ReplayConflict::step) > 0;
        });
    const RankedAnswers answers = answer_commands(state, conflicts, resume, resume, is_complete);
    RankedAnswers others(std::next(plain), steps.end());
    steps.erase(plain, steps.end());
    append(steps, answers);
    for (RankedAnswer& other : others) {
      steps.push_back(other.ranked(std::max(other.rank, RankedAnswer::Rank::alternative)));
    }
  }
  return with_rollbacks_answered(state, run, std::move(steps));
}

}  // namespace runbook
