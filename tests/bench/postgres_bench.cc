// Durable steps on PostgreSQL: on this machine, and over a connection with latency.

#include <fmt/core.h>

#include <string>
#include <vector>

#include "engine/base/fs/file.h"
#include "tests/bench/bare_postgres.h"
#include "tests/bench/bench.h"
#include "tests/bench/measure.h"
#include "tests/bench/postgres_server.h"
#include "tests/bench/program.h"
#include "tests/bench/steps_bench.h"
#include "tests/support/share.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {
namespace {

constexpr int kPostgresRounds = 7;
constexpr int kDistantRounds = 5;
constexpr int kDistantCalls = 100;

constexpr const char* kOnceCalls = R"(
local process = require "process"
for i = 1, {} do
  step("machine " .. i, function() process.run {{ "true" }} end)
end
)";

int sequential_steps() {
  return 30 * test::share();
}

Figure postgres_one_by_one(const PostgresServer& server, Insert insert) {
  const int steps = sequential_steps();
  const std::string kind = insert == Insert::prepared ? "prepared" : "unprepared";
  return measure(
      {.name = "PostgreSQL: one at a time vs " + kind,
       .unit = "steps/s",
       .floor = 0.6,
       .goal = 0.8,
       .limit_is = "libpq, one " + kind + " INSERT of one row per commit, with fsync",
       .held_by =
           "a function that checks the token and updates the run's row, and the step itself"},
      kPostgresRounds, [&] { return one_by_one_per_second(steps, server.url); },
      [&] { return steps / seconds_of_bare_commits(server.owner_url, steps, insert); });
}

Figure postgres_at_once(const PostgresServer& server) {
  return measure(
      {.name = "PostgreSQL: durable steps, 64 at once",
       .unit = "steps/s",
       .floor = 10,
       .goal = 10,
       .limit_is = "runbook's durable steps on PostgreSQL, one at a time",
       .held_by = "the loop's thread, which waits for each commit"},
      kPostgresRounds, [&] { return at_once_per_second(256 * test::share(), server.url); },
      [&] { return one_by_one_per_second(sequential_steps(), server.url); });
}

double seconds_of_once_calls(const std::string& url) {
  const TemporaryFolder folder;
  use_database(folder.path(), url);
  write_file_atomically(folder.path() / "recipe.lua", fmt::format(kOnceCalls, kDistantCalls));
  return run_runbook({"run", "recipe.lua"}, folder.path(), 0).milliseconds / 1'000;
}

Figure postgres_latency(const PostgresServer& server) {
  const std::string distant_owner = server.owner_url.substr(0, server.owner_url.find('@')) +
                                    server.distant_url.substr(server.distant_url.find('@'));
  return measure(
      {.name = "100 once calls: added by 20 ms latency",
       .unit = "s",
       .judged = Figure::Judged::ours,
       .floor = 5,
       .goal = 3,
       .limit_is = "the time that the latency adds to 100 commits of one row",
       .held_by = "the round trips that connect, admit the run, take its lease and release it"},
      kDistantRounds,
      [&] { return seconds_of_once_calls(server.distant_url) - seconds_of_once_calls(server.url); },
      [&] {
        return seconds_of_bare_commits(distant_owner, kDistantCalls) -
               seconds_of_bare_commits(server.owner_url, kDistantCalls);
      });
}

}  // namespace

std::vector<Figure> bench_postgres() {
  const PostgresServer server;
  return {postgres_one_by_one(server, Insert::unprepared),
          postgres_one_by_one(server, Insert::prepared), postgres_at_once(server),
          postgres_latency(server)};
}

}  // namespace runbook::bench
