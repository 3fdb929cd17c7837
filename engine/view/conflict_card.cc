#include "engine/view/conflict_card.h"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "engine/base/shown_text.h"
#include "engine/view/after_failure.h"

namespace runbook {
namespace {

std::span<const OpenConflict> shown_conflicts(const std::vector<OpenConflict>& conflicts) {
  return std::span(conflicts).first(std::min(conflicts.size(), kShownConflicts));
}

/// Appends the flag for each step that accepts it. The meaning is empty if none does.
NextStep answer_for_all(const std::vector<OpenConflict>& conflicts, const std::string& command,
                        const std::string& flag) {
  NextStep step{command, {}};
  for (const OpenConflict& conflict : shown_conflicts(conflicts)) {
    const std::vector<ConflictAnswer> answers = conflict_answers(conflict);
    const auto answer = std::ranges::find(answers, flag, &ConflictAnswer::flag);
    if (answer == answers.end()) {
      continue;
    }
    step.command += fmt::format(" {} {}", flag, shell_word(conflict.step));
    if (step.meaning.find(answer->meaning) == std::string::npos) {
      step.meaning += (step.meaning.empty() ? "" : "; ") + answer->meaning;
    }
  }
  return step;
}

}  // namespace

std::string conflict_card(const CardFacts& facts, const std::vector<OpenConflict>& conflicts,
                          const Style& style) {
  Card card(style, facts.state_option);
  card.head(facts.error.code, Color::wait,
            facts.error.code == Code::outcome_unknown
                ? "a call differs from the one that the step has already made"
                : "");
  for (const OpenConflict& conflict : shown_conflicts(conflicts)) {
    card.exact("step", conflict.step);
    card.block("why", conflict.text);
    if (!conflict.details.empty()) {
      card.block("details", conflict.details);
    }
  }
  if (conflicts.size() > kShownConflicts) {
    card.block("also", fmt::format("{} more, which the next session shows",
                                   conflicts.size() - kShownConflicts));
  }
  add_open_calls(card, facts.state, {});
  card.block("hint", "to fix the recipe, " + conflict_prevention(conflicts.front().kind));
  card.exact("more", "runbook explain " + code_text(facts.error.code));
  card.say(kept_sentence(facts.state) +
           (conflicts.size() == 1 ? " Choose how the step continues."
                                  : " Choose how each step continues; you can mix the options."));
  card.next(next_steps(facts.state, facts.run, facts.phase, facts.now));
  return card.take();
}

std::vector<NextStep> steps_for_conflicts(const RunState& state, const std::string& run) {
  const std::vector<OpenConflict> conflicts = unanswered_conflicts(state);
  std::vector<NextStep> steps;
  if (conflicts.empty()) {
    return steps;
  }
  const std::string command =
      continue_command(state, run, string_field(state.error.at("detail"), "flags"));
  for (const char* flag : {"--reuse", "--repeat", "--new", "--rerun"}) {
    if (const NextStep step = answer_for_all(conflicts, command, flag); !step.meaning.empty()) {
      steps.push_back(step);
    }
  }
  if (state.cancel) {
    steps.push_back(forced_end(run));
  }
  return steps;
}

}  // namespace runbook
