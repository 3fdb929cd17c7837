#include "engine/cli/completion/completion_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>

#include "engine/advice/next_commands.h"
#include "engine/base/error.h"
#include "engine/cli/commands/list.h"
#include "engine/cli/reference/primitives.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/run_facts.h"
#include "engine/journal/load.h"
#include "engine/journal/shared_rows.h"
#include "engine/journal/shown_step.h"
#include "engine/module/module.h"
#include "engine/operator/typed_answer.h"
#include "engine/recipe/catalogue.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/header_reader.h"
#include "engine/session/run_search.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

/// nullptr where there is no store yet.
std::unique_ptr<Store> store_of(const Project& project) {
  return has_store(project) ? open_store(project, OpenMode::read_only) : nullptr;
}

/// Unfinished ones first: most commands are for them.
Candidates runs(Context& context, const std::string& word) {
  constexpr std::size_t kMostRuns = 500;  // of each kind; a longer prefix finds older ones
  Candidates found;
  const auto store = store_of(project_of(context.arguments));
  if (store == nullptr) {
    return found;
  }
  const auto add = [&](const std::vector<int>& states) {
    for (const RunRow& row :
         store->select_runs({.states = states, .id_prefix = word, .limit = kMostRuns})) {
      const RunPhase phase = row_phase(row, listed_driver(*store, row));
      found.list.push_back({row.id, fmt::format("{} {}, {}", row.name, phase_name(phase),
                                                ago(row.updated, context.clock.now()))});
    }
  };
  add(unfinished_states());
  found.list.push_back({"@last", "the latest run"});
  found.list.push_back({"@failed", "the latest failed run"});
  add(finished_states());
  return found;
}

Candidates steps(Context& context, const std::string& word) {
  Candidates found;
  const Project project = project_of(context.arguments);
  const auto store = store_of(project);
  if (store == nullptr) {
    return found;
  }
  const std::string run = context.arguments.has("run") ? context.arguments.text("run") : "";
  const RunRow row = choose_run_or_recipe(*store, project, run);
  const bool driven = store->driver_of(row.id).pid != 0;
  const RunState state = read_run_state(*store, row.id);
  for (const StepState& step : state.steps) {
    const std::string shown = typed_step(state, step.path);
    found.list.push_back({shown.starts_with(word) ? shown : step.path,
                          std::string(state_name(step_state_now(step, driven)))});
  }
  return found;
}

/// Of the run that was named.
Candidates services(Context& context, const std::string& /*word*/) {
  Candidates found;
  const auto store = store_of(project_of(context.arguments));
  if (store == nullptr || !context.arguments.has("of")) {
    return found;
  }
  const RunRow row = choose_run(*store, context.arguments.text("of"));
  for (const auto& service : read_run_state(*store, row.id).services) {
    found.list.push_back({service.first, ""});
  }
  return found;
}

Candidates recipes(Context& context, const std::string& /*word*/) {
  Candidates found{{}, true};
  const Project project = project_of(context.arguments);
  for (const CatalogueEntry& entry : read_catalogue(project, context.modules.all())) {
    found.list.push_back({entry.recipe, entry.header ? entry.header->summary : ""});
  }
  // Without their summaries: to read so many headers takes longer than one waits for Tab.
  for (const std::filesystem::path& file : installed_recipe_files(project)) {
    found.list.push_back({installed_name(recipe_name(project, file)), ""});
  }
  return found;
}

Candidates joined(Candidates first, Candidates second) {
  std::move(second.list.begin(), second.list.end(), std::back_inserter(first.list));
  return first;
}

Candidates runs_and_steps(Context& context, const std::string& word) {
  return joined(runs(context, word), steps(context, word));
}

Candidates runs_and_recipes(Context& context, const std::string& word) {
  return joined(runs(context, word), recipes(context, word));
}

/// "region="; "region=eu" once the name stands there.
Candidates settings(const std::vector<Parameter>& declared, const std::string& word) {
  Candidates found;
  for (const Parameter& parameter : declared) {
    const std::string name = parameter.name + "=";
    if (!word.starts_with(name)) {
      found.list.push_back({name, parameter.help});
      continue;
    }
    const bool yes_no = parameter.type == ParameterType::boolean;
    for (const std::string& value :
         yes_no ? std::vector<std::string>{"true", "false"} : parameter.values) {
      found.list.push_back({name + value, parameter.help});
    }
  }
  return found;
}

