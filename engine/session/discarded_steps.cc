#include "engine/session/discarded_steps.h"

#include <algorithm>

#include "engine/base/path.h"
#include "engine/journal/rewind.h"

namespace runbook {

bool is_discarded_by(const RunOptions& options, const RunState& state, const std::string& step) {
  const auto discards = [&step](const std::string& rerun) {
    return is_under(step, rerun) || is_under(rerun, step);
  };
  return std::ranges::any_of(options.rerun, discards) ||
         (!options.from.empty() &&
          std::ranges::count(forgotten_by_rewind(state, options.from), step) > 0);
}

}  // namespace runbook
