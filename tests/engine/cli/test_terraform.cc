// The real terraform, with its state in a server of the test: what it has made is not forgotten
// when its engine is killed.

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/engine/cli/killing.h"
#include "tests/modules/terraform/state_server.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/share.h"

using namespace runbook::test;

namespace {

std::string infrastructure(const std::string& apply) {
  return R"(local process = require 'process'
step('init', function() process.run { 'terraform', 'init', '-input=false', idempotent = true } end)
step('apply', function() )" +
         apply + " end)\n";
}

constexpr const char* kProgram =
    "process.run { 'terraform', 'apply', '-input=false', '-auto-approve', idempotent = true }";
constexpr const char* kScript =
    "process.sh { 'terraform apply -input=false -auto-approve', idempotent = true }";

}  // namespace

TEST_CASE("terraform stores its state when its engine is killed, and makes nothing twice",
          "[.terraform]") {
  // Longer than others have between the first signal and the second, at which terraform gives up.
  StateServer server(std::chrono::seconds(12));
  const std::string apply = GENERATE(kProgram, kScript);
  const Folder folder;
  folder.write("main.tf", server.backend() + R"(resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >> ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" {
    command = "echo >> begun; while [ ! -e go ]; do sleep 0.05; done; echo second >> ledger"
  }
}
)");
  folder.write("infrastructure.lua", infrastructure(apply));
  const int engine =
      start_runbook({"run", "infrastructure.lua"}, folder.path(), terraform_environment());
  REQUIRE(eventually([&] { return std::filesystem::exists(folder.path() / "begun"); }));
  kill_engine(folder, engine, false);
  folder.write("go", "");
  const Ran resumed = run_runbook({"resume", "@last"}, folder.path(), terraform_environment());
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(resumed.err.find("to save its work") != std::string::npos);
  CHECK(folder.read("ledger") == "first\nsecond\n");
  CHECK_FALSE(server.is_locked());
  CHECK(server.state().find("\"second\"") != std::string::npos);
}

// What terraform cuts off itself, when it is asked to stop, it knows as such and makes anew.
TEST_CASE("Killed at any moment, terraform knows all that it has made", "[.terraform]") {
  constexpr int kMoments = 12;
  std::chrono::steady_clock::duration whole{};  // of the first round, which is not cut
  for (int round = 0; round <= 2 * kMoments; round += round == 0 ? first_case() : stride()) {
    const StateServer server;
    const Folder folder;
    folder.write("main.tf", server.backend() + R"(
resource "terraform_data" "server" {
  count = 6
  provisioner "local-exec" { command = "sleep 0.2; echo ${self.id} >> ledger" }
}
)");
    folder.write("infrastructure.lua", infrastructure(kProgram));
    const std::vector<std::string> arguments{"run", "infrastructure.lua", "--continue"};
    const auto begun = std::chrono::steady_clock::now();
    const int engine = start_runbook(arguments, folder.path(), terraform_environment());
    if (round == 0) {
      REQUIRE(wait_for(engine) == 0);
      whole = std::chrono::steady_clock::now() - begun;
    } else {
      std::this_thread::sleep_for(whole * ((round + 1) / 2) / (kMoments + 1));
      kill_engine(folder, engine, round % 2 == 0);
      const Ran resumed = run_runbook(arguments, folder.path(), terraform_environment());
      INFO("round " << round << "\n" << resumed.err);
      REQUIRE(resumed.exit == 0);
    }
    CHECK_FALSE(server.is_locked());
    std::map<std::string, bool> known = server.known();
    std::istringstream made(folder.read("ledger"));
    for (std::string id; std::getline(made, id);) {
      INFO("round " << round << ": " << id);
      REQUIRE(known.contains(id));
    }
    CHECK(std::ranges::count(known, false, &std::pair<const std::string, bool>::second) == 6);
  }
}
