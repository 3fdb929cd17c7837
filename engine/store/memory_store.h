#pragma once
// A store that lives as long as the object: for tests, for asking a recipe for its lock, and in the
// place of an empty state.db that is only read.

#include <memory>

#include "engine/store/store.h"

namespace runbook {

/// Returns an empty store. Its content is gone with it. If `blob_source` is given, it must outlive
/// the store, and get_blob() also finds its blobs.
std::unique_ptr<Store> make_memory_store(Store* blob_source = nullptr);

}  // namespace runbook
