#pragma once
// Reports an action on the chain that either a call or its probe can take.

#include <string>

#include "engine/module/module.h"

namespace runbook::eth {

/// Writes the line into the step's log. A probe has no log, so it shows the line instead.
inline void log_or_show(Call& call, const std::string& line) {
  if (call.attempt() == 0) {
    call.notice(line);
  } else {
    call.log(Stream::err, line);
  }
}

}  // namespace runbook::eth
