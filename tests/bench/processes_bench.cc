// Child processes through engine/io, known to a reaper as in a run, against posix_spawn, poll and
// waitpid with nothing around them. The output of both is kept. The last figure is a whole run.

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/io/loop.h"
#include "engine/io/process/process.h"
#include "engine/io/process/reaper.h"
#include "tests/bench/measure.h"
#include "tests/bench/program.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {
namespace {

constexpr int kProcessesRounds = 7;
constexpr int kChildren = 1'000;
constexpr int kProcessesParallel = 64;
constexpr const char* kProgram = "/bin/true";

constexpr const char* kCommandSteps = R"(
local process = require "process"
for i = 1, {} do
  step("command " .. i, function() process.run {{ "{}" }} end)
end
)";

struct BareChild {
  pid_t pid = 0;
  std::array<FileDescriptor, 2> pipes;  ///< of its stdout and stderr; closed at their end
  std::string output;
};

BareChild spawn_bare() {
  BareChild child;
  std::array<FileDescriptor, 2> theirs;
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  for (std::size_t i = 0; i < theirs.size(); ++i) {
    int ends[2];
    RB_CHECK(pipe2(ends, O_CLOEXEC) == 0);
    child.pipes[i] = FileDescriptor(ends[0]);
    theirs[i] = FileDescriptor(ends[1]);
    posix_spawn_file_actions_adddup2(&actions, ends[1], static_cast<int>(i) + 1);
  }
  char* const argv[] = {const_cast<char*>(kProgram), nullptr};
  RB_CHECK(posix_spawn(&child.pid, kProgram, &actions, nullptr, argv, environ) == 0);
  posix_spawn_file_actions_destroy(&actions);
  return child;
}

/// Waits until one of them has written or closed something, and reads that.
void read_bare(std::vector<BareChild>& children) {
  std::vector<pollfd> entries;
  for (const BareChild& child : children) {
    for (const FileDescriptor& pipe : child.pipes) {
      entries.push_back({.fd = pipe.get(), .events = POLLIN, .revents = 0});
    }
  }
  RB_CHECK(poll(entries.data(), entries.size(), -1) > 0);
  auto entry = entries.begin();
  for (BareChild& child : children) {
    for (FileDescriptor& pipe : child.pipes) {
      char buffer[4096];
      const ssize_t count = (entry++)->revents == 0 ? -1 : read(pipe.get(), buffer, sizeof buffer);
      child.output.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
      if (count == 0) {
        pipe.reset();
      }
    }
  }
}

bool has_ended(const BareChild& child) {
  if (child.pipes[0].valid() || child.pipes[1].valid()) {
    return false;
  }
  RB_CHECK(waitpid(child.pid, nullptr, 0) == child.pid && child.output.empty());
  return true;
}

double bare_per_second(int parallel) {
  return kChildren / seconds_of([parallel] {
           std::vector<BareChild> running;
           for (int begun = 0; begun < kChildren || !running.empty();) {
             for (; begun < kChildren && std::ssize(running) < parallel; ++begun) {
               running.push_back(spawn_bare());
             }
             read_bare(running);
             std::erase_if(running, has_ended);
           }
         });
}

Task<void> run_children(Processes& processes, int& left) {
  while (left-- > 0) {
    ProcessSpec spec;
    spec.argv = {kProgram};
    spec.cwd = "/";
    const ProcessResult result = co_await processes.run(std::move(spec), nullptr);
    RB_CHECK(result.exit == 0 && result.out.empty());
  }
}

/// One for all figures, with one reaper, as a session has.
struct Engine {
  const TemporaryFolder folder;
  SystemClock clock;
  Loop loop{clock};
  Reaper reaper{folder.path() / "children.lock", "7f3a-lucky-heron", RUNBOOK_BINARY};
  Processes processes{loop, &reaper, {}};

  double children_per_second(int parallel) {
    int left = kChildren;
    return kChildren / seconds_of([&] {
             for (int i = 0; i < parallel; ++i) {
               loop.spawn(run_children(processes, left));
             }
             loop.run();
           });
  }
};

Figure compare(Engine& engine, std::string name, int parallel, double floor, std::string held_by) {
  Figure figure{.name = std::move(name),
                .unit = "1/s",
                .floor = floor,
                .goal = 0.9,
                .limit_is = "posix_spawn of /bin/true with two pipes, read to their ends",
                .held_by = std::move(held_by)};
  return measure(
      std::move(figure), kProcessesRounds, [&] { return engine.children_per_second(parallel); },
      [&] { return bare_per_second(parallel); });
}

double command_steps_per_second() {
  const TemporaryFolder folder;
  write_file_atomically(folder.path() / "recipe.lua",
                        fmt::format(kCommandSteps, kChildren, kProgram));
  return kChildren / seconds_of([&] { run_runbook({"run", "recipe.lua"}, folder.path(), 0); });
}

Figure command_steps() {
  return measure({.name = "commands as durable steps",
                  .unit = "1/s",
                  .floor = 0.5,
                  .goal = 0.75,
                  .limit_is = "posix_spawn of /bin/true with two pipes, read to their ends",
                  .held_by = "the synced commit that must precede each command"},
                 kProcessesRounds, command_steps_per_second, [] { return bare_per_second(1); });
}

}  // namespace

std::vector<Figure> bench_processes() {
  Engine engine;
  return {compare(engine, "child processes, one at a time", 1, 0.85,
                  "two pipes, a pidfd and a session each, and a line to the reaper"),
          compare(engine, "child processes, 64 at once", kProcessesParallel, 0.7,
                  "the same, on a core that the children need"),
          command_steps()};
}

}  // namespace runbook::bench
