#pragma once
// The commands that repeat a step and all later ones, and the warning that offers them.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/journal/run_state.h"

namespace runbook {

/// The kind of the warning about a step whose result names an old commit. Its recorded text ends
/// with kUseNewCommit and `runbook resume RUN`, because the options change as the run continues.
inline constexpr const char* kOutdatedCommit = "outdated_commit";
/// Likewise, about a step that has run git at an old commit.
inline constexpr const char* kCommitAfterGit = "commit_after_git";
inline constexpr const char* kUseNewCommit =
    " To use the new commit, repeat this step and all later ones: ";

/// Returns a resume with --from STEP --yes or, once the run has succeeded, a --rerun for each step.
/// Its comment names the non-idempotent ones. Nothing if the run lacks the step, or cannot
/// continue.
std::optional<CommandLine> command_to_repeat_from(const RunState& state, const std::string& run,
                                                  const std::string& step);

/// Completes the command in the recorded text, or removes it if none would work.
std::string completed_commit_warning(const RunState& state, const std::string& step,
                                     const std::string& text);

}  // namespace runbook
