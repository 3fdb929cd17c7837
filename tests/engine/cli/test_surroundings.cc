// The real program where the machine is not as one would wish: no right to write, no room, a busy
// database, few files, the first process of a container.

#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include <sqlite3.h>

#include "tests/support/catch.h"
#include "tests/support/program.h"

namespace runbook {
namespace {

using namespace test;
namespace fs = std::filesystem;

constexpr const char* kEmptyRecipe = "step('a', function() end)\n";

Ran shell_in(const Folder& folder, const std::string& script) {
  return run_program({"/bin/sh", "-c", script}, folder.path());
}

/// Like run_runbook, as somebody who may not write everywhere.
Ran run_as_reader(const Folder& folder, const std::string& command) {
  const std::string user =
      geteuid() == 0 ? "setpriv --reuid 65534 --regid 65534 --clear-groups " : "";
  return shell_in(folder, user + "'" RUNBOOK_BINARY "' " + command);
}

void allow(const fs::path& folder, fs::perms permissions) {
  fs::permissions(folder, permissions);
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    fs::permissions(entry.path(), permissions);
  }
}

}  // namespace

TEST_CASE("Commands that only look need no right to write", "[cli][surroundings]") {
  const Folder folder;
  folder.write("r.lua", kEmptyRecipe);
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  fs::permissions(folder.path(), fs::perms(0755));
  const bool has_index = GENERATE(true, false);  // a backup may leave out what SQLite can make anew
  if (!has_index) {
    fs::remove(folder.path() / ".runbook/state.db-shm");
    fs::remove(folder.path() / ".runbook/state.db-wal");
  }
  allow(folder.path() / ".runbook", fs::perms(0555));
  for (const char* command : {"status", "runs", "show", "logs @last a", "services", "state"}) {
    const Ran ran = run_as_reader(folder, command);
    INFO(command << ", with its index: " << has_index << "\n" << ran.err);
    CHECK(ran.exit == 0);
  }
  allow(folder.path() / ".runbook", fs::perms(0700));
}

TEST_CASE("Where no store can be made, --state is the way out", "[cli][surroundings]") {
  const Folder folder;
  folder.write("r.lua", kEmptyRecipe);
  const Ran ran = run_runbook({"run", "r.lua", "--state", "/proc/state"}, folder.path());
  CHECK(ran.exit == 50);
  CHECK_THAT(ran.err, ContainsSubstring("--state DIR"));
}

TEST_CASE("A folder that cannot be looked into, or is gone, is no fault of the program",
          "[cli][surroundings]") {
  const Folder folder;
  const Ran hidden = run_runbook({"status", "--state", std::string(300, 'x')}, folder.path());
  CHECK(hidden.exit == 50);
  CHECK_THAT(hidden.err, ContainsSubstring("cannot access"));
  const Ran gone =
      shell_in(folder, "mkdir gone; cd gone; rmdir ../gone; exec '" RUNBOOK_BINARY "' status");
  INFO(gone.err);
  CHECK(gone.exit == 1);
  CHECK_THAT(gone.err, ContainsSubstring("RB0802") && ContainsSubstring("the current directory"));
}

TEST_CASE("The name of a recipe may be in another encoding", "[cli][surroundings]") {
  const Folder folder;
  folder.write("caf\xe9.lua", kEmptyRecipe);
  const Ran listed = run_runbook({"list", "--output", "json"}, folder.path());
  CHECK(listed.exit == 0);
  CHECK_THAT(listed.out, ContainsSubstring("caf\xef\xbf\xbd.lua"));
  const Ran tested = run_runbook({"test", "caf\xe9.lua"}, folder.path());
  CHECK_THAT(tested.err,
             ContainsSubstring("RB0815") && ContainsSubstring("rename the file or directory"));
}

TEST_CASE("Too few files are a missing prerequisite", "[cli][surroundings]") {
  const Folder folder;
  folder.write("r.lua", kEmptyRecipe);
  const Ran ran = shell_in(folder, "ulimit -n 12; exec '" RUNBOOK_BINARY "' run r.lua");
  INFO(ran.err);
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.err,
             ContainsSubstring("limit on open files is too low") && ContainsSubstring("ulimit -n"));
}

