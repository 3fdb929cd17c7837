#include <linux/sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/file_lock.h"
#include "engine/io/process/process_table.h"
#include "engine/io/process/reaper.h"
#include "engine/io/process/watched_command.h"
#include "tests/engine/io/process_fixture.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"
#include "tests/support/terminal.h"

using namespace runbook;
using namespace std::chrono_literals;

namespace {

bool is_alive(int pid) {
  const auto entry = find_process(pid);
  return entry && entry->is_alive();
}

// The reapers that this very process started.
void collect_children() {
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
}

int free_pid() {
  int number = getpid() + 500;
  while (find_process(number)) {
    ++number;
  }
  return number;
}

// As the launcher does for a command with this number.
void announce(Reaper& reaper, int group) {
  const WatchedCommand command;
  Announcement announcement(reaper.socket(), command.to_text());
  const LaunchReport report = announcement.report();
  *report.pid = group;
  REQUIRE(sendmsg(report.socket, report.message, 0) > 0);
}

// Until the reader has taken what was sent, and one tick of its clock more.
void wait_until_read(int socket) {
  for (int left = 1; left > 0 && ioctl(socket, TIOCOUTQ, &left) == 0;) {
    usleep(1'000);
  }
  const auto tick = ticks_since_boot();
  while (ticks_since_boot() < tick + 2) {
    usleep(1'000);
  }
}

// A child in a session of its own with this very number; negative where that is not permitted.
int fork_as(int number) {
  pid_t wanted = number;
  clone_args arguments{};
  arguments.exit_signal = SIGCHLD;
  arguments.set_tid = reinterpret_cast<std::uintptr_t>(&wanted);
  arguments.set_tid_size = 1;
  const long pid = syscall(SYS_clone3, &arguments, sizeof arguments);
  if (pid == 0) {
    syscall(SYS_close_range, 0U, ~0U, 0U);  // above all the reaper's pipe
    syscall(SYS_setsid);
    for (;;) {
      syscall(SYS_pause);
    }
  }
  return static_cast<int>(pid);
}

struct ReaperFixture : ProcessFixture {
  // The engine stand-in on a terminal of its own, running `script`.
  std::vector<std::string> engine(const std::string& script, const std::string& grace = "200") {
    return {PROCESS_PROGRAM, "engine", lock().string(), run_id, grace, "sh", "-c", script};
  }
  // The number in the line "LABEL NUMBER", whenever it comes.
  static int number_after(TerminalProgram& program, const std::string& label) {
    const std::string& screen = program.screen();
    std::size_t begin = screen.find(label);
    while (begin == std::string::npos || screen.find('\n', begin) == std::string::npos) {
      REQUIRE(program.shows("\n"));
      begin = screen.find(label);
    }
    return std::stoi(screen.substr(begin + label.size()));
  }
  // What the holder was said to be, empty if nobody had to be waited for.
  std::string wait_for_previous() {
    std::string holder;
    Reaper next(lock(), run_id, PROCESS_PROGRAM, 200ms);
    loop.spawn(next.wait_for_dead_session(
        loop, [&holder](const std::string& text) { holder = text; }, nullptr));
    loop.run();
    collect_children();
    return holder;
  }

  static bool appears(const std::filesystem::path& file, const std::string& text) {
    for (int tries = 0; tries < 12'000; ++tries) {
      if (std::filesystem::exists(file) && read_file(file).find(text) != std::string::npos) {
        return true;
      }
      usleep(10'000);
    }
    return false;
  }

  std::filesystem::path lock() const { return folder.path() / "children.lock"; }

  TemporaryFolder folder;
  std::string run_id = "test-" + std::to_string(getpid());
};

}  // namespace

TEST_CASE_METHOD(ReaperFixture, "After kill -9 of the engine its children and theirs are ended",
                 "[reaper]") {
  TerminalProgram program(engine("sleep 300 & echo grandchild $!; echo child $$; wait"));
  const int grandchild = number_after(program, "grandchild ");
  const int child = number_after(program, "child ");
  CHECK(FileLock::holder_pid(lock()) != 0);
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
  CHECK_FALSE(is_alive(grandchild));
}

TEST_CASE_METHOD(ReaperFixture, "The lock is held until the most stubborn process is dead",
                 "[reaper]") {
  TerminalProgram program(
      engine("trap '' INT TERM HUP; echo child $$; while :; do sleep 0.05; done", "300"));
  const int child = number_after(program, "child ");
  kill(program.pid(), SIGKILL);
  const std::string holder = wait_for_previous();
  CHECK_THAT(holder, ContainsSubstring("pids " + std::to_string(child)));
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "A process that left the group is found by its environment",
                 "[reaper]") {
  TerminalProgram program(
      engine("setsid sh -c 'echo escaped $$; exec sleep 300 >/dev/null 2>&1' & wait"));
  const int escaped = number_after(program, "escaped ");
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(escaped));
}

TEST_CASE_METHOD(ReaperFixture, "A service is left alone", "[reaper]") {
  TerminalProgram program(
      engine("RUNBOOK_SERVICE=node setsid sh -c 'echo service $$; exec sleep 300 >/dev/null 2>&1' &"
             "echo child $$; exec sleep 300"));
  const int service = number_after(program, "service ");
  const int child = number_after(program, "child ");
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
  CHECK(is_alive(service));
  kill(service, SIGKILL);
}

TEST_CASE_METHOD(ReaperFixture, "What a finished child left behind runs on", "[reaper]") {
  TerminalProgram program(
      engine("setsid sleep 300 >/dev/null 2>&1 & echo apart $!; sleep 300 >/dev/null 2>&1 & echo "
             "left $!"));
  const int apart = number_after(program, "apart ");
  const int left = number_after(program, "left ");
  REQUIRE(program.wait() == 0);
  CHECK(wait_for_previous().empty());
  CHECK(is_alive(apart));
  CHECK(is_alive(left));
  kill(apart, SIGKILL);
  kill(left, SIGKILL);
}

TEST_CASE_METHOD(ReaperFixture, "What a finished child left behind can go on printing",
                 "[reaper]") {
  const std::string ledger = (folder.path() / "ledger").string();
  TerminalProgram program(engine("(until [ -e " + ledger +
                                 ".go ]; do sleep 0.01; done; "
                                 "i=0; while [ $i -lt 3000 ]; do echo a line of some forty "
                                 "letters, and a number $i; i=$((i+1)); done; echo printed >> " +
                                 ledger + ") & echo begun $!"));
  number_after(program, "begun ");
  REQUIRE(program.wait() == 0);
  write_file_atomically(ledger + ".go", "");
  CHECK(appears(ledger, "printed"));
}

TEST_CASE_METHOD(ReaperFixture, "A child of a killed engine can write until it has ended",
                 "[reaper]") {
  const std::string ledger = (folder.path() / "ledger").string();
  TerminalProgram program(engine("trap 'echo stopping; echo saved >> " + ledger +
                                     "; exit 1' INT; echo child $$; while :; do sleep 0.01; done",
                                 "5000"));
  number_after(program, "child ");
  SECTION("the reaper lives") {
    kill(program.pid(), SIGKILL);
  }
  SECTION("the reaper is dead too") {
    const int reaper = FileLock::holder_pid(lock());
    kill(reaper, SIGKILL);
    kill(program.pid(), SIGKILL);
  }
  wait_for_previous();
  CHECK(appears(ledger, "saved"));
}

TEST_CASE_METHOD(ReaperFixture, "A child whose reaper is dead as well is ended, wherever it went",
                 "[reaper]") {
  TerminalProgram program(
      engine("env -i PATH=/usr/bin:/bin setsid --wait sh -c 'echo child $$; exec sleep 300'"));
  const int child = number_after(program, "child ");
  const int reaper = FileLock::holder_pid(lock());
  // It looks for descendants half a second after the start of a command.
  const std::string noted = "[[" + std::to_string(child) + ",";
  REQUIRE(appears(lock(), noted));
  kill(reaper, SIGKILL);
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "A child is ended also if its reaper's record lacks a field",
                 "[reaper]") {
  TerminalProgram program(engine("echo child $$; exec sleep 300"));
  const int child = number_after(program, "child ");
  REQUIRE(appears(lock(), "grace_ms"));
  kill(FileLock::holder_pid(lock()), SIGKILL);
  kill(program.pid(), SIGKILL);
  while (FileLock::holder_pid(lock()) != 0) {
    usleep(1'000);
  }
  std::string record = read_file(lock());
  const std::string field = GENERATE("grace_ms", "written");
  record.replace(record.find(field), 1, "_");
  write_file_atomically(lock(), record);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "A child without our environment and group is ended as well",
                 "[reaper]") {
  TerminalProgram program(
      engine("env -i PATH=/usr/bin:/bin setsid --wait sh -c 'echo child $$; exec sleep 300'"));
  const int child = number_after(program, "child ");
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "The reaper of an engine that ended in order leaves at once",
                 "[reaper]") {
  TerminalProgram program(engine("true", "60000"));
  REQUIRE(program.wait() == 0);
  CHECK(wait_for_previous().empty());
  CHECK(FileLock::holder_pid(lock()) == 0);
}

TEST_CASE_METHOD(ReaperFixture, "The reaper ignores the signals that end a session", "[reaper]") {
  TerminalProgram program(engine("echo child $$; exec sleep 300"));
  const int child = number_after(program, "child ");
  const int reaper = FileLock::holder_pid(lock());
  REQUIRE(reaper > 0);
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    kill(reaper, number);
  }
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "A second reaper on the same lock is refused, and no child starts",
                 "[reaper]") {
  TerminalProgram program(engine("echo child $$; exec sleep 300"));
  const int child = number_after(program, "child ");
  Reaper second(lock(), run_id, PROCESS_PROGRAM);
  Processes under_second(loop, &second, {});
  loop.spawn([](Processes& started, ProcessSpec spec) -> Task<void> {
    co_await started.run(std::move(spec), nullptr);
  }(under_second, spec({"true"})));
  try {
    loop.run();
    FAIL("a second reaper started");
  } catch (const Error& error) {
    CHECK(error.code == Code::spawn_failed);
    CHECK_THAT(error.message, ContainsSubstring("is held by pid"));
  }
  kill(program.pid(), SIGKILL);
  wait_for_previous();
  CHECK_FALSE(is_alive(child));
}

TEST_CASE_METHOD(ReaperFixture, "A reaper waits for a lock that is held only briefly", "[reaper]") {
  FileLock late = FileLock::try_acquire(lock(), "");
  REQUIRE(late.held());
  {
    const std::jthread releasing([&late] {
      std::this_thread::sleep_for(300ms);
      late.release();
    });
    Reaper reaper(lock(), run_id, PROCESS_PROGRAM);
    CHECK(reaper.socket() >= 0);
  }
  wait_for_previous();
  collect_children();
}

TEST_CASE_METHOD(ReaperFixture, "A reaper whose lock cannot be made says why", "[reaper]") {
  const std::string path = (folder.path() / "missing/children.lock").string();
  Reaper reaper(path, run_id, PROCESS_PROGRAM);
  CHECK(expect_error(Code::spawn_failed, [&] { reaper.socket(); }).message ==
        "cannot start the reaper process: locking " + path + ": No such file or directory");
  collect_children();
}

TEST_CASE_METHOD(ReaperFixture, "A group that was forgotten is left alone", "[reaper]") {
  // Stands for a stranger that got the number of a group that became empty.
  const int stranger = fork();
  if (stranger == 0) {
    setsid();
    execlp("sleep", "sleep", "300", nullptr);
    _exit(127);
  }
  {
    Reaper reaper(lock(), run_id, PROCESS_PROGRAM, 100ms);
    announce(reaper, stranger);
    reaper.release(stranger);
  }
  wait_for_previous();
  CHECK(is_alive(stranger));
  kill(stranger, SIGKILL);
  waitpid(stranger, nullptr, 0);
  collect_children();
}

TEST_CASE_METHOD(ReaperFixture, "A group whose leader began after it was told is a stranger's",
                 "[reaper]") {
  int stranger = 0;
  {
    Reaper reaper(lock(), run_id, PROCESS_PROGRAM, 100ms);
    const int number = free_pid();
    announce(reaper, number);
    wait_until_read(reaper.socket());
    reaper.release(getpid());  // once this is read, the announcement has its timestamp
    wait_until_read(reaper.socket());
    stranger = fork_as(number);
  }
  wait_for_previous();
  if (stranger > 0) {  // choosing a pid takes privileges
    CHECK(is_alive(stranger));
    kill(stranger, SIGKILL);
    waitpid(stranger, nullptr, 0);
  } else {
    WARN("SKIPPED: reusing a process ID needs permission to choose one");
  }
  collect_children();
}

TEST_CASE("A command is read back as it was written down, whatever its texts hold", "[reaper]") {
  WatchedCommand command{.group = 7, .announced = 8, .program = "a \"b\"\n\\ €"};
  command.origin = {.call = "f.1000 {}", .log = "/x/\xff.log", .logs_out = false};
  command.grace = 1500ms;
  command.one_signal = true;
  command.had = StopLevel::terminate;
  command.signalled = 9;
  command.pipes = {10, 11};
  command.apart = {{12, 13}, {14, 15}};
  const Json written = parse_json(command.to_text(), "a command");
  CHECK(written == parse_json(R"({"group": 7, "announced": 8, "program": "a \"b\"\n\\ €",
      "call": "f.1000 {}", "log": "/x/\ufffd.log", "logs_out": false, "grace_ms": 1500,
      "one_signal": true, "had": 2, "signalled": 9, "pipes": [10, 11],
      "apart": [[12, 13], [14, 15]]})",
                              "what is expected"));
  CHECK(WatchedCommand::from_json(written).to_text() == command.to_text());
}
