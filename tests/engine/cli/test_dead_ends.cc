// Whatever has changed outside, a run can go on or be ended: what the screen says is typed.

#include <sqlite3.h>

#include "tests/support/advice.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// What stands behind the words, to the end of the line.
std::string behind(const std::string& screen, const std::string& words) {
  const std::size_t at = screen.find(words);
  INFO(screen);
  REQUIRE(at != std::string::npos);
  const std::size_t begin = screen.find_first_not_of(' ', at + words.size());
  return screen.substr(begin, screen.find('\n', begin) - begin);
}

/// What a damaged disk may do to the store.
void lose_sources(const Folder& folder) {
  sqlite3* store = nullptr;
  REQUIRE(sqlite3_open((folder.path() / ".runbook/state.db").c_str(), &store) == SQLITE_OK);
  CHECK(sqlite3_exec(store, "DELETE FROM blob", nullptr, nullptr, nullptr) == SQLITE_OK);
  sqlite3_close(store);
}

/// It holds a lock, so that nothing starts beside it.
const std::string kLocked = R"lua(
local process = require 'process'
local function tell(word, key) process.run { 'sh', '-c', 'echo "$0 $KEY" >> ledger', word, env = { KEY = key } } end
local p = recipe { lock = 'the site', params = { key = param.secret { env = 'KEY', required = false } } }
finally(function() tell('finally', p.key) end)
step('a', { undo = function() tell('undo', p.key) end }, function() tell('a', p.key) end)
step('b', function() process.run { 'test', '-e', 'ready', reads = true } tell('b', p.key) end)
)lua";

const std::string kStart = "KEY=first-secret runbook run r.lua";
const std::string kRotated = "export KEY=second-secret; ";

}  // namespace

TEST_CASE("a run whose key was rotated goes on, is undone or cancelled once somebody says so",
          "[cli][dead end]") {
  const auto [command, exit, ledger] = GENERATE(table<std::string, int, std::string>(
      {{"resume r.lua", 0, "a first-secret\nb second-secret\nfinally second-secret\n"},
       {"undo r.lua --yes", 0, "a first-secret\nundo second-secret\nfinally second-secret\n"},
       {"cancel r.lua", 0, "a first-secret\nfinally second-secret\n"}}));
  const Folder folder;
  folder.write("r.lua", kLocked);
  CHECK(type(folder.path(), kStart + "; touch ready").exit == 0);
  const Ran refused = type(folder.path(), kRotated + "runbook " + command);
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err, ContainsSubstring("RB1322  key has changed"));
  CHECK(folder.read("ledger") == "a first-secret\n");
  std::string said =
      behind(refused.err, command.starts_with("resume")
                              ? "as after a rotation.\n"
                              : "If it was rotated or corrected, continue with the new value.\n");
  if (const std::size_t placeholder = said.find("ANSWER"); placeholder != std::string::npos) {
    said.replace(placeholder, 6, "reuse");
  }
  said += command.ends_with("--yes") ? " --yes" : "";
  const Ran done = type(folder.path(), kRotated + said);
  INFO(said << "\n" << done.err);
  CHECK(done.exit == exit);
  CHECK(folder.read("ledger") == ledger);
  CHECK(type(folder.path(), kRotated + "runbook run r.lua").exit == 0);
}

TEST_CASE("what was said of a rotated key holds for the sessions that follow", "[cli][dead end]") {
  const Folder folder;
  folder.write("r.lua", kLocked);
  type(folder.path(), kStart);
  CHECK(type(folder.path(), kRotated + "runbook resume --may-change key").exit == 1);
  CHECK(type(folder.path(), kRotated + "touch ready; runbook resume").exit == 0);
}

