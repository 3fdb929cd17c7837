#include "engine/cli/shared/state_warnings.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/terminal.h"
#include "engine/session/admission.h"
#include "engine/store/run_cursor.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

void check_unmoved_runs(Context& context, const Project& project, const RunOptions& options) {
  const std::unique_ptr<Store> local = open_store(project.state, OpenMode::read_only);
  const std::string recipe = options.recorded_recipe();
  const std::string move = "runbook store move --to " + shell_word(project.shared->url);
  if (const auto same = find_once_for(*local, project, recipe, options.once_for, true)) {
    refuse(Code::unfinished_run,
           fmt::format("run {} for {} is in the local store {}, which has not been moved",
                       same->run.id, one_line(options.once_for), project.state.string()),
           "move the local runs: " + move);
  }
  const std::optional<Rival> rival = find_rival(*local, project, recipe);
  if (!rival) {
    return;
  }
  const std::string problem = fmt::format(
      "run {} of this recipe is unfinished in the local store {}. The shared store does not have "
      "that run, so its steps may be repeated",
      rival->run.id, project.state.string());
  if (!options.beside_others) {
    refuse(Code::unfinished_run, problem,
           fmt::format("move the local runs: {}\nor add --fresh to start a new run anyway", move));
  }
  context.err.write(fmt::format("warning: {}. To move the local runs: {}\n", problem, move));
}

}  // namespace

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

void reject_forgotten_database(const Context& context, const Project& project) {
  const char* variable = std::getenv("RUNBOOK_STATE");
  const bool is_chosen = context.arguments.has("state") || (variable != nullptr && *variable != 0);
  std::error_code absent;
  if (project.shared || is_chosen || has_store(project.state) ||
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

void check_shared_start(Context& context, const Project& project, Store& store,
                        const RunOptions& options) {
  if (!project.shared) {
    return;
  }
  try {
    if (has_store(project.state)) {
      check_unmoved_runs(context, project, options);
    }
  } catch (const Error& error) {
    if (error.code == Code::unfinished_run ||
        (error.code == Code::store_moved && !error.detail.value("finished", false))) {
      throw;
    }
    if (error.code != Code::store_moved) {
      context.err.write(
          fmt::format("warning: cannot check the local store for unfinished runs: {}\n",
                      one_line(error.message)));
    }
  }
  if (!find_newest_run(store, {})) {
    context.err.write(fmt::format("note: project {} has no runs at {} yet\n",
                                  project.shared->project, project.shared->url));
  }
}

}  // namespace runbook