TEST_CASE("Where a start was killed early there are no runs yet", "[cli][surroundings]") {
  const Folder folder;
  fs::create_directory(folder.path() / "empty");
  fs::create_directory(folder.path() / "begun");
  folder.write("begun/state.db", "");
  for (const char* state : {"empty", "begun"}) {
    const Ran ran = run_runbook({"resume", "--state", state}, folder.path());
    CHECK(ran.exit == 2);
    CHECK_THAT(ran.err, ContainsSubstring("there are no runs yet"));
  }
}

TEST_CASE("A store that could not be made leaves nothing", "[cli][surroundings]") {
  const Folder folder;
  folder.write("r.lua", kEmptyRecipe);
  // No file may be longer than 4 KiB, as on a disk that is full.
  const Ran ran =
      shell_in(folder, "trap '' XFSZ; ulimit -f 8; exec '" RUNBOOK_BINARY "' run r.lua --state s");
  INFO(ran.err);
  CHECK(ran.exit == 50);
  CHECK(std::distance(fs::directory_iterator(folder.path() / "s"), fs::directory_iterator()) == 1);
  CHECK(fs::exists(folder.path() / "s/.gitignore"));
}

TEST_CASE("Whoever waits for a busy database hears for whom", "[cli][surroundings]") {
  const Folder folder;
  folder.write("r.lua", kEmptyRecipe);
  REQUIRE(run_runbook({"run", "r.lua"}, folder.path()).exit == 0);
  sqlite3* database = nullptr;
  REQUIRE(sqlite3_open((folder.path() / ".runbook/state.db").c_str(), &database) == SQLITE_OK);
  REQUIRE(sqlite3_exec(database, "BEGIN EXCLUSIVE", nullptr, nullptr, nullptr) == SQLITE_OK);
  const int pid = start_runbook({"run", "r.lua"}, folder.path());
  const std::string says = "waiting: pid " + std::to_string(getpid()) + " (";
  CHECK(eventually([&] { return folder.read("background.out").find(says) != std::string::npos; }));
  sqlite3_close(database);
  CHECK(wait_for(pid) == 0);
}

TEST_CASE("The first process of a container leaves no zombies", "[cli][surroundings]") {
  const Folder folder;
  const std::string container = "unshare --map-root-user --pid --fork --mount-proc ";
  if (shell_in(folder, container + "true").exit != 0) {
    WARN("SKIPPED: running as PID 1 needs user and PID namespaces");
    return;
  }
  folder.write("r.lua", R"lua(
local process = require 'process'
step('leave', function()
  for _ = 1, 5 do
    process.sh { script = '(echo >> ended) > /dev/null 2>&1 &', idempotent = true }
  end
end)
step('look', function()
  process.sh { timeout = '10s', reads = true, script = [[
    until [ "$(wc -l < ended)" = 5 ] && ! grep -qs '^State:.Z' /proc/[0-9]*/status; do sleep 0.02; done
  ]] }
end)
step('fail', function() fail 'as it should' end)
)lua");
  const Ran ran = shell_in(folder, container + "'" RUNBOOK_BINARY "' run r.lua");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("as it should"));
}

TEST_CASE("What lies under a FUSE mount decides whether two machines could write",
          "[cli][surroundings]") {
  const Folder folder;
  folder.write("home/r.lua", kEmptyRecipe);
  const std::string home = (folder.path() / "home").string();
  const auto run_on = [&](const std::string& type, const std::string& source) {
    const fs::path table = folder.write(
        "mountinfo", "36 25 0:32 / " + home + " rw - " + type + " " + source + " rw\n");
    return run_runbook({"run", "r.lua", "--state", home + "/state"}, home,
                       {{"LD_PRELOAD", NETWORK_FILESYSTEM_LIBRARY},
                        {"LD_LIBRARY_PATH", BUILD_FOLDER "/tests/engine/cli"},
                        {"ASAN_OPTIONS", "verify_asan_link_order=0:detect_leaks=0"},
                        {"TEST_FUSE", home},
                        {"TEST_MOUNTINFO", table.string()}});
  };
  const Ran encrypted = run_on("fuse.gocryptfs", "/srv/cipher");
  INFO(encrypted.err);
  CHECK(encrypted.exit == 0);
  CHECK(run_on("fuse.gocryptfs", "/nfs/cipher").exit == 50);
  CHECK(run_on("fuse.gocryptfs", home).exit == 50);
  CHECK(run_on("fuse.bindfs", "/srv").exit == 50);
  CHECK(run_on("fuse.sshfs", "host:/srv").exit == 50);
}

}  // namespace runbook
