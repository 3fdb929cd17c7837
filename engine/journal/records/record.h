#pragma once
// Typed readers and writers of value.recorded events. kinds.h declares one for each kind of record.
// Readers throw Error(journal_corrupt) if a stored value does not have the declared type.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "engine/base/json.h"
#include "engine/journal/run_state.h"

namespace runbook::records {

/// The part of a kind that is independent of the type of its values.
class RecordKind {
 public:
  /// Kinds that share a function differ in the prefix of their keys.
  constexpr explicit RecordKind(std::string_view function, std::string_view key_prefix = "")
      : function_(function), key_prefix_(key_prefix) {}

  constexpr std::string_view function() const { return function_; }
  bool matches(const event::ValueRecorded& recorded) const;

 protected:
  struct Stored {
    std::string_view scope, key;
    const Json* value = nullptr;
  };
  const Json* find_stored(const RunState& state, std::string_view scope,
                          std::string_view key) const;
  /// Sorted by scope and key. Visits every value of the run if any step has this kind.
  std::vector<Stored> all_stored(const RunState& state) const;
  event::ValueRecorded stored_event(Json value, std::string_view key) const;
  [[noreturn]] void reject_value() const;

 private:
  std::string_view function_, key_prefix_;
};

template <typename Value>
class TypedRecord : public RecordKind {
 public:
  using RecordKind::RecordKind;
  /// Null or empty if there is no record. JSON is not copied: the run's state owns it.
  using Found = std::conditional_t<std::is_same_v<Value, Json>, const Json*, std::optional<Value>>;

  /// Returns the event that records the value. It replaces a value with the same scope and key.
  runbook::event::ValueRecorded event(const Value& value, std::string_view key = "") const {
    return stored_event(Json(value), key);
  }
  /// Returns the event's value if the event is of this kind.
  Found read(const runbook::event::ValueRecorded& recorded) const {
    return found(matches(recorded) ? &recorded.value : nullptr);
  }

 protected:
  Value decode(const Json& stored) const {
    try {
      return stored.get<Value>();
    } catch (const Json::exception&) {
      reject_value();
    }
  }
  Found found(const Json* stored) const {
    if constexpr (std::is_same_v<Value, Json>) {
      return stored;
    } else {
      return stored == nullptr ? Found() : Found(decode(*stored));
    }
  }
};

/// A record of the whole run. Append its event without a step.
template <typename Value>
class RunRecord : public TypedRecord<Value> {
 public:
  using TypedRecord<Value>::TypedRecord;

  bool exists(const RunState& state, std::string_view key = "") const {
    return this->find_stored(state, "", key) != nullptr;
  }
  auto find(const RunState& state, std::string_view key = "") const {
    return this->found(this->find_stored(state, "", key));
  }
  /// Returns the values by key.
  std::map<std::string, Value> all(const RunState& state) const {
    std::map<std::string, Value> values;
    for (const auto& stored : this->all_stored(state)) {
      if (stored.scope.empty()) {
        values.emplace(stored.key, this->decode(*stored.value));
      }
    }
    return values;
  }
};

/// A record of a step, loop or group. Append its event with that path. The record follows a rename,
/// and is forgotten by a rewind or --rerun.
template <typename Value>
class ScopedRecord : public TypedRecord<Value> {
 public:
  using TypedRecord<Value>::TypedRecord;
  struct Entry {
    std::string scope, key;
    Value value;
  };

  bool exists(const RunState& state, std::string_view scope, std::string_view key = "") const {
    return this->find_stored(state, scope, key) != nullptr;
  }
  auto find(const RunState& state, std::string_view scope, std::string_view key = "") const {
    return this->found(this->find_stored(state, scope, key));
  }
  /// Returns the records of all scopes, sorted by scope and key.
  std::vector<Entry> all(const RunState& state) const {
    std::vector<Entry> entries;
    for (const auto& stored : this->all_stored(state)) {
      entries.push_back(
          {std::string(stored.scope), std::string(stored.key), this->decode(*stored.value)});
    }
    return entries;
  }
};

}  // namespace runbook::records
