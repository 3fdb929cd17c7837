// Whole runs of the program: a short run, resumes, and the memory a long run takes.

#include <fmt/core.h>
#include <sys/resource.h>

#include <string>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "tests/bench/bare_sqlite.h"
#include "tests/bench/measure.h"
#include "tests/bench/program.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {
namespace {

constexpr int kProgramsRounds = 9;
constexpr int kMemoryRounds = 5;
constexpr int kSteps = 10'000;
constexpr int kManySteps = 100'000;
constexpr int kEventsOfStep = 2;

constexpr const char* kOneStep = R"(step("only", function() return 1 end))";

// Fails behind its steps, so that it can be resumed any number of times.
constexpr const char* kUnfinished = R"(
for i = 1, {} do
  step("machine " .. i, function() return {{ value = i, text = "hello world" }} end)
end
fail "not yet"
)";

constexpr const char* kFailingLast = R"(
local fs, process = require "fs", require "process"
for i = 1, {} do
  step("machine " .. i, function() {} end)
end
step("last", function() assert(fs.exists "repaired") end)
)";

/// A folder with recipe.lua and the rows of a run, for SQLite alone to read.
struct Project {
  Project(const std::string& recipe, int rows) {
    write_file_atomically(folder.path() / "recipe.lua", recipe);
    BareSqlite(bare).commit(rows);
  }
  const TemporaryFolder folder;
  const std::filesystem::path bare = folder.path() / "bare.db";
};

double empty_program(const std::filesystem::path& folder) {
  return run_program({"/bin/true"}, folder).milliseconds;
}

/// An empty program, and a database opened and read.
double bare_resume(const Project& project) {
  return empty_program(project.folder.path()) +
         1'000 * seconds_of([&] { RB_CHECK(BareSqlite(project.bare).read_all() > 0); });
}

Figure timed(std::string name, double floor, double goal, std::string limit_is,
             std::string held_by) {
  return {.name = std::move(name),
          .unit = "ms",
          .judged = Figure::Judged::ours,
          .floor = floor,
          .goal = goal,
          .limit_is = std::move(limit_is),
          .held_by = std::move(held_by)};
}

/// A recipe of 500 lines: steps that call modules, with options and results.
std::string long_recipe() {
  std::string text = "local fs = require 'fs'\nlocal process = require 'process'\n";
  for (int i = 0; i < 83; ++i) {
    text += fmt::format(
        "local read{0} = step('read {0}', {{ retry = 3 }}, function()\n"
        "  local options = {{ cwd = 'site', timeout = '5m' }}\n"
        "  local ran = process.run {{ 'ls', '-l', cwd = options.cwd, reads = true }}\n"
        "  fs.write('list-{0}', ran.text:lower(), {{ parents = true }})\n"
        "  return {{ text = ran.text, code = ran.code }}\n"
        "end).text\n",
        i);
  }
  return text;
}

/// So that an editor and a commit hook can wait for it.
Figure check_of_a_recipe() {
  return measure(
      timed("a check of a recipe of 500 lines", 100, 50, "posix_spawn of /bin/true",
            "reading the recipe, and what the modules declare"),
      kProgramsRounds,
      [] {
        const Project project(long_recipe(), 1);
        return run_runbook({"check", "recipe.lua"}, project.folder.path(), 0).milliseconds;
      },
      [] {
        const TemporaryFolder folder;
        return empty_program(folder.path());
      });
}

Figure cold_run() {
  return measure(
      timed("a run of one step, in an empty folder", 15, 10,
            "posix_spawn of /bin/true, a new SQLite database and one commit",
            "eight syncs (the store's files, the run's row, a commit, the checkpoint), and the "
            "first touch of each page of the program"),
      kProgramsRounds,
      [] {
        const Project project(kOneStep, 1);
        return run_runbook({"run", "recipe.lua"}, project.folder.path(), 0).milliseconds;
      },
      [] {
        const TemporaryFolder folder;
        return empty_program(folder.path()) +
               1'000 * seconds_of([&] { BareSqlite(folder.path() / "bare.db").commit(1); });
      });
}

