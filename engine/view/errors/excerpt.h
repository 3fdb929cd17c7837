#pragma once
// Lines of files that are shown beside an error: the end of a log, a line of a recipe. What cannot
// be read is left out, since the error itself must be shown.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// Returns plain_text(), with only the last version of a line that carriage returns overwrite.
std::string without_overwritten_text(std::string_view text);
/// Returns the last lines of a step's log, at most `count` and 64 KiB, without the time and stream
/// name before each; none if it cannot be read.
std::vector<std::string> last_log_lines(const std::string& path, std::size_t count);
/// Does the same for the end of a log that has been read.
std::vector<std::string> last_lines_in_log(const std::string& tail, std::size_t count);
/// Returns the last lines in an error's detail, or else in the log, whose path may be empty.
std::vector<std::string> failure_output_lines(const Json& detail, const std::string& log);
/// Returns line `number`, counted from 1, without its indentation; empty if there is none.
std::string source_line(const std::string& path, std::size_t number);
struct SourceExcerpt {
  std::string site;  ///< "deploy.lua:84"; an installed file has its whole path
  std::string code;  ///< that line, and the next if it only opens a call or a function
};
SourceExcerpt source_at(const std::string& site, const std::string& root);
/// Returns whether "FILE:LINE" is in another file than the step, or above it.
bool is_outside_step_source(const std::string& site, const std::string& step_site);
/// Removes the last lines if the message ends with a colon and their text.
std::vector<std::string> without_repeated_end(std::vector<std::string> lines,
                                              std::string_view message);
/// Returns the last lines that fit into `rows` rows of a terminal, and at least one, without those
/// that the message quotes.
std::vector<std::string> brief_output(std::vector<std::string> lines, std::string_view message,
                                      std::size_t rows, std::size_t columns);

}  // namespace runbook
