#pragma once
// The editions that a session records in its options. A missing option means edition 1.

#include "engine/journal/run_state.h"

namespace runbook {

inline constexpr int kLatestEdition = 4;

/// The edition of the main recipe in that session. It decides which checks stop the session.
inline constexpr const char* kSessionEdition = "edition";
/// The edition of the run's first session. It selects the defaults of modules for the whole run.
inline constexpr const char* kDefaultsEdition = "defaults_edition";
/// The edition that the session took from runbook.yaml, because the main recipe declares none.
inline constexpr const char* kProjectEdition = "project_edition";

/// Returns one of those options of the latest session.
inline int recorded_edition(const RunState& state, const char* option = kSessionEdition) {
  const Json& options = state.session.options;
  return options.is_object() ? options.value(option, 1) : 1;
}

/// Returns whether the repair commands follow the rules of edition 4. The run's first session
/// decides, so that a confirmation and the session that follows it cannot disagree.
inline bool has_strict_repairs(const RunState& state) {
  return recorded_edition(state, kDefaultsEdition) >= 4;
}

}  // namespace runbook
