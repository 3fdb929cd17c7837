#include "engine/step/changed_field.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/hash.h"
#include "engine/step/conflict_details.h"
#include "engine/step/replay/values.h"

namespace runbook {
namespace {

const char* changed_field_of(const Json& result) {
  for (const char* name : {"changed", "removed"}) {
    if (result.contains(name) && result.at(name).is_boolean()) {
      return name;
    }
  }
  return nullptr;
}

/// Returns whether the call had nothing to do at first, and the step changed its target afterwards.
bool was_unneeded(const replay::EarlierCall* earlier) {
  if (earlier == nullptr || earlier->finished == nullptr || !earlier->target_was_changed) {
    return false;
  }
  const Json& result = earlier->finished->end.value;
  const char* field = changed_field_of(result);
  return field != nullptr && result.at(field) == false;
}

/// Makes the use of the field a conflict. Returns whether the earlier value is to be used.
bool doubt_field(AttemptReplay& replay, const replay::TracedCall& call,
                 const replay::TracedCall& earlier, const char* field, bool present) {
  bool& is_used = replay.session.used_fields.emplace_back(false);
  replay.attempt.watched_field = {.name = field, .is_used = &is_used};
  replay.doubtful_fields.emplace_back(&is_used, [&replay, call, &earlier, field, present] {
    const std::string text =
        fmt::format("the field \"{}\" of {} was {} in the earlier attempt, and is {} now", field,
                    call.name(), !present, present);
    replay.conflicts.resolve({.kind = "changed_read", .call = call.name(), .text = text}, call.key,
                             [&] {
                               return call_details(replay.session, earlier, call) +
                                      later_effects_details(replay.session, replay.trace, earlier);
                             });
  });
  return replay.conflicts.policy_for(call.key, true) == OnReplay::reuse;
}

}  // namespace

std::string next_change_key(AttemptReplay& replay, MadeCall& call) {
  replay.tracer.locate(call);
  const SessionSettings& settings = replay.session.settings;
  const std::string subject =
      replay::canonical_bytes(call.target.empty() ? call.arguments : Json(call.target),
                              {settings.trace_folder.string(), settings.root.string()});
  // A hash of arguments is too short to confirm a guess. The count separates calls that collide.
  const std::size_t digits = call.target.empty() ? 3 : 16;
  const std::string name = call.primitive + " " + to_hex(sha256(subject)).substr(0, digits);
  return fmt::format("{} {}", name, replay.change_counts[name]++);
}

void record_change(AttemptReplay& replay, const std::string& key,
                   const replay::EarlierCall* earlier) {
  const Attempt& attempt = replay.attempt;
  if (!was_unneeded(earlier) &&
      !records::kChanged.exists(replay.session.state(), attempt.path, key)) {
    replay.session.journal.append(records::kChanged.event(true, key), attempt.path, attempt.number);
  }
}

bool restore_changed_field(AttemptReplay& replay, MadeCall& call, std::string key,
                           const replay::EarlierCall* earlier, Json& result) {
  const char* field = changed_field_of(result);
  if (field == nullptr) {
    return false;
  }
  if (key.empty()) {
    key = next_change_key(replay, call);
  }
  const bool present = result.at(field) == true;
  if (present) {
    record_change(replay, key, earlier);
  }
  if (present == records::kChanged.exists(replay.session.state(), replay.attempt.path, key)) {
    return false;
  }
  const bool is_doubtful = earlier != nullptr && (present || earlier->relies_on_false);
  if (is_doubtful && !doubt_field(replay, call, *earlier->finished, field, present)) {
    return false;
  }
  result[field] = !present;
  return true;
}

}  // namespace runbook
