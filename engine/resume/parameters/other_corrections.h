#pragma once
// A changed parameter or secret rejects a session before it compares its files and code. This finds
// those corrections in a copy of the run, so that one question covers all of them. --restart finds
// them in the same way.

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "engine/journal/run_state.h"
#include "engine/session/prepared_run.h"

namespace runbook {

struct OtherCorrections {
  std::string text{};               ///< the findings
  std::set<std::string> steps{};    ///< the outdated steps that the session would keep
  std::optional<RunState> state{};  ///< the copy that records the findings; set if there are steps
};

/// `allowed` accepts the new values. Changes neither the run nor its files. Returns nothing if the
/// session would fail for another reason. REQUIRES: the session has appended no event.
OtherCorrections find_other_corrections(const PreparedRun& run, const RunOptions& allowed);

struct OutdatedOutputs {
  std::string cause{};  ///< the corrections
  std::set<std::filesystem::path> paths{};
};

/// Returns the `creates` paths that `run` has made before a correction, and for which a new run
/// would skip their commands. `options` are those of the new run, but name the earlier one.
OutdatedOutputs find_outdated_outputs(Clock& clock, Store& store, const ModuleList& modules,
                                      const RunState& run, RunOptions options);

/// Returns may_repeat_whole_run() with the options of the present recipe. `options` are as above.
/// Throws Error if the run cannot be compared with that recipe.
bool may_repeat_with_present_options(Clock& clock, Store& store, const ModuleList& modules,
                                     RunOptions options);

}  // namespace runbook
