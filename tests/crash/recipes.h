#pragma once
// The recipes of the matrix: tests/crash/recipes/, and the examples that need nothing but this
// machine. If RUNBOOK_TEST_FRESH_CHECKOUTS is set, all that can do so have Recipe::moves.

#include <vector>

#include "tests/crash/rehearsal.h"

namespace runbook {

std::vector<Recipe> nasty_recipes();
/// All that come to their end by themselves or by answers: 12 and 13 need an operator who steers,
/// the quickstart a chain.
std::vector<Recipe> examples();
Recipe nasty_recipe(const std::string& name);
/// Returns whether the recipe writes project files, so that a resume elsewhere is rejected.
bool needs_own_files(const Recipe& recipe);
/// Returns a valid answer for a field of a recipe's question.
std::string sample_answer(const Json& field);
/// Returns a simulated clock, unless the run has to wait for real processes or a database.
std::unique_ptr<Clock> clock_for(const Recipe& recipe);

}  // namespace runbook
