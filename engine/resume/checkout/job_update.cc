#include "engine/resume/checkout/job_update.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/advice_text.h"
#include "engine/journal/load.h"
#include "engine/journal/shown_step.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/resume/checkout/old_commit.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/context/git_state.h"
#include "engine/session/discarded_steps.h"
#include "engine/session/repeated_command.h"
#include "engine/step/replay/changed_inputs.h"

namespace runbook {
namespace {

struct WorkOfOldCommit {
  const StepState* first = nullptr;
  std::vector<std::string> findings{}, tags{};
  CommandLine::Options reuse{};
};

bool updates_cluster_job(const TypedResume& typed, const RunState& state) {
  return !state.finished && !state.cancel && !undo_has_begun(state) && state.sessions > 0 &&
         runs_on_cluster(state) && !has_option(typed.placement, "--here");
}

WorkOfOldCommit work_of_old_commit(Store& store, const RunState& state, const RunOptions& options) {
  WorkOfOldCommit work;
  const auto add = [&](const std::string& path, const std::string& fact) {
    const StepState* step = state.find_step(path);
    if (work.first == nullptr || step->index < work.first->index) {
      work.first = step;
    }
    work.reuse.push_back({"--reuse", path});
    work.findings.push_back(fmt::format("\"{}\" {}.", shown_step(state, path), fact));
  };
  if (const std::optional<OldCommit> old = find_old_commit(store, state, options)) {
    add(old->step, fmt::format("has {:.12} in its result", old->commit));
  }
  for (const auto& [step, tags] : outdated_tags(state, options.root)) {
    if (state.find_step(step) != nullptr && !is_discarded_by(options, state, step)) {
      add(step, fmt::format("has tagged it as {}", fmt::join(tags, ", ")));
      work.tags.insert(work.tags.end(), tags.begin(), tags.end());
    }
  }
  return work;
}

/// A step cannot create its tag again while the tag exists, and only the operator deletes tags.
std::vector<Answer> new_commit_answers(const RunState& state, const WorkOfOldCommit& work,
                                       const Invocation& invocation) {
  CommandLine command =
      repeated_command(invocation.without("--approve"), {{"--from", work.first->path}});
  std::string meaning = fmt::format("uses the new commit: runs again from \"{}\"",
                                    shown_step(state, work.first->path));
  std::vector<Answer> answers = answers_before_rewind(state, invocation.run, work.first->path);
  const bool is_ready = answers.empty() && work.tags.empty();
  if (!answers.empty()) {
    meaning.insert(0, "after the interrupted call is decided, ");
  }
  if (!work.tags.empty()) {
    command.preparation = fmt::format("git tag -d {}", fmt::join(work.tags, " "));
    meaning += "; first delete any pushed tag";
  }
  answers.push_back({meaning, command, is_ready ? std::optional(PromptKey::from) : std::nullopt});
  return answers;
}

}  // namespace

ResumeFinding find_old_commit_of_job(const TypedResume& typed, Store& store,
                                     const RunOptions& options) {
  if (!typed.can_ask || options.has_mocks || !has_option(typed.placement, "--update")) {
    return {};
  }
  const std::string head = read_git_head(options.root).commit;
  const RunState state = read_run_state(store, options.run);
  if (head.empty() || head == latest_start_commit(state) || !updates_cluster_job(typed, state)) {
    return {};
  }
  const WorkOfOldCommit work = work_of_old_commit(store, state, options);
  if (work.first == nullptr || std::ranges::count(options.reuse, work.first->path) > 0) {
    return {};
  }
  const Invocation invocation = invocation_of(options, options.run).with(typed.placement);
  Decision decision{.findings = work.findings,
                    .answers = new_commit_answers(state, work, invocation),
                    .is_choice = true};
  decision.answers.push_back({"keeps the old commit, which the remaining steps may deploy",
                              repeated_command(invocation, work.reuse), PromptKey::reuse});
  return {.stop = advised_error(Code::run_outdated,
                                fmt::format("HEAD has moved to {:.12}, but finished work names the "
                                            "old commit. Nothing was changed",
                                            head),
                                std::move(decision), Json{{"run", options.run}}),
          .question = "Which commit should the run use?"};
}

}  // namespace runbook
