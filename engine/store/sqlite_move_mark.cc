#include "engine/store/sqlite_move_mark.h"

#include <fmt/core.h>

#include <array>
#include <cstdint>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/database_url.h"
#include "engine/store/sqlite_migration.h"
#include "engine/store/store_formats.h"

namespace runbook {
namespace {

constexpr std::int64_t kMovedOffset = 1'000'000;  // added to the format of a closed store
constexpr std::array kClosedTables = {"run", "intent", "nonce", "message", "state", "lease"};
constexpr std::array kClosedOperations = {"INSERT", "UPDATE", "DELETE"};

}  // namespace

std::optional<MoveMark> read_move_mark(Database& database) {
  const std::int64_t format = read_format(database) - kMovedOffset;
  if (format < 3 || format > kSqliteFormat) {
    return std::nullopt;
  }
  Rows rows = database.query("SELECT id, url, project, is_finished FROM moved");
  if (!rows.next()) {
    throw Error(Code::journal_corrupt,
                fmt::format("{} has been moved, but does not record where", database.path()));
  }
  return MoveMark{std::string(rows.text(0)), std::string(rows.text(1)), std::string(rows.text(2)),
                  rows.integer(3) != 0};
}

void write_move_mark(Database& database, const MoveMark& mark) {
  std::string sql = fmt::format(
      "PRAGMA user_version = {}; CREATE TABLE IF NOT EXISTS moved (id TEXT PRIMARY KEY,"
      " url TEXT NOT NULL, project TEXT NOT NULL, is_finished INTEGER NOT NULL);",
      kMovedOffset + read_format(database) % kMovedOffset);
  for (const char* table : kClosedTables) {
    for (const char* operation : kClosedOperations) {
      sql += fmt::format(
          "CREATE TRIGGER IF NOT EXISTS moved_{0}_{1} BEFORE {1} ON {0}"
          " BEGIN SELECT RAISE(ABORT, 'the store has just been moved to a database'); END;",
          table, operation);
    }
  }
  database.execute(sql.c_str());
  database.run("INSERT OR REPLACE INTO moved VALUES (?1, ?2, ?3, ?4)", mark.id, mark.url,
               mark.project, mark.is_finished ? 1 : 0);
}

void remove_move_mark(Database& database) {
  std::string sql = fmt::format("PRAGMA user_version = {}; DROP TABLE moved;",
                                read_format(database) - kMovedOffset);
  for (const char* table : kClosedTables) {
    for (const char* operation : kClosedOperations) {
      sql += fmt::format("DROP TRIGGER moved_{}_{};", table, operation);
    }
  }
  database.execute(sql.c_str());
}

Error moved_store_error(const std::string& path, const MoveMark& mark) {
  const Json detail{{"url", mark.url}, {"project", mark.project}, {"finished", mark.is_finished}};
  if (!mark.is_finished) {
    return advised_error(
        Code::store_moved,
        fmt::format("the move of {} to project {} at {} has not finished", path, mark.project,
                    mark.url),
        format_advice(
            "to finish it, run: RUNBOOK_PROJECT={} {}", shell_word(mark.project),
            CommandLine{.command = "store move", .options = {option_with_value("--to", mark.url)}}),
        detail);
  }
  return {Code::store_moved,
          fmt::format("{} has been moved to project {} at {}", path, mark.project, mark.url),
          fmt::format("add \"state: {}\" and \"project: {}\" to runbook.yaml, and name your role "
                      "in RUNBOOK_STATE_USER",
                      url_without_role(mark.url), mark.project),
          detail};
}

}  // namespace runbook