Figure resume_of_finished() {
  const Project project(kOneStep, kEventsOfStep);
  run_runbook({"run", "recipe.lua"}, project.folder.path(), 0);
  return measure(
      timed("resume of a finished run", 20, 12, "/bin/true, and SQLite reading as many rows",
            "relocating the program: most of it is over before main()"),
      kProgramsRounds,
      [&] {
        return run_runbook({"resume", "@last"}, project.folder.path(), 0).milliseconds;
      },
      [&] { return bare_resume(project); });
}

Figure resume_of(int steps, double floor, double goal) {
  const Project project(fmt::format(kUnfinished, steps), steps * kEventsOfStep);
  run_runbook({"run", "recipe.lua"}, project.folder.path(), 1);
  return measure(
      timed(fmt::format("resume of {} finished steps", steps), floor, goal,
            "/bin/true, and SQLite reading as many rows",
            "the hash chain and the fold, then a lookup of each path by the replay, and Lua"),
      kProgramsRounds,
      [&] { return run_runbook({"resume"}, project.folder.path(), 1).milliseconds; },
      [&] { return bare_resume(project); });
}

/// Resumes a failed run to its end. Each round starts from a copy of the same database.
Figure resume_to_end(const std::string& kind, const std::string& body, int events_per_step) {
  const Project project(fmt::format(kFailingLast, kSteps, body), kSteps * events_per_step);
  const std::filesystem::path root = project.folder.path();
  run_runbook({"run", "recipe.lua"}, root, 1);
  write_file_atomically(root / "repaired", "");
  const std::filesystem::path database = root / ".runbook" / "state.db";
  const std::string failed = read_file(database);
  return measure(
      timed(fmt::format("finishing after {} {}", kSteps, kind), 80, 40,
            "/bin/true, and SQLite reading as many rows",
            "reading, hashing and decoding the events"),
      kProgramsRounds,
      [&] {
        write_file_atomically(database, failed);
        return run_runbook({"resume"}, root, 0).milliseconds;
      },
      [&] { return bare_resume(project); });
}

Figure memory_of_run() {
  Figure figure{.name = "peak memory of a run of 10,000 steps",
                .unit = "MB",
                .judged = Figure::Judged::ours,
                .floor = 30,
                .goal = 20,
                .limit_is = "what this process has, which /bin/true begins with",
                .held_by = "the state of the run, which keeps every step, and the libraries"};
  figure = measure(
      std::move(figure), kMemoryRounds,
      [] {
        const Project project(fmt::format(kUnfinished, kSteps), 1);
        return run_runbook({"run", "recipe.lua"}, project.folder.path(), 1).peak_megabytes;
      },
      [] { return run_program({"/bin/true"}, "/").peak_megabytes; });
  // A spawned process counts the memory of its parent as its own until it executes.
  rusage own{};
  getrusage(RUSAGE_SELF, &own);
  RB_CHECK(figure.ours > static_cast<double>(own.ru_maxrss) / 1024);
  return figure;
}

Figure memory_of_resume() {
  const Project project(fmt::format(kUnfinished, kManySteps), 1);
  run_runbook({"run", "recipe.lua"}, project.folder.path(), 1);
  return measure(
      {.name = "peak memory of a resume of 100,000 steps",
       .unit = "MB",
       .judged = Figure::Judged::ours,
       .floor = 60,
       .goal = 40,
       .limit_is = "what this process has, which /bin/true begins with",
       .held_by = "the state of the run, which keeps every step and its result"},
      kMemoryRounds,
      [&] { return run_runbook({"resume"}, project.folder.path(), 1).peak_megabytes; },
      [] { return run_program({"/bin/true"}, "/").peak_megabytes; });
}

}  // namespace

std::vector<Figure> bench_memory() {
  return {memory_of_run(), memory_of_resume()};
}

std::vector<Figure> bench_programs() {
  return {cold_run(),
          check_of_a_recipe(),
          resume_of_finished(),
          resume_of(kSteps, 60, 40),
          resume_of(kManySteps, 600, 300),
          resume_to_end("plain steps", "return i", kEventsOfStep),
          resume_to_end("commands", "process.run { 'true' }", 2 * kEventsOfStep)};
}

}  // namespace runbook::bench
