#pragma once
// Decides whether an approval, a denial, an answer or a mark may also continue its run. The web UI
// and cluster runs share this rule: the next session must differ only by the answer.

#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/run_state.h"
#include "engine/recipe/cluster_settings.h"
#include "engine/session/context/differences.h"

namespace runbook {

/// The last argument of `runbook __web resume`, if it is to set RunOptions::follows_answer.
inline constexpr const char* kAfterAnswerArgument = "after-answer";

/// The session that would follow an answer.
struct AnswerSession {
  std::vector<ContextDifference> differences{};  ///< from the run's previous session or job
  bool is_elsewhere = false;  ///< in another working directory, where "unknown" is a difference
  std::string_view marked{};  ///< the step that is being marked, if any
};

/// Returns the reasons not to start the session, as clauses.
std::vector<std::string> answer_obstacles(const RunState& state, const AnswerSession& session);
/// Throws Error(resume_needs_operator) if there are any.
void reject_answer_obstacles(const RunState& state, const AnswerSession& session);

/// Returns how the settings differ from those of the run's latest submission, if it recorded them.
std::vector<ContextDifference> cluster_setting_differences(const RunState& state,
                                                           const ClusterSettings& cluster);

/// Returns who must resume the run instead, and where. It ends with "to run:".
std::string resume_request(const RunState& state);

}  // namespace runbook
