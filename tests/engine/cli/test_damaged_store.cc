// Damage to one row of the store is noticed, and does not cost the whole project.

#include <string>

#include <sqlite3.h>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook::test {
namespace {

void damage_store(const Folder& folder, const char* sql) {
  sqlite3* database = nullptr;
  REQUIRE(sqlite3_open((folder.path() / ".runbook/state.db").c_str(), &database) == SQLITE_OK);
  CHECK(sqlite3_exec(database, sql, nullptr, nullptr, nullptr) == SQLITE_OK);
  CHECK(sqlite3_changes(database) > 0);
  sqlite3_close(database);
}

constexpr const char* kDamageResult =
    R"(update event set payload = '"hellp"' where payload = '"hello"')";

void put_treasury(const Folder& folder) {
  folder.write("put.lua", "step('a', function() require('state').put('treasury', '0x00aa') end)");
  REQUIRE(run_runbook({"run", "put.lua"}, folder.path()).exit == 0);
}

TEST_CASE("a damaged value of the project's state is not handed out", "[cli]") {
  const Folder folder;
  put_treasury(folder);
  folder.write("get.lua",
               "output { to = step('a', function() return require('state').get 'treasury' end) }");
  damage_store(folder, "update state set value = replace(value, 'aa', 'ab')");
  const Ran doctor = run_runbook({"doctor"}, folder.path());
  CHECK(doctor.exit == 40);
  CHECK_THAT(doctor.out, ContainsSubstring("0x00ab") && ContainsSubstring("0x00aa"));
  CHECK(run_runbook({"state", "treasury"}, folder.path()).exit == 50);
  const Ran read = run_runbook({"run", "get.lua"}, folder.path());
  CHECK(read.exit == 50);
  CHECK(read.out.empty());
  put_treasury(folder);
  CHECK(run_runbook({"resume", "get.lua"}, folder.path()).out == "to: 0x00aa\n");
}

TEST_CASE("doctor notices a value that is missing from the project's state", "[cli]") {
  const Folder folder;
  put_treasury(folder);
  damage_store(folder, "delete from state");
  CHECK_THAT(run_runbook({"doctor"}, folder.path()).out, ContainsSubstring("is missing"));
}

TEST_CASE("cancel --force ends a run with a damaged journal and frees its lock", "[cli]") {
  const Folder folder;
  folder.write("r.lua",
               "recipe { lock = 'x' } step('a', function() return 'hello' end)\n"
               "step('b', function() assert(require('fs').exists 'fixed') end)");
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 1);
  damage_store(folder, kDamageResult);
  folder.write("fixed", "");
  const Ran blocked = run_runbook({"run", "r.lua"}, folder.path());
  CHECK(blocked.exit == 50);
  CHECK_THAT(blocked.err, ContainsSubstring("runbook cancel") && ContainsSubstring("--force"));
  CHECK(run_runbook({"cancel", "@last"}, folder.path()).exit == 50);
  CHECK(run_runbook({"cancel", "@last", "--force"}, folder.path()).exit == 0);
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  const Json runs = Json::parse(run_runbook({"runs", "--output", "json"}, folder.path()).out);
  CHECK(runs.at(1).at("state") == "cancelled");
  CHECK_THAT(run_runbook({"doctor"}, folder.path()).out, ContainsSubstring("the run is cancelled"));
}

TEST_CASE("a damaged finished run does not keep a later run from resuming", "[cli]") {
  const Folder folder;
  folder.write("r.lua", "step('a', function() return 'hello' end) gate 'go'");
  REQUIRE(run_runbook({"run", "r.lua", "--approve", "go"}, folder.path()).exit == 0);
  damage_store(folder, kDamageResult);
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 10);
  CHECK(run_runbook({"resume", "--approve", "go"}, folder.path()).exit == 0);
}

}  // namespace
}  // namespace runbook::test
