#include "engine/cli/shared/state_warnings.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/log.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/store_comparison.h"
#include "engine/cli/shared/terminal.h"
#include "engine/session/admission.h"
#include "engine/session/run_search.h"
#include "engine/store/run_cursor.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// Describes the local data without which a new run of the recipe could repeat work. Returns an
/// empty string if there is none.
std::string unmoved_data(Store& local, const Project& project, const std::string& recipe) {
  if (const std::optional<Rival> rival = find_rival(local, project, recipe)) {
    return fmt::format("run {} of this recipe is unfinished", rival->run.id);
  }
  const auto has_lock = [](const RunRow& row) {
    return !row.lock.empty() || !row.child_locks.empty();
  };
  if (const auto holder = find_newest_run(local, {.states = unfinished_states()}, has_lock)) {
    return fmt::format("unfinished run {} holds a lock", holder->id);
  }
  for (const StateEntry& entry : local.list_state("")) {
    if (entry.value != "null") {  // a removed key
      return fmt::format("the project state has the key \"{}\"", one_line(entry.key));
    }
  }
  return {};
}

CommandLine move_command(const Project& project) {
  return {.command = "store move", .options = {option_with_value("--to", project.shared->url)}};
}

void check_unmoved_store(Context& context, const Project& project, Store& shared,
                         const RunOptions& options) {
  const std::unique_ptr<Store> local = open_store(project.state, OpenMode::read_only);
  if (is_copy_of_moved_store(*local, shared)) {
    return;
  }
  const std::string recipe = options.recorded_recipe();
  const CommandLine move = move_command(project);
  if (const auto same = find_once_for(*local, project, recipe, options.once_for, true)) {
    refuse_with_advice(
        Code::unfinished_run,
        fmt::format("run {} for {} is in the local store {}, which has not been moved",
                    same->run.id, one_line(options.once_for), project.state.string()),
        {.answers = {{"move the local runs", {move}}}});
  }
  const std::string data = unmoved_data(*local, project, recipe);
  if (data.empty()) {
    return;
  }
  const std::string problem = fmt::format(
      "{} in the local store {}, which has not been moved. A run in the shared store may therefore "
      "repeat work",
      data, project.state.string());
  if (!options.beside_others) {
    refuse_with_advice(
        Code::unfinished_run, problem,
        {.answers = {{"move the local runs", {move}},
                     {"or, if they are obsolete", {shell_line(set_aside_command(project))}},
                     {"or add --fresh to start a new run anyway"}}});
  }
  context.warn("unmoved_local_store",
               format_sentence("{}. To move the local runs: {}", problem, move));
}

void reject_recipe_of_shared_project(const Project& project, const std::filesystem::path& recipe) {
  const Project home = find_project(recipe.parent_path(), "", "");
  if (!home.shared) {
    return;
  }
  refuse(Code::store_moved,
         fmt::format("the recipe belongs to the project in {}, which uses a shared store. A run "
                     "from this directory would use a local store, and could repeat work",
                     home.root.string()),
         fmt::format("start the recipe from its project: cd {}\n"
                     "or, to use the local store anyway, add --state {}",
                     shell_word(home.root.string()), shell_word(project.state.string())));
}

}  // namespace

void warn_of_state_in_ci(Context& context, const Project& project, Store& store,
                         const std::string& run) {
  if (!in_ci() || project.shared || run.empty() || context.arguments.has("mocks")) {
    return;
  }
  const std::optional<RunRow> row = store.find_run(run);
  if (row && row->head > 0 && is_unfinished(*row)) {
    context.warn(
        "state_in_ci",
        fmt::format(
            "run {} is unfinished, and its state may be lost when this CI job ends. To resume "
            "it in another job, keep {} or use a shared store: see docs/shared-state.md",
            run, project.state.string()));
  }
}

void reject_forgotten_database(const Context& context, const Project& project,
                               const std::filesystem::path& recipe) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  const bool is_chosen = context.arguments.has("state") || (variable != nullptr && *variable != 0);
  if (project.shared || is_chosen) {
    return;
  }
  reject_recipe_of_shared_project(project, recipe);
  std::error_code absent;
  if (has_store(project.state) ||
      std::filesystem::directory_iterator(project.state / "runs", absent) ==
          std::filesystem::directory_iterator()) {
    return;
  }
  refuse(Code::store_moved,
         fmt::format("{} has used a shared store, but neither runbook.yaml nor RUNBOOK_STATE names "
                     "one now. A new local store would not know what has already been done",
                     project.root.string()),
         fmt::format("update this branch or set RUNBOOK_STATE. To start a local store anyway, add "
                     "--state {}",
                     shell_word(project.state.string())));
}

std::string set_aside_command(const Project& project) {
  const std::string state = project.state.string();
  return fmt::format("mv {} {}", shell_word(state), shell_word(state + ".old"));
}

void reject_unmoved_run(const Project& project, const std::string& id_prefix) {
  std::optional<RunRow> row;
  try {
    if (project.shared && has_store(project.state)) {
      row = find_newest_run(*open_store(project.state, OpenMode::read_only),
                            {.id_prefix = id_prefix});
    }
  } catch (const Error& error) {  // usually store_moved; the caller reports the missing run
    log_debug(error.message);
  }
  if (row) {
    refuse_with_advice(Code::run_not_found,
                       fmt::format("run {} is in the local store {}, which has not been moved",
                                   row->id, project.state.string()),
                       format_advice("move the local runs: {}", move_command(project)));
  }
}

void check_shared_start(Context& context, const Project& project, Store& store,
                        const RunOptions& options) {
  if (!project.shared) {
    return;
  }
  try {
    if (has_store(project.state)) {
      check_unmoved_store(context, project, store, options);
    }
  } catch (const Error& error) {
    if (error.code == Code::unfinished_run ||
        (error.code == Code::store_moved && !error.detail.value("finished", false))) {
      throw;
    }
    if (error.code != Code::store_moved && !options.beside_others) {
      refuse_with_advice(Code::unfinished_run,
                         fmt::format("cannot check the local store {} for unfinished runs: {}",
                                     project.state.string(), one_line(error.message)),
                         {.answers = {{"repair it or, if it is obsolete",
                                       {shell_line(set_aside_command(project))}},
                                      {"or add --fresh to start a new run anyway"}}});
    }
  }
  if (!find_newest_run(store, {.with_empty = true})) {
    context.err.write(fmt::format("note: project {} has no runs at {} yet\n",
                                  project.shared->project, project.shared->url));
  }
}

}  // namespace runbook
