#include "engine/cli/start/once_for.h"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "engine/advice/invocation.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/recorded_run.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/session/admission.h"
#include "engine/session/opened_run.h"
#include "engine/session/run_search.h"
#include "engine/session/start_command.h"
#include "engine/step/loops/item_limit.h"
#include "engine/store/lost_events.h"
#include "engine/store/run_conflicts.h"
#include "engine/view/formats/github_summary.h"
#include "engine/view/wording.h"

namespace runbook {
namespace {

std::string with_or_without(const char* option, const std::string& value) {
  return value.empty() ? fmt::format("without {}", option)
                       : fmt::format("with {} {}", option, shell_word(value));
}

/// Returns how the run differs from the one that is asked for; empty if it does not.
std::string difference_of_run(Context& context, Store& store, const RunRow& row,
                              RunOptions options) {
  const RunState state = read_run_state(store, row.id);
  const Json& recorded = state.created.profile;
  const std::string profile = recorded.is_string() ? recorded.get<std::string>() : "";
  if (profile != (context.arguments.has("profile") ? context.arguments.text("profile") : "")) {
    return "was started " + with_or_without("--profile", profile);
  }
  const bool is_done = static_cast<RunPhase>(row.state) == RunPhase::ok;
  // A session decides whether the pattern of an unfinished run can still be corrected.
  if (const std::string limit = recorded_limit(state);
      limit != options.limit && (is_done || options.limit.empty())) {
    return "was started " + with_or_without("--limit", limit);
  }
  if (!is_done || (options.parameters.empty() && options.parameter_files.empty())) {
    return {};
  }
  const Project project = options.project();
  go_on_with(options, project, store, row);
  choose_profile(context, store, options);
  const std::optional<Error> refusal = refusal_of_resume(context, project, store, state, options);
  if (has_other_parameters(refusal)) {
    return "succeeded with different parameters: " + refusal->message;
  }
  return {};
}

bool has_same_source(Store& store, const RunRow& row, const std::filesystem::path& recipe) {
  if (!store.find_run(row.id)) {  // pruned
    return false;
  }
  const RunState state = read_run_state(store, row.id);
  const auto source = records::kSource.find(state, row.recipe);
  return source && *source == to_hex(sha256(read_file(recipe)));
}

/// In a shared state directory, a run of another root may belong to another checkout of this
/// project, or to another project. A wrong guess would repeat or omit the work, so the run only
/// counts as this project's if its root is gone and its recipe is identical.
void reject_run_of_other_root(Store& store, const RunOptions& options) {
  const Project project = options.project();
  if (options.once_for.empty() || !shares_state(project)) {
    return;
  }
  const std::string recipe = options.recorded_recipe();
  for (const RunRow& row : store.runs_once_for(options.once_for)) {
    const auto phase = static_cast<RunPhase>(row.state);
    const bool may_repeat = options.beside_others && is_for_good(phase) && phase != RunPhase::ok;
    if (row.recipe != recipe || row.head == 0 || may_repeat) {
      continue;
    }
    const std::string root = recorded_root(store, row.id);
    std::error_code absent;
    if (root.empty() || std::filesystem::equivalent(root, project.root, absent)) {
      continue;
    }
    const bool is_root_gone = place_of(project, store, row).root == project.root;
    if (is_root_gone && has_same_source(store, row, options.recipe)) {
      continue;
    }
    Answer if_same{"if it is the same project, continue the run", {CommandLine{"resume", row.id}}};
    if (is_for_good(phase)) {
      if_same = {fmt::format("if it is the same project, the run for this value is {}",
                             phase_name(phase))};
    }
    throw answered_error(
        Code::target_changed,
        fmt::format("run {} of {} for {} was started in {}, which shares this state "
                    "directory; runbook cannot tell whether that is the same project",
                    row.id, recipe, one_line(row.once_for), root),
        {if_same,
         {"if it is another project, use another --once-for value, or a separate state directory"}},
        Json{{"run", row.id}});
  }
}

/// A value belongs to the recipe's path, so a moved recipe would repeat its work. A recipe that
/// already had a run at that time is a different one.
void reject_run_of_vanished_recipe(const Context& context, Store& store,
                                   const RunOptions& options) {
  if (options.once_for.empty() || options.beside_others) {
    return;
  }
  const Project project = options.project();
  RecipeRuns own_runs(project, store, options.recipe);
  for (const RunRow& row : store.runs_once_for(options.once_for)) {
    std::error_code unreadable;
    if (!reserves_once_for(row) || !store.find_run(row.id) || row.head == 0 ||
        std::filesystem::exists(place_of(project, store, row).recipe, unreadable) ||
        own_runs.newest({.after = std::pair(row.created, row.number)})) {
      continue;
    }
    const Invocation typed =
        typed_invocation(options, declared_parameters(context.modules, options));
    throw answered_error(
        Code::recipe_moved,
        fmt::format("run {} for {} belongs to {}, which no longer exists; {} may be its new name",
                    row.id, one_line(row.once_for), row.recipe, options.recorded_recipe()),
        {{"if it is the same recipe, see what that run has done", {CommandLine{"status", row.id}}},
         {"if it is another recipe", {fresh_start_command(typed)}}},
        Json{{"run", row.id}});
  }
}

/// A new run could repeat the work of a run whose events the database has lost. Only --fresh and
/// another --once-for value ask for separate work, but --continue first finishes any earlier run.
void reject_lost_run_for(Store& store, const RunOptions& options, bool continues) {
  if (options.once_for.empty() && options.beside_others) {
    return;
  }
  for (const LostEvents& lost : list_lost_events(store, continues ? "" : options.once_for)) {
    if (lost.recipe == options.recorded_recipe()) {
      throw lost.error();
    }
  }
}

}  // namespace

std::optional<RunRow> existing_run_for(Context& context, Store& store, const RunOptions& options) {
  reject_run_of_other_root(store, options);
  reject_lost_run_for(store, options, context.arguments.has("continue"));
  const std::optional<OnceForRun> found = find_once_for(
      store, options.project(), options.recorded_recipe(), options.once_for, options.beside_others);
  if (!found) {
    reject_run_of_vanished_recipe(context, store, options);
    return std::nullopt;
  }
  const RunRow& row = found->run;
  const auto phase = static_cast<RunPhase>(row.state);
  if (found->driver.pid != 0 || found->silent_starter || phase == RunPhase::cancelled ||
      phase == RunPhase::undone) {
    throw found->refusal();
  }
  if (!store.find_run(row.id)) {  // pruned: there is nothing to compare
    return row;
  }
  if (const std::string difference = difference_of_run(context, store, row, options);
      !difference.empty()) {
    throw answered_error(
        Code::parameters_changed,
        fmt::format("run {} for {} {}", row.id, one_line(row.once_for), difference),
        {{"to see how it was started, run", {CommandLine{"status", row.id}}},
         {"for a separate run, use another --once-for value"}});
  }
  return row;
}

void say_done_for(Context& context, Store& store, const RunRow& row) {
  const std::string sentence =
      fmt::format("Nothing to do: run {} of {} for {} succeeded {}{}.\n", row.id, row.recipe,
                  one_line(row.once_for), ago(row.updated, context.clock.now()),
                  store.find_run(row.id) ? "" : ", and has been pruned");
  context.err.write(sentence);
  const std::string file = github_summary_file();
  if (output_format(context.arguments, true) == OutputFormat::github && !file.empty()) {
    const std::string failure = append_github_summary(
        file,
        github_summary(row.name, row.id, {.phase = RunPhase::ok, .error = std::nullopt}, sentence),
        context.err);
    if (!failure.empty()) {
      context.warn("unwritten_summary", failure);
    }
  }
}

}  // namespace runbook