TEST_CASE("a secret of a recipe's own that was rotated has its command under Next",
          "[cli][dead end]") {
  const Folder folder;
  folder.write("r.lua",
               "local key = secret('the key', { env = 'KEY' })\n"
               "finally(function() require('process').sh { 'echo $KEY >> ledger', env = { "
               "KEY = key } } end)\n"
               "step('a', function() require('process').sh { ': $KEY', env = { KEY = key } } "
               "end)\nstep('b', function() fail 'no' end)\n");
  CHECK(type(folder.path(), kStart).exit == 1);
  const Ran refused = type(folder.path(), kRotated + "runbook cancel r.lua");
  CHECK(refused.exit == 12);
  const std::vector<std::string> advice = advice_in(refused.err);
  REQUIRE_FALSE(advice.empty());
  const Ran done = type(folder.path(), kRotated + advice.front());
  INFO(refused.err << advice.front() << "\n" << done.err);
  CHECK((done.exit == 0 || done.exit == 143));
  CHECK(folder.read("ledger") == "second-secret\n");
}

TEST_CASE("a mistyped name of what may change is answered with what was meant", "[cli][dead end]") {
  const Folder folder;
  folder.write("r.lua", kLocked);
  type(folder.path(), kStart);
  const Ran refused = type(folder.path(), kRotated + "runbook resume --may-change kye");
  CHECK(refused.exit == 2);
  CHECK_THAT(refused.err, ContainsSubstring("did you mean key?"));
}

TEST_CASE("a run that nothing else can end is ended as it is, and the next one begins",
          "[cli][dead end]") {
  const auto [recipe, cause] = GENERATE(table<std::string, std::string>(
      {// its secret is lost
       {"recipe { lock = 'l', params = { key = param.secret { env = 'KEY' } } }\n"
        "finally(function() end) step('a', function() fail 'no' end)",
        "KEY=first-secret runbook run r.lua"},
       // the target is gone for good
       {"recipe { lock = 'l' }\n"
        "target('cluster', function()\n"
        "  return require('process').run({ 'cat', 'cluster', reads = true }).text end)\n"
        "finally(function() end) step('a', function() fail 'no' end)",
        "echo one > cluster; runbook run r.lua; echo two > cluster"},
       // its finally can never succeed
       {"recipe { lock = 'l' } finally(function() fail 'no' end)\n"
        "step('a', function() fail 'no' end)",
        "runbook run r.lua"},
       // what it was is not known any more
       {"recipe { lock = 'l' } step('a', function() fail 'no' end)",
        "runbook run r.lua; : lose the sources"}}));
  const Folder folder;
  folder.write("r.lua", recipe);
  type(folder.path(), cause);
  if (cause.ends_with("lose the sources")) {
    lose_sources(folder);
  }
  const Ran refused = type(folder.path(), "runbook cancel @last");
  INFO(refused.err);
  CHECK(refused.exit != 0);
  const std::size_t at = refused.err.rfind("runbook cancel ");
  REQUIRE(at != std::string::npos);
  const std::string said = refused.err.substr(at, refused.err.find("--force", at) + 7 - at);
  const Ran done = type(folder.path(), said);
  INFO(said << "\n" << done.err);
  CHECK(done.exit == 0);
  folder.write("r.lua", "recipe { lock = 'l' } step('a', function() end)");
  CHECK(type(folder.path(), "runbook run r.lua").exit == 0);
  const Ran again = type(folder.path(), said);
  CHECK(again.exit != 0);
  CHECK_THAT(again.err, ContainsSubstring("has already ended: cancelled"));
}

TEST_CASE("a key that nothing has used yet is corrected without a word", "[cli][dead end]") {
  const std::string key =
      GENERATE(as<std::string>(), "recipe({ params = { key = param.secret { env = 'KEY' } } }).key",
               "secret('the key', { env = 'KEY' })");
  const Folder folder;
  folder.write("r.lua", "local key = " + key +
                            "\nstep('a', function() end)\n"
                            "step('b', function() return require('eth').address_of(key) end)\n");
  CHECK(type(folder.path(), "KEY=mistyped-key runbook run r.lua").exit == 1);
  const std::string right = "export KEY=0x" + std::string(64, '1') + "; ";
  const Ran done = type(folder.path(), right + "runbook resume");
  INFO(done.err);
  CHECK(done.exit == 0);
}
