// Stops the processes that a test has started.

/** Kills the processes that `list` returns, until it returns none: they may exit or start others in the meantime. */
export function killAll(list) {
  for (let pids = list(); pids.length > 0; pids = list()) {
    for (const pid of pids) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        if (error.code !== 'ESRCH') throw error;
      }
    }
  }
}
