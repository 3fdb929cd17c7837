#pragma once
// Resolves the findings that finished work is no longer current, before a resume acts.

#include <functional>
#include <vector>

#include "engine/step/session.h"

namespace runbook {

struct OutdatedWork {
  ReplayConflict conflict;  ///< its step did the work, and its row is_about_finished_work
  /// Records that the work is kept, so that later sessions do not report the same finding.
  /// Empty if its check has already applied --reuse.
  std::function<void()> accept{};
};

/// Returns the name of --reuse that keeps this finished step; null if there is none.
const std::string* reuse_flag_for(const SessionSettings& settings, const std::string& step);

/// Accepts the findings that --reuse answers. For the others, throws
/// SessionStop with one question for each of their steps.
void resolve_outdated_work(Session& session, std::vector<OutdatedWork> findings);

}  // namespace runbook
