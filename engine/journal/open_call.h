#pragma once
// A once call whose end is not recorded, in the words of its intent.

#include <string>
#include <vector>

#include "engine/journal/run_state.h"

namespace runbook {

/// Returns what the call's newest intent tells people: "nonce 7, 0xab…, at most 2 gwei". May be
/// empty.
std::string intent_text(const CallState& call);
/// Returns "eth.send in pay: nonce 7, 0xab…, at most 2 gwei".
std::string open_call_text(const CallState& call);
/// Returns "What the step does behind eth.send is left out.", for a step that was cut off in this
/// call and counts as done.
std::string left_out_text(const CallState& call);
/// Returns open_call_text() of the first 3 open payments, and how many more; empty if none is open.
std::string open_payments_text(const RunState& state);
/// Returns the call's arguments on one line, cut if they are long; a single one without its name.
std::string arguments_text(const CallState& call);
/// Returns the call as a plan shows it, or else the closest text that was recorded. May be empty.
std::string call_description(const CallState& call);
/// Returns call_description(), after the call's primitive unless it already starts with that.
std::string described_call(const CallState& call);
/// Returns a short form for a sentence: the command in backquotes, or else its primitive and the
/// text of its intent.
std::string call_command(const CallState& call);
/// Joins the first three names with commas, and says whether there are more.
std::string listed_calls(const std::vector<std::string>& names);

}  // namespace runbook
