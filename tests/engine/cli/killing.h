#pragma once
// Ends the real program as a crash does, alone or with the reaper that looks after its commands.

#include <signal.h>

#include <filesystem>

#include "engine/base/fs/file_lock.h"
#include "tests/support/program.h"

namespace runbook::test {

/// The reaper of the engine that works in this folder; 0 if it has none.
inline int reaper_of(const Folder& folder) {
  std::error_code absent;  // no run has begun
  for (const auto& run :
       std::filesystem::directory_iterator(folder.path() / ".runbook/runs", absent)) {
    if (const int pid = FileLock::holder_pid(run.path() / "children.lock"); pid != 0) {
      return pid;
    }
  }
  return 0;
}

/// `reaper_too`: if there is one. Waits for the engine's end.
inline void kill_engine(const Folder& folder, int engine, bool reaper_too) {
  if (const int reaper = reaper_too ? reaper_of(folder) : 0; reaper != 0) {
    kill(reaper, SIGKILL);
  }
  kill(engine, SIGKILL);
  wait_for(engine);
}

}  // namespace runbook::test
