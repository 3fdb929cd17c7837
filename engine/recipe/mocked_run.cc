#include "engine/recipe/mocked_run.h"

#include <fmt/format.h>

#include <optional>

#include "engine/base/command_text.h"
#include "engine/base/error.h"

namespace runbook {
namespace {

/// Returns nullopt if the run has no first event, or a damaged one.
std::optional<bool> was_started_with_mocks(Store& store, const std::string& run) {
  std::optional<bool> is_mocked;
  if (!store.find_run(run)) {
    return is_mocked;
  }
  store.read_events(run, 0, [&is_mocked](const StoredEvent& event) {
    if (event.sequence != 1) {
      return;
    }
    const Json created = Json::parse(event.payload, nullptr, false);
    if (created.is_object()) {
      is_mocked = created.value("mocked", Json()) == true;
    }
  });
  return is_mocked;
}

}  // namespace

void check_mocks(Store& store, const std::string& run, bool has_mocks, std::string_view command,
                 std::string_view options) {
  if (was_started_with_mocks(store, run).value_or(has_mocks) == has_mocks) {
    return;
  }
  const std::string plain = command_text(command, {run}, options);
  if (has_mocks) {
    throw Error(Code::mocks_mismatch,
                fmt::format("run {} acts on real systems and cannot continue with mocks", run),
                plain);
  }
  throw Error(Code::mocks_mismatch,
              fmt::format("run {} uses mocks and cannot continue against real systems", run),
              plain + " --mocks");
}

}  // namespace runbook
