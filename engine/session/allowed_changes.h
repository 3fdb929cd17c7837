#pragma once
// --may-change and --keep: the answers to a changed parameter, secret or variable.

#include <set>
#include <string>

#include "engine/journal/journal.h"
#include "engine/journal/records/session_context.h"
#include "engine/recipe/header.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Returns the names that --may-change has had in this session or an earlier one.
std::set<std::string> changes_allowed(const RunState& state, const RunOptions& options);
/// Returns whether --keep has named this parameter of a called recipe, in any session.
bool is_kept_child_parameter(const RunState& state, const RunOptions& options,
                             const std::string& name);

/// Sets may_change for the parameters that this session's --may-change names, and for the secrets
/// that an earlier one has named. Throws Error(parameters_invalid) for an unknown name in
/// --may-change or --keep, and Error(usage) if -p sets a parameter that --keep names.
void allow_changes(Header& header, const RunState& state, const RunOptions& options);

/// Records both options. `parameters` are those of the session's context.
void record_allowed_changes(Journal& journal, const RunOptions& options,
                            const SessionContext::Parameters& parameters);

}  // namespace runbook
