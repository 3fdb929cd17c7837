// Child locks and --once-for values, and what other connections see of a prune.

#include "engine/store/pruner.h"

#include <filesystem>
#include <string>
#include <vector>

#include "engine/store/memory_store.h"
#include "tests/engine/store/rows.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

namespace runbook {
namespace {

bool admits_all() {
  return true;
}

TEST_CASE("Admission updates child locks, and can look up --once-for values", "[store]") {
  const TemporaryFolder folder;
  const bool in_memory = GENERATE(false, true);
  const auto store = in_memory ? make_memory_store() : open_store(folder.path(), OpenMode::create);
  RunRow row = run_row("a");
  row.once_for = "2026-12-01";
  store->admit_run(row, admits_all);
  row.child_locks = {"db", "two\nlines \"quoted\""};
  store->admit_run(row, admits_all);
  CHECK(store->find_run("a").value().child_locks == row.child_locks);
  CHECK(store->admit_run(run_row("b"),
                         [&] { return store->runs_once_for("2026-12-01").size() == 1; }));
  CHECK(store->runs_once_for("2026-12").empty());
}

TEST_CASE("A pruned run keeps its --once-for value, and cannot be admitted again", "[store]") {
  const TemporaryFolder folder;
  const auto store = open_store(folder.path(), OpenMode::create);
  RunRow row = run_row("a");
  row.once_for = "night";
  store->create_run(row);
  const auto pruner = open_pruner(folder.path());
  pruner->remove_runs(std::vector<std::string>{"a"}, 1);
  CHECK(pruner->compact([] { return true; }));
  pruner->forget_pruned(2);
  CHECK_FALSE(store->find_run("a"));
  CHECK(store->runs_once_for("night").at(0).recipe == row.recipe);
  expect_error(Code::run_not_found, [&] { store->admit_run(row, admits_all); });
}

TEST_CASE("A connection does not mistake compaction for a truncated file", "[store]") {
  const TemporaryFolder folder;
  const std::string hash =
      open_store(folder.path(), OpenMode::create)->put_blob(std::string(1'000'000, 'x'));
  const auto store = open_store(folder.path(), OpenMode::read_write);
  store->create_run(run_row("a"));
  const auto pruner = open_pruner(folder.path());
  CHECK_FALSE(pruner->compact([] { return false; }));
  CHECK(store->get_blob(hash));
  CHECK(pruner->compact([] { return true; }));
  CHECK(std::filesystem::file_size(folder.path() / "state.db") < 500'000);
  store->create_run(run_row("b"));
  CHECK_FALSE(store->get_blob(hash));
}

}  // namespace
}  // namespace runbook
