#include "engine/check/recipe_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/text/suggestion.h"
#include "engine/check/recipe_sources.h"
#include "engine/module/module.h"
#include "engine/recipe/called_recipes.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/header_reader.h"

namespace runbook {
namespace {

Mistake mistake_in_call(const WrittenCall& call, Code code, std::string message) {
  return {call.file, call.line, call.column, code, std::move(message), ""};
}

/// A mistake has its suggestion in a separate field, whereas the error's message includes it.
Mistake missing_recipe(const WrittenCall& call, const Error& error) {
  const std::string& problem = string_field(error.detail, "problem");
  Mistake mistake = mistake_in_call(call, error.code, problem.empty() ? error.message : problem);
  mistake.suggestion = string_field(error.detail, "suggestion");
  return mistake;
}

/// A secret can also come from the run's profile.
bool must_be_passed(const Parameter& parameter) {
  return parameter.required && parameter.fallback.is_null() && parameter.env.empty() &&
         parameter.type != ParameterType::secret && parameter.unless.empty();
}

}  // namespace

RecipeCalls::RecipeCalls(Project project, ModuleList modules)
    : project_(std::move(project)), modules_(std::move(modules)) {}

void RecipeCalls::follow(const std::filesystem::path& recipe) {
  if (!reached_.insert(recipe).second) {
    return;
  }
  const ProgramText program = recipe_sources(project_.root, recipe);
  if (!mentions_run_recipe(program)) {
    return;
  }
  if (!analyser_) {
    analyser_ = std::make_unique<Analyser>();
  }
  callers_.push_back(recipe);
  for (WrittenCall& written : analyser_->find_calls(program)) {
    follow_call(recipe, std::move(written));
  }
  callers_.pop_back();
}

void RecipeCalls::follow_call(const std::filesystem::path& caller, WrittenCall written) {
  FollowedCall call{.written = std::move(written), .recipe = {}, .header = {}};
  try {
    call.recipe = find_called_recipe(project_, caller, call.written.recipe, modules_);
  } catch (const Error& error) {
    if (error.code != Code::recipe_not_found) {
      throw;
    }
    if (!call.written.is_guarded && !call.written.is_ignored) {
      mistakes_.push_back(missing_recipe(call.written, error));
    }
    return;
  }
  call.header = header_of(call.recipe);
  if (!call.written.is_ignored) {
    check_cycle(call);
    check_env_files(call);
    check_parameters(call);
  }
  calls_.push_back(call);
  follow(call.recipe);
}

const std::optional<Header>& RecipeCalls::header_of(const std::filesystem::path& recipe) {
  const auto [entry, is_new] = headers_.try_emplace(recipe);
  if (is_new) {
    try {
      entry->second = read_recipe_file(project_.root, recipe, modules_).header;
    } catch (const Error&) {
      entry->second = std::nullopt;  // the check of that recipe reports why it does not load
    }
  }
  return entry->second;
}

void RecipeCalls::check_cycle(const FollowedCall& call) {
  std::vector<std::string> chain;
  for (auto caller = std::ranges::find(callers_, call.recipe); caller != callers_.end(); ++caller) {
    chain.push_back(recipe_name(project_, *caller));
  }
  if (!chain.empty()) {
    mistakes_.push_back(mistake_in_call(
        call.written, Code::recipe_cycle,
        fmt::format("a recipe calls itself: {} → {}", fmt::join(chain, " → "), chain.front())));
  }
}

void RecipeCalls::check_env_files(const FollowedCall& call) {
  if (!call.header || call.header->env_files.empty()) {
    return;
  }
  const auto listed = env_file_paths(header_of(callers_.front()).value_or(Header()), project_.root);
  if (const auto error = env_file_error_of_call(recipe_name(project_, call.recipe), *call.header,
                                                listed, project_.root)) {
    mistakes_.push_back(mistake_in_call(call.written, error->code, error->message));
  }
}

void RecipeCalls::check_parameters(const FollowedCall& call) {
  if (!call.header) {
    return;
  }
  const WrittenCall& written = call.written;
  const std::string recipe = recipe_name(project_, call.recipe);
  std::vector<std::string_view> declared;
  for (const Parameter& parameter : call.header->parameters) {
    declared.push_back(parameter.name);
  }
  std::set<std::string_view> given;
  for (const WrittenParameter& passed : written.parameters) {
    if (std::ranges::find(declared, passed.name) != declared.end()) {
      given.insert(passed.name);
      continue;
    }
    std::string message = fmt::format("{} has no parameter \"{}\"", recipe, passed.name);
    std::string_view meant;
    if (passed.name == "name") {
      message += "; to name the call, pass { name = … } as the third argument";
    } else {
      meant = closest_match(passed.name, declared);
    }
    given.insert(meant);  // a typo is one problem, not also a missing parameter
    mistakes_.push_back({written.file, passed.line, passed.column, Code::parameters_invalid,
                         std::move(message), std::string(meant)});
  }
  std::vector<std::string> missing;
  for (const Parameter& parameter : call.header->parameters) {
    if (written.has_all_parameters && must_be_passed(parameter) &&
        !given.contains(parameter.name)) {
      missing.push_back(parameter.name);
    }
  }
  if (!missing.empty()) {
    mistakes_.push_back(
        mistake_in_call(written, Code::parameters_invalid,
                        fmt::format("{} requires the parameter{} {}", recipe,
                                    missing.size() == 1 ? "" : "s", fmt::join(missing, ", "))));
  }
}

}  // namespace runbook
