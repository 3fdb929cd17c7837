#pragma once
// Lines of files that are shown beside an error: the end of a log, a line of a recipe. What cannot
// be read is left out, since the error itself must be shown.

#include <cstddef>
#include <string>
#include <vector>

namespace runbook {

/// Returns the last lines of a step's log, at most `count` and 64 KiB, without the time and stream
/// name before each; none if it cannot be read.
std::vector<std::string> last_log_lines(const std::string& path, std::size_t count);
/// Does the same for the end of a log that has been read.
std::vector<std::string> last_lines_in_log(const std::string& tail, std::size_t count);
/// Returns line `number`, counted from 1, without its indentation; empty if there is none.
std::string source_line(const std::string& path, std::size_t number);

}  // namespace runbook
