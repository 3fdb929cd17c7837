// The part of step_comparison.h about changed environment variables.

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/path.h"
#include "engine/journal/next_session.h"
#include "engine/journal/records/edited_values.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/used_values.h"
#include "engine/resume/code/step_comparison.h"
#include "engine/resume/code/step_values.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

/// A use of a variable inside a step, which no evaluation executes.
struct VariableUse {
  std::string path, name;
  Sequence done = 0;
  Json result = Json::value_t::null;  ///< of `env`; null for an inherited variable
};

std::vector<VariableUse> variable_uses(const RunState& state) {
  std::vector<VariableUse> uses;
  for (auto& [scope, key, value] : records::results_of("env").all(state)) {
    std::string_view path = scope;  // it may be a group or a called recipe
    while (!path.empty() && state.find_step(path) == nullptr) {
      path = parent_path(path);
    }
    const StepState* step = path.empty() ? nullptr : state.find_step(path);
    if (step != nullptr && records::kCorrectedVariable.exists(state, key.substr(1))) {
      uses.push_back({step->path, key.substr(1), step->finished, std::move(value)});
    }
  }
  const StepValues values(state);
  for (const StepState& step : state.steps) {
    if (const UsedValues* used = values.of(step)) {
      for (const std::string& name : used->variables) {
        uses.push_back({step.path, name, step.finished});
      }
    }
  }
  return uses;
}

bool is_outdated_use(const Session& session, const VariableUse& use, Sequence accepted) {
  if (use.result.is_null()) {
    return has_inherited_change(session, use.name, use.done, accepted);
  }
  const VariableVersions versions =
      records::kCorrectedVariable.find(session.state(), use.name).value_or(VariableVersions());
  const auto value_at = [&](Sequence event) {
    const VariableVersion* version = version_at(versions, event);
    return session.locations.present_form(version == nullptr ? use.result : Json(version->value));
  };
  const Json present = value_at(session.state().last);
  return value_at(use.done) != present && value_at(accepted) != present;
}

bool names_only_variables(const EditedValues& edited) {
  return !edited.names.empty() && std::ranges::all_of(edited.names, [](const std::string& name) {
    return name.starts_with(kVariablePrefix);
  });
}

}  // namespace

std::set<std::string> StepComparison::variables_changed_since(Sequence event) const {
  const Session& session = context_.parts.session;
  std::set<std::string> names;
  if (variables_version(session).is_null()) {
    return names;
  }
  for (const auto& entry : records::results_of("env").all(state_)) {
    const VariableUse use{entry.scope, entry.key.substr(1), event, entry.value};
    if (!names.contains(use.name) && records::kCorrectedVariable.exists(state_, use.name) &&
        !is_kept_on_resume(state_, entry.scope) && is_outdated_use(session, use, event)) {
      names.insert(use.name);
    }
  }
  const UsedValues setup = records::kSetupValues.find(state_).value_or(UsedValues());
  for (const std::string& name : setup.variables) {
    if (has_inherited_change(session, name, event, event)) {
      names.insert(name);
    }
  }
  return names;
}

// The recipe's own name for a value does not tell the operator which variable has changed.
void StepComparison::name_changed_variables(EvaluatedRecipe then, const Evaluation& now,
                                            ComparedSteps& result) {
  const std::set<std::string> changed = variables_changed_since(then.results_at);
  if (changed.empty()) {
    return;
  }
  then.current = &now;
  then.present_variables = changed;
  const Evaluation corrected = evaluate_recipe(context_, then);
  std::map<std::string, ValueDifferences> named;
  for (const std::string& name : changed) {
    then.present_variables = changed;
    then.present_variables.erase(name);
    for (const auto& [path, snapshot] : evaluate_recipe(context_, then).snapshots) {
      const auto other = corrected.snapshots.find(path);
      if (other != corrected.snapshots.end() &&
          !context_.graph.compare(snapshot, other->second).empty()) {
        named[path].try_emplace(kVariablePrefix + name);
      }
    }
  }
  for (auto& [path, differences] : named) {
    const auto finding = result.findings.find(path);
    if (finding != result.findings.end() && !finding->second.differences.empty() &&
        now.snapshots.contains(path)) {
      differences.merge(
          context_.graph.compare(corrected.snapshots.at(path), now.snapshots.at(path)));
      finding->second.differences = std::move(differences);
    }
  }
}

void StepComparison::find_variable_users(const std::set<std::string>& finished,
                                         ComparedSteps& result) const {
  const Session& session = context_.parts.session;
  if (variables_version(session).is_null()) {
    return;
  }
  for (const auto& [path, key, edited] : records::kEditedValues.all(state_)) {
    if (key.empty() && finished.contains(path) && names_only_variables(edited)) {
      result.findings.try_emplace(path);  // the value may have been restored
    }
  }
  const InputHistory history(state_);
  for (const VariableUse& use : variable_uses(state_)) {
    for (std::string path = use.path; !path.empty(); path = std::string(parent_path(path))) {
      const StepState* step = finished.contains(path) ? state_.find_step(path) : nullptr;
      if (step == nullptr || !is_outdated_use(session, use, history.current_at(*step))) {
        continue;
      }
      ComparedSteps::Finding& finding = result.findings[path];
      const bool is_first = finding.differences.empty() && finding.inserted.empty();
      finding.is_allowed =
          (is_first || finding.is_allowed) && is_allowed_variable(state_, use.name);
      finding.differences.try_emplace(kVariablePrefix + use.name);
    }
  }
}

}  // namespace runbook
