#include "engine/cli/start/other_runs.h"

#include <fmt/core.h>

#include <optional>
#include <string>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/choice_prompt.h"
#include "engine/cli/start/restart.h"
#include "engine/journal/undo_order.h"
#include "engine/session/later_runs.h"
#include "engine/session/opened_run.h"
#include "engine/session/start_command.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

CommandLine command_as_typed(const Context& context, const RunOptions& options,
                             CommandLine::Options added = {}) {
  return repeated_command(typed_invocation(options, declared_parameters(context.modules, options))
                              .with(typed_placement(context.arguments)),
                          std::move(added));
}

}  // namespace

void check_unnamed_run(Context& context, const RunRow& latest, const RunRow& row,
                       const RunOptions& options) {
  const std::string unfinished =
      fmt::format("run {} of {} ({})", row.id, row.recipe, ago(row.updated, context.clock.now()));
  if (can_ask(context.arguments)) {
    context.err.write(plain_text(
        fmt::format("Your latest run has ended: {} of {}.\n", latest.id, latest.recipe)));
    Prompt::Choice resume = choice_of(PromptKey::resume, "resumes the earlier " + unfinished);
    resume.is_yes = true;
    if (ask_choice(context, {resume, choice_of(PromptKey::leave, "changes nothing")}) ==
        PromptKey::resume) {
      return;
    }
  }
  throw answered_error(
      Code::unfinished_run,
      fmt::format("your latest run has ended, and the earlier {} resumes only if you name it",
                  unfinished),
      {{"to see where it stopped", {CommandLine{"status", row.id}}},
       {"to resume it", {command_as_typed(context, options)}}},
      Json{{"run", row.id}});
}

bool check_later_changes(Context& context, Store& store, const RunRow& row, const RunState& state,
                         const RunOptions& options) {
  const std::string accepted = options.despite.empty() ? "" : choose_run(store, options.despite).id;
  const std::optional<RunRow> later = find_later_changes(options.project(), store, row);
  // An undo that has begun was confirmed, unless the later run has continued since.
  if (!later || (undo_has_begun(state) && state.session_started_time > later->updated)) {
    return false;
  }
  context.err.write(
      fmt::format("Run {} of this recipe started later and has made changes ({}). This undo may "
                  "revert them.\n",
                  later->id, ago(later->updated, context.clock.now())));
  if (accepted == later->id || context.arguments.has("dry-run")) {
    return false;
  }
  if (can_ask(context.arguments) && ask_yes(context, "Undo the older run?")) {
    return true;
  }
  CommandLine::Options added{option_with_value("--despite", later->id)};
  if (!can_ask(context.arguments) || context.arguments.has("yes")) {
    added.push_back({"--yes"});
  }
  throw answered_error(
      Code::run_outdated,
      fmt::format("undoing run {} may revert the later run {}. Nothing was changed.", row.id,
                  later->id),
      {{"to see what the later run has done", {CommandLine{"status", later->id}}},
       {"to undo the older run anyway", {command_as_typed(context, options, std::move(added))}}},
      Json{{"run", row.id}, {"later_run", later->id}});
}

}  // namespace runbook
