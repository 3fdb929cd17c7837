#include "tests/bench/bare_sqlite.h"

#include <initializer_list>
#include <string>
#include <string_view>

#include <sqlite3.h>

#include "engine/base/error.h"
#include "tests/bench/measure.h"
#include "tests/support/temporary_folder.h"

namespace runbook::bench {

BareSqlite::BareSqlite(const std::filesystem::path& file) {
  RB_CHECK(sqlite3_open(file.c_str(), &database_) == SQLITE_OK);
  execute("PRAGMA journal_mode = WAL");
  execute("PRAGMA synchronous = FULL");
  execute("CREATE TABLE IF NOT EXISTS event (id INTEGER PRIMARY KEY, payload TEXT)");
  RB_CHECK(sqlite3_prepare_v2(database_, "INSERT INTO event (payload) VALUES (?1)", -1, &insert_,
                              nullptr) == SQLITE_OK);
}

BareSqlite::~BareSqlite() {
  sqlite3_finalize(insert_);
  sqlite3_close(database_);
}

void BareSqlite::execute(const char* sql) {
  RB_CHECK(sqlite3_exec(database_, sql, nullptr, nullptr, nullptr) == SQLITE_OK);
}

void BareSqlite::write(const std::vector<StoredEvent>& events, std::size_t rows_each) {
  execute(
      "CREATE TABLE row (id INTEGER PRIMARY KEY, time INTEGER, type INTEGER, state INTEGER,"
      " kind INTEGER, attempt INTEGER, body INTEGER, link INTEGER, step TEXT, payload TEXT)");
  sqlite3_stmt* insert = nullptr;
  RB_CHECK(sqlite3_prepare_v2(database_, "INSERT INTO row VALUES (?1,?2,?3,?4,?5,?6,?7,?8,?9,?10)",
                              -1, &insert, nullptr) == SQLITE_OK);
  for (std::size_t row = 0; row < events.size(); ++row) {
    if (row % rows_each == 0) {
      execute(row == 0 ? "BEGIN IMMEDIATE" : "COMMIT; BEGIN IMMEDIATE");
    }
    const StoredEvent& event = events[row];
    int column = 0;
    for (const std::int64_t number :
         {static_cast<std::int64_t>(event.sequence), event.time, std::int64_t{event.type},
          std::int64_t{event.state}, std::int64_t{event.kind}, std::int64_t{event.attempt},
          event.body, event.link}) {
      sqlite3_bind_int64(insert, ++column, number);
    }
    for (const std::string_view text :
         {std::string_view(event.step), std::string_view(event.payload)}) {
      sqlite3_bind_text(insert, ++column, text.data(), static_cast<int>(text.size()),
                        SQLITE_STATIC);
    }
    RB_CHECK(sqlite3_step(insert) == SQLITE_DONE);
    sqlite3_reset(insert);
  }
  execute("COMMIT");
  sqlite3_finalize(insert);
}

void BareSqlite::commit(int rows) {
  constexpr int kEventBytes = 200;
  static const std::string payload(kEventBytes, 'x');
  sqlite3_bind_text(insert_, 1, payload.data(), kEventBytes, SQLITE_STATIC);
  if (rows > 1) {
    execute("BEGIN IMMEDIATE");
  }
  for (int row = 0; row < rows; ++row) {
    RB_CHECK(sqlite3_step(insert_) == SQLITE_DONE);
    sqlite3_reset(insert_);
  }
  if (rows > 1) {
    execute("COMMIT");
  }
}

int BareSqlite::read_all() {
  sqlite3_stmt* select = nullptr;
  RB_CHECK(sqlite3_prepare_v2(database_, "SELECT id, payload FROM event", -1, &select, nullptr) ==
           SQLITE_OK);
  int rows = 0;
  while (sqlite3_step(select) == SQLITE_ROW) {
    RB_CHECK(sqlite3_column_text(select, 1) != nullptr);
    ++rows;
  }
  sqlite3_finalize(select);
  return rows;
}

double bare_commits_per_second(int commits, int rows_each) {
  const TemporaryFolder folder;
  BareSqlite database(folder.path() / "bare.db");
  return commits / seconds_of([&] {
           for (int i = 0; i < commits; ++i) {
             database.commit(rows_each);
           }
         });
}

double bare_rows_per_second(const std::vector<StoredEvent>& events, std::size_t rows_each) {
  const TemporaryFolder folder;
  BareSqlite database(folder.path() / "bare.db");
  return static_cast<double>(events.size()) /
         seconds_of([&] { database.write(events, rows_each); });
}

}  // namespace runbook::bench
