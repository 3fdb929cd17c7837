#include "engine/journal/records/replay_warning.h"

#include <algorithm>

#include "engine/base/valid_text.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/kinds.h"

namespace runbook {

void record_replay_warning(Journal& journal, const ReplayWarning& warning, std::uint32_t attempt) {
  const std::string key = valid_text(warning.kind + " " + warning.call);  // as it is stored
  if (!records::kReplayWarning.exists(journal.state(), warning.step, key)) {
    const records::Warning value{.kind = warning.kind, .call = warning.call, .text = warning.text};
    journal.append(records::kReplayWarning.event(value, key), warning.step, attempt);
  }
}

std::vector<ReplayWarning> replay_warnings(const RunState& state) {
  std::vector<ReplayWarning> warnings;
  for (const auto& [step, key, value] : records::kReplayWarning.all(state)) {
    warnings.push_back({.step = step, .kind = value.kind, .call = value.call, .text = value.text});
  }
  std::ranges::stable_sort(warnings, {}, [&state](const ReplayWarning& warning) {
    const StepState* step = state.find_step(warning.step);
    return step == nullptr ? std::uint32_t{0} : step->index;
  });
  return warnings;
}

}  // namespace runbook
