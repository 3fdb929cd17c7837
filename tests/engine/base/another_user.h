#pragma once
// What a user who is not root may do, also where the tests are root's.

#include <sys/wait.h>
#include <unistd.h>

#include <exception>
#include <functional>

#include "tests/support/catch.h"

namespace runbook {

/// Runs `work` in a child process that is not root. Returns what it does; false if it throws.
inline bool as_another_user(const std::function<bool()>& work) {
  const pid_t child = ::fork();
  if (child == 0) {
    constexpr uid_t kNobody = 65534;
    bool is_done = false;
    try {
      is_done = (::getuid() != 0 || ::setuid(kNobody) == 0) && work();
    } catch (const std::exception&) {  // the exit status says so
    }
    ::_exit(is_done ? 0 : 1);
  }
  int status = -1;
  REQUIRE(::waitpid(child, &status, 0) == child);
  return status == 0;
}

}  // namespace runbook
