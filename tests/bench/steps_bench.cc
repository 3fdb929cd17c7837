// Steps through the engine: a recipe in Lua, drive(), a SQLite store on disk; with an effect that
// takes no time, and without one.

#include "tests/bench/steps_bench.h"

#include <fmt/core.h>

#include <algorithm>
#include <string>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/module/module.h"
#include "engine/runner/runner.h"
#include "engine/store/shared_store.h"
#include "modules/modules.h"
#include "tests/bench/bare_sqlite.h"
#include "tests/bench/measure.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {
namespace {

constexpr int kStepsRounds = 7;
constexpr int kSequential = 1'500;
constexpr int kStepsParallel = 64;
constexpr int kParallelSteps = 25'600;
constexpr int kPlainSteps = 50'000;
constexpr int kEventsOfPlainStep = 2;
constexpr std::size_t kRowsOfPlainCommit = 1'000;  // about what comes together in 5 ms
constexpr int kEventsOfEffect = 4;  // of the step and of its call, a beginning and an end each

constexpr const char* kOneByOne = R"(
local bench = require "bench"
for i = 1, {} do
  step("machine " .. i, function() return bench.act() end)
end
)";

constexpr const char* kWriting = R"(
local fs = require "fs"
for i = 1, {} do
  step("machine " .. i, function() fs.write("file " .. i, "hello world") end)
end
)";

constexpr const char* kAtOnce = R"(
local bench = require "bench"
local machines = {{}}
for i = 1, {} do machines[i] = "machine " .. i end
each("machines", machines, {{ jobs = {} }}, function() return bench.act() end)
)";

constexpr const char* kPlain = R"(
for i = 1, {} do
  step("machine " .. i, function() return {{ value = i, text = "hello world" }} end)
end
)";

Task<Json> act(Call&) {
  co_return Json{{"code", 0}};
}

/// bench.act: an effect that must not happen twice and takes no time.
Module bench_module() {
  Function function;
  function.name = "act";
  function.effect = Effect::once;
  function.summary = "does nothing, once";
  function.run = act;
  Module module;
  module.name = "bench";
  module.summary = "What the benches act on.";
  module.functions = {function};
  return module;
}

/// A whole session of a new run. `events` gets what it has recorded; null: nobody asks.
double steps_per_second(const std::string& recipe, int steps,
                        std::vector<StoredEvent>* events = nullptr, const std::string& url = {}) {
  const TemporaryFolder folder;
  RunOptions options;
  options.root = folder.path();
  options.state_folder = folder.path() / ".runbook";
  options.recipe = folder.path() / "recipe.lua";
  options.program = RUNBOOK_BINARY;
  write_file_atomically(options.recipe, recipe);
  const std::unique_ptr<Store> store =
      url.empty() ? open_store(options.state_folder, OpenMode::create)
                  : open_shared_store({.url = url, .project = new_uuid()}, options.state_folder,
                                      OpenMode::create);
  const std::vector<Module> modules{bench_module(), fs_module()};
  SystemClock clock;
  std::string run;
  const double seconds = seconds_of([&] {
    RunObserver nobody;
    const RunReport report = drive(clock, *store, modules, options, nobody);
    if (report.error) {
      throw *report.error;
    }
    run = report.run;
  });
  if (events != nullptr) {
    store->read_events(run, 0, [events](StoredEvent& event) { events->push_back(event); });
  }
  return steps / seconds;
}

Figure one_by_one() {
  Figure figure{.name = "durable steps, one at a time",
                .unit = "steps/s",
                .floor = 0.6,
                .goal = 0.8,
                .limit_is = "commits of one row, SQLite, WAL, FULL",
                .held_by =
                    "four chained events and the run's row a commit instead of one row, and the "
                    "step itself"};
  return measure(
      std::move(figure), kStepsRounds, [] { return one_by_one_per_second(kSequential); },
      [] { return bare_commits_per_second(kSequential, 1); });
}

double bare_writes_per_second() {
  const TemporaryFolder folder;
  BareSqlite database(folder.path() / "bare.db");
  return kSequential / seconds_of([&] {
           for (int i = 0; i < kSequential; ++i) {
             database.commit(1);
             write_file_atomically(folder.path() / fmt::format("file {}", i), "hello world");
           }
         });
}

Figure writing_files() {
  Figure figure{.name = "the same, each writing a small file",
                .unit = "steps/s",
                .floor = 0.6,
                .goal = 0.8,
                .limit_is = "commits of one row, and a file written, synced and renamed",
                .held_by = "as above, and a thread of the pool for the file"};
  return measure(
      std::move(figure), kStepsRounds,
      [] { return steps_per_second(fmt::format(kWriting, kSequential), kSequential); },
      bare_writes_per_second);
}

// The floor is tenfold what the disk gives one at a time, so that takes turns with it too.
Figure at_once() {
  Figure figure{
      .name = "durable steps, 64 at once",
      .unit = "steps/s",
      .judged = Figure::Judged::ours,
      .goal = 50'000,
      .limit_is = "the rows of as many steps, 64 steps a commit",
      .held_by =
          "the loop's thread: a quarter of it malloc, the rest Lua, coroutines, JSON and the fold"};
  std::vector<double> sequential;
  figure = measure(
      std::move(figure), kStepsRounds,
      [&] {
        sequential.push_back(one_by_one_per_second(kSequential / 3));
        return at_once_per_second(kParallelSteps);
      },
      [] {
        constexpr int kCommits = kParallelSteps / kStepsParallel;
        return kStepsParallel * bare_commits_per_second(kCommits, kStepsParallel * kEventsOfEffect);
      });
  std::ranges::sort(sequential);
  figure.floor = std::min(10 * sequential[sequential.size() / 2], 30'000.0);
  return figure;
}

Figure without_effects() {
  const std::string recipe = fmt::format(kPlain, kPlainSteps);
  std::vector<StoredEvent> events;
  steps_per_second(recipe, kPlainSteps, &events);
  Figure figure{.name = "steps without effects",
                .unit = "steps/s",
                .floor = 0.5,
                .goal = 0.8,
                .limit_is = "SQLite inserting the same rows, 1,000 in a commit",
                .held_by =
                    "the loop's thread: Lua and its result as JSON, coroutines, two events and the "
                    "fold"};
  return measure(
      std::move(figure), kStepsRounds, [&] { return steps_per_second(recipe, kPlainSteps); },
      [&] { return bare_rows_per_second(events, kRowsOfPlainCommit) / kEventsOfPlainStep; });
}

}  // namespace

double one_by_one_per_second(int steps, const std::string& url) {
  return steps_per_second(fmt::format(kOneByOne, steps), steps, nullptr, url);
}

double at_once_per_second(int steps, const std::string& url) {
  return steps_per_second(fmt::format(kAtOnce, steps, kStepsParallel), steps, nullptr, url);
}

std::vector<Figure> bench_steps() {
  return {one_by_one(), writing_files(), at_once(), without_effects()};
}

}  // namespace runbook::bench
