#pragma once
// Makes the output of a command safe for a screen.

#include <string>
#include <string_view>

#include "engine/base/secrets/redactor.h"

namespace runbook {

/// Returns the lines, each with a newline, without escape sequences, invalid bytes and text that a
/// carriage return has replaced. Masks the secrets that this has joined.
std::string clean_lines(std::string_view lines, const Redactor& redactor);
/// Does the same for an unfinished line, and omits an end that could be the start of a secret.
std::string clean_unfinished_line(std::string_view line, const Redactor& redactor);
/// Removes the first line from `lines`, and returns it without its newline.
std::string_view take_output_line(std::string_view& lines);

}  // namespace runbook
