#include "engine/cli/shared/state_warnings.h"

#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/error.h"
#include "engine/base/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/terminal.h"
#include "engine/session/run_search.h"
#include "engine/store/shared_store.h"

namespace runbook {

void warn_of_state_in_ci(Context& context, const Project& project, Store& store,
                         const std::string& run) {
  if (!in_ci() || project.shared || run.empty() || context.arguments.has("mocks")) {
    return;
  }
  const std::optional<RunRow> row = store.find_run(run);
  if (row && row->head > 0 && is_unfinished(*row)) {
    context.err.write(fmt::format(
        "warning: run {} is unfinished, and its state may be lost when this CI job ends. To resume "
        "it in another job, keep {} or use a shared store: see docs/shared-state.md\n",
        run, project.state.string()));
  }
}

void warn_of_unmoved_runs(Context& context, const Project& project,
                          const std::filesystem::path& recipe) {
  if (!project.shared) {
    return;
  }
  std::optional<RunRow> unfinished;
  try {
    if (has_store(project.state)) {
      const std::unique_ptr<Store> local = open_store(project.state, OpenMode::read_only);
      unfinished = RecipeRuns(project, *local, recipe).newest({.states = unfinished_states()});
    }
  } catch (const Error& error) {
    if (error.code != Code::store_moved) {
      context.err.write(
          fmt::format("warning: cannot check the local store for unfinished runs: {}\n",
                      one_line(error.message)));
    }
  }
  if (unfinished) {
    context.err.write(fmt::format(
        "warning: run {} of this recipe is unfinished in the local store {}. The shared store does "
        "not have that run, so its steps may be repeated. To move the local runs: runbook store "
        "move --to {}\n",
        unfinished->id, project.state.string(), shell_word(project.shared->url)));
  }
}

}  // namespace runbook
