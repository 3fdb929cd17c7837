#include "engine/session/loop_options.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/identity.h"
#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/lexer.h"
#include "engine/recipe/called_recipes.h"
#include "engine/session/repeated_command.h"
#include "engine/step/loops/item_failures.h"
#include "engine/step/loops/item_limit.h"

namespace runbook {
namespace {

std::vector<std::string> finished_steps_around(const RunState& state, std::string_view path) {
  std::vector<std::string> finished;
  for (path = parent_path(path); !path.empty(); path = parent_path(path)) {
    const StepState* step = state.find_step(path);
    if (step != nullptr && (has_result(step->state) || step->handled)) {
      finished.emplace_back(path);
    }
  }
  return finished;
}

}  // namespace

void check_limit_applies(const RunOptions& options, const ModuleList& modules) {
  if (options.limit.empty()) {
    return;
  }
  const CalledRecipes called = called_recipes(options.project(), options.recipe, modules);
  const bool opts_in = std::ranges::any_of(
      called.sources, [](const std::string& source) { return lua::assigns_name(source, "limit"); });
  if (!opts_in && called.is_complete) {
    throw Error(Code::limit_unmatched,
                fmt::format("--limit does not apply to {}: none of its loops has the option limit",
                            options.recorded_recipe()),
                "add limit = true to the options of the each loop that --limit should apply to");
  }
}

void check_limit_unchanged(const RunOptions& options, const RunState& state) {
  const std::string recorded = recorded_limit(state);
  if (options.limit.empty() || options.limit == recorded || options.own_parameters ||
      state.steps.empty() || (!recorded.empty() && can_correct_limit(state))) {
    return;
  }
  const std::string before =
      recorded.empty() ? "without --limit" : "with --limit " + shell_word(recorded);
  throw advised_error(Code::parameters_changed,
                      fmt::format("the run was started {}, and cannot continue with --limit {}",
                                  before, shell_word(options.limit)),
                      {.answers = {{"continue it as it was started",
                                    {plain_resume(invocation_of(options, options.run))}},
                                   {"or cancel the run", {CommandLine{"cancel", options.run}}}}});
}

void record_retries(Journal& journal) {
  for (const StepState* item : tolerated_items(journal.state())) {
    std::vector<std::string> around = finished_steps_around(journal.state(), item->path);
    if (!around.empty()) {
      journal.append(event::RunRewound{.kind = "retry",
                                       .to = item->path,
                                       .reason = "--retry-failed",
                                       .actor = user_name(),
                                       .forgotten = std::move(around)});
    }
    journal.append(records::kTolerated.event(0), item->path, item->attempts);
  }
}

void check_items_done(const EngineParts& parts) {
  const RunState& state = parts.journal.state();
  const std::string& run = parts.run_id;
  if (const std::string limit = recorded_limit(state);
      !limit.empty() && !has_limit_matched(state)) {
    throw advised_error(
        Code::limit_unmatched,
        fmt::format("--limit {} matched no item of any loop", shell_word(limit)),
        {.answers = {{"correct the pattern", {CommandLine{"resume", run, {{"--limit PATTERN"}}}}},
                     {"or cancel the run", {CommandLine{"cancel", run}}}}});
  }
  std::vector<Error> failures;
  for (const StepState* item : tolerated_items(state)) {
    failures.push_back(Error::from_json(parts.vault.from_references(item->value.parse())));
    failures.back().path = item->path;
  }
  if (failures.empty()) {
    return;
  }
  Error error =
      error_of_items(Code::items_tolerated,
                     fmt::format("{} {} failed; all other steps are done:", failures.size(),
                                 failures.size() == 1 ? "item" : "items"),
                     failures);
  set_decision(
      error,
      {.answers = {{"retry the failed items", {CommandLine{"resume", run, {{"--retry-failed"}}}}},
                   {"or give one up",
                    {CommandLine{"skip", run, {{"--reason TEXT"}}, failures.front().path}}}}});
  throw error;
}

}  // namespace runbook
