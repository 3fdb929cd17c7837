// A run whose journal is taken away under it stops: nothing may happen that is not on record.

#include <filesystem>
#include <fstream>

#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook {
namespace {

using namespace test;

constexpr const char* kPayments = R"lua(
local process = require 'process'
each('pay', { 'ada', 'bob' }, function(name)
  process.run { 'sh', '-c', 'echo "$0" >> ledger; until [ -e go ]; do sleep 0.02; done', name }
end)
)lua";

template <typename Loss>
void lose_journal(const Folder& folder, Loss loss) {
  folder.write("pay.lua", kPayments);
  const int pid = start_runbook({"run", "pay.lua"}, folder.path());
  REQUIRE(eventually([&] { return folder.read("ledger") == "ada\n"; }));
  loss(folder.path() / ".runbook");
  folder.write("go", "");
  CHECK(wait_for(pid) == 50);
  CHECK(folder.read("ledger") == "ada\n");
  CHECK_THAT(folder.read("background.out"), ContainsSubstring("RB5001"));
}

TEST_CASE("A run whose journal is deleted stops before its next effect", "[cli]") {
  const Folder folder;
  lose_journal(folder, [](const auto& state) { std::filesystem::remove_all(state); });
}

TEST_CASE("A deleted journal beside the folders of runs is no new store", "[cli]") {
  const Folder folder;
  folder.write("pay.lua",
               "step('pay', function()\n"
               "  require('process').run { 'sh', '-c', 'echo paid >> ledger' }\n"
               "end)\nfail 'not yet'\n");
  CHECK(run_runbook({"run", "pay.lua"}, folder.path()).exit == 1);
  const std::filesystem::path state = folder.path() / ".runbook";
  for (const char* file : {"state.db", "state.db-wal", "state.db-shm"}) {
    std::filesystem::remove(state / file);
  }
  for (const std::vector<std::string>& command :
       {std::vector<std::string>{"resume"}, {"runs"}, {"run", "pay.lua"}, {"doctor"}, {}}) {
    const Ran ran = run_runbook(command, folder.path());
    INFO(ran.err << ran.out);
    CHECK(ran.exit == (command == std::vector<std::string>{"doctor"} ? 40 : 50));
    CHECK_THAT(ran.err + ran.out, ContainsSubstring("state.db is missing"));
  }
  CHECK(folder.read("ledger") == "paid\n");
  CHECK_THAT(run_runbook({"runs"}, folder.path()).err,
             ContainsSubstring(": rm -r " + (state / "runs").string() + "\n"));
  std::filesystem::remove_all(state / "runs");
  CHECK(run_runbook({"run", "pay.lua"}, folder.path()).exit == 1);
}

TEST_CASE("A run whose journal is emptied stops, and no command takes it for a new one", "[cli]") {
  const Folder folder;
  lose_journal(folder,
               [](const auto& state) { std::filesystem::resize_file(state / "state.db", 0); });
  for (const char* command : {"status", "resume", "runs"}) {
    const Ran ran = run_runbook({command}, folder.path());
    INFO(command << ": " << ran.err);
    CHECK(ran.exit == 50);
  }
  CHECK(run_runbook({"run", "pay.lua"}, folder.path()).exit == 50);
}

}  // namespace
}  // namespace runbook
