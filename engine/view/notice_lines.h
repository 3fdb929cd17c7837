#pragma once
// The lines of a note or warning at a terminal.

#include <cstddef>
#include <string>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/journal/notices/notice.h"

namespace runbook {

/// Breaks the text between words. If it does not fit on one line and ends with a colon and a
/// command, that gets an unbroken line of its own, so that it can be pasted. `width` 0: no limit.
std::vector<std::string> notice_lines(const Notice& notice, const StateOption& state_option,
                                      std::size_t width);

}  // namespace runbook
