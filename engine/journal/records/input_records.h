#pragma once
// The project files that steps have used as inputs, and the versions of those files. engine/files
// writes these records. None of them counts as progress of a scope.

#include <map>
#include <string>
#include <vector>

#include "engine/journal/records/record.h"

namespace runbook {

/// What a step's own calls did, without those of its nested steps.
struct StepUsage {
  /// By path relative to the project: whether the step had a side effect besides applying the file.
  std::map<std::string, bool> inputs{};
  bool has_effect = false;
  bool keeps_result = false;  ///< its `on_replay` is 'reuse' or 'repeat'

  bool operator==(const StepUsage&) const = default;
};
void to_json(Json& json, const StepUsage& usage);
void from_json(const Json& json, StepUsage& usage);

/// The fingerprints of a file, by the event from which steps have used each.
using InputVersions = std::map<Sequence, std::string>;
/// By path: the latest modification time in a file or directory that a step's command has named.
using ArgumentTimes = std::map<std::string, std::int64_t>;

namespace records {

/// The key is the event's own sequence. The value describes the attempt that the next event ends,
/// and the successful attempts of that session until the next such record. So a long loop of
/// similar steps needs only one record.
inline constexpr RunRecord<StepUsage> kStepUsage{"later sources", "usage "};
inline constexpr RunRecord<InputVersions> kInputVersions{"later sources", "input "};
/// The last event at which all inputs had their latest recorded versions.
inline constexpr RunRecord<Sequence> kInputsVerified{"later sources", "inputs verified"};
inline constexpr ScopedRecord<ArgumentTimes> kArgumentTimes{"later sources", "argument times"};
/// One of those paths, which has changed between two sessions.
inline constexpr ScopedRecord<std::string> kChangedArgument{"later sources", "changed argument"};
/// Of a loop: the event at which an operator has accepted that finished items left its list.
inline constexpr ScopedRecord<Sequence> kRemovalAccepted{"later sources", "removal accepted"};
/// Of a step: the event at which the changed inputs of its finished calls were accepted.
inline constexpr ScopedRecord<Sequence> kCallInputsAccepted{"later sources", "calls accepted"};

}  // namespace records

/// Returns the fingerprint that a step which ended at this event has used.
const std::string& version_at(const InputVersions& versions, Sequence end);

/// A snapshot of the records. `state` must outlive it.
class InputHistory {
 public:
  using Steps = std::vector<const StepState*>;

  explicit InputHistory(const RunState& state);

  /// Returns null if that is unknown, as after a kill, a mark, or a session of an older version.
  const StepUsage* usage_of(const StepState& step) const;
  bool may_have_effect(const StepState& step) const;
  /// Returns the finished steps of the recipe that have used the file, in their order.
  Steps users_of(const std::string& file) const;
  /// Returns whether a call of this step, or of a later one, has written the file.
  bool was_overwritten(const std::string& file, const StepState& user) const;
  /// Returns, by file, the finished steps that have used another version than the latest one.
  /// Omits the steps that keep their result, and those whose input the run has overwritten.
  std::map<std::string, Steps> outdated_steps() const;

 private:
  const RunState& state_;
  std::map<Sequence, StepUsage> usages_;
  std::map<std::string, Sequence> last_writes_;  ///< by file: the end of its last writer
};

/// Returns the paths of the first few steps, and the number of the others.
std::string listed_steps(const InputHistory::Steps& steps);
/// Returns `app.conf has changed since "configure/a" used it`.
std::string changed_input_text(const std::string& file, const InputHistory::Steps& users);

}  // namespace runbook
