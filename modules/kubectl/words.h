#pragma once
// Reads what kubectl says on stderr, without the objects that it repeats: when it refuses a change
// of a Secret, it shows the Secret's data.

#include <string>
#include <string_view>
#include <vector>

namespace runbook::kubectl {

/// Returns the line for a log, with "(redacted)" in the place of objects.
std::string without_objects(std::string_view line);

/// Returns the first 40 lines that say what happened. Only if there are none, returns the last 40
/// of client-go's own log and the warnings. A refused change, which takes five lines, becomes one.
std::vector<std::string> telling_lines(std::string_view text);

/// Returns the text between `prefix` and the next double quote; empty if `prefix` is missing.
std::string quoted_after(const std::string& line, std::string_view prefix);

}  // namespace runbook::kubectl
