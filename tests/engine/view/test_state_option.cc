#include "engine/advice/state_option.h"
#include "tests/support/catch.h"

using namespace runbook;

TEST_CASE("the state folder is put into commands that take it, wherever they stand", "[view]") {
  const StateOption option("/srv/the state", {"resume", "runs"});
  CHECK(option.put_into("runbook resume 7f3a") == "runbook resume --state '/srv/the state' 7f3a");
  CHECK(option.put_into("runbook runs lists them; then runbook resume") ==
        "runbook runs --state '/srv/the state' lists them; then runbook resume --state '/srv/the "
        "state'");
}

TEST_CASE("A run is named in the commands that would select the latest run") {
  const StateOption option = StateOption().for_run("7f3a");
  CHECK(option.put_into("runbook logs; then runbook resume") ==
        "runbook logs 7f3a; then runbook resume 7f3a");
  CHECK(option.put_into("`runbook resume -p a=b`") == "`runbook resume 7f3a -p a=b`");
  CHECK(option.put_into("runbook cancel @last --force") == "runbook cancel 7f3a --force");
  for (const char* complete : {"runbook resume 7f3a", "runbook status 99aa", "runbook doctor",
                               "runbook logs -f -- 7f3a -step", "runbook logs -f deploy.lua",
                               "runbook run a.lua, then runbook approve @last go",
                               "runbook approve 7f3a 'read the runbook logs'"}) {
    CHECK(option.put_into(complete) == complete);
  }
  CHECK(StateOption("s", {"resume"}).for_run("7f3a").put_into("runbook resume") ==
        "runbook resume --state s 7f3a");
}

TEST_CASE("what takes no state folder, or is no command, stays as it is", "[view]") {
  const StateOption option("s", {"run", "resume"});
  for (const char* text : {"runbook explain RB0101", "runbook --help", "a runbook", "runbook "}) {
    CHECK(option.put_into(text) == text);
  }
  CHECK(option.put_into("runbook runs") == "runbook runs");
  CHECK(StateOption().put_into("runbook resume 7f3a") == "runbook resume 7f3a");
}
