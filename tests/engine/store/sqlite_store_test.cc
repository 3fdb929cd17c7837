// What only the SQLite store promises: files, formats, neighbours, full disks.

#include "engine/store/sqlite_store.h"

#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <thread>

#include <sqlite3.h>

#include "tests/engine/store/forgetful_vfs.h"
#include "tests/engine/store/rows.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

unsigned mode_of(const fs::path& path) {
  struct stat status {};
  REQUIRE(::stat(path.c_str(), &status) == 0);
  return status.st_mode & 07777U;
}

/// Runs SQL on the file as another program would.
void run_sql(const fs::path& folder, const std::string& sql) {
  sqlite3* database = nullptr;
  REQUIRE(sqlite3_open((folder / "state.db").c_str(), &database) == SQLITE_OK);
  REQUIRE(sqlite3_exec(database, sql.c_str(), nullptr, nullptr, nullptr) == SQLITE_OK);
  sqlite3_close(database);
}

TEST_CASE("A store's folder is private and ignored by git", "[store]") {
  const TemporaryFolder folder;
  const fs::path state = folder.path() / "project" / ".runbook";
  const auto store = open_store(state, OpenMode::create);
  store->create_run(run_row("a"));
  CHECK(mode_of(state) == 0700);
  for (const char* name : {"state.db", "state.db-wal", "state.db-shm"}) {
    INFO(name);
    CHECK(mode_of(state / name) == 0600);
  }
  std::string ignore;
  std::getline(std::ifstream(state / ".gitignore"), ignore);
  CHECK(ignore == "*");
}

TEST_CASE("A store keeps its runs when it is closed and opened again", "[store]") {
  const TemporaryFolder folder;
  open_store(folder.path(), OpenMode::create)->create_run(run_row("a"));
  CHECK(open_store(folder.path(), OpenMode::create)->find_run("a"));
  CHECK(open_store(folder.path(), OpenMode::read_write)->find_run("a"));
  CHECK(open_store(folder.path(), OpenMode::read_only)->find_run("a"));
}

TEST_CASE("A store opened for reading refuses to write", "[store]") {
  const TemporaryFolder folder;
  open_store(folder.path(), OpenMode::create)->create_run(run_row("a"));
  const auto store = open_store(folder.path(), OpenMode::read_only);
  expect_error(Code::journal_unwritable, [&] { store->create_run(run_row("b")); });
}

TEST_CASE("What is written gets from the WAL into the database while others keep it open",
          "[store]") {
  const TemporaryFolder folder;
  const auto store = open_store(folder.path(), OpenMode::create);
  const auto other = open_store(folder.path(), OpenMode::read_write);
  const std::string blob(std::size_t{1} << 20, 'x');
  for (int i = 0; i < 24; ++i) {
    (i % 2 == 0 ? store : other)->put_blob(std::to_string(i) + blob);
  }
  CHECK(fs::file_size(folder.path() / "state.db") > std::size_t{16} << 20);
  CHECK(fs::file_size(folder.path() / "state.db-wal") < std::size_t{12} << 20);
  CHECK(other->get_blob(store->put_blob("0" + blob)) == "0" + blob);
}

