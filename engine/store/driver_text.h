#pragma once
// Names the process that executes a run, for messages.

#include <string>

#include "engine/base/fs/file_lock.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns "pid 7", or "a process on HOST" for another host.
inline std::string driver_text(const Driver& driver) {
  return driver.host.empty() ? process_text(driver.pid) : "a process on " + one_line(driver.host);
}

}  // namespace runbook
