#pragma once
// Keeps a job alive after its engine has been killed. Otherwise the platform would also kill the
// reaper, before it has ended the commands and released the lease.

namespace runbook {

/// Forks, and returns only in the child, which is the engine. The parent passes each stop signal on
/// as SIGTERM, waits for the engine and its reaper, and exits with the engine's code, or with
/// kExitToRetry if a signal has killed it. Throws Error(spawn_failed). REQUIRES: no other thread.
void fork_job_engine();

}  // namespace runbook
