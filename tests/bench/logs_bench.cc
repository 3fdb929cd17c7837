// Logging a command's output, and printing a log, against `cat`. CPU time includes the command.

#include <sys/resource.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "tests/bench/measure.h"
#include "tests/bench/program.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {
namespace {

constexpr int kLogRounds = 5;
constexpr int kLogLines = 1'250'000;
constexpr double kLogMegabytes = kLogLines * 80 / 1e6;

double children_cpu_seconds() {
  rusage usage{};
  RB_CHECK(getrusage(RUSAGE_CHILDREN, &usage) == 0);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

double megabytes_per_cpu_second(const std::function<void()>& work) {
  const double before = children_cpu_seconds();
  work();
  return kLogMegabytes / (children_cpu_seconds() - before);
}

void write_log_lines(const std::filesystem::path& path) {
  std::ofstream file(path);
  for (int i = 0; i < kLogLines; ++i) {
    std::string line = "level=info msg=\"imported new chain segment\" height=" + std::to_string(i) +
                       " peer=node-7.example.test:30303";
    line.resize(79, '.');
    file << line << '\n';
  }
}

}  // namespace

std::vector<Figure> bench_logs() {
  const TemporaryFolder folder;
  const std::filesystem::path& root = folder.path();
  write_log_lines(root / "lines");
  // With `reads`, the call would also return 64 MiB, which takes longer than the logging.
  const std::string step =
      "step('print', function() require('process').run { 'cat', 'lines', idempotent = true } end)";
  write_file_atomically(root / "plain.lua", step);
  write_file_atomically(root / "secret.lua", "secret('token', { env = 'TOKEN' }) " + step);
  setenv("TOKEN", "ghp_0123456789abcdefghijklmnopqrstuvwxyz", 1);

  const auto shell = [&](const std::string& command) {
    return megabytes_per_cpu_second([&] {
      RB_CHECK(run_program({"/bin/sh", "-c", command}, root).exit == 0);
    });
  };
  const auto logging = [&](const std::string& name, const std::string& recipe, double goal) {
    return measure(
        {.name = name,
         .unit = "MB/CPU s",
         .judged = Figure::Judged::ours,
         .floor = goal / 2,
         .goal = goal,
         .limit_is = "cat lines | cat >file",
         .held_by = "splitting lines, a timestamp before each, and the search for secrets"},
        kLogRounds,
        [&] {
          std::filesystem::remove_all(root / ".runbook");
          return megabytes_per_cpu_second([&] { run_runbook({"run", recipe}, root, 0); });
        },
        [&] { return shell("rm -f copy; cat lines | cat >copy"); });
  };
  return {logging("80-byte lines logged", "plain.lua", 200),
          logging("80-byte lines logged, with a secret", "secret.lua", 100)};
}

}  // namespace runbook::bench
