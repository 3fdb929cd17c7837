// A library for LD_PRELOAD that kills the real program at a write to its store. The points are counted across all threads:
// for SQLite, the first write of a commit and the end of its sync; for PostgreSQL, before and after sending an append.
import { Project, runbook } from '../support/project.mjs';

const SOURCE = `#define _GNU_SOURCE
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static _Atomic int remaining, in_commit;

__attribute__((constructor)) static void start(void) {
  remaining = atoi(getenv("KILL_POINT"));
  unsetenv("LD_PRELOAD");
}

static void point(void) {
  if (--remaining == 0) raise(SIGKILL);
}

static int is_wal(int fd) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, ".db-wal");
}

ssize_t pwrite64(int fd, const void* data, size_t size, off64_t offset) {
  if (is_wal(fd) && in_commit++ == 0) point();
  return syscall(SYS_pwrite64, fd, data, size, offset);
}

int fsync(int fd) {
  const int result = syscall(SYS_fsync, fd);
  if (is_wal(fd)) in_commit = 0, point();
  return result;
}

int fdatasync(int fd) { return fsync(fd); }

ssize_t send(int fd, const void* data, size_t size, int flags) {
  const int is_append = memmem(data, size, "runbook.append(", 15) != NULL;
  if (is_append) point();
  const ssize_t result = syscall(SYS_sendto, fd, data, size, flags, NULL, 0);
  if (is_append) point();
  return result;
}
`;

/** Returns a function that runs runbook in a project, and kills it at the n-th point if it gets that far. */
export async function journalKiller(t) {
  const build = new Project(t);
  build.write('killer.c', SOURCE);
  await build.sh('cc -shared -fPIC -o killer.so killer.c');
  return (project, n, args) => project.start('env', `LD_PRELOAD=${build.path('killer.so')}`, `KILL_POINT=${n}`, runbook, ...args).ended;
}
