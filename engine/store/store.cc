// Which store a project has: another kind is chosen here.

#include "engine/store/store.h"

#include "engine/store/pruner.h"
#include "engine/store/sqlite_pruner.h"
#include "engine/store/sqlite_store.h"
#include "engine/store/store_files.h"

namespace runbook {

std::unique_ptr<Store> open_store(const std::filesystem::path& state_folder, OpenMode mode) {
  return open_sqlite_store(state_folder, mode);
}

std::unique_ptr<LocalPruner> open_pruner(const std::filesystem::path& state_folder) {
  return open_sqlite_pruner(state_folder);
}

bool has_store(const std::filesystem::path& state_folder) {
  return has_store_files(state_folder);
}

void make_state_folder(const std::filesystem::path& state_folder) {
  has_store(state_folder);  // fails if the folder cannot be looked into
  create_store_folder(state_folder);
}

}  // namespace runbook