TEST_CASE("While the WAL is copied into the database nobody else can write", "[store]") {
  const TemporaryFolder folder;
  ForgetfulVfs vfs;
  const fs::path path = folder.path() / "state.db";
  const auto store = open_sqlite_store(folder.path(), OpenMode::create, {.vfs = vfs.name()});
  sqlite3* other = nullptr;
  REQUIRE(sqlite3_open(path.c_str(), &other) == SQLITE_OK);
  std::vector<int> answers;  // what the other one was told, page by page
  vfs.node(path.string()).before_write = [&] {
    answers.push_back(sqlite3_exec(other, "BEGIN IMMEDIATE; ROLLBACK", nullptr, nullptr, nullptr));
  };
  for (int i = 0; i < 6; ++i) {
    store->put_blob(std::to_string(i) + std::string(std::size_t{1} << 20, 'x'));
  }
  vfs.node(path.string()).before_write = nullptr;
  CHECK(answers.size() > 1'000);
  CHECK(std::ranges::count(answers, SQLITE_BUSY) == std::ssize(answers));
  CHECK(sqlite3_exec(other, "BEGIN IMMEDIATE; ROLLBACK", nullptr, nullptr, nullptr) == SQLITE_OK);
  sqlite3_close(other);
}

TEST_CASE("Where no store is, opening one says so unless it is to be created", "[store]") {
  const TemporaryFolder folder;
  for (const OpenMode mode : {OpenMode::read_write, OpenMode::read_only}) {
    const Error error =
        expect_error(Code::store_unreadable, [&] { open_store(folder.path() / "none", mode); });
    CHECK_THAT(error.message, ContainsSubstring("none"));
  }
  CHECK_FALSE(fs::exists(folder.path() / "none"));
}

TEST_CASE("A folder that cannot be looked into is refused by name", "[store]") {
  const TemporaryFolder folder;
  const fs::path hidden = folder.path() / std::string(300, 'x');  // too long, for root as well
  for (const OpenMode mode : {OpenMode::read_write, OpenMode::read_only, OpenMode::create}) {
    const Error error = expect_error(Code::store_unreadable, [&] { open_store(hidden, mode); });
    CHECK_THAT(error.message, ContainsSubstring("xxx"));
  }
}

TEST_CASE("A store in which nothing was ever written reads as empty", "[store]") {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "state.db").close();
  CHECK(open_store(folder.path(), OpenMode::read_only)->list_runs().empty());
  open_store(folder.path(), OpenMode::read_write)->create_run(run_row("a"));
  CHECK(open_store(folder.path(), OpenMode::read_only)->find_run("a"));
}

TEST_CASE("A damaged event in a store of format 1 is a damaged journal", "[store]") {
  const TemporaryFolder folder;
  open_store(folder.path(), OpenMode::create);
  run_sql(folder.path(), R"sql(
DROP TABLE nonce;
DROP TABLE pruned;
ALTER TABLE run DROP COLUMN child_locks;
DROP INDEX run_by_once_for;
ALTER TABLE run DROP COLUMN once_for;
PRAGMA user_version = 1;
INSERT INTO run VALUES (1, 'a', 'r.lua', 'r', 1, 1, 6, 0, 1, zeroblob(32), '');
INSERT INTO event VALUES ((1 << 40) + 1, 1, 12, 0, 0, 1, 0, 0, 'pay', '');
)sql");
  for (const char* change :
       {R"(UPDATE event SET payload = '{"alternatives":')",
        R"(UPDATE event SET payload = '["alternatives"]')",
        R"(UPDATE event SET payload = '{"resource":5,"alternatives":[]}')",
        "DELETE FROM event;"
        "INSERT INTO intent VALUES ('a', 1, 'pay', 'eth.transfer', 'eth/x', '{')"}) {
    INFO(change);
    run_sql(folder.path(), change);
    expect_error(Code::journal_corrupt, [&] { open_store(folder.path(), OpenMode::read_write); });
  }
}

TEST_CASE("Another program's database is left alone", "[store]") {
  const TemporaryFolder folder;
  run_sql(folder.path(), "CREATE TABLE theirs (x)");
  expect_error(Code::store_unreadable, [&] { open_store(folder.path(), OpenMode::create); });
}

TEST_CASE("A file that is no database is refused", "[store]") {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "state.db") << std::string(8192, 'x');
  expect_error(Code::store_unreadable, [&] { open_store(folder.path(), OpenMode::read_write); });
}

