#pragma once
// Records the finished steps whose result, tag or commands have used a commit from which someone
// else has moved HEAD. If the session asks about them, they join the question about a correction.

#include <map>
#include <string>
#include <vector>

#include "engine/step/session.h"

namespace runbook {

/// Replaces the earlier finding. `step` is empty if no result names an old commit.
void record_old_commit_result(Session& session, const std::string& step, const std::string& commit,
                              const std::string& head);
/// Replaces the earlier findings. `heads` has the present commit for each step that has run git.
void record_old_git_uses(Session& session, const std::map<std::string, std::string>& heads);
/// Adds these tags, by step. An earlier finding lasts until its tags name HEAD.
void record_old_commit_tags(Session& session,
                            const std::map<std::string, std::vector<std::string>>& tags);

}  // namespace runbook
