#include "engine/session/edits/step_comparison.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/advice/input_answers.h"
#include "engine/advice/outdated_work.h"
#include "engine/advice/repeating_commands.h"
#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/journal/fold.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

bool is_comparable_step(const StepState& step) {
  return step.state == State::ok && !step.marked && !step.is_moved && !only_waits(step.kind) &&
         !is_ending(step.path);
}

/// A finished step's snapshot covers the steps inside it, unless they are from an earlier session.
bool is_covered_by_outer_step(const RunState& state, const StepState& step,
                              std::string_view scope) {
  const StepState* outer = enclosing_step(state, step);
  return outer != nullptr && has_result(outer->state) && is_under(outer->path, scope) &&
         !records::kEditedValues.exists(state, step.path);
}

std::size_t session_of_event(const RunState& state, Sequence event) {
  return static_cast<std::size_t>(std::ranges::upper_bound(state.starts, event) -
                                  state.starts.begin() - 1);
}

}  // namespace

StepComparison::StepComparison(EngineParts& parts, const RunOptions& options, SourceReader source,
                               Json parameters, RunVersions versions)
    : state_(parts.journal.state()),
      options_(options),
      source_(std::move(source)),
      parameters_(std::move(parameters)),
      context_{.parts = parts, .root = options.root, .versions = std::move(versions)} {}

std::vector<EvaluatedRecipe> StepComparison::current_recipes() const {
  std::map<std::string, EvaluatedRecipe, std::less<>> by_scope;
  by_scope[""] = {.file = options_.recorded_recipe(), .parameters = parameters_};
  for (const auto& call : records::kChildCall.all(state_)) {
    by_scope[call.scope] = {
        .scope = call.scope, .file = call.value.file, .parameters = call.value.parameters};
  }
  for (const StepState& step : state_.steps) {
    std::string_view scope = parent_path(step.path);
    while (!by_scope.contains(scope)) {
      scope = parent_path(scope);
    }
    if (is_comparable_step(step) && !is_covered_by_outer_step(state_, step, scope)) {
      by_scope.find(scope)->second.wanted.insert(step.path);
    }
  }
  std::vector<EvaluatedRecipe> recipes;
  for (auto& [scope, recipe] : by_scope) {
    recipe.source = source_;
    recipe.results_at = state_.last;
    recipes.push_back(std::move(recipe));
  }
  return recipes;
}

/// Installed files and parameters that are declared with may_change are always the current ones.
EvaluatedRecipe StepComparison::baseline(EvaluatedRecipe recipe, std::size_t session,
                                         bool with_parameters) const {
  const RunVersions::SessionEnd& then = context_.versions.sessions.at(session);
  recipe.source = [this, &then](const std::string& path) -> std::optional<std::string> {
    if (is_installed(options_.root / find_named_file(options_.root, path))) {
      return source_(path);
    }
    const auto hash = then.sources.find(path);
    return hash == then.sources.end() ? std::nullopt
                                      : std::optional(context_.versions.texts.at(hash->second));
  };
  for (const auto& [name, value] : then.parameters.items()) {
    const bool is_replaced = with_parameters && records::kMayChange.exists(state_, name);
    if (recipe.scope.empty() && (is_replaced || !recipe.parameters.contains(name))) {
      recipe.parameters[name] = context_.parts.session.locations.present_form(value);
    }
  }
  return recipe;
}

