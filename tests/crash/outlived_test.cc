// The real program, killed at random instants, alone or with its reaper: no command runs beside one
// of a later session, and none that was recorded as done is made again.

#include <chrono>
#include <map>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/engine/cli/killing.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/share.h"

namespace runbook {
namespace {

using test::Folder;

// Each command writes "STEP PID" while it works and "STEP PID done" at its end. The even ones may
// be repeated; every third bears no signal but the last one.
constexpr const char* kWork = R"lua(
local fs = require 'fs'
local process = require 'process'

local function is_done(number)
  return fs.stat('ledger') ~= nil and fs.read('ledger'):find('\n' .. number .. ' %d+ done\n') ~= nil
end

for number = 1, 6 do
  step('work ' .. number, {
    probe = function() return is_done(number) and outcome.done() or outcome.not_done() end,
  }, function()
    process.run { 'sh', '-c', [[
      [ $(($0 % 3)) != 0 ] || trap '' INT TERM
      for beat in 1 2 3 4 5; do echo "$0 $$" >> ledger; sleep 0.01; done
      echo "$0 $$ done" >> ledger
    ]], tostring(number), idempotent = number % 2 == 0 }
  end)
end
)lua";

struct Line {
  int step = 0;
  int pid = 0;
  bool is_done = false;
};

std::vector<Line> ledger_of(const Folder& folder) {
  std::vector<Line> lines;
  std::istringstream text(folder.read("ledger"));
  for (std::string entry; std::getline(text, entry);) {
    std::istringstream words(entry);
    Line line;
    std::string end;
    if (words >> line.step >> line.pid) {
      line.is_done = static_cast<bool>(words >> end);
      lines.push_back(line);
    }
  }
  return lines;
}

/// What is wrong with it; empty if nothing is.
std::string fault_in(const std::vector<Line>& lines) {
  std::set<int> seen;
  std::map<int, int> done;
  Line last;
  for (const Line& line : lines) {
    if (line.pid != last.pid && !seen.insert(line.pid).second) {
      return "a command of step " + std::to_string(line.step) + " ran beside another one";
    }
    if (line.step < last.step) {
      return "step " + std::to_string(line.step) + " was finished, and is done again";
    }
    done[line.step] += line.is_done ? 1 : 0;
    last = line;
  }
  for (int step = 1; step <= 6; ++step) {
    if (done[step] == 0 || (step % 2 != 0 && done[step] != 1)) {
      return "step " + std::to_string(step) + " was done " + std::to_string(done[step]) + " times";
    }
  }
  return "";
}

/// Whether the run came to its end before its session was killed.
bool has_ended(const Folder& folder) {
  return test::run_runbook({"runs", "--output", "json"}, folder.path())
             .out.find(R"("state":"ok")") != std::string::npos;
}

TEST_CASE("killed with or without its reaper, a run has one command at work, and none twice",
          "[.random]") {
  constexpr int kKills = 3;
  std::mt19937 random(test::seed());
  for (int round = 0; round < test::share(); ++round) {
    const Folder folder;
    folder.write("work.lua", kWork);
    folder.write("ledger", "\n");
    int exit = -1;
    for (int session = 0; session < 20 && exit != 0; ++session) {
      // Goes on with what there is, also if the first session was killed before it began a run.
      const int engine = test::start_runbook({"run", "work.lua", "--continue"}, folder.path());
      if (session < kKills) {
        std::this_thread::sleep_for(std::chrono::microseconds(random() % 400'000));
        test::kill_engine(folder, engine, random() % 2 == 0);
        exit = has_ended(folder) ? 0 : exit;
      } else {
        exit = test::wait_for(engine);
      }
    }
    INFO("round " << round << "\n" << folder.read("background.out") << folder.read("ledger"));
    REQUIRE(exit == 0);
    REQUIRE(fault_in(ledger_of(folder)) == "");
  }
}

}  // namespace
}  // namespace runbook