TEST_CASE("Many may create the same store at once", "[store]") {
  const TemporaryFolder folder;
  std::atomic<int> failures = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&, i] {
      try {
        const auto store = open_store(folder.path(), OpenMode::create);
        const std::string id = "run " + std::to_string(i);
        store->create_run(run_row(id));
        store->append(append_of(id, 0, {stored_event(1)}));
      } catch (const Error& error) {
        UNSCOPED_INFO(error.message);
        ++failures;
      }
    });
  }
  for (std::thread& thread : threads) {
    thread.join();
  }
  CHECK(failures == 0);
  CHECK(open_store(folder.path(), OpenMode::read_only)->list_runs().size() == 8);
}

TEST_CASE("Of runs that begin at the same moment one is let in", "[store]") {
  const TemporaryFolder folder;
  open_store(folder.path(), OpenMode::create);
  std::vector<std::thread> threads;
  std::atomic<int> failures = 0;
  std::atomic<int> let_in = 0;
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&, row = run_row("run " + std::to_string(i))] {
      try {
        const auto store = open_store(folder.path(), OpenMode::read_write);
        let_in +=
            store->admit_run(row, [&] { return store->count_runs({.with_empty = true}) == 0; }) ? 1
                                                                                                : 0;
      } catch (const Error&) {
        ++failures;
      }
    });
  }
  for (std::thread& thread : threads) {
    thread.join();
  }
  CHECK(failures == 0);
  CHECK(let_in == 1);
}

TEST_CASE("Runs that share a store wait for each other's commits", "[store]") {
  const TemporaryFolder folder;
  constexpr Sequence kEvents = 100;
  open_store(folder.path(), OpenMode::create);
  std::vector<std::thread> threads;
  std::atomic<int> failures = 0;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&, id = "run " + std::to_string(i)] {
      try {
        const auto store = open_store(folder.path(), OpenMode::read_write);
        store->create_run(run_row(id));
        for (Sequence head = 0; head < kEvents; ++head) {
          store->append(append_of(id, head, {stored_event(head + 1)}));
        }
      } catch (const Error&) {
        ++failures;
      }
    });
  }
  for (std::thread& thread : threads) {
    thread.join();
  }
  CHECK(failures == 0);
  const auto store = open_store(folder.path(), OpenMode::read_only);
  for (int i = 0; i < 4; ++i) {
    CHECK(events_of(*store, "run " + std::to_string(i)).size() == kEvents);
  }
}

TEST_CASE("Nothing is written into a file that is no longer in its place", "[store]") {
  const TemporaryFolder folder;
  const std::filesystem::path file = folder.path() / "state.db";
  const auto store = open_store(folder.path(), OpenMode::create);
  store->create_run(run_row("a"));
  SECTION("deleted") {
    std::filesystem::remove(file);
  }
  SECTION("replaced") {
    std::filesystem::copy_file(file, folder.path() / "copy");
    std::filesystem::rename(folder.path() / "copy", file);
  }
  SECTION("cut short") {
    std::filesystem::resize_file(file, 0);
  }
  expect_error(Code::journal_unwritable,
               [&] { store->append(append_of("a", 0, {stored_event(1)})); });
}

TEST_CASE("An empty file beside the folders of runs is a lost journal", "[store]") {
  const TemporaryFolder folder;
  std::ofstream(folder.path() / "state.db").flush();
  std::filesystem::create_directories(folder.path() / "runs/a");
  for (const OpenMode mode : {OpenMode::create, OpenMode::read_write, OpenMode::read_only}) {
    expect_error(Code::journal_corrupt, [&] { open_store(folder.path(), mode); });
  }
}

TEST_CASE("A blob whose content was changed on disk is not handed out", "[store]") {
  const TemporaryFolder folder;
  std::string hash;
  {
    const auto store = open_store(folder.path(), OpenMode::create);
    hash = store->put_blob("content");
  }
  run_sql(folder.path(), "UPDATE blob SET content = 'CONTENT'");
  const auto store = open_store(folder.path(), OpenMode::read_only);
  expect_error(Code::journal_corrupt, [&] { store->get_blob(hash); });
}

// --- full disks --------------------------------------------------------------------------------

