#pragma once
// Recognises an interrupted command by its exit status. A shell, ssh, docker and kubectl report a
// command that a signal ended as 128 plus the signal's number. The outcome of such a command is
// unknown. Modules in Lua use handles.interrupting_signal.

#include <csignal>
#include <string_view>

namespace runbook::tool {

/// Returns the name of the signal that the status stands for, or an empty string if the command
/// exited on its own. 141 (SIGPIPE) is an ordinary failure of a pipeline.
constexpr std::string_view interrupting_signal(int status) {
  constexpr int kSignalled = 128;
  switch (status - kSignalled) {
    case SIGHUP:
      return "SIGHUP";
    case SIGINT:
      return "SIGINT";
    case SIGKILL:
      return "SIGKILL";
    case SIGTERM:
      return "SIGTERM";
    default:
      return {};
  }
}

}  // namespace runbook::tool
