#include "engine/cli/shared/send_once.h"

#include <fmt/core.h>

#include <cstdint>
#include <filesystem>

#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "engine/cli/shared/state_folder.h"

namespace runbook {

void send_once(const Context& context, Store& store, const std::string& run, const std::string& key,
               const std::function<bool()>& send) {
  const std::filesystem::path marker =
      run_folder(project_of(context.arguments), run) / (key + ".notified");
  if (std::filesystem::exists(marker)) {
    return;
  }
  if (store.shared() == nullptr) {
    if (send()) {
      make_private_directory(marker.parent_path());
      write_file_atomically(marker, "");
    }
    return;
  }
  // A named lease is the record, because the run's files can only be changed with the run's lock.
  constexpr std::int64_t kWhileSending = 300'000;
  constexpr std::int64_t kTenYears = 315'360'000'000;
  const std::string name = fmt::format("notified:{}-{}", run, key);
  const std::string holder = new_uuid();
  if (const auto lease = store.acquire_lease(name, holder, context.clock.now(), kWhileSending)) {
    if (send()) {
      store.acquire_lease(name, holder, context.clock.now(), kTenYears);
    } else {
      store.release_lease(*lease);
    }
  }
}

}  // namespace runbook
