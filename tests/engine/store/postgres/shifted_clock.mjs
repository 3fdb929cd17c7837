// A library for LD_PRELOAD that adds CLOCK_OFFSET_SECONDS to the wall clock, which a time namespace cannot change.
// libfaketime 0.9.10 is unsuitable: it also shifts absolute timers on the monotonic clock, so Asio's timers never fire.
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { environment } from '../../../support/processes.mjs';

const SOURCE = `#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static long offset;

__attribute__((constructor)) static void read_offset(void) {
  const char* text = getenv("CLOCK_OFFSET_SECONDS");
  offset = text ? atol(text) : 0;
}

int clock_gettime(clockid_t clock, struct timespec* now) {
  const int result = syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += offset;
  return result;
}

int gettimeofday(struct timeval* now, void* zone) {
  const int result = syscall(SYS_gettimeofday, now, zone);
  if (result == 0) now->tv_sec += offset;
  return result;
}

time_t time(time_t* copy) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return copy ? (*copy = now.tv_sec) : now.tv_sec;
}
`;

let library;

/** Returns the compiled library. */
export function shiftedClock() {
  if (library === undefined) {
    const directory = fs.mkdtempSync(join(tmpdir(), 'rb-clock-'));
    execFileSync('cc', ['-shared', '-fPIC', '-o', 'library', '-x', 'c', '-'], { cwd: directory, env: environment(), input: SOURCE });
    library = fs.readFileSync(join(directory, 'library'));
    fs.rmSync(directory, { recursive: true });
  }
  return library;
}
