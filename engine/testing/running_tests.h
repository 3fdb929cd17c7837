#pragma once
// The tested runs of one test file: processes, and what is said between them and the test.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/json.h"
#include "engine/io/loop.h"

namespace runbook {
struct Host;
}

namespace runbook::testing {

/// The tested runs of one session of a test file. For the thread of the loop only.
class RunningTests {
 public:
  /// Starts the program in a process that `cancel` kills, and returns its number. `told` is as
  /// tested_run.h says; its folders exist. Throws Error(internal) if the program does not start.
  Task<int> start(Host& host, const Json& told,
                  std::vector<std::pair<std::string, std::string>> env, CancelPtr cancel);
  /// Returns what the run says next, or { kind = "died", said = its stderr }. After that one, and
  /// after "ended", its number is no longer known. REQUIRES, as the next two do: it is known.
  Task<Json> next(int run);
  /// Answers what the run has said. Does nothing if it is dead: next() tells.
  Task<void> reply(int run, const Json& answer);
  /// Kills the run, as `kill -9` does.
  void kill(int run);

 private:
  struct Run;
  std::map<int, std::shared_ptr<Run>> runs_;
  int last_ = 0;
};

}  // namespace runbook::testing
