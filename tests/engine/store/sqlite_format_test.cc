// The format number of state.db: its migration, and the mark of a moved store.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "engine/store/sqlite.h"
#include "engine/store/sqlite_migration.h"
#include "engine/store/sqlite_move_source.h"
#include "engine/store/store_files.h"
#include "engine/store/store_formats.h"
#include "tests/engine/store/rows.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

namespace runbook {
namespace {

/// A store with the run "a", and a direct connection to its database.
class FormatFixture {
 public:
  FormatFixture() : database(create(folder.path()), Database::Access::read_write, nullptr) {}

  std::unique_ptr<Store> open(OpenMode mode) const { return open_store(folder.path(), mode); }

  void set_format(std::int64_t format) {
    database.execute(("PRAGMA user_version = " + std::to_string(format)).c_str());
  }

  std::int64_t count_run_indexes() {
    Rows rows = database.query("SELECT count(*) FROM sqlite_schema WHERE name LIKE 'run_by_%'");
    rows.next();
    return rows.integer(0);
  }

  const TemporaryFolder folder;
  Database database;

 private:
  static std::string create(const std::filesystem::path& path) {
    open_store(path, OpenMode::create)->create_run(run_row("a"));
    return database_file(path).string();
  }
};

TEST_CASE("A new store has the current format, and a newer format is rejected", "[store]") {
  FormatFixture f;
  CHECK(read_format(f.database) == kSqliteFormat);
  f.set_format(99);
  for (const OpenMode mode : {OpenMode::read_only, OpenMode::read_write}) {
    const Error error = expect_error(Code::store_too_new, [&] { f.open(mode); });
    CHECK_THAT(error.message, ContainsSubstring("format 99"));
  }
}

TEST_CASE("A store of format 3 is read unchanged, and migrated when opened for writing",
          "[store]") {
  FormatFixture f;
  f.database.execute("UPDATE run SET once_for = 'monday'; DROP INDEX run_by_once_for");
  f.set_format(3);
  CHECK(f.open(OpenMode::read_only)->runs_once_for("monday").size() == 1);
  CHECK(read_format(f.database) == 3);
  CHECK(f.count_run_indexes() == 4);

  CHECK(f.open(OpenMode::read_write)->runs_once_for("monday").size() == 1);
  CHECK(read_format(f.database) == kSqliteFormat);
  CHECK(f.count_run_indexes() == 5);
}

TEST_CASE("A migration that fails leaves the earlier format", "[store]") {
  FormatFixture f;
  // The last step cannot create an index that has the name of a table.
  f.database.execute(
      "DROP TABLE pruned; DROP INDEX run_by_once_for; ALTER TABLE run DROP COLUMN once_for;"
      " ALTER TABLE run DROP COLUMN child_locks; CREATE TABLE run_by_once_for (x)");
  f.set_format(2);
  CHECK_THROWS_AS(f.open(OpenMode::read_write), Error);
  CHECK(read_format(f.database) == 2);
  f.database.execute("DROP TABLE run_by_once_for");
  CHECK(f.open(OpenMode::read_write)->find_run("a"));
}

TEST_CASE("A moved store keeps its format under the mark", "[store]") {
  const int format = GENERATE(3, 4);
  FormatFixture f;
  f.set_format(format);
  MoveMark mark{.id = "move", .url = "postgres://db.invalid/ops", .project = "site"};
  {
    Transaction transaction(f.database);
    write_move_mark(f.database, mark);
    transaction.commit();
  }
  expect_error(Code::store_moved, [&] { f.open(OpenMode::read_write); });

  MoveSource source(f.folder.path());
  REQUIRE(source.mark().has_value());
  mark.is_finished = true;
  source.write_mark(mark);
  CHECK(read_format(f.database) == 1'000'000 + format);
  source.remove_mark();
  CHECK(read_format(f.database) == format);
  CHECK(f.open(OpenMode::read_write)->find_run("a"));
}

}  // namespace
}  // namespace runbook
