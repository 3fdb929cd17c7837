#pragma once
// The report of a stop that has no session, and so only its error.

#include <string>

#include "engine/advice/suggested_commands.h"
#include "engine/base/error.h"
#include "engine/view/style.h"

namespace runbook {

/// Returns whether the error needs an operator's decision: its exit code is 10, 11 or 12.
bool is_stop_error(const Error& error);
/// Adds the --yes that the hint's --restart needs without a terminal.
Error with_confirmed_restart(Error error, bool can_ask);
/// Returns the message and the hint's findings, above `heading`.
std::string stop_findings(const Error& error, const Style& style, const std::string& heading);
/// Returns the same, and the hint's answers. Each line of a hint is a finding ("Sentence." or
/// "note: text") or an answer ("text", "text: COMMAND", or "text:" above indented commands).
std::string stop_card(const Error& error, const Style& style, const StateOption& state_option,
                      bool has_findings = true);

}  // namespace runbook
