#include "engine/io/process/process_log.h"

#include <fmt/core.h>

#include "engine/base/log.h"
#include "engine/base/session_masking.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/process.h"

namespace runbook {

void log_command(int pid, std::string_view action, const std::vector<std::string>& argv) {
  if (!is_debug_logging()) {
    return;
  }
  std::string line = fmt::format("process {} {}:", pid, action);
  for (const std::string& argument : argv) {
    // Masked first, because quoting could disguise a secret.
    line += ' ' + shell_word(mask_session_secrets(argument));
    if (!is_masking_session_secrets()) {
      break;
    }
  }
  log_debug(line);
}

void log_command(int pid, std::string_view action, const ProcessSpec& spec) {
  const std::size_t space = spec.origin.call.find(' ');
  if (!is_debug_logging() || space == std::string::npos) {
    log_command(pid, action, spec.argv);
    return;
  }
  log_command(pid, fmt::format("{} for step \"{}\"", action, spec.origin.call.substr(space + 1)),
              spec.argv);
}

void log_command_result(const ProcessResult& result) {
  if (!is_debug_logging()) {
    return;
  }
  std::string status = "unknown status";
  if (result.exit) {
    status = fmt::format("exit status {}", *result.exit);
  } else if (result.signal) {
    status = fmt::format("signal {}", *result.signal);
  }
  log_debug(fmt::format("process {} finished: {}{} ({} ms)", result.pid, status,
                        result.timed_out ? ", timed out" : "", result.duration.count()));
}

}  // namespace runbook
