#include "engine/store/sqlite_run_query.h"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"

namespace runbook {
namespace {

// The last component of `recipe`: rtrim() removes everything after the last slash.
constexpr std::string_view kFileNameOfRecipe =
    "substr(recipe, length(rtrim(recipe, replace(recipe, '/', ''))) + 1)";

std::vector<std::string> read_child_locks(std::string_view text, const std::string& run) {
  if (text == "[]") {
    return {};
  }
  const Json locks = Json::parse(text, nullptr, false);
  if (!locks.is_array() ||
      !std::all_of(locks.begin(), locks.end(), [](const Json& lock) { return lock.is_string(); })) {
    throw Error(Code::journal_corrupt, fmt::format("run {} has an invalid list of locks", run));
  }
  return locks.get<std::vector<std::string>>();
}

}  // namespace

RunRow read_run(const Rows& rows) {
  RunRow run{.id = std::string(rows.text(0)),
             .recipe = std::string(rows.text(1)),
             .name = std::string(rows.text(2)),
             .created = rows.integer(3),
             .updated = rows.integer(4),
             .state = static_cast<int>(rows.integer(5)),
             .exit = static_cast<int>(rows.integer(6)),
             .head = static_cast<Sequence>(rows.integer(7)),
             .head_hash = {},
             .lock = std::string(rows.text(9))};
  const std::string_view hash = rows.text(8);
  if (hash.size() != run.head_hash.size()) {
    throw Error(Code::journal_corrupt,
                fmt::format("run {} has a head hash of {} bytes", run.id, hash.size()));
  }
  std::memcpy(run.head_hash.data(), hash.data(), hash.size());
  run.child_locks = read_child_locks(rows.text(10), run.id);
  run.once_for = rows.text(11);
  run.number = rows.integer(12);
  return run;
}

// Every index ends with the rowid, `number`. None contains `head`, which each commit changes.
void create_run_indexes(Database& database) {
  const std::string sql = fmt::format(
      "CREATE INDEX IF NOT EXISTS run_by_time ON run (created);"
      "CREATE INDEX IF NOT EXISTS run_by_state ON run (state, created);"
      "CREATE INDEX IF NOT EXISTS run_by_file ON run ({0}, created);"
      "CREATE INDEX IF NOT EXISTS run_by_file_and_state ON run ({0} || '', state, created);"
      "CREATE INDEX IF NOT EXISTS run_by_once_for ON run (once_for) WHERE once_for <> '';",
      kFileNameOfRecipe);
  database.execute(sql.c_str());
}

std::string where_clause(const RunFilter& filter) {
  std::string sql = filter.with_empty ? "WHERE 1" : "WHERE head > 0";
  if (!filter.states.empty()) {
    sql += fmt::format(" AND state IN ({})", fmt::join(filter.states, ", "));
  }
  if (!filter.id_prefix.empty()) {
    // No character sorts after the byte 0xff.
    sql += " AND id >= ?1 AND id < ?1 || CAST(x'ff' AS TEXT)";
  }
  if (!filter.file_name.empty()) {
    // Only run_by_file_and_state matches the second spelling. SQLite would otherwise prefer
    // run_by_file, which needs no sorting but reads all runs of the recipe.
    sql += fmt::format(" AND {}{} = ?2", kFileNameOfRecipe, filter.states.empty() ? "" : " || ''");
  }
  if (filter.after) {
    sql += " AND created <= ?3 AND (created < ?3 OR number < ?4)";
  }
  return sql;
}

}  // namespace runbook
