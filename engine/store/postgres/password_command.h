#pragma once
// Runs the command that prints the database password. Any thread may open a connection, also in the
// reaper, so this uses no event loop.

#include <chrono>
#include <filesystem>
#include <string>

namespace runbook::postgres {

/// Runs a shell command, in `directory` if that exists, and returns its line of output. Throws
/// Error, which never quotes the command or its output.
std::string run_password_command(const std::string& command, const std::filesystem::path& directory,
                                 std::chrono::milliseconds timeout);

}  // namespace runbook::postgres
