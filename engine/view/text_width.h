#pragma once
// How wide text is on a terminal, and text cut to a width. Text from outside goes through
// screen_text() or screen_lines() first: all else needs valid UTF-8 on one line, without anything
// that would steer the terminal.

#include <cstddef>
#include <string>
#include <string_view>

namespace runbook {

/// Returns how many columns `text` takes: wide characters two, combining ones none.
std::size_t text_columns(std::string_view text);
/// Returns how many rows `text` takes when a terminal wraps it. REQUIRES: columns >= 2.
std::size_t text_rows(std::string_view text, std::size_t columns);
/// Returns `text` as one line that a terminal may get: no control characters, no invalid bytes.
/// Without `unicode` all but ASCII is "?".
std::string screen_text(std::string_view text, bool unicode);
/// Returns the same of many lines: newlines and tabs stay.
std::string screen_lines(std::string_view text);
/// Returns `text`, cut to `columns` if it is wider, with an ellipsis at the end.
std::string cut_end(std::string_view text, std::size_t columns, bool unicode);
/// Returns it cut in the middle instead, since both ends of a path tell steps apart.
std::string cut_middle(std::string_view text, std::size_t columns, bool unicode);
/// Returns the start of `text`, as much as fits `columns`.
std::string_view first_columns(std::string_view text, std::size_t columns);
/// Returns the end of `text`, as much as fits `columns`.
std::string_view last_columns(std::string_view text, std::size_t columns);

}  // namespace runbook
