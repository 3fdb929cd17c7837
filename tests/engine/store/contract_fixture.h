#pragma once
// The stores that the contract runs on: SQLite and memory, or PostgreSQL if the program has been
// given a database (test_database.h).

#include <memory>
#include <string>
#include <vector>

#include "engine/store/memory_store.h"
#include "engine/store/store.h"
#include "tests/engine/store/test_database.h"
#include "tests/support/catch.h"
#include "tests/support/temporary_folder.h"

namespace runbook {

/// Repeats the test case for each store.
struct ContractFixture {
  ContractFixture() {
    static const std::vector<std::string> stores =
        TestDatabase::is_available() ? std::vector<std::string>{"postgres"}
                                     : std::vector<std::string>{"sqlite", "memory"};
    const std::string name = GENERATE(from_range(stores));
    UNSCOPED_INFO("store: " << name);
    if (name == "postgres") {
      store = TestDatabase().open(folder.path() / ".runbook");
    } else if (name == "sqlite") {
      store = open_store(folder.path() / ".runbook", OpenMode::create);
    } else {
      store = make_memory_store();
    }
  }

  TemporaryFolder folder;
  std::unique_ptr<Store> store;
};

}  // namespace runbook
