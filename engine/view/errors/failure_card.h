#pragma once
// What is printed when a step has failed: which, where in the recipe, why, the command and its last
// lines, the log, and what to type next.

#include <string>

#include "engine/advice/decision.h"
#include "engine/base/error.h"
#include "engine/journal/run_state.h"
#include "engine/view/errors/card.h"
#include "engine/view/view.h"

namespace runbook {

/// A run as it was at the end of a session. Texts are redacted already.
struct CardFacts {
  const RunState& state;
  const std::string& run;
  const Error& error;  ///< what ended it
  RunPhase phase;
  const LogFile& log_file;
  Timestamp now = 0;
  const StateOption& state_option;
  bool can_ask = false;         ///< otherwise, suggested commands carry their confirmation
  bool is_for_scripts = false;  ///< quiet or JSON output
};

/// Returns the card. With `is_brief`, long text is shortened, and the card names `status --all`.
std::string failure_card(const CardFacts& facts, const Style& style, bool is_brief = false);
/// Returns its complete text without the command's output and the next commands, for that command.
std::string failure_section(const CardFacts& facts);
/// Returns the lines for an error without a run: number, message, place if it says one, hint.
std::string error_lines(const Error& error, const StateOption& state_option);

/// Returns where an error is, "deploy.lua:84"; if it does not say, where its step is; else nothing.
/// `step` may be null.
std::string site_of(const Json& detail, const StepState* step);
/// Adds to the card which step it is, and which line of the recipe. If `step` is null, it adds only
/// the line, where the error says one.
void add_step(Card& card, const CardFacts& facts, const StepState* step);
/// Adds only that line.
void add_site(Card& card, const CardFacts& facts, const StepState* step);
/// Adds to the card the calls without an end, but for those of the step `except`.
void add_open_calls(Card& card, const CardFacts& facts, std::string_view except);
/// Returns the path of the step's log; empty if it has none, or if `step` is null.
std::string log_of(const CardFacts& facts, const StepState* step);
/// Returns what decision_of() needs for the card.
DecisionFacts decision_facts(const CardFacts& facts);
void add_answers(Card& card, const CardFacts& facts, const Decision& decision);
/// Adds what a resume will trust and repeat.
void add_next_session(Card& card, const CardFacts& facts, bool omits_failed_command = false);

}  // namespace runbook
