#pragma once
// How searches compare text.

#include <string>

namespace runbook::web {

/// Returns one text for all cases and Unicode forms of a text: "ärger" for "Ärger".
std::string search_text(const std::string& text);

}  // namespace runbook::web