TEST_CASE("A write to a full disk fails as a whole, and works once there is room", "[store]") {
  const TemporaryFolder folder;
  ForgetfulVfs vfs;
  const auto store = open_sqlite_store(folder.path(), OpenMode::create, {.vfs = vfs.name()});
  store->create_run(run_row("a"));
  store->append(append_of("a", 0, {stored_event(1)}));
  std::vector<StoredEvent> many;
  for (Sequence sequence = 2; sequence < 2'000; ++sequence) {
    many.push_back(stored_event(sequence, std::string(200, 's')));
  }
  vfs.set_full(true);
  const Error error =
      expect_error(Code::journal_unwritable, [&] { store->append(append_of("a", 1, many)); });
  CHECK_THAT(error.message, ContainsSubstring("full"));
  CHECK(store->find_run("a")->head == 1);
  CHECK(events_of(*store, "a").size() == 1);
  vfs.set_full(false);
  store->append(append_of("a", 1, many));
  CHECK(events_of(*store, "a").size() == many.size() + 1);
}

/// A filesystem of 1 MB, if this process may make one.
class SmallDisk {
 public:
  SmallDisk() { mounted_ = ::mount("tmpfs", folder_.path().c_str(), "tmpfs", 0, "size=1m") == 0; }
  ~SmallDisk() {
    if (mounted_) {
      ::umount2(folder_.path().c_str(), MNT_DETACH);
    }
  }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;
  bool mounted() const { return mounted_; }
  const fs::path& path() const { return folder_.path(); }
  /// Takes every free block.
  void fill() const {
    for (const char* block : {"large", "small", "smallest"}) {
      std::ofstream file(folder_.path() / block, std::ios::binary);
      while (file << std::string(4096, 'x') && file.flush()) {
      }
    }
  }

 private:
  TemporaryFolder folder_;
  bool mounted_ = false;
};

TEST_CASE("A store is read on a disk without a free block, however it was closed", "[store]") {
  const SmallDisk disk;
  if (!disk.mounted()) {
    WARN("SKIPPED: reading a store on a full disk needs permission to mount a tmpfs");
    return;
  }
  const fs::path state = disk.path() / ".runbook";
  {
    const auto store = open_store(state, OpenMode::create);
    store->create_run(run_row("a"));
    store->append(append_of("a", 0, {stored_event(1)}));
  }
  disk.fill();
  for (const OpenMode mode : {OpenMode::read_only, OpenMode::read_write, OpenMode::create}) {
    const auto store = open_store(state, mode);
    CHECK(store->find_run("a"));
    CHECK(events_of(*store, "a").size() == 1);
  }
  // A run that meets the full disk, and is read by another process while it still is open.
  const auto store = open_store(state, OpenMode::read_write);
  std::vector<StoredEvent> many;
  for (Sequence sequence = 2; sequence < 20'000; ++sequence) {
    many.push_back(stored_event(sequence, std::string(200, 's')));
  }
  expect_error(Code::journal_unwritable, [&] { store->append(append_of("a", 1, many)); });
  CHECK(open_store(state, OpenMode::read_only)->find_run("a")->head == 1);
}

TEST_CASE("A long commit of which one row is refused keeps none", "[store]") {
  const TemporaryFolder folder;
  const std::unique_ptr<Store> store = open_store(folder.path(), OpenMode::create);
  store->create_run(run_row("a"));
  std::vector<StoredEvent> events;
  for (Sequence sequence = 1; sequence <= 100; ++sequence) {
    events.push_back(stored_event(sequence == 50 ? 49 : sequence));
  }
  expect_error(Code::journal_unwritable, [&] { store->append(append_of("a", 0, events)); });
  CHECK(events_of(*store, "a").empty());
  CHECK(store->find_run("a")->head == 0);
  store->append(append_of("a", 0, {stored_event(1)}));
  CHECK(events_of(*store, "a").size() == 1);
}

}  // namespace
}  // namespace runbook
