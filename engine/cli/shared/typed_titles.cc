#include "engine/cli/shared/typed_titles.h"

#include <fmt/format.h>

#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/session.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/pending_until.h"
#include "engine/journal/step_titles.h"
#include "engine/recipe/titles_file.h"
#include "engine/session/given_answers.h"
#include "engine/session/reachable_sources.h"
#include "engine/session/run_search.h"

namespace runbook {
namespace {

void add_names_of_title(std::set<std::string>& names, const TitleTable& table,
                        const std::string& typed) {
  for (const auto& [name, title] : table) {
    if (title == typed) {
      names.insert(name);
    }
  }
}

/// Returns the files that can name the steps below `parent`. A group that has not started may be
/// any recipe that the run can call.
std::set<std::string> files_naming_steps(const StepTitles& run, const CurrentRecipe& current,
                                         const std::string& parent) {
  const std::string& known = run.recipe_below(parent);
  std::set<std::string> files{known.empty() ? current.options.recorded_recipe() : known};
  if (!parent.empty() && !run.has_path(parent)) {
    for (const auto& source : reachable_sources(current.options, current.modules)) {
      files.insert(source.first);
    }
  }
  return files;
}

/// Returns the names in the source of these files.
WrittenStepNames names_written_in(const CurrentRecipe& current,
                                  const std::set<std::string>& files) {
  WrittenStepNames names;
  for (const std::string& file : files) {
    WrittenStepNames own = written_step_names(current.options.root, file);
    names.all.merge(own.all);
    names.loops.merge(own.loops);
    names.has_computed_loop = names.has_computed_loop || own.has_computed_loop;
  }
  return names;
}

/// Returns whether the segments below `parent` are items, which have no titles; nothing if the
/// source does not tell. The run itself knows only the loops that have started.
std::optional<bool> is_written_as_loop(const StepTitles& run, const CurrentRecipe& current,
                                       const std::string& parent) {
  if (parent.empty()) {
    return false;
  }
  const std::string above(parent_path(parent));
  const WrittenStepNames names = names_written_in(current, files_naming_steps(run, current, above));
  if (run.is_loop(above) || names.loops.contains(std::string(last_segment(above)))) {
    return false;  // the parent is an item
  }
  const std::string name(last_segment(parent));
  if (names.has_computed_loop && !names.all.contains(name)) {
    return std::nullopt;
  }
  return names.loops.contains(name);
}

/// Returns the names that one typed segment can mean; none if it is not a title.
std::set<std::string> names_of_segment(const StepTitles& run, const CurrentRecipe* current,
                                       const std::string& parent, const std::string& typed) {
  std::set<std::string> names;
  if (run.has_path(join_path(parent, typed)) || run.is_loop(parent)) {
    return names;
  }
  add_names_of_title(names, run.table_of(run.recipe_below(parent)), typed);
  if (current == nullptr) {
    return names;
  }
  const bool is_displayed = !names.empty() && run.has_path(join_path(parent, *names.begin()));
  const std::set<std::string> files = files_naming_steps(run, *current, parent);
  bool is_name = false;
  for (const std::string& file : files) {
    if (const auto table = read_titles_file(current->options.root, file).titles) {
      add_names_of_title(names, *table, typed);
      is_name = is_name || table->contains(typed);
    }
  }
  if (names.empty()) {
    return names;
  }
  is_name = is_name || names_written_in(*current, files).all.contains(typed);
  const std::optional<bool> is_loop = is_written_as_loop(run, *current, parent);
  if (is_loop.value_or(false) || (is_name && !is_displayed)) {
    return {};
  }
  if (!is_loop.has_value() && !is_displayed) {
    throw Error(
        Code::step_not_found,
        fmt::format(R"(cannot tell yet whether "{}" is a title or an item of "{}")", typed, parent),
        fmt::format("if it is a title, type the step's name instead: {}",
                    shell_word(join_path(parent, *names.begin()))));
  }
  if (is_name) {  // an edit has added this name since the run showed it as a title
    names.insert(typed);
  }
  return names;
}

RunOptions options_for_place(const Project& project, Store& store, const RunRow& run) {
  RunPlace place = place_of(project, store, run);
  RunOptions options;
  options.state_folder = project.state;
  options.root = std::move(place.root);
  options.recipe = std::move(place.recipe);
  return options;
}

}  // namespace

std::string step_path_of(const std::string& typed, const RunState& state,
                         const CurrentRecipe* current) {
  if (state.find_step(typed) != nullptr || typed.starts_with('/') || typed.ends_with('/')) {
    return typed;
  }
  StepTitles run(state);
  run.add_paths(state);
  std::string path;
  for (const std::string_view segment : path_segments(typed)) {
    const std::set<std::string> names = names_of_segment(run, current, path, std::string(segment));
    if (names.size() > 1) {
      std::vector<std::string> candidates;
      candidates.reserve(names.size());
      for (const std::string& name : names) {
        candidates.push_back(shell_word(join_path(path, name)));
      }
      throw Error(Code::step_not_found,
                  fmt::format("the title \"{}\" fits several steps: {}", segment,
                              fmt::join(candidates, ", ")),
                  "type one of these names instead, or give the steps distinct titles in "
                  "titles.yaml and resume the run");
    }
    path = join_path(path, names.empty() ? segment : std::string_view(*names.begin()));
  }
  return run.recorded_undo_path(std::move(path));
}

std::string step_path_of(const std::string& typed, const Context& context, const Project& project,
                         Store& store, const RunRow& run) {
  const RunOptions place = options_for_place(project, store, run);
  const CurrentRecipe current{place, context.modules};
  return step_path_of(typed, read_intact_run_state(store, run.id).value_or(RunState()), &current);
}

void resolve_step_titles(RunOptions& options, const Context& context, Store& store,
                         const RunRow* run) {
  std::vector<std::string*> steps;
  for (auto* list : {&options.approve, &options.rerun, &options.reuse, &options.repeat,
                     &options.except, &options.as_same, &options.as_new, &options.removed}) {
    for (std::string& step : *list) {
      steps.push_back(&step);
    }
  }
  for (std::string* step : {&options.until, &options.from}) {
    if (!step->empty() && *step != kWholeRecipe) {
      steps.push_back(step);
    }
  }
  if (steps.empty() && options.answers.empty()) {
    return;
  }
  const Project project = options.project();
  const RunOptions place = run == nullptr ? options : options_for_place(project, store, *run);
  const std::optional<RunRow> row =
      run == nullptr ? RecipeRuns(project, store, options.recipe).newest({}) : std::optional(*run);
  RunState state;
  if (row && (run != nullptr || is_unfinished(*row))) {
    state = read_intact_run_state(store, row->id).value_or(RunState());
  }
  const CurrentRecipe current{place, context.modules};
  for (std::string* step : steps) {
    *step = step_path_of(*step, state, &current);
  }
  for (std::string& answer : options.answers) {
    const std::string step = answered_step(answer);
    answer.replace(0, step.size(), step_path_of(step, state, &current));
  }
  check_conflict_options(options);
}

}  // namespace runbook
