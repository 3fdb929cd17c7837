// Linked into runbook only in a build with ThreadSanitizer.
#include <sched.h>

using ChildMain = int (*)(void*);

const char* default_options() asm("__tsan_default_options");
int real_clone(ChildMain child, void* stack, int flags, void* data, ...) asm("__real_clone");
int fork_clone(ChildMain child, void* stack, int flags, void* data, int* pidfd) asm("__wrap_clone");

// A race must end the process, because tests do not read the stderr of their servers.
__attribute__((disable_sanitizer_instrumentation)) const char* default_options() {
  return "halt_on_error=1:atexit_sleep_ms=0";
}

// The sanitizer treats clone() as fork(), so a child that shares memory would corrupt its state.
// Without shared memory, the launcher cannot report why a program failed to start.
int fork_clone(ChildMain child, void* stack, int flags, void* data, int* pidfd) {
  return real_clone(child, stack, flags & ~CLONE_VM, data, pidfd);
}
