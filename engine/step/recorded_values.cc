#include "engine/step/recorded_values.h"

#include <fmt/core.h>

#include "engine/journal/records/kinds.h"
#include "engine/step/unwind.h"

namespace runbook {

Json recorded_value(Session& session, const Scope& scope, const std::string& function,
                    std::optional<std::string> name, const std::function<Json()>& produce) {
  if (scope.mode == Mode::look) {
    return produce();
  }
  const std::string key =
      name ? "=" + *name
           : fmt::format("#{}", scope.attempt->ordinals[scope.path + '\n' + function]++);
  const auto results = records::results_of(function);
  if (const Json* known = results.find(session.state(), scope.path, key)) {
    scope.attempt->has_recorded_values = true;
    return *known;
  }
  // A rewind has discarded the value, and an undo function must not act on a new one.
  if (session.settings.collect_undos && !scope.path.empty() && function != "env") {
    throw RecordEnds();
  }
  Json value = produce();
  if (!session.settings.replay_only) {
    session.journal.append(results.event(value, key), scope.path, scope.attempt->number);
  }
  return value;
}

}  // namespace runbook
