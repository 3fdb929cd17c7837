#pragma once
// Moves recorded work to its new name, and applies the answers that need no search.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/step/session.h"

namespace runbook {

struct Rename {
  std::string to, from;
};

/// Returns the open calls at and below the path that no skip, mark or rewind has decided.
std::vector<const CallState*> undecided_calls_under(const RunState& state, const std::string& path);

/// Throws an Error if a --same NEW=OLD or a --removed cannot be applied to the run.
void check_work_answers(const RunState& state, const std::string& run,
                        const std::vector<std::string>& same,
                        const std::vector<std::string>& removed);
/// Applies them. REQUIRES: they are checked, and the recipe has not requested a step yet.
void apply_work_answers(Session& session, const std::vector<std::string>& same,
                        const std::vector<std::string>& removed);

/// Moves the records at and below the old path, with a skip or mark of a step that they leave.
/// REQUIRES: there is such a record.
void move_records(Session& session, const Rename& rename);
/// The same for --same. A running step ends with its former result; with `is_by_call`, only if its
/// function is unchanged, or the result is a skip or mark. Otherwise it receives only the calls.
void transfer_work(Session& session, const Rename& rename, bool is_by_call);

/// Gives the step at `path` the skip or mark of `decided`.
void copy_decision(Session& session, const StepState& decided, const std::string& path,
                   std::uint32_t attempt);

}  // namespace runbook
