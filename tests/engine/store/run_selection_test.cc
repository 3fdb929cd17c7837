// Reading runs page by page, drawing run IDs, and the indexes of the SQLite store.

#include <string>
#include <string_view>
#include <vector>

#include "engine/store/memory_store.h"
#include "engine/store/run_cursor.h"
#include "engine/store/sqlite.h"
#include "engine/store/sqlite_run_query.h"
#include "engine/store/store_files.h"
#include "engine/store/unused_run_id.h"
#include "tests/engine/store/contract_fixture.h"
#include "tests/engine/store/faulty_store.h"
#include "tests/engine/store/rows.h"

namespace runbook {
namespace {

TEST_CASE("A cursor returns each run once, across pages", "[store]") {
  const ContractFixture f;
  const int count = GENERATE(0, 16, 81);
  for (int i = 0; i < count; ++i) {
    f.store->create_run(run_row(std::to_string(i), 100 + i / 7));
  }
  RunCursor runs(*f.store, {.with_empty = true});
  int left = count;
  while (const RunRow* row = runs.next()) {
    REQUIRE(row->id == std::to_string(--left));
  }
  CHECK(left == 0);
  CHECK(runs.next() == nullptr);
}

TEST_CASE("A new run draws IDs until one is free", "[store]") {
  struct CrowdedStore final : FaultyStore {
    using FaultyStore::FaultyStore;
    bool is_id_taken(std::string_view id) override {
      drawn.emplace_back(id);
      return drawn.size() < 3;
    }
    std::vector<std::string> drawn;
  };
  const auto memory = make_memory_store();
  CrowdedStore store(*memory, 0);
  const std::string id = unused_run_id(store);
  REQUIRE(store.drawn.size() == 3);
  CHECK(id == store.drawn.back());
  CHECK(id != store.drawn.front());
}

TEST_CASE("SQLite searches an index for each filter", "[store]") {
  const TemporaryFolder folder;
  open_store(folder.path(), OpenMode::create);
  const auto [filter, index] = GENERATE(table<RunFilter, std::string>({
      {RunFilter{}, "run_by_time"},
      {RunFilter{.states = {1, 2, 3, 4, 5}}, "run_by_state "},
      {RunFilter{.file_name = "a.lua"}, "run_by_file "},
      {RunFilter{.states = {1, 2, 3, 4, 5}, .file_name = "a.lua"}, "run_by_file_and_state "},
      {RunFilter{.id_prefix = "7f"}, "sqlite_autoindex_run_1 "},
  }));
  const std::string sql = "EXPLAIN QUERY PLAN SELECT * FROM run " + where_clause(filter) +
                          " ORDER BY created DESC, number DESC LIMIT ?5";
  Database database(database_file(folder.path()).string(), Database::Access::read_only, nullptr);
  Rows plan = database.query(sql.c_str());
  REQUIRE(plan.next());
  CHECK_THAT(std::string(plan.text(3)), ContainsSubstring(index));
}

}  // namespace
}  // namespace runbook
