#include "engine/step/replay/changed_field.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/journal/records/change_records.h"
#include "engine/step/replay/conflict_details.h"
#include "engine/step/replay/rules/values.h"

namespace runbook {
namespace {

constexpr std::array kChangeFields{"changed", "removed", "deleted", "stopped", "freed"};

const char* changed_field_of(const Json& result, bool is_native) {
  for (const char* name : kChangeFields) {
    if (result.contains(name) && result.at(name).is_boolean() && is_change_field(name, is_native)) {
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
  const char* field = changed_field_of(result, true);
  return field != nullptr && result.at(field) == false;
}

/// Makes the use of the field a conflict. Returns whether the earlier value is to be used.
bool doubt_field(AttemptReplay& replay, const replay::TracedCall& call,
                 const replay::TracedCall& earlier, const char* field, const Json& before,
                 const Json& present) {
  bool& is_used = replay.session.used_fields.emplace_back(false);
  replay.attempt.watched_field = {.name = field, .is_used = &is_used};
  const auto sentence = [&](const std::string& name) {
    return fmt::format("the field \"{}\" of {} was {} in the earlier attempt, and is {} now", field,
                       name, before.dump(), present.dump());
  };
  const ReplayConflict conflict{.kind = StopKind::changed_read,
                                .call = call.name(),
                                .text = sentence(call.name()),
                                .headline = sentence(command_and_site(replay.session, call)),
                                .earlier = before.dump(),
                                .present = present.dump()};
  replay.doubtful_fields.emplace_back(&is_used, [&replay, conflict, key = call.key, &earlier] {
    replay.conflicts.resolve(conflict, key, [&] {
      return later_effects_details(replay.session, replay.attempt.path, replay.trace, earlier);
    });
  });
  return replay.conflicts.policy_for(call.key, true) == OnReplay::reuse;
}

/// Returns the result, or its elements, if they have an `outcome` that tells whether they changed.
std::vector<Json*> objects_with_outcome(Json& result) {
  static const std::set<std::string> outcomes{"created", "configured", "unchanged",
                                              "labeled", "unlabeled",  "not labeled"};
  std::vector<Json*> objects{&result};
  if (result.is_array()) {
    for (Json& element : result) {
      objects.push_back(&element);
    }
  }
  std::erase_if(objects, [](const Json* object) {
    return !object->contains("kind") || !outcomes.contains(string_field(*object, "outcome"));
  });
  return objects;
}

std::string change_name(AttemptReplay& replay, MadeCall& call) {
  replay.tracer.locate(call);
  const SessionSettings& settings = replay.session.settings;
  const std::string subject =
      replay::canonical_bytes(call.target.empty() ? call.arguments : Json(call.target),
                              {settings.trace_folder.string(), settings.root.string()});
  // A hash of arguments is too short to confirm a guess. The count separates calls that collide.
  const std::size_t digits = call.target.empty() ? 3 : 16;
  return call.primitive + " " + to_hex(sha256(subject)).substr(0, digits);
}

/// Returns the key of the call's record, and counts the call.
std::string next_change_key(AttemptReplay& replay, MadeCall& call) {
  const std::string name = change_name(replay, call);
  return fmt::format("{} {}", name, replay.change_counts[name]++);
}

void report_change(Json& result, bool is_native) {
  if (const char* field = changed_field_of(result, is_native)) {
    result[field] = true;
  }
  for (Json* object : objects_with_outcome(result)) {
    Json& outcome = object->at("outcome");
    if (outcome == "unchanged" || outcome == "not labeled") {
      outcome = outcome == "unchanged" ? "configured" : "labeled";
    }
  }
}

/// Records that the call changes something, unless it only reverts the step's later work.
void record_change(AttemptReplay& replay, const std::string& key,
                   const replay::EarlierCall* earlier) {
  const Attempt& attempt = replay.attempt;
  if (!was_unneeded(earlier) &&
      !records::kChanged.exists(replay.session.state(), attempt.path, key)) {
    replay.session.journal.append(records::kChanged.event(true, key), attempt.path, attempt.number);
  }
}

/// Corrects kubectl's `outcome`, in a result that is an object or a list of objects.
bool restore_outcomes(AttemptReplay& replay, MadeCall& call, const replay::EarlierCall* earlier,
                      Json& result) {
  Json restored = result;
  const std::vector<Json*> objects = objects_with_outcome(restored);
  if (objects.empty()) {
    return false;
  }
  const Attempt& attempt = replay.attempt;
  const std::string key = next_change_key(replay, call);
  records::StringMap changes = records::kOutcomes.find(replay.session.state(), attempt.path, key)
                                   .value_or(records::StringMap());
  const std::size_t known_changes = changes.size();
  std::map<std::string, int> counts;  // objects in several namespaces may have the same name
  std::string before;
  std::string present;
  for (Json* object : objects) {
    const std::string name = string_field(*object, "kind") + "/" + string_field(*object, "name");
    const std::string id = fmt::format("{} {}", name, counts[name]++);
    const std::string outcome = string_field(*object, "outcome");
    if (outcome != "unchanged" && outcome != "not labeled") {
      changes.emplace(id, outcome);
    } else if (changes.contains(id)) {
      before = changes.at(id);
      present = outcome;
      object->at("outcome") = before;
    }
  }
  if (changes.size() > known_changes) {
    replay.session.journal.append(records::kOutcomes.event(changes, key), attempt.path,
                                  attempt.number);
  }
  const bool is_doubtful = earlier != nullptr && earlier->relies_on_false;
  if (before.empty() ||
      (is_doubtful && !doubt_field(replay, call, *earlier->finished, "outcome", before, present))) {
    return false;
  }
  result = std::move(restored);
  return true;
}

}  // namespace

bool is_change_field(std::string_view name, bool is_native) {
  return is_native ? std::ranges::count(kChangeFields, name) > 0
                   : name == "changed" || name == "removed";
}

ChangedField::ChangedField(AttemptReplay& replay, MadeCall& call, const CallSpec& spec)
    : replay_(replay), call_(call), will_change_(spec.traced.will_change), is_native_(spec.run) {
  if (will_change_) {
    key_ = next_change_key(replay, call);
  } else if (spec.traced.reports_change) {
    const std::string name = change_name(replay, call);
    unreported_key_ = fmt::format("{} {}", name, replay.change_counts[name]);
    was_interrupted_ =
        records::kUnreported.find(replay.session.state(), replay.attempt.path, unreported_key_)
            .value_or(false);
  }
}

void ChangedField::record_unreported(bool value) {
  const Attempt& attempt = replay_.attempt;
  if (!unreported_key_.empty() &&
      records::kUnreported.find(replay_.session.state(), attempt.path, unreported_key_)
              .value_or(false) != value) {
    replay_.session.journal.append(records::kUnreported.event(value, unreported_key_), attempt.path,
                                   attempt.number);
  }
}

void ChangedField::begin(const replay::EarlierCall* earlier) {
  if (std::exchange(has_begun_, true)) {
    return;
  }
  if (will_change_ && will_change_()) {
    record_change(replay_, key_, earlier);
  }
  record_unreported(true);
}

void ChangedField::note_certain_change(const replay::EarlierCall* earlier) {
  if (key_.empty()) {
    key_ = next_change_key(replay_, call_);
    record_change(replay_, key_, earlier);
  }
}

bool ChangedField::restore(const replay::EarlierCall* earlier, Json& result) {
  const char* field = changed_field_of(result, is_native_);
  if (field == nullptr) {
    return call_.traits->has_outcomes && restore_outcomes(replay_, call_, earlier, result);
  }
  if (key_.empty()) {
    key_ = next_change_key(replay_, call_);
  }
  const bool present = result.at(field) == true;
  if (present) {
    record_change(replay_, key_, earlier);
  }
  if (present == records::kChanged.exists(replay_.session.state(), replay_.attempt.path, key_)) {
    return false;
  }
  const bool is_doubtful = earlier != nullptr && (present || earlier->relies_on_false);
  if (is_doubtful && !doubt_field(replay_, call_, *earlier->finished, field, !present, present)) {
    return false;
  }
  result[field] = !present;
  return true;
}

bool ChangedField::finish(const replay::EarlierCall* earlier, Json& result) {
  bool is_replaced = false;
  if (was_interrupted_) {
    const Json reported = result;
    report_change(result, is_native_);
    is_replaced = result != reported;
  }
  is_replaced |= restore(earlier, result);
  if (has_begun_ || was_interrupted_) {
    record_unreported(false);
  }
  return is_replaced;
}

void ChangedField::fail(const Error& error, bool has_acted) {
  if (error.detail.contains("applied")) {
    Json applied = replay_.session.vault.conceal(error.detail.at("applied"));
    restore_outcomes(replay_, call_, nullptr, applied);  // records them for the next attempt
  }
  if (has_begun_ && !was_interrupted_ && !has_acted) {
    record_unreported(false);
  }
}

}  // namespace runbook
