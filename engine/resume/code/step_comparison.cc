#include "engine/resume/code/step_comparison.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/resume/code/inserted_steps.h"
#include "engine/resume/code/same_code.h"
#include "engine/resume/code/step_values.h"
#include "engine/step/replay/fixed_approvals.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

bool is_comparable_step(const InputHistory& history, const StepState& step) {
  // An operator's skip records no usage.
  const bool has_skipped_itself = step.state == State::skipped && history.usage_of(step) != nullptr;
  return (step.state == State::ok || has_skipped_itself) && !step.marked && !step.is_moved &&
         (step.kind == Kind::wait || !only_waits(step.kind)) && !is_ending(step.path);
}

/// A resume keeps these outcomes too, but never counts them as outdated work.
bool is_kept_decision(const RunState& state, const StepState& step) {
  return ((step.state == State::failed && step.handled) ||
          (step.kind == Kind::manual && step.state == State::ok)) &&
         !step.is_moved && !is_ending(step.path) &&
         !is_kept_on_resume(state, parent_path(step.path));
}

/// A finished step's snapshot covers the steps inside it, unless they are from an earlier session.
bool is_covered_by_outer_step(const RunState& state, const StepState& step,
                              std::string_view scope) {
  const StepState* outer = enclosing_step(state, step);
  return outer != nullptr && has_result(outer->state) && is_under(outer->path, scope) &&
         !records::kEditedValues.exists(state, step.path);
}

/// Waits and skipped items often share their function with the step that failed.
void ignore_code_without_work(const StepState& step, ValueDifferences& differences) {
  if (step.state == State::skipped || step.kind == Kind::wait) {
    differences.erase("");
  }
}

std::size_t session_of_event(const RunState& state, Sequence event) {
  return static_cast<std::size_t>(std::ranges::upper_bound(state.starts, event) -
                                  state.starts.begin() - 1);
}

/// Returns the wanted steps by the sessions in which they finished or were accepted.
std::map<std::size_t, EvaluatedRecipe> steps_by_baseline(const RunState& state,
                                                         const EvaluatedRecipe& recipe) {
  const InputHistory history(state);
  std::map<std::size_t, EvaluatedRecipe> by_session;
  for (const std::string& path : recipe.wanted) {
    const StepState& step = *state.find_step(path);
    if (history.current_at(step) >= state.starts.back()) {
      continue;
    }
    for (const Sequence event : {step.finished, history.current_at(step)}) {
      const auto [entry, is_new] = by_session.try_emplace(session_of_event(state, event));
      if (is_new) {
        entry->second = {.scope = recipe.scope,
                         .file = recipe.file,
                         .parameters = recipe.parameters,
                         .results_at = event};
      }
      entry->second.wanted.insert(path);
    }
  }
  return by_session;
}

bool is_recipe_of_run(const RunState& state, const std::string& file) {
  return file == state.created.recipe ||
         std::ranges::any_of(records::kChildCall.all(state),
                             [&file](const auto& call) { return call.value.file == file; });
}

std::set<std::string> allowed_variables(const RunState& state) {
  std::set<std::string> names;
  for (const auto& entry : records::kAllowedVariable.all(state)) {
    if (is_allowed_variable(state, entry.first)) {
      names.insert(entry.first);
    }
  }
  return names;
}

