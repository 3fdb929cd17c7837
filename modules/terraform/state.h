#pragma once
// Reads the JSON that terraform prints: states, outputs and saved plans.

#include "modules/tool.h"

namespace runbook::terraform {

/// Runs a command with run_with_variables(), and returns the JSON that it prints; null if it prints
/// no object. Logs nothing. Throws as run() and tool::json_in().
Task<Json> read_json(Call& call, tool::Command command);
/// Returns the whole state with all its values, or null if there is none. Throws as read_json().
/// REQUIRES: make_ready().
Task<Json> read_state(Call& call);
/// Returns { lineage, serial }, which identify the state and its revision, or null if there is no
/// state. Throws as read_json(). REQUIRES: make_ready().
Task<Json> state_version(Call& call);
/// Does the same for a result of read_state().
Json version_of_state(const Json& state);

}  // namespace runbook::terraform
