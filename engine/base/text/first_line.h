#pragma once
// A script or a body of a request in a message: its first line tells which it is.

#include <string>
#include <string_view>

namespace runbook {

/// Returns one_line() of the first line that has text, and " …" if more text follows; "" if none.
std::string first_line(std::string_view text, std::size_t limit = 200);

}  // namespace runbook
