#pragma once
// The Store of a project in PostgreSQL.

#include <filesystem>
#include <memory>

#include "engine/store/postgres/connection.h"
#include "engine/store/shared_store.h"
#include "engine/store/store.h"

namespace runbook::postgres {

/// Like open_shared_store(), with a connection to `settings.url` that no other store is using.
std::unique_ptr<Store> open_store_on(std::shared_ptr<Connection> connection,
                                     const SharedStoreSettings& settings,
                                     const std::filesystem::path& state_folder, OpenMode mode);

}  // namespace runbook::postgres
