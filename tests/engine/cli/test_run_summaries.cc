// How status and runs describe answered gates and cancelled runs.

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook::test {
namespace {

TEST_CASE("an approved gate is shown as waiting for a resume", "[cli]") {
  const Folder folder;
  folder.write("r.lua", "gate 'go'");
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 10);
  REQUIRE(run_runbook({"approve", "@last", "go"}, folder.path()).exit == 0);
  const auto approved = ContainsSubstring("approved by ");
  const auto resume = ContainsSubstring("waiting for `runbook resume`");
  CHECK_THAT(run_runbook({"status"}, folder.path()).out,
             approved && resume && !ContainsSubstring("an approval"));
  CHECK_THAT(run_runbook({"runs", "--waiting"}, folder.path()).out, approved && resume);
}

TEST_CASE("runs --failed lists runs that an error cancelled, but not those that a person did",
          "[cli]") {
  const Folder folder;
  folder.write("final.lua", "step('s', function() end) fail { 'rolled back', final = true }");
  folder.write("night.lua", "step('s', function() fail 'down' end)");
  folder.write("manual.lua", "gate 'go'");
  REQUIRE(run_runbook({"run", "final.lua"}, folder.path()).exit == 1);
  REQUIRE(run_runbook({"run", "night.lua", "--cancel-on-failure"}, folder.path()).exit == 1);
  REQUIRE(run_runbook({"run", "manual.lua"}, folder.path()).exit == 10);
  REQUIRE(run_runbook({"cancel", "@last"}, folder.path()).exit == 0);
  CHECK_THAT(run_runbook({"runs", "--failed"}, folder.path()).out,
             ContainsSubstring("rolled back") && ContainsSubstring("night.lua") &&
                 !ContainsSubstring("manual.lua"));
  const Json listed =
      Json::parse(run_runbook({"runs", "--failed", "--output", "json"}, folder.path()).out);
  CHECK(listed.at(0).at("state") == "cancelled");
  CHECK_THAT(run_runbook({"status", "@failed"}, folder.path()).out, ContainsSubstring("night.lua"));
  CHECK_THAT(run_runbook({"resume", "@failed"}, folder.path()).err,
             ContainsSubstring("there are no failed runs"));
}

}  // namespace
}  // namespace runbook::test
