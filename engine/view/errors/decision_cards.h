#pragma once
// What is printed when a session stops because a person has to decide: whether something happened,
// or what a gate or a question asks.

#include <string>

#include "engine/view/errors/failure_card.h"

namespace runbook {

/// Returns the card for a step of unknown outcome: what was intended, the evidence, and what each
/// choice does.
std::string unknown_card(const CardFacts& facts, const Style& style);
/// Returns the card for open questions: what is asked, of whom, until when, and how to answer from
/// anywhere.
std::string waiting_card(const CardFacts& facts, const Style& style);

}  // namespace runbook
