#include "engine/cli/start/old_commit_prompt.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/rewind_confirmation.h"
#include "engine/cli/shared/secret_names.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cli/start/choice_prompt.h"
#include "engine/cli/start/restart.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/session/context/git_state.h"
#include "engine/session/location/old_commit.h"
#include "engine/session/repeated_command.h"
#include "engine/step/replay/changed_inputs.h"

namespace runbook {
namespace {

struct OldCommitQuestion {
  const StepState* first = nullptr;
  std::string facts{};
  std::vector<std::string> steps{}, tags{};
};

bool updates_cluster_job(const Arguments& arguments, const RunState& state) {
  return !state.finished && !state.cancel && !undo_has_begun(state) && state.sessions > 0 &&
         runs_on_cluster(state) && !arguments.has("here") && arguments.has("update");
}

OldCommitQuestion old_commit_question(Store& store, const RunState& state,
                                      const RunOptions& options) {
  OldCommitQuestion question;
  const auto add = [&](const std::string& path, const std::string& fact) {
    const StepState* step = state.find_step(path);
    if (question.first == nullptr || step->index < question.first->index) {
      question.first = step;
    }
    question.steps.push_back(path);
    question.facts += plain_text(fmt::format("  \"{}\" {}\n", shown_step(state, path), fact));
  };
  if (const std::optional<OldCommit> old = find_old_commit(store, state, options)) {
    add(old->step, fmt::format("has {:.12} in its result", old->commit));
  }
  for (const auto& [step, tags] : outdated_tags(state, options.root)) {
    if (state.find_step(step) != nullptr && !is_discarded_by(options, state, step)) {
      add(step, fmt::format("has tagged it as {}", fmt::join(tags, ", ")));
      question.tags.insert(question.tags.end(), tags.begin(), tags.end());
    }
  }
  return question;
}

/// A step cannot create its tag again while the tag exists, and only the operator deletes tags.
std::string new_commit_command(const Context& context, const OldCommitQuestion& question,
                               const RunOptions& rewinding) {
  if (question.tags.empty()) {
    return {};
  }
  CommandLine command = repeated_command(
      invocation_of(rewinding, rewinding.run).with(typed_placement(context.arguments)));
  command.preparation = fmt::format("git tag -d {}", fmt::join(question.tags, " "));
  return fmt::format(
      "To use the new commit, leave, and run:\n  {}\n"
      "A remote keeps a pushed tag, so first delete it there too.\n\n",
      context.state_option.line(command));
}

}  // namespace

bool ask_about_old_commit(Context& context, Store& store, RunOptions& options) {
  const std::string head = can_ask(context.arguments) ? read_git_head(options.root).commit : "";
  if (head.empty() || context.arguments.has("mocks") || store.driver_of(options.run).pid != 0) {
    return true;
  }
  const RunState state = read_run_state(store, options.run);
  if (head == latest_start_commit(state) || !updates_cluster_job(context.arguments, state)) {
    return true;
  }
  const OldCommitQuestion question = old_commit_question(store, state, options);
  if (question.first == nullptr || std::ranges::count(options.reuse, question.first->path) > 0) {
    return true;
  }
  show_secret_names(context, options.project(), options.run, state);
  RunOptions rewinding = options;
  rewinding.from = question.first->path;
  rewinding.approve.clear();  // a gate that asks again shows other values
  context.err.write(
      fmt::format("HEAD has moved to {:.12}, but finished work names the old commit:\n{}\n{}", head,
                  question.facts, plain_text(new_commit_command(context, question, rewinding))));
  std::vector<Prompt::Choice> choices{
      choice_of(PromptKey::reuse, "keeps the old commit, which the remaining steps may deploy"),
      choice_of(PromptKey::leave, "decide later")};
  if (question.tags.empty()) {
    choices.insert(
        choices.begin(),
        choice_of(PromptKey::from, fmt::format("uses the new commit: runs again from \"{}\"",
                                               shown_step(state, rewinding.from))));
  }
  const PromptKey key = ask_choice(context, std::move(choices));
  if (key == PromptKey::reuse) {
    options.reuse.insert(options.reuse.end(), question.steps.begin(), question.steps.end());
    return true;
  }
  if (key == PromptKey::from) {
    options = std::move(rewinding);
    return confirm_from_step(context, store, options, FromSource::prompt);
  }
  context.err.write("Nothing was changed.\n");
  return false;
}

}  // namespace runbook