/// A null value means that the parameter was not set.
void set_evaluated_parameter(EvaluatedRecipe& recipe, const std::string& name, const Json& value) {
  recipe.parameters[name] = value;
  if (value.is_null()) {
    recipe.parameters.erase(name);
  }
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
  const InputHistory history(state_);
  for (const StepState& step : state_.steps) {
    std::string_view scope = parent_path(step.path);
    while (!by_scope.contains(scope)) {
      scope = parent_path(scope);
    }
    if ((is_comparable_step(history, step) && !is_covered_by_outer_step(state_, step, scope)) ||
        is_fixed_approval(state_, step)) {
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
  recipe.has_old_library = std::ranges::any_of(edited_sources(session), [this](const auto& file) {
    return !is_recipe_of_run(state_, file.first);
  });
  for (const auto& [name, value] : then.parameters.items()) {
    const bool is_replaced = with_parameters && records::kMayChange.exists(state_, name);
    if (recipe.scope.empty() && (is_replaced || !recipe.parameters.contains(name))) {
      set_evaluated_parameter(recipe, name, context_.parts.session.locations.present_form(value));
    }
  }
  return recipe;
}

const std::map<std::string, std::string>& StepComparison::edited_sources(
    std::size_t session) const {
  const auto [entry, is_new] = edited_sources_.try_emplace(session);
  if (!is_new) {
    return entry->second;
  }
  for (const auto& [path, hash] : context_.versions.sessions.at(session).sources) {
    const std::optional<std::string> text = source_(path);
    if (text && !is_installed(options_.root / find_named_file(options_.root, path)) &&
        !is_same_program(*text, context_.versions.texts.at(hash))) {
      entry->second[path] = *text;
    }
  }
  return entry->second;
}

// An approval covers the values that it showed, even those of parameters that may change.
std::map<std::string, ValueGraph::Id> StepComparison::approved_values(EvaluatedRecipe recipe,
                                                                      std::size_t session) {
  std::erase_if(recipe.wanted, [this](const std::string& path) {
    return state_.find_step(path)->kind != Kind::gate;
  });
  if (recipe.wanted.empty() || !recipe.scope.empty()) {
    return {};
  }
  const Session& live = context_.parts.session;
  for (const auto& [name, value] : context_.versions.sessions.at(session).parameters.items()) {
    if (!state_.created.secrets.contains(name)) {
      set_evaluated_parameter(recipe, name,
                              live.vault.from_references(live.locations.present_form(value)));
    }
  }
  return evaluate_recipe(context_, recipe).snapshots;
}

// A step is current if it equals either the version that ran or the one that was accepted.
void StepComparison::compare_baseline(const EvaluatedRecipe& earlier, std::size_t session,
                                      const Evaluation& now, ComparedSteps& result) {
  const auto evaluate = [&](bool with_parameters, const Evaluation* current) {
    EvaluatedRecipe recipe = baseline(earlier, session, with_parameters);
    recipe.current = current;
    if (!with_parameters) {
      recipe.present_variables = allowed_variables(state_);
    }
    return evaluate_recipe(context_, recipe);
  };
  Evaluation then = evaluate(true, &now);
  const Evaluation edited =
      records::kMayChange.all(state_).empty() ? Evaluation() : evaluate(false, &now);
  std::ranges::copy_if(earlier.wanted, std::inserter(result.unreached, result.unreached.end()),
                       [&then](const std::string& path) { return !then.snapshots.contains(path); });
  if (then.has_changed_setup && then.snapshots.size() < earlier.wanted.size()) {
    then.problem = "the earlier result of a changed setup is unknown";
    then.snapshots.merge(evaluate(true, nullptr).snapshots);  // still finds the other edits
  }
  EvaluatedRecipe approved = baseline(earlier, session, true);
  approved.current = &now;
  for (const auto& [gate, snapshot] : approved_values(std::move(approved), session)) {
    then.snapshots[gate] = snapshot;
  }
  if (result.problem.empty()) {
    result.problem = now.problem.empty() ? then.problem : now.problem;
  }
  for (const std::string& path : earlier.wanted) {
    const auto current = now.snapshots.find(path);
    const bool may_be_in_recipe =
        !now.problem.empty() ||
        context_.parts.session.view.requested.contains(state_.find_step(path), path);
    if (!then.snapshots.contains(path) || (current == now.snapshots.end() && may_be_in_recipe)) {
      result.unreached.insert(path);
      continue;
    }
    const auto [entry, is_new] = result.findings.try_emplace(path);
    if (current != now.snapshots.end() && (is_new || !entry->second.differences.empty())) {
      entry->second = {
          .differences = context_.graph.compare(then.snapshots.at(path), current->second),
          .is_allowed = state_.find_step(path)->kind != Kind::gate &&
                        edited.snapshots.contains(path) &&
                        context_.graph.compare(edited.snapshots.at(path), current->second).empty()};
      ignore_code_without_work(*state_.find_step(path), entry->second.differences);
    }
  }
}

// A step at the end of a called recipe precedes the later steps of its callers.
Evaluation StepComparison::with_edited_calls(Evaluation caller,
                                             const std::set<std::string>& finished,
                                             std::optional<std::size_t> session) {
  if (state_.edits.empty() && edited_sources(context_.versions.sessions.size() - 1).empty()) {
    return caller;
  }
  for (std::size_t index = 0; index < caller.requests.size(); ++index) {  // the list grows
    const std::string path = caller.requests[index].path;
    const auto call =
        caller.requests[index].is_call ? records::kChildCall.find(state_, path) : std::nullopt;
    if (!call || is_installed(options_.root / find_named_file(options_.root, call->file)) ||
        is_kept_on_resume(state_, parent_path(path))) {
      continue;
    }
    const EvaluatedRecipe called{.scope = path,
                                 .file = call->file,
                                 .parameters = call->parameters,
                                 .source = source_,
                                 .results_at = state_.last};
    add_requests_of_call(
        caller, path,
        evaluate_recipe(context_, session ? baseline(called, *session, true) : called), finished);
  }
  return caller;
}

void StepComparison::compare_order(EvaluatedRecipe recipe, const Evaluation& now,
                                   ComparedSteps& result) {
  const std::set<std::string> finished = recipe.wanted;
  Insertions insertions = find_insertions(context_.parts.session,
                                          with_edited_calls(now, finished, std::nullopt), finished);
  std::erase_if(recipe.wanted, [&](const std::string& path) { return !insertions.contains(path); });
  std::set<std::string> compared;
  for (const auto& [session, earlier] : steps_by_baseline(state_, recipe)) {
    EvaluatedRecipe then = baseline(earlier, session, true);
    then.current = &now;
    remove_known_insertions(insertions,
                            with_edited_calls(evaluate_recipe(context_, then), finished, session),
                            earlier.wanted);
    compared.insert(earlier.wanted.begin(), earlier.wanted.end());
  }
  std::erase_if(insertions, [&](const auto& entry) { return !compared.contains(entry.first); });
  add_withdrawals(insertions, context_.parts.session, now, finished);
  for (const auto& [path, insertion] : insertions) {
    for (const std::string& inserted : insertion.inserted) {
      result.findings[path].inserted.push_back(inserted);
      result.findings[path].is_allowed = false;
    }
  }
}

ComparedSteps StepComparison::compare_with_baselines() {
  ComparedSteps result;
  std::set<std::string> finished;
  std::vector<EvaluatedRecipe> recipes = current_recipes();
  std::ranges::reverse(recipes);  // a caller adds to the findings of the recipes that it calls
  for (EvaluatedRecipe& recipe : recipes) {
    Evaluation now = recipe.wanted.empty() ? Evaluation() : evaluate_recipe(context_, recipe);
    for (const auto& [session, earlier] : steps_by_baseline(state_, recipe)) {
      compare_baseline(earlier, session, now, result);
      name_changed_variables(baseline(earlier, session, true), now, result);
    }
    finished.insert(recipe.wanted.begin(), recipe.wanted.end());
    result.awaited.merge(now.awaited);
    result.sources.merge(now.sources);
    const std::size_t own_steps = recipe.wanted.size();
    std::ranges::copy_if(finished, std::inserter(recipe.wanted, recipe.wanted.end()),
                         [&recipe](const std::string& path) {
                           return recipe.scope.empty() || is_under(path, recipe.scope);
                         });
    if (recipe.wanted.size() > own_steps) {  // the first evaluation may end before those calls
      now = evaluate_recipe(context_, recipe);
    }
    compare_order(recipe, now, result);
  }
  find_variable_users(finished, result);
  find_doubted_steps(result);
  const auto differs = [](const auto& entry) { return !entry.second.differences.empty(); };
  if (!doubted_.empty() || std::ranges::any_of(result.findings, differs)) {
    // An answer also accepts the edited files that no evaluation has loaded.
    const auto& edited = edited_sources(context_.versions.sessions.size() - 1);
    result.sources.insert(edited.begin(), edited.end());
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
  std::set<std::string> decisions;
  for (const StepState& step : state_.steps) {
    if (is_kept_decision(state_, step) && !is_under_any(step.path, calls)) {
      decisions.insert(step.path);
      recipe.wanted.insert(step.path);
    }
  }
  ComparedSteps result;
  if (recipe.wanted.empty()) {
    return result;
  }
  const Evaluation now = evaluate_recipe(context_, recipe);
  for (const auto& [name, value] : earlier.items()) {
    set_evaluated_parameter(recipe, name, value);
  }
  recipe.current = &now;
  const Evaluation then = evaluate_recipe(context_, recipe);
  for (const std::string& path : recipe.wanted) {
    if (!then.snapshots.contains(path) || !now.snapshots.contains(path)) {
      result.unreached.insert(path);
      continue;
    }
    ValueDifferences differences =
        context_.graph.compare(then.snapshots.at(path), now.snapshots.at(path));
    // Both results of a changed setup are unknown, so `tonumber` or `==` makes them look equal.
    const bool is_uncertain =
        differences.empty() ? then.after_changed_setup.contains(path) : decisions.contains(path);
    if (is_uncertain) {
      result.unreached.insert(path);
    } else if (!differences.empty()) {
      result.findings[path].differences = std::move(differences);
    }
  }
  const StepValues values(state_);
  std::erase_if(result.unreached, [&](const std::string& path) {
    const StepState* step = state_.find_step(path);
    return step != nullptr && values.precedes_reads(*step, earlier);
  });
  return result;
}

}  // namespace runbook