void StepComparison::compare_recipe(const EvaluatedRecipe& recipe, ComparedSteps& result) {
  const InputHistory history(state_);
  Evaluation now = evaluate_recipe(context_, recipe);
  // A step is current if it equals either the version that ran or the one that was accepted.
  std::map<std::size_t, EvaluatedRecipe> by_session;
  for (const auto& [path, snapshot] : now.snapshots) {
    const StepState& step = *state_.find_step(path);
    const StepUsage* usage = history.usage_of(step);
    if (now.waived.contains(path) || (usage != nullptr && usage->keeps_result) ||
        history.current_at(step) >= state_.starts.back()) {
      result.findings[path] = {};
      continue;
    }
    for (const Sequence event : {step.finished, history.current_at(step)}) {
      const auto [entry, is_new] = by_session.try_emplace(session_of_event(state_, event));
      if (is_new) {
        entry->second = {.scope = recipe.scope,
                         .file = recipe.file,
                         .parameters = recipe.parameters,
                         .results_at = event};
      }
      entry->second.wanted.insert(path);
    }
  }
  const bool may_change = !records::kMayChange.all(state_).empty();
  for (const auto& [session, earlier] : by_session) {
    const Evaluation then = evaluate_recipe(context_, baseline(earlier, session, true));
    const Evaluation edited =
        may_change ? evaluate_recipe(context_, baseline(earlier, session, false)) : Evaluation();
    now.problem = now.problem.empty() ? then.problem : now.problem;
    for (const auto& [path, snapshot] : then.snapshots) {
      const auto [entry, is_new] = result.findings.try_emplace(path);
      const ValueGraph::Id current = now.snapshots.at(path);
      if (is_new || !entry->second.differences.empty()) {
        entry->second = {
            .differences = context_.graph.compare(snapshot, current),
            .is_allowed = edited.snapshots.contains(path) &&
                          context_.graph.compare(edited.snapshots.at(path), current).empty()};
      }
    }
  }
  for (const std::string& path : recipe.wanted) {
    const bool may_be_in_recipe =
        !now.problem.empty() || now.snapshots.contains(path) ||
        context_.parts.session.view.requested.contains(state_.find_step(path), path);
    if (may_be_in_recipe && !result.findings.contains(path)) {
      result.unreached.insert(path);
    } else {
      result.findings.try_emplace(path);
    }
  }
  result.awaited.merge(now.awaited);
  result.sources.merge(now.sources);
  result.problem = result.problem.empty() ? now.problem : result.problem;
}

ComparedSteps StepComparison::compare_with_baselines() {
  ComparedSteps result;
  for (const EvaluatedRecipe& recipe : current_recipes()) {
    if (!recipe.wanted.empty()) {
      compare_recipe(recipe, result);
    }
  }
  return result;
}

ComparedSteps StepComparison::compare_with_parameters(const Json& earlier) {
  const std::vector<EvaluatedRecipe> recipes = current_recipes();
  EvaluatedRecipe recipe = recipes.front();
  std::set<std::string_view> calls;
  for (const EvaluatedRecipe& called : recipes) {
    if (!called.scope.empty() && !is_under_any(called.scope, calls) &&
        !is_kept_on_resume(state_, parent_path(called.scope))) {
      calls.insert(called.scope);
      recipe.wanted.insert(called.scope);
    }
  }
  ComparedSteps result;
  if (recipe.wanted.empty()) {
    return result;
  }
  const Evaluation now = evaluate_recipe(context_, recipe);
  recipe.parameters.update(earlier);
  const Evaluation then = evaluate_recipe(context_, recipe);
  for (const std::string& path : recipe.wanted) {
    if (then.snapshots.contains(path) && now.snapshots.contains(path)) {
      result.findings[path].differences =
          context_.graph.compare(then.snapshots.at(path), now.snapshots.at(path));
    } else {
      result.unreached.insert(path);
    }
  }
  return result;
}

EditRepair StepComparison::repair(std::set<std::string> paths) {
  for (EvaluatedRecipe& recipe : current_recipes()) {
    if (std::ranges::none_of(recipe.wanted,
                             [&](const std::string& path) { return paths.contains(path); })) {
      continue;
    }
    const Evaluation now = evaluate_recipe(context_, recipe);
    recipe.changes_result = [&](const std::string& path, ValueGraph::Id snapshot) {
      if (now.snapshots.contains(path) &&
          !context_.graph.compare(now.snapshots.at(path), snapshot).empty()) {
        paths.insert(path);
      }
      return paths.contains(path);
    };
    evaluate_recipe(context_, recipe);
  }
  RunState outdated = state_;  // the advice reads its findings from a state
  const std::set<std::string_view> selected(paths.begin(), paths.end());
  for (const StepState& step : state_.steps) {
    if (is_under_any(step.path, selected)) {
      Event event;
      event.sequence = outdated.last + 1;
      event.step = step.path;
      event.payload = records::kEditedValues.event({.found = event.sequence, .names = {""}});
      apply(outdated, std::move(event));
    }
  }
  const std::string& run = context_.parts.run_id;
  Suggestion command{.command = "resume",
                     .run = run,
                     .options = options_to_rerun(outdated, {paths.begin(), paths.end()}),
                     .is_recommended = std::ranges::any_of(
                         answers_for_changed_inputs(outdated, run), &Suggestion::is_recommended),
                     .name = "--rerun"};
  std::erase_if(command.options, [](const auto& option) { return option.flag != "--rerun"; });
  return {with_repeated_work(state_, std::move(command)),
          listed_steps(OutdatedSteps(outdated).later()), correction_list(outdated).notes};
}

}  // namespace runbook
