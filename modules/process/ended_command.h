#pragma once
// Turns the way in which a command ended into an error.

#include <chrono>
#include <string>
#include <vector>

#include "modules/process/command.h"

namespace runbook::command {

/// A command that has ended, and the details for its error.
struct Ended {
  Call& call;
  const ProcessResult& result;
  const std::string& shown;
  const std::vector<std::string>* lines;  ///< the last ones of both streams; null: not to be shown
  const FailedLine* script;

  /// The first line of what ran: the whole of it is in the detail.
  std::string name() const {
    const std::size_t end = shown.find('\n');
    return end == std::string::npos ? shown : shown.substr(0, end) + " ...";
  }
  bool was_silent() const { return lines != nullptr && lines->empty(); }
};

Error failure(Code code, const std::string& message, const Ended& ended, std::string hint = {});

/// Throws unless the command has succeeded. After a signal, only status 0 is a known outcome. A
/// client's status may not describe its server, so a failure is left to the probe, if there is one.
void judge(const Ended& ended, std::chrono::milliseconds timeout);

}  // namespace runbook::command
