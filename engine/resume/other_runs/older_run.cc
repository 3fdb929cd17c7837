#include "engine/resume/other_runs/older_run.h"

#include <fmt/core.h>

#include <optional>
#include <string>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/journal/load.h"
#include "engine/journal/undo_order.h"
#include "engine/resume/other_runs/later_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/start_command.h"

namespace runbook {
namespace {

CommandLine command_as_typed(const TypedResume& typed, const ModuleList& modules,
                             const RunOptions& options, CommandLine::Options added = {}) {
  return repeated_command(
      typed_invocation(options, declared_parameters(modules, options)).with(typed.placement),
      std::move(added));
}

}  // namespace

ResumeFinding find_unnamed_run(const TypedResume& typed, const ModuleList& modules,
                               const RunRow& latest, const RunRow& row, const RunOptions& options) {
  const std::string unfinished =
      fmt::format("run {} of {} ({})", row.id, row.recipe, typed.age(row.updated));
  return {
      .stop = answered_error(
          Code::unfinished_run,
          fmt::format("your latest run has ended, and the earlier {} resumes only if you name it",
                      unfinished),
          {{"to see where it stopped", {CommandLine{"status", row.id}}},
           {"to resume it", {command_as_typed(typed, modules, options)}, PromptKey::resume}},
          Json{{"run", row.id}}),
      .question = fmt::format("Your latest run is {} of {}. Resume the earlier one?", latest.id,
                              latest.recipe)};
}

ResumeFinding find_undo_of_later_changes(const TypedResume& typed, const ModuleList& modules,
                                         Store& store, const RunRow& row,
                                         const std::string& accepted, const RunOptions& options) {
  const std::optional<RunRow> later = find_later_changes(options.project(), store, row);
  if (!later) {
    return {};
  }
  // An undo that has begun was confirmed, unless the later run has continued since.
  const RunState state = read_run_state(store, row.id);
  if (undo_has_begun(state) && state.session_started_time > later->updated) {
    return {};
  }
  ResumeFinding finding{
      .note = fmt::format(
          "Run {} of this recipe started later and has made changes ({}). This undo may "
          "revert them.",
          later->id, typed.age(later->updated)),
      .question = "Undo the older run?"};
  if (accepted == later->id || typed.is_dry_run) {
    return finding;
  }
  CommandLine::Options added{option_with_value("--despite", later->id)};
  if (!typed.can_ask || typed.has_yes) {
    added.push_back({"--yes"});
  }
  finding.stop =
      answered_error(Code::run_outdated,
                     fmt::format("undoing run {} may revert the later run {}. Nothing was changed.",
                                 row.id, later->id),
                     {{"to see what the later run has done", {CommandLine{"status", later->id}}},
                      {"to undo the older run anyway",
                       {command_as_typed(typed, modules, options, std::move(added))},
                       PromptKey::proceed}},
                     Json{{"run", row.id}, {"later_run", later->id}});
  return finding;
}

}  // namespace runbook
