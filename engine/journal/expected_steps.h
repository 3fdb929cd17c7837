#pragma once
// The steps that an unfinished run has not reached, according to an outline of its recipe.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// The steps of a recipe, as far as they are known without running it.
struct RecipeOutline {
  struct Step {
    std::string path{};                    ///< with "…" for each computed part
    std::string function{};                ///< the one that creates it, such as "gate"
    std::string site{};                    ///< "file:line"
    std::vector<std::string> approvers{};  ///< a question's option `by`; "…" for a computed name
    bool excludes_starter = false;         ///< a question's `self_approval` may be false
  };
  std::vector<Step> steps{};  ///< in the order of execution, including those of called recipes
  std::string gap{};          ///< why there may be other steps; empty if there are none
  bool has_finally = false;
};

/// Returns whether the outline has this path without a computed part, or a step below it.
bool names_step(const RecipeOutline& outline, std::string_view path);
/// Returns whether a name of the outline, or an item of one of its loops, can match the path.
bool may_have_step(const RecipeOutline& outline, std::string_view path);
/// Returns whether the outline has `step` only after `other`. The items of a loop have no order.
bool is_placed_after(const RecipeOutline& outline, std::string_view step, std::string_view other);

/// Returns the restricted questions that the run has not asked, and that a skip or mark of `path`
/// would pass, because the function around them would not run. Their paths start with `path`.
std::vector<RecipeOutline::Step> restricted_questions_below(const RecipeOutline& outline,
                                                            const RunState& state,
                                                            std::string_view path);

struct ExpectedSteps {
  struct Step {
    std::string path{};
    std::string name{};     ///< for people; not masked
    std::size_t items = 0;  ///< of a loop that has begun: those that have not started
  };
  std::vector<Step> steps{};  ///< a step or loop stands for the steps in it
  bool is_complete = true;    ///< false if the outline has a gap
};
using FindExpectedSteps = std::function<ExpectedSteps(const RunState&)>;

/// Returns false once the run has ended, or a cancel or an undo has begun.
bool expects_more_steps(const RunState& state);
/// Returns the steps that have not started, without those that the run has passed, as it does those
/// of a branch that it did not take. A condition may still skip any of them.
ExpectedSteps expected_steps(const RecipeOutline& outline, const RunState& state);
/// The heading of expected_step_lines().
inline constexpr std::string_view kExpectedStepsTitle =
    "Expected next (from the source; conditions may skip some)";
/// Returns a line for each step. Unless `lists_all`, a long list ends with a count.
std::vector<std::string> expected_step_lines(const ExpectedSteps& expected, bool lists_all);
/// Returns "commit, tag and 3 more" for a question; an empty string if no step is expected. Omits
/// the loops that have begun, which a question shows with their progress.
std::string expected_steps_text(const ExpectedSteps& expected);

}  // namespace runbook
