#include "engine/lua/globals/handle_numbers.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/journal/records/kinds.h"

namespace runbook::lua {

void HandleNumbers::load(const RunState& state) {
  for (const auto& [position, record] : records::kHandle.all(state)) {
    const NewHandle handle{.kind = record.value("kind", ""),
                           .module = record.value("module", ""),
                           .options = record.value("options", ""),
                           .is_named = record.value("named", false)};
    holders_[{handle.kind, record.value("number", 0)}].push_back({handle, false});
  }
  is_loaded_ = true;
}

int HandleNumbers::lowest_available(const NewHandle& handle, bool is_in_step) {
  const auto blocks = [&](const Holder& holder) {
    if (holder.handle.module != handle.module) {  // kubectl and nomad both have a "cluster"
      return !holder.handle.is_named && !handle.is_named;
    }
    // A recipe may create its handle at first use, which is in another step after a resume. It must
    // keep its name, by which its target is verified and its payments are recognized.
    return holder.is_of_this_session || !is_in_step || holder.handle.options != handle.options;
  };
  int number = 1;
  while (std::ranges::any_of(holders_[{handle.kind, number}], blocks)) {
    ++number;
  }
  return number;
}

int HandleNumbers::take(Session& session, const Scope& scope, const NewHandle& handle) {
  if (!is_loaded_) {
    load(session.state());
  }
  // Probes and conditions do not run in every attempt, so their handles are counted separately.
  const std::string series =
      fmt::format("{} {} {}", handle.module, scope.mode == Mode::look ? "look" : "act", scope.path);
  const std::string position = fmt::format("{} {}", ++scope.attempt->ordinals[series], series);
  const Json* recorded = records::kHandle.find(session.state(), position);
  const int number = recorded != nullptr ? recorded->value("number", 1)
                                         : lowest_available(handle, scope.in_step());
  holders_[{handle.kind, number}].push_back({handle, true});
  if (recorded == nullptr && scope.in_step() && !session.settings.replay_only) {
    const Json record{{"kind", handle.kind},
                      {"module", handle.module},
                      {"options", handle.options},
                      {"named", handle.is_named},
                      {"number", number}};
    session.journal.append(records::kHandle.event(record, position));
  }
  return number;
}

}  // namespace runbook::lua
