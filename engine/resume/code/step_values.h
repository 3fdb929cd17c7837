#pragma once
// Reads the records of the parameters and inherited variables that finished steps have used.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/json.h"
#include "engine/journal/records/used_values.h"

namespace runbook {

struct ParameterReads {
  using Names = std::optional<std::set<std::string>>;  ///< nullopt: all of them, or unknown
  Names own{};                                         ///< by the step and its nested steps
  Names earlier{};  ///< also by `setup` and the earlier steps, which may have cached a value
};

/// A snapshot of the records. `state` must outlive it.
class StepValues {
 public:
  explicit StepValues(const RunState& state);

  /// Returns null if that is unknown, as after a mark or a session of an older version.
  const UsedValues* of(const StepState& step) const;
  ParameterReads parameters_of(const StepState& step) const;
  ParameterReads::Names parameters_of_setup() const;
  /// Returns whether the step certainly finished before any code read one of these parameters.
  bool precedes_reads(const StepState& step, const Json& parameters) const;

 private:
  struct Entry {
    UsedValues values;
    ParameterReads::Names so_far;
  };
  const Entry* find(const StepState& step) const;

  const RunState& state_;
  std::map<Sequence, Entry> entries_;
};

}  // namespace runbook
