#include "engine/cli/shared/typed_steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/check/step_lookup.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/pending_until.h"
#include "engine/session/given_answers.h"
#include "engine/session/run_search.h"

namespace runbook {
namespace {

/// Looks for typed step paths in a run, its recipe, and the recipe's last successful run.
class TypedSteps {
 public:
  /// `run` is empty if there is none yet.
  TypedSteps(const Project& project, Store& store, const std::string& run, RunPlace place)
      : project_(project), store_(store), place_(std::move(place)), in_run_(paths_in(run)) {}

  StepLookup look_up(const std::string& path) const {
    const bool is_in_run = std::ranges::any_of(
        in_run_, [&path](const std::string& step) { return is_under(step, path); });
    std::error_code unreadable;  // loading the recipe reports that
    if (is_in_run || is_ending(path) || !std::filesystem::exists(place_.recipe, unreadable)) {
      return {};
    }
    std::set<std::string> seen = paths_in(last_successful_run());
    seen.insert(in_run_.begin(), in_run_.end());
    return look_up_step(place_.root, place_.recipe, path, seen);
  }

  /// `source` is the option or command that names the step.
  [[noreturn]] void reject(std::string_view source, const std::string& path,
                           const StepLookup& lookup) const {
    const std::string recipe = recipe_name({place_.root, {}}, place_.recipe);
    std::string message = fmt::format("{}: {} has no step \"{}\"", source, recipe, one_line(path));
    if (!lookup.suggestion.empty()) {
      message += fmt::format("; did you mean {}?", shell_word(lookup.suggestion));
    }
    throw Error(Code::step_not_found, std::move(message),
                fmt::format("correct the name (a nested step is written GROUP/STEP). If the name "
                            "is already correct, add {}",
                            kAllowUnknownStepParameter.name));
  }

 private:
  std::set<std::string> paths_in(const std::string& run) const {
    std::set<std::string> paths;
    if (!run.empty()) {
      const RunState state = read_run_state(store_, run);
      for (const StepState& step : state.steps) {
        paths.insert(step.path);
      }
    }
    return paths;
  }

  /// Returns its id; empty if there is none.
  std::string last_successful_run() const {
    const std::optional<RunRow> row =
        RecipeRuns(project_, store_, place_.recipe).newest({.states = states_of({RunPhase::ok})});
    return row ? row->id : std::string();
  }

  const Project& project_;
  Store& store_;
  RunPlace place_;
  std::set<std::string> in_run_;
};

/// Returns the steps of --approve and --answer, each with its option.
std::map<std::string, std::string_view> answered_steps(const RunOptions& options) {
  std::map<std::string, std::string_view> steps;
  for (const std::string& step : options.approve) {
    steps.emplace(step, "--approve");
  }
  for (const std::string& answer : options.answers) {
    steps.emplace(answered_step(answer), "--answer");
  }
  return steps;
}

/// A recorded --until was accepted before. If it is pending, the session looks for its step itself.
void check_until(Store& store, const TypedSteps& steps, const RunOptions& options) {
  const std::string& until = options.until;
  const StepLookup lookup = steps.look_up(until);
  if (lookup.verdict == StepLookup::Verdict::found) {
    return;
  }
  const Project project = options.project();
  const std::optional<RunRow> row = options.run.empty()
                                        ? RecipeRuns(project, store, options.recipe).newest({})
                                        : store.find_run(options.run);
  const RunState state =
      (row ? read_intact_run_state(store, row->id) : std::nullopt).value_or(RunState());
  const bool is_pending = pending_until(state) == until;
  if (lookup.verdict == StepLookup::Verdict::missing) {
    if (options.run.empty() || !is_pending) {
      steps.reject("--until", until, lookup);
    }
  } else if (!is_pending && recorded_until(state) != until) {
    throw Error(
        Code::step_not_found,
        fmt::format("--until {} cannot be verified, because the recipe computes its step names",
                    shell_word(one_line(until))),
        fmt::format("check the name, because a typo could run all those steps. Then add {}",
                    kAllowUnknownStepParameter.name));
  }
}

}  // namespace

void check_typed_steps(const Context& context, Store& store, const RunOptions& options) {
  const std::map<std::string, std::string_view> answered = answered_steps(options);
  if (context.arguments.has("allow-unknown-step") || (options.until.empty() && answered.empty())) {
    return;
  }
  const Project project = options.project();
  const TypedSteps steps(project, store, options.run, {options.root, options.recipe});
  // A script may answer the gates of several recipes, so an unknown name alone is no error.
  for (const auto& [step, option] : answered) {
    const StepLookup lookup = steps.look_up(step);
    if (!lookup.suggestion.empty() && !answered.contains(lookup.suggestion)) {
      steps.reject(option, step, lookup);
    }
  }
  if (!options.until.empty() && options.until != kWholeRecipe) {
    check_until(store, steps, options);
  }
}

void check_skipped_step(const Context& context, const Project& project, Store& store,
                        const RunRow& run, const std::string& step) {
  if (context.arguments.has("allow-unknown-step")) {
    return;
  }
  const TypedSteps steps(project, store, run.id, place_of(project, store, run));
  // A step may be skipped before it is added to the recipe, so an unknown name alone is no error.
  if (const StepLookup lookup = steps.look_up(step); !lookup.suggestion.empty()) {
    steps.reject("skip", step, lookup);
  }
}

}  // namespace runbook
