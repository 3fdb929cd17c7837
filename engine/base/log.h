#pragma once
// Debug logging. RUNBOOK_LOG sets the level, and the log is off by default. Lines go to stderr, or
// to the file that RUNBOOK_LOG_FILE names.

#include <string_view>

namespace runbook {

/// Returns whether log_debug() writes anything. Check it before formatting a message.
bool is_debug_logging();
/// Returns whether debug lines go to stderr, where they would corrupt the tree view.
bool is_debug_logging_to_stderr();

/// Each writes one line, with secrets masked and control characters removed. Call them on the
/// loop's thread, because no other thread knows the session's secrets.
void log_debug(std::string_view message);
void log_warning(std::string_view message);

}  // namespace runbook
