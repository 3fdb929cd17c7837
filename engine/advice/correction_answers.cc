#include "engine/advice/correction_answers.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

#include "engine/advice/conflict_answers.h"
#include "engine/advice/input_answers.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeated_steps.h"
#include "engine/advice/repeating_commands.h"
#include "engine/advice/repetition_risks.h"
#include "engine/advice/suggested_commands.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/permitted_commands.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/file_changes.h"

namespace runbook {
namespace {

/// Says what the answer repeats and the gravest reasons why that is not harmless.
RankedAnswer described_answer(const RunState& state, RankedAnswer answer) {
  const RepetitionRisks risks = repetition_risks(state, answer.options);
  if (answer.name.empty()) {
    answer.name = "--rerun";
  }
  answer = with_repeated_work(state, std::move(answer));
  answer.repeated.insert(0, "applies the change, and ");
  for (std::size_t i = 0; i < std::min<std::size_t>(risks.reasons.size(), 2); ++i) {
    answer.meaning += "; " + risks.reasons[i];
  }
  answer.preparation = tag_removal(risks);
  answer.applies_change = true;
  answer.is_recommended = risks.is_harmless();
  answer.is_choice = !answer.is_recommended;
  return answer;
}

bool repeat_same_steps(const RunState& state, const RankedAnswer& left, const RankedAnswer& right) {
  return with_finished_work(state, restarted_steps(state, left.options)) ==
         with_finished_work(state, restarted_steps(state, right.options));
}

/// A rerun keeps a handled failure and an interrupted call, which may both have the old content. It
/// also misses the steps that follow an inserted one in the recipe, because they have run earlier.
bool does_rerun_suffice(const RunState& state, const OutdatedSteps& work,
                        const RankedAnswer& rerun) {
  constexpr std::size_t kMostOptions = 20;
  const auto is_inserted = [&state](const StepState* step) {
    return step_after_insertion(state, step->path) != nullptr;
  };
  if (std::ranges::any_of(work.outdated(), is_inserted)) {
    return false;
  }
  return (work.corrects_list() && !work.has_consumers()) ||
         (state.handled_failures.empty() && state.open_calls.empty() &&
          rerun.options.size() <= kMostOptions);
}

/// Returns the first step with a side effect before the outdated ones; null if there is none.
const StepState* first_earlier_work(const RunState& state, const OutdatedSteps& work) {
  const auto first = std::ranges::find_if(state.steps, [&work](const StepState& step) {
    const StepState& outdated = *work.outdated().front();
    return step.index < outdated.index && has_result(step.state) &&
           work.history().may_have_effect(step);
  });
  return first == state.steps.end() ? nullptr : &*first;
}

/// Returns a deleted, untracked file that no outdated step is known to write; empty if there is
/// none.
std::string file_without_writer(const RunState& state, const OutdatedSteps& work) {
  for (const InputChange& change : work.changes()) {
    const auto is_written = [&change](const InputChange& other) {
      return other.cause == InputChange::Cause::written && other.file == change.file;
    };
    if (change.is_deleted && std::ranges::none_of(work.changes(), is_written) &&
        !records::kFileChange.find(state, change.file).value_or(FileChange()).is_tracked) {
      return change.file;
    }
  }
  return {};
}

/// runbook does not see which command creates a file, so neither start is recommended.
RankedAnswers starts_for_deleted_file(const std::string& file, RankedAnswer earlier,
                                      RankedAnswer from) {
  earlier.name = kFromFirstStep;
  earlier.condition.insert(0, "if an earlier step creates " + one_line(file) + ": ");
  from.condition.insert(0, "if the steps do not need that file: ");
  earlier.is_recommended = from.is_recommended = false;
  earlier.is_choice = from.is_choice = true;
  return {std::move(earlier), std::move(from)};
}

/// Returns the command without the options of its answer.
RankedAnswer without_answer(const RunState& state, const RankedAnswer& answer) {
  RankedAnswer resume{.command = "resume", .run = answer.run};
  resume.options = (answer.command == "resume" ? answer : continuing(state, answer.run)).options;
  std::erase_if(resume.options, [](const CommandLine::Option& option) {
    return option.flag == "--rerun" || option.flag == "--reuse";
  });
  return resume;
}

/// Returns the replacements for a --rerun answer, adapted to the rollbacks that a resume stops at.
RankedAnswers replacements_of(const RunState& state, const RankedAnswer& rerun) {
  const RankedAnswer resume = without_answer(state, rerun);
  RankedAnswers answers;
  if (is_correcting(rerun)) {
    answers = applying_answers(state, state, resume);
  } else {  // the work is a finished call of an unfinished step
    const auto step = std::ranges::find(rerun.options, "--rerun", &CommandLine::Option::flag);
    // A rewind would also repeat a step that was inserted before it, and has run since.
    const auto is_next = [&step](const auto& inserted) { return inserted.second == step->step; };
    answers = {std::ranges::any_of(records::kInsertedBefore.all(state), is_next)
                   ? described_answer(state, resume.with("--rerun", step->step))
                   : answer_from_step(state, resume, step->step)};
  }
  answers = with_stops_answered(state, rerun.run, std::move(answers));
  std::erase_if(answers, [](const RankedAnswer& answer) { return !answer.applies_change; });
  return answers;
}

}  // namespace

RankedAnswer answer_from_step(const RunState& state, RankedAnswer resume, const std::string& step) {
  resume.name = "--from";
  RankedAnswer from = described_answer(state, resume.with("--from", step));
  if (call_blocking_command(state, from.options) != nullptr) {
    from.condition = "after you mark the interrupted call: ";
    from.is_blocked = true;
  }
  return from;
}

RankedAnswers applying_answers(const RunState& state, const RunState& outdated,
                               const RankedAnswer& resume) {
  const OutdatedSteps work(outdated);
  if (work.outdated().empty()) {
    return {};
  }
  const auto rerun_answer = [&](bool repeats_later) {
    RankedAnswer answer = rerun_of_outdated(outdated, resume.run, repeats_later);
    answer.options = resume.with(answer.options).options;
    return described_answer(outdated, std::move(answer));
  };
  RankedAnswer rerun = rerun_answer(work.has_consumers());
  // The session compares the new result, and asks again about the steps that have used the old one.
  const bool only_reads_list =
      !rerun.is_recommended && work.has_consumers() && work.corrects_list();
  if (only_reads_list) {
    rerun = rerun_answer(false);
  }
  if (work.corrects_list() && (only_reads_list || !work.has_consumers())) {
    rerun.meaning += "; asks again if the new list affects that work";
  }
  if (!is_permitted(state, RunCommand::rewind)) {
    return {rerun};
  }
  RankedAnswer from = answer_from_step(state, resume, rewind_target(outdated, work.outdated()));
  const StepState* earlier = first_earlier_work(outdated, work);
  if (const std::string file = file_without_writer(outdated, work);
      earlier != nullptr && !file.empty()) {
    RankedAnswer start = answer_from_step(
        state, resume, rewind_target(outdated, {earlier, work.outdated().front()}));
    if (!repeat_same_steps(state, start, from)) {
      return starts_for_deleted_file(file, std::move(start), std::move(from));
    }
  }
  const bool is_same = repeat_same_steps(state, from, rerun);
  const bool is_from_as_good = from.is_recommended && (work.has_consumers() || is_same);
  if (!is_from_as_good && rerun.is_recommended && does_rerun_suffice(state, work, rerun)) {
    from.is_recommended = false;
    return is_same ? RankedAnswers{rerun}
                   : RankedAnswers{rerun, from.ranked(RankedAnswer::Rank::unlisted)};
  }
  // Reading again may suffice, and is then the only answer that applies the change without
  // repeating a non-idempotent call.
  const bool may_only_read = from.repeats_calls && !work.has_outdated_effect() &&
                             work.has_consumers() && !work.corrects_list();
  if (may_only_read) {
    rerun = rerun_answer(false);
    rerun.meaning += "; asks again if the new result affects finished work";
    rerun.is_choice = true;
  }
  rerun.is_recommended = false;
  const bool has_alternative = from.is_blocked || ((only_reads_list || may_only_read) &&
                                                   !repeat_same_steps(state, from, rerun));
  return has_alternative ? RankedAnswers{from, rerun} : RankedAnswers{from};
}

RankedAnswers with_change_applied_first(const RunState& state, RankedAnswers answers) {
  const auto is_rerun = [](const RankedAnswer& one) {
    return is_correcting(one) || (one.applies_change && one.has("--rerun"));
  };
  const auto rerun = std::ranges::find_if(answers, is_rerun);
  const RankedAnswers applying =
      rerun == answers.end() ? RankedAnswers() : replacements_of(state, *rerun);
  if (applying.empty()) {
    return answers;
  }
  std::erase_if(answers, is_rerun);
  // Only the answer to a possible rollback is a `cancel` that comes first.
  auto position = std::ranges::find_if(
      answers, [](const RankedAnswer& one) { return one.command != "cancel" || !one.is_choice; });
  const auto first = answers.insert(position, applying.front());
  position = std::next(first);
  if (position != answers.end() && position->has("--reuse")) {
    // An unfinished call that reads the files again would apply the change anyway.
    const bool can_keep = rereading_step(state, OutdatedSteps(state).changes()).empty();
    if (can_keep && first->repeats_calls) {
      std::iter_swap(first, position);
    }
    position = can_keep ? std::next(position) : answers.erase(position);
  }
  answers.insert(position, std::next(applying.begin()), applying.end());
  answers.front().is_choice |= applying.front().is_choice;
  return answers;
}

void add_answer_from_first_step(RankedAnswers& answers, const RunState& state,
                                const std::string& run) {
  const OutdatedSteps work(state);
  if (work.outdated().empty() || !state.open_calls.empty() ||
      std::ranges::count(state.steps, State::failed, &StepState::state) == 0 ||
      first_earlier_work(state, work) == nullptr) {
    return;
  }
  const RankedAnswer answer{
      .command = "resume",
      .run = run,
      .options = {{"--from", std::string(path_segments(state.steps[0].path)[0])}},
      .name = kFromFirstStep,
      .condition = "starts over, as a script would: "};
  const auto is_offered = [&](const RankedAnswer& other) {
    return other.name == answer.name || repeat_same_steps(state, other, answer);
  };
  if (std::ranges::none_of(answers, is_offered) &&
      repetition_risks(state, answer.options).is_harmless()) {
    answers.push_back(with_repeated_work(state, answer));
  }
}

}  // namespace runbook
