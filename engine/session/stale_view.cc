#include "engine/session/stale_view.h"

#include <fmt/core.h>

#include "engine/base/error.h"

namespace runbook {

void require_seen(const std::string& run, Sequence seen, Sequence latest) {
  if (seen != 0 && latest > seen) {
    refuse(
        Code::run_changed, fmt::format("run {} has changed since event {}", run, seen),
        fmt::format("nothing was changed; review the run and try again: runbook status {}", run));
  }
}

void require_head(Store& store, const std::string& run, Sequence seen) {
  if (seen != 0) {
    require_seen(run, seen, store.find_run(run).value_or(RunRow()).head);
  }
}

}  // namespace runbook
