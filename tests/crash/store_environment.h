#pragma once
// Selects the store of the real processes that a test starts and kills.

#include <cstdlib>

#include "engine/base/state_keys.h"
#include "tests/engine/store/test_database.h"
#include "tests/support/program.h"

namespace runbook {

/// Adds the variables that select the folder's store: a project of its own if the program has been
/// given a TestDatabase, or else FOLDER/.runbook.
inline test::Environment store_environment(const test::Folder& folder,
                                           test::Environment variables = {}) {
  if (!TestDatabase::is_available()) {
    variables["RUNBOOK_STATE"] = folder.path() / ".runbook";
    return variables;
  }
  variables["RUNBOOK_STATE"] = TestDatabase::url();
  variables["RUNBOOK_PROJECT"] = folder.path().filename();
  if (const char* key = std::getenv(kStateKeyVariable)) {
    variables[kStateKeyVariable] = key;
  }
  return variables;
}

}  // namespace runbook
