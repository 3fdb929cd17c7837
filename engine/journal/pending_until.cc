#include "engine/journal/pending_until.h"

#include <cstdint>
#include <utility>

#include "engine/base/error.h"
#include "engine/journal/records/record.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

/// The number of a session, and the path.
constexpr records::RunRecord<std::pair<std::uint32_t, std::string>> kRenamedUntil{"later sources",
                                                                                  "until"};

bool has_stopped_for_until(const RunState& state) {
  return !state.session_open && state.phase == RunPhase::interrupted &&
         (state.exit == 0 || Error::from_json(state.error).detail.contains(kUntilPassed));
}

}  // namespace

event::ValueRecorded renamed_until_event(const RunState& state, const std::string& path) {
  return kRenamedUntil.event({state.sessions, path});
}

std::optional<std::string> renamed_until(const RunState& state) {
  const auto record = kRenamedUntil.find(state);
  return record && record->first == state.sessions ? std::optional(record->second) : std::nullopt;
}

std::string recorded_until(const RunState& state) {
  const auto context = recorded_context(state);
  const bool has_until = context && context->options && context->options->contains("--until");
  return has_until ? context->options->at("--until") : std::string();
}

std::string pending_until(const RunState& state) {
  if (state.finished || state.cancel) {
    return {};
  }
  const bool awaits_job = state.submission && (state.starts.empty() ||
                                               state.submission->sequence > state.starts.back());
  if (awaits_job && state.submission->request.contains("until")) {
    const std::string& submitted = string_field(state.submission->request, "until");
    return submitted == kWholeRecipe ? std::string() : submitted;
  }
  return has_stopped_for_until(state) ? std::string() : recorded_until(state);
}

}  // namespace runbook
