#pragma once
// Run IDs have 28 random bits, so a large store sometimes has the drawn one already.

#include <string>

#include "engine/base/id.h"
#include "engine/store/store.h"

namespace runbook {

/// Returns an ID for a new run.
inline std::string unused_run_id(Store& store) {
  std::string id = new_run_id();
  while (store.is_id_taken(id)) {
    id = new_run_id();
  }
  return id;
}

}  // namespace runbook
