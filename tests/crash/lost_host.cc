#include "tests/crash/lost_host.h"

#include <chrono>
#include <filesystem>
#include <string>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"
#include "engine/io/loop.h"
#include "engine/journal/run_observer.h"
#include "engine/service/service.h"
#include "tests/engine/store/test_database.h"

namespace runbook {

void lose_lease_holders() {
  TestDatabase::execute(
      "UPDATE runbook.run_lease SET token = token + 1, host = 'lost host', boot = 'lost boot',"
      " expires = clock_timestamp(), stop_by = clock_timestamp() WHERE owner IS NOT NULL;"
      "UPDATE runbook.run SET token = token + 1 WHERE token <> 0");
}

bool asks_whether_host_is_gone(const RunReport& report) {
  return report.error && report.error->message.find("--host-gone") != std::string::npos;
}

void discard_checkout(const std::filesystem::path& root, Clock& clock) {
  for (const std::string& found : glob_files(root, ".runbook/runs/*/services")) {
    const std::filesystem::path run_folder = (root / found).parent_path();
    Loop loop(clock);
    Services services(loop, run_folder, run_folder.filename());
    for (const std::string& name : services.names()) {
      loop.spawn(services.stop(name, std::chrono::milliseconds(20)));
    }
    loop.run();
  }
  std::filesystem::remove_all(root);
}

}  // namespace runbook
