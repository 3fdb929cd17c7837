#pragma once
// Calls and their outcomes in the form that is exchanged with stdlib/test (see tested_run.h).

#include <optional>
#include <string_view>

#include "engine/lua/calls/call_answers.h"

namespace runbook::testing {

/// Returns the message of this kind ("call", "settle", "begins" or "ends") about a call.
Json call_message(std::string_view kind, const ToldCall& call);
/// Returns the result in the response to "call". Throws the Error that the response holds instead.
Json result_in(const Json& response);
/// Returns the outcome in the response to "settle"; nullopt if the mocks do not tell.
std::optional<Outcome> outcome_in(const Json& response);

}  // namespace runbook::testing
