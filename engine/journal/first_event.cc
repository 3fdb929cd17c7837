#include "engine/journal/first_event.h"

#include <exception>
#include <string>
#include <utility>

#include "engine/base/error.h"

namespace runbook {

Json read_first_event(Store& store, std::string_view run) {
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
    Json created = Json::parse(payload, nullptr, false);
    if (created.is_object()) {
      return created;
    }
  } catch (const Error& error) {
    if (error.code != Code::run_not_found) {  // it may have been pruned since it was listed
      throw;
    }
  }
  return nullptr;
}

}  // namespace runbook
