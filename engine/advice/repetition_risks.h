#pragma once
// The one test of whether it is harmless to run finished steps again. It decides whether --from and
// --restart need a confirmation.

#include <map>
#include <string>
#include <vector>

#include "engine/base/advice.h"
#include "engine/journal/run_state.h"

namespace runbook {

struct RepetitionRisks {
  /// It repeats a finished non-idempotent call. The list of the repeated steps marks those.
  bool repeats_calls = false;
  /// One clause for each other kind of risk, the gravest first: `"a" loses its skip or mark`.
  std::vector<std::string> reasons{};
  /// The Git tags that the steps have created, as shell words. They cannot be created again.
  std::vector<std::string> tags{};

  bool is_harmless() const { return !repeats_calls && reasons.empty() && tags.empty(); }
};

/// Examines the work that these --from, --to or --rerun options discard.
RepetitionRisks repetition_risks(const RunState& state, const CommandLine::Options& options);

/// Returns the reason about the `uuid` and `random` values that they discard, if they do.
std::string renewed_keys_text(const RunState& state, const CommandLine::Options& options);

/// Returns the Git tags that each step has created, as shell words.
std::map<std::string, std::vector<std::string>> tags_by_step(const RunState& state);
/// Returns the shell command that deletes the tags; nothing if there are none.
std::string tag_removal(const RepetitionRisks& risks);

/// Names the idempotent work that a new run must not repeat unasked, because it would renew an
/// idempotency key, or repeat a side effect that another one has followed.
std::string risky_idempotent_work(const RunState& state);

/// Returns whether a new run in place of this one needs a confirmation.
bool confirms_new_run(const RunState& state);

}  // namespace runbook
