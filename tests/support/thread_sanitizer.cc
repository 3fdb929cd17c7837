// Linked into runbook only in a build with ThreadSanitizer.
#include <pthread.h>
#include <sched.h>

#include <ctime>

using ChildMain = int (*)(void*);

const char* default_options() asm("__tsan_default_options");
int real_clone(ChildMain child, void* stack, int flags, void* data, ...) asm("__real_clone");
int fork_clone(ChildMain child, void* stack, int flags, void* data, int* pidfd) asm("__wrap_clone");
int timed_lock(pthread_mutex_t* mutex, clockid_t clock,
               const timespec* deadline) asm("__wrap_pthread_mutex_clocklock");

// A race must end the process, because tests do not read the stderr of their servers.
__attribute__((disable_sanitizer_instrumentation)) const char* default_options() {
  return "halt_on_error=1:atexit_sleep_ms=0";
}

// The sanitizer treats clone() as fork(), so a child that shares memory would corrupt its state.
// Without shared memory, the launcher cannot report why a program failed to start.
int fork_clone(ChildMain child, void* stack, int flags, void* data, int* pidfd) {
  return real_clone(child, stack, flags & ~CLONE_VM, data, pidfd);
}

// Clang 14's sanitizer does not know the function that std::timed_mutex calls, and would report
// races under that lock. This one waits up to two seconds longer.
int timed_lock(pthread_mutex_t* mutex, clockid_t clock, const timespec* deadline) {
  timespec now{};
  timespec end{};
  clock_gettime(clock, &now);
  clock_gettime(CLOCK_REALTIME, &end);
  end.tv_sec += deadline->tv_sec - now.tv_sec + 1;
  return pthread_mutex_timedlock(mutex, &end);
}
