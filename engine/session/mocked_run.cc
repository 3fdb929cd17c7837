#include "engine/session/mocked_run.h"

#include <fmt/format.h>

#include <exception>
#include <optional>
#include <utility>

#include "engine/base/command_text.h"
#include "engine/base/error.h"

namespace runbook {
namespace {

/// Returns the payload of the run's first event, without reading the rest of a long journal.
std::string first_payload(Store& store, const std::string& run) {
  struct EnoughRead : std::exception {};
  std::string payload;
  try {
    store.read_events(run, 0, [&payload](StoredEvent& event) {
      if (event.sequence == 1) {
        payload = std::move(event.payload);
      }
      throw EnoughRead();
    });
  } catch (const EnoughRead&) {
    return payload;
  }
  return {};
}

/// Returns nullopt if the run has no first event, or a damaged one.
std::optional<bool> was_started_with_mocks(Store& store, const std::string& run) {
  if (!store.find_run(run)) {
    return std::nullopt;
  }
  const Json created = Json::parse(first_payload(store, run), nullptr, false);
  if (!created.is_object()) {
    return std::nullopt;
  }
  return created.value("mocked", Json()) == true;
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
