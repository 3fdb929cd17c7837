// runbook show RUN [STEP]: everything the journal knows. runbook show RECIPE: what it takes and
// does.

#include <fmt/format.h>

#include <filesystem>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/commands/journal_page.h"
#include "engine/cli/commands/recipe_page.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/columns.h"
#include "engine/cli/shared/named_step.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/events/event_line.h"
#include "engine/journal/load.h"
#include "engine/module/module.h"
#include "engine/session/run_search.h"

namespace runbook {

namespace {

void print_events(Context& context, Store& store, const std::string& run, const std::string& step) {
  std::string lines;
  store.read_events(run, 0, [&](StoredEvent& stored) {
    const Event event = decode(std::move(stored));
    if (step.empty() || event.step == step) {
      lines += to_json_line(event, run).dump() + "\n";
    }
  });
  context.out.write(lines);
}

int show_run(Context& context, const Project& project, Store& store, const std::string& name,
             const std::string& step_text) {
  const RunRow row = choose_run_or_recipe(store, project, name);
  const RunState state = read_run_state(store, row.id);
  const bool driven = store.driver_of(row.id).pid != 0;
  const bool json = output_format(context.arguments, false) == OutputFormat::json;
  if (!json) {
    show_secret_names(context, project, row.id, state);
  }
  if (step_text.empty()) {
    json ? print_events(context, store, row.id, "")
         : context.out.write(journal_page(state, row, driven));
    return 0;
  }
  std::string_view gap;
  for (const StepState* step : steps_meant(state, step_text)) {
    if (json) {
      print_events(context, store, row.id, step->path);
    } else {
      context.out.write(gap);
      context.out.write(journal_page(state, *step, driven));
      gap = "\n";
    }
  }
  return 0;
}

/// The newest run of the recipe that ended well.
std::optional<FinishedRun> last_finished(const Project& project, Store* store,
                                         const std::filesystem::path& recipe) {
  if (store == nullptr) {
    return std::nullopt;
  }
  const std::optional<RunRow> row =
      RecipeRuns(project, *store, recipe).newest({.states = states_of({RunPhase::ok})});
  return row ? std::optional(FinishedRun{row->id, read_run_state(*store, row->id)}) : std::nullopt;
}

int show_recipe(Context& context, const Project& project, Store* store,
                const std::filesystem::path& path) {
  ShownRecipe shown{recipe_name(project, path), path,
                    read_recipe_file(project.root, path, context.modules), std::nullopt};
  shown.last = last_finished(project, store, shown.name);
  const bool is_json = output_format(context.arguments, false) == OutputFormat::json;
  if (is_json || !shown.last) {
    shown.outline = outline_recipe(project, path, context.modules);
  }
  if (is_json) {
    context.out.write(json_line(recipe_json(shown)));
  } else {
    context.out.write(
        recipe_page(shown, context.state_option, context.clock.now(), columns_of(context.out)));
  }
  return 0;
}

[[noreturn]] void refuse_name(const Project& project, Store* store, const std::string& name) {
  std::vector<std::string> known = {"@last", "@failed"};
  if (store != nullptr) {
    const std::vector<std::string> ids = recent_run_ids(*store);
    known.insert(known.end(), ids.begin(), ids.end());
  }
  if (store != nullptr) {
    for (const StepState& step : read_run_state(*store, choose_run(*store, "").id).steps) {
      known.push_back(step.path);
    }
  }
  const std::string recipe = recipe_suggestion(project, std::filesystem::current_path(), name);
  throw advised_error(Code::run_not_found,
                      fmt::format("\"{}\" is not a run, a recipe, or a step of the latest run{}",
                                  name, recipe.empty() ? did_you_mean(name, known) : recipe),
                      format_advice("to list the runs, use: {}\nto list the recipes, use: {}",
                                    CommandLine{"runs"}, CommandLine{"list"}));
}

/// Beginnings of ids come first, then recipes, then steps of the newest run.
int show_named(Context& context, const Project& project, Store* store, const std::string& name) {
  if (store != nullptr && names_a_run(*store, name)) {
    return show_run(context, project, *store, name, "");
  }
  if (const auto recipe = recipe_called(project, name, context.modules.all())) {
    return show_recipe(context, project, store, *recipe);
  }
  if (store != nullptr && has_step_meant(read_run_state(*store, choose_run(*store, "").id), name)) {
    return show_run(context, project, *store, "", name);
  }
  refuse_name(project, store, name);
}

int show(Context& context) {
  const Arguments& arguments = context.arguments;
  const bool named = arguments.has("run");
  // A recipe can be shown before there was any run.
  const Project project = named ? project_of(arguments) : existing_project(arguments);
  const bool has_runs = has_store(project);
  const std::unique_ptr<Store> store =
      has_runs || !named ? open_store(project, OpenMode::read_only) : nullptr;
  if (!named) {
    return show_run(context, project, *store, "", "");
  }
  if (!arguments.has("step")) {
    return show_named(context, project, store.get(), arguments.text("run"));
  }
  if (store == nullptr) {
    throw advised_error(
        Code::run_not_found, "there are no runs yet",
        format_advice("start one: {}", CommandLine{.command = "run", .words = {"RECIPE"}}));
  }
  return show_run(context, project, *store, arguments.text("run"), arguments.text("step"));
}

}  // namespace

Command show_command() {
  using enum CommandParameter::Count;
  return {
      "Inspect",
      "show",
      "show the details of a run, a step or a recipe",
      {{"run", "RUN|RECIPE", "a run (ID or prefix, @last, @failed) or a recipe", optional},
       {"step", "", "path of a step or group", optional},
       {"-o,--output", "FORMAT", "output format: plain, or json (for a run: one event per line)",
        optional, "auto plain json"},
       kStateParameter},
      show};
}

}  // namespace runbook