/// Of the recipe that was typed.
Candidates parameters(Context& context, const std::string& word) {
  if (!context.arguments.has("recipe")) {
    return {};
  }
  const Project project = project_of(context.arguments);
  const auto path =
      find_recipe(project, std::filesystem::current_path(), context.arguments.text("recipe"));
  const RecipeFile file = read_recipe_file(project.root, path, context.modules);
  return settings(file.header.value_or(Header()).parameters, word);
}

/// Of the question that the step asks.
Candidates fields(Context& context, const std::string& word) {
  const auto store = store_of(project_of(context.arguments));
  if (store == nullptr || !context.arguments.has("step")) {
    return {};
  }
  const RunRow row = choose_run(*store, context.arguments.text("run"));
  const RunState state = read_run_state(*store, row.id);
  const auto question = state.questions.find(recorded_step(state, context.arguments.text("step")));
  return question == state.questions.end() ? Candidates()
                                           : settings(question_fields(question->second), word);
}

Candidates topics(Context& context, const std::string& /*word*/) {
  Candidates found;
  for (const Module& module : context.modules.all()) {
    found.list.push_back({std::string(module.name), std::string(module.summary)});
    for (const Function& function : module.functions) {
      found.list.push_back(
          {fmt::format("{}.{}", module.name, function.name), std::string(function.summary)});
    }
  }
  for (const CodeInfo& info : all_codes()) {
    found.list.push_back({code_text(info.code), std::string(info.sentence)});
  }
  return found;
}

Candidates prefixes(Context& context, const std::string& /*word*/) {
  Candidates found;
  for (const std::string& name : primitive_names(context.modules.all())) {
    found.list.push_back({name, ""});
  }
  return found;
}

Candidates families(Context& context, const std::string& /*word*/) {
  Candidates found;
  for (const Module& module : context.modules.all()) {
    found.list.push_back({std::string(module.name), std::string(module.summary)});
  }
  return found;
}

Candidates keys(Context& context, const std::string& /*word*/) {
  Candidates found;
  if (const auto store = store_of(project_of(context.arguments))) {
    for (const StateEntry& entry : store->list_state("")) {
      if (!is_removed(entry)) {
        found.list.push_back({entry.key, one_line(entry.value, 60)});
      }
    }
  }
  return found;
}

Candidates profiles(Context& context, const std::string& /*word*/) {
  Candidates found;
  const Configuration configuration = read_configuration(project_of(context.arguments).root);
  for (const auto& entry : configuration.profiles) {
    found.list.push_back({entry.first, ""});
  }
  return found;
}

Candidates clusters(Context& context, const std::string& /*word*/) {
  Candidates found;
  const Configuration configuration = read_configuration(project_of(context.arguments).root);
  for (const auto& [name, cluster] : configuration.clusters) {
    found.list.push_back({name, cluster.platform});
  }
  return found;
}

Candidates files(Context& /*context*/, const std::string& /*word*/) {
  return {{}, true};
}

using Completer = Candidates (*)(Context& context, const std::string& word);

/// By what a parameter is called where it is declared: kinds of values have one name everywhere.
constexpr std::array<std::pair<std::string_view, Completer>, 24> kSources = {
    {{"run", runs},
     {"RUN|RECIPE", runs_and_recipes},
     {"RUN|STEP", runs_and_steps},
     {"step", steps},
     {"service", services},
     {"recipe", recipes},
     {"file", files},
     {"folder", files},
     {"topic", topics},
     {"prefix", prefixes},
     {"family", families},
     {"key", keys},
     {"KEY", keys},
     {"field", fields},
     {"RUN", runs},
     {"STEP", steps},
     {"RECIPE", recipes},
     {"PROFILE", profiles},
     {"CLUSTER", clusters},
     {"FILE", files},
     {"DIR", files},
     {"DIR|URL", files},
     {"NAME=VALUE", parameters},
     {"JSON|@FILE", files}}};

Completer source_of(const CommandParameter& parameter) {
  const std::string_view kind = parameter.value.empty() ? parameter.name : parameter.value;
  const auto found = std::find_if(kSources.begin(), kSources.end(),
                                  [&](const auto& row) { return row.first == kind; });
  return found == kSources.end() ? nullptr : found->second;
}

}  // namespace

bool has_values(const CommandParameter& parameter) {
  return !parameter.choices.empty() || source_of(parameter) != nullptr;
}

Candidates values_of(Context& context, const CommandParameter& parameter, const std::string& word) {
  Candidates found;
  for (const std::string_view choice : parameter.choice_words()) {
    found.list.push_back({std::string(choice), ""});
  }
  const Completer source = source_of(parameter);
  return found.list.empty() && source != nullptr ? source(context, word) : found;
}

}  // namespace runbook
