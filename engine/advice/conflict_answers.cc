#include "engine/advice/conflict_answers.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/advice/after_failure.h"
#include "engine/advice/input_answers.h"
#include "engine/base/command_text.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/open_call.h"
#include "engine/journal/rewind.h"
#include "engine/journal/stops/rollbacks.h"
#include "engine/journal/stops/stop_table.h"

namespace runbook {
namespace {

std::string with_result(std::string_view meaning, const std::string& result) {
  return result.empty() ? std::string(meaning) : fmt::format("{} ({})", meaning, result);
}

std::string repetition_clause(const std::vector<const CallState*>& calls) {
  std::vector<std::string> commands;
  commands.reserve(calls.size());
  for (const CallState* call : calls) {
    commands.push_back(call_command(*call));
  }
  return commands.empty() ? "" : ", which can repeat " + listed_calls(commands);
}

std::string rewind_condition(const std::vector<const CallState*>& calls) {
  const CallState* open = call_blocking_rewind(calls);
  if (open == nullptr) {
    return {};
  }
  return open->resource.empty() ? "after you mark the interrupted call: "
                                : "after a resume has determined the interrupted call's outcome: ";
}

void add_start_over(const RunState& state, const OpenConflict& conflict,
                    std::vector<ConflictAnswer>& answers) {
  const bool rewinds = !conflict.rewind_to.empty();
  const std::string& path = rewinds ? conflict.rewind_to : conflict.step;
  const auto is_inside = [&path](const StepState& step) { return is_under(step.path, path); };
  if (std::ranges::none_of(state.steps, is_inside)) {
    return;  // it was renamed
  }
  if (rewinds) {
    answers.push_back(rewind_answer(state, path, "lets a resume start over from " + path));
    if (!stop_row(conflict.kind).is_about_finished_work) {
      answers.back().reruns.clear();
    }
    return;
  }
  const std::vector<std::string> forgotten = forgotten_by_rerun(state, path);
  const auto calls = calls_made_again(state, path, forgotten);
  std::string meaning = "starts the step over" + repetition_clause(calls);
  if (const std::string files = rewritten_files(state, forgotten); !files.empty()) {
    meaning += "; overwrites " + files;
  }
  answers.push_back({"--rerun", meaning, !calls.empty()});
}

/// Returns none if a call is open: `rewind` rejects that, but --rerun would abandon the call.
std::vector<std::string> reruns_for_rewind(const RunState& state, const std::string& to) {
  if (!state.open_calls.empty()) {
    return {};
  }
  std::vector<std::string> reruns{to};
  std::set<std::string, std::less<>> covered{to};
  for (const std::string& path : forgotten_by_rewind(state, to)) {
    std::string_view outer = path;
    while (!outer.empty() && !covered.contains(outer)) {
      outer = parent_path(outer);
    }
    if (outer.empty() && !is_under(to, path)) {
      reruns.push_back(path);
      covered.insert(path);
    }
  }
  return reruns;
}

void add_input_answers(const RunState& state, const OpenConflict& conflict,
                       std::vector<ConflictAnswer>& answers) {
  const StepState* step = state.find_step(conflict.step);
  if (step != nullptr && !has_result(step->state)) {  // one of its calls has used the file
    add_start_over(state, conflict, answers);
    return;
  }
  std::vector<ConflictAnswer> more = answers_for_changed_inputs(state);
  if (!more.empty() && more.front().is_recommended) {
    answers.insert(answers.begin(), more.front());  // the larger rewind is not needed
  } else {
    answers.insert(answers.end(), more.begin(), more.end());
  }
}

}  // namespace

ConflictAnswer rewind_answer(const RunState& state, const std::string& path,
                             const std::string& effect) {
  const auto calls = calls_made_again(state, path, forgotten_by_rewind(state, path));
  return {.name = "rewind",
          .meaning = rewind_condition(calls) + effect + repetition_clause(calls),
          .repeats_calls = !calls.empty(),
          .rewind_to = path,
          .reruns = reruns_for_rewind(state, path)};
}

std::vector<ConflictAnswer> conflict_answers(const RunState& state, const OpenConflict& conflict) {
  const StopRow& wording = stop_row(conflict.kind);
  const ConflictAnswer cancel{"cancel", "ends the run; a new run starts from its first step"};
  std::vector<ConflictAnswer> answers;
  if (conflict.kind == kRollbackKind) {
    answers.push_back(cancel);
  }
  if (conflict.can_reuse) {
    answers.push_back({"--reuse", with_result(wording.reuse, conflict.earlier)});
  }
  if (!wording.repeat.empty()) {
    answers.insert(conflict.prefers_repeat ? answers.begin() : answers.end(),
                   ConflictAnswer{"--repeat", with_result(wording.repeat, conflict.present)});
  }
  if (conflict.kind == "changed_call" && !is_under(conflict.step, "undo")) {  // undo has no --new
    answers.push_back({"--new", "makes the new call as well"});
  }
  if (conflict.kind == "repeated_work" || conflict.kind == "partial_load") {
    answers.push_back(cancel);
  } else if (conflict.kind == kRemovedItem) {
    answers.insert(answers.begin(), cancel);
  } else if (conflict.kind == kChangedInput) {
    add_input_answers(state, conflict, answers);
    answers.push_back(cancel);
  } else {
    add_start_over(state, conflict, answers);
  }
  return answers;
}

std::string conflict_command(const OpenConflict& conflict, const ConflictAnswer& answer,
                             const std::string& run, const std::string& resume) {
  if (answer.is_flag()) {
    std::string command = resume;
    for (const std::string& step :
         answer.reruns.empty() ? std::vector{conflict.step} : answer.reruns) {
      const std::string flag = fmt::format(" {} {}", answer.name, shell_word(step));
      if ((resume + " ").find(flag + " ") == std::string::npos) {
        command += flag;
      }
    }
    return command;
  }
  if (answer.name == "rewind") {
    return command_text(
        "rewind", {run},
        "--to " + shell_word(answer.rewind_to) + (answer.is_recommended ? " --yes" : ""));
  }
  return command_text(answer.name, {run});
}

std::string conflict_advice(const OpenConflict& conflict) {
  if (conflict.prefers_repeat && conflict.kind == "repeated_change") {
    return "Choose repeat if the later work rolled this change back after the failure.";
  }
  if (conflict.prefers_repeat) {
    return "Choose repeat if the step failed because of this result, which reuse would keep.";
  }
  if (!conflict.can_reuse) {
    return "The step cannot continue with its earlier result.";
  }
  return std::string(stop_row(conflict.kind).advice);
}

std::string conflict_prevention(std::string_view kind) {
  return std::string(stop_row(kind).prevention);
}

std::span<const OpenConflict> shown_conflicts(const std::vector<OpenConflict>& conflicts) {
  return std::span(conflicts).first(std::min(conflicts.size(), kShownConflicts));
}

std::vector<NextStep> answer_commands(const RunState& state, const std::string& run,
                                      const std::vector<OpenConflict>& conflicts) {
  const Json& detail = state.error.at("detail");
  std::vector<NextStep> steps;
  std::map<std::string, std::size_t> positions;
  for (const OpenConflict& conflict : shown_conflicts(conflicts)) {
    for (const ConflictAnswer& answer : conflict_answers(state, conflict)) {
      const auto [position, is_first] = positions.try_emplace(answer.name, steps.size());
      if (is_first) {
        const std::string& flags =
            string_field(detail, answer.reruns.empty() ? "flags" : "rerun_flags");
        steps.push_back({continue_command(state, run, flags), answer.shown_meaning()});
      } else if (!answer.is_flag()) {
        continue;
      }
      NextStep& step = steps[position->second];
      step.command = conflict_command(conflict, answer, run, step.command);
      step.repeats_calls = step.repeats_calls || answer.repeats_calls;
      if (step.meaning.find(answer.meaning) == std::string::npos) {
        step.meaning += "; " + answer.meaning;
      }
    }
  }
  if (state.cancel) {
    steps.push_back(forced_end(run));
  }
  return steps;
}

std::vector<NextStep> steps_for_conflicts(const RunState& state, const std::string& run) {
  const std::vector<OpenConflict> conflicts = unanswered_conflicts(state);
  return conflicts.empty() ? std::vector<NextStep>() : answer_commands(state, run, conflicts);
}

}  // namespace runbook
