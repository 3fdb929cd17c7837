#include "engine/view/errors/conflict_card.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <span>

#include "engine/advice/after_failure.h"
#include "engine/advice/conflict_answers.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/stops/stop_table.h"
#include "engine/view/titled_text.h"

namespace runbook {

std::string conflict_card(const CardFacts& facts, const std::vector<OpenConflict>& conflicts,
                          const Style& style) {
  Card card(style, facts.state_option);
  const char* title = "";
  if (facts.error.code == Code::outcome_unknown) {
    title = "a call differs from the one that the step has already made";
  } else if (stop_row(conflicts.front().kind).is_about_finished_work) {
    title = "finished work is no longer current";
  }
  card.head(facts.error.code, Color::wait, title);
  for (const OpenConflict& conflict : shown_conflicts(conflicts)) {
    card.exact("step", facts.titles.shown(conflict.step));
    card.block("why", titled_message(facts.titles, conflict.shown_text()));
    if (!conflict.details.empty()) {
      card.block("details", conflict.details);
    }
  }
  if (conflicts.size() > kShownConflicts) {
    card.block("also", fmt::format("{} more, which the next session shows",
                                   conflicts.size() - kShownConflicts));
  }
  add_open_calls(card, facts, {});
  card.block("hint", "to fix the recipe, " + conflict_prevention(conflicts.front().kind));
  card.exact("more", "runbook explain " + code_text(facts.error.code));
  card.say(kept_sentence(facts.state) +
           (conflicts.size() == 1 ? " " + conflict_advice(conflicts.front())
                                  : " Choose how each step continues; you can mix the options."));
  if (unanswered_conflicts(facts.state).empty()) {  // the run was cancelled or marked meanwhile
    add_next_steps(card, facts);
  } else {
    card.next(titled_commands(facts.titles, answer_commands(facts.state, facts.run, conflicts)));
  }
  return card.take();
}

}  // namespace runbook
