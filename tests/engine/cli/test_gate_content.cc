// The values that a gate asks to approve are shown in full, wherever the gate is shown.

#include <algorithm>

#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/tmux.h"

using namespace runbook::test;

namespace {

constexpr const char* kLongGate = R"(
local hosts = {}
for i = 1, 60 do hosts[i] = 'staging-' .. i end
hosts[61] = 'PRODUCTION'
gate('wipe', { text = 'Check the list.', show = {
  hosts = hosts, token = ('x'):rep(5000) .. 'END', diff = '-before\n+after',
  payments = { { to = 'ada', amount = bigint '7' } },
} })
)";

void check_gate_content(std::string shown) {
  INFO(shown);
  for (const char* line : {"Check the list.\n", "hosts (61 items):\n", " - staging-1\n",
                           " - PRODUCTION\n", " -before\n", " - amount: 7\n", " to: ada\n"}) {
    CHECK_THAT(shown, ContainsSubstring(line));
  }
  std::erase(shown, '\n');
  CHECK_THAT(shown, ContainsSubstring(std::string(5000, 'x') + "END"));
}

}  // namespace

TEST_CASE("run, status and show print all that a gate shows", "[cli]") {
  const Folder folder;
  folder.write("r.lua", kLongGate);
  check_gate_content(run_runbook({"run", "r.lua"}, folder.path()).err);
  check_gate_content(run_runbook({"status"}, folder.path()).out);
  check_gate_content(run_runbook({"show", "@last", "wipe"}, folder.path()).out);
  REQUIRE(run_runbook({"approve", "@last", "wipe"}, folder.path()).exit == 0);
  CHECK_THAT(run_runbook({"status"}, folder.path()).out, !ContainsSubstring("PRODUCTION"));
}

TEST_CASE("the prompt of a gate is not truncated to the terminal", "[screen]") {
  const Folder folder;
  folder.write("r.lua", kLongGate);
  const Tmux terminal("cd '" + folder.path().string() + "' && '" RUNBOOK_BINARY "' run r.lua", 80,
                      24);
  REQUIRE(terminal.shows("[a]pprove"));
  check_gate_content(terminal.shown());
}
