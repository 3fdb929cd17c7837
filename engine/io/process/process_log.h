#pragma once
// Writes commands and their results to the debug log. Environment variables, input and output are
// never logged.

#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct ProcessResult;
struct ProcessSpec;

/// Logs "process PID ACTION: ARGUMENTS". Outside a session no secrets are known, so only the name
/// of the program is logged.
void log_command(int pid, std::string_view action, const std::vector<std::string>& argv);
/// Also names the step that runs the command.
void log_command(int pid, std::string_view action, const ProcessSpec& spec);
/// Logs the exit status or signal, and the duration.
void log_command_result(const ProcessResult& result);

}  // namespace runbook
