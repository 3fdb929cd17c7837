#pragma once
// The reports of a session that stops for a decision: an unknown outcome, a replay conflict, a gate
// or a question.

#include <string>
#include <vector>

#include "engine/journal/expected_steps.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {

/// Returns the card for a step of unknown outcome: what was intended, the evidence, and what each
/// choice does.
std::string unknown_card(const CardFacts& facts, const Style& style);
/// Returns the card for open questions: what is asked, of whom, until when, and how to answer from
/// anywhere.
std::string waiting_card(const CardFacts& facts, const Style& style,
                         const ExpectedSteps& expected = {});

/// REQUIRES: `conflicts` is not empty.
std::string conflict_card(const CardFacts& facts, const std::vector<ReplayConflict>& conflicts,
                          const Style& style);
/// Returns all changes and steps of an open question about a correction, for `status`.
std::string correction_section(const RunState& state);

/// Returns whether the error needs an operator's decision: its exit code is 10, 11 or 12.
bool is_stop_error(const Error& error);
/// Returns the message and the findings of an error that has rejected a session, above `heading`.
std::string stop_findings(const Error& error, const Style& style, const std::string& heading);
/// Returns the same, and the answers. Unless `can_ask`, their commands have the --yes they need.
std::string rejection_card(const Error& error, const Style& style, const StateOption& state_option,
                           bool can_ask, bool has_findings = true);

}  // namespace runbook
