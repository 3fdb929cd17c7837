#pragma once
// The project files that steps have used as inputs, and the versions of those files. engine/files
// writes these records. None of them counts as progress of a scope.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/journal/records/command_reads.h"
#include "engine/journal/records/record.h"

namespace runbook {

/// What a step's own calls did, without those of its nested steps.
struct StepUsage {
  /// By path relative to the project: whether the step had a side effect besides applying the file.
  std::map<std::string, bool> inputs{};
  bool has_effect = false;
  bool keeps_result = false;  ///< its `on_replay` waives the check of changed inputs
  bool has_several_effects = false;
  bool may_save = false;      ///< a call looks like a backup, or has exported a command's output
  bool may_generate = false;  ///< a call has returned a secret or random bytes
  CommandReads reads{};
  bool has_run_git = false;         ///< see files/git/git_invocations.h
  std::set<std::string> secrets{};  ///< the secret parameters in its calls

  bool operator==(const StepUsage&) const = default;
};
void to_json(Json& json, const StepUsage& usage);
void from_json(const Json& json, StepUsage& usage);

/// The fingerprints of a file, by the event from which steps have used each.
using InputVersions = std::map<Sequence, std::string>;
/// Starts the fingerprint of a committed file. Unlike the others, it is quick to compute.
inline constexpr std::string_view kCommittedVersion = "git:";

namespace records {

/// The key is the event's own sequence. The value describes the attempt that the next event ends,
/// and the successful attempts of that session until the next such record. So a long loop of
/// similar steps needs only one record.
inline constexpr RunRecord<StepUsage> kStepUsage{"later sources", "usage "};
inline constexpr RunRecord<InputVersions> kInputVersions{"later sources", "input "};
/// Replaces kInputVersions for a file with a kCommittedVersion, which version 0.4.0 cannot compare.
inline constexpr RunRecord<InputVersions> kCommittedInput{"later sources", "committed input "};
/// The last event at which all inputs had their latest recorded versions.
inline constexpr RunRecord<Sequence> kInputsVerified{"later sources", "inputs verified"};
/// Of a finished step: the event at which an operator has accepted the changes that outdated it.
inline constexpr ScopedRecord<Sequence> kChangesAccepted{"later sources", "changes accepted"};
/// Of a loop: the event at which an operator has accepted that finished items left its list.
inline constexpr ScopedRecord<Sequence> kRemovalAccepted{"later sources", "removal accepted"};
/// Of a step: the event at which the changed inputs of its finished calls were accepted.
inline constexpr ScopedRecord<Sequence> kCallInputsAccepted{"later sources", "calls accepted"};

}  // namespace records

std::map<std::string, InputVersions> all_input_versions(const RunState& state);
/// Returns no versions if no step has used the file.
InputVersions input_versions(const RunState& state, const std::string& file);
event::ValueRecorded input_versions_event(const std::string& file, const InputVersions& versions);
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
  /// Returns the event as of which a finished step counts as having used its files and code.
  Sequence current_at(const StepState& step) const;
  /// Returns the finished steps of the recipe whose commands have read or listed files, or could
  /// not be observed, grouped by their record.
  const std::vector<std::pair<const StepUsage*, Steps>>& observed_steps() const;
  /// Returns the files that any attempt, even a failed one, has read or declared as an input.
  CommandReads all_reads() const;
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
  mutable std::optional<std::vector<std::pair<const StepUsage*, Steps>>> observed_;
  std::map<std::string, Sequence> last_writes_;  ///< by file: the end of its last writer
};

/// Returns whether a new attempt of the step would replay a once call.
bool has_finished_call(const RunState& state, const StepState& step);
/// Returns the paths of the first few steps, and the number of the others.
std::string listed_steps(const InputHistory::Steps& steps);
/// Returns `app.conf has changed since "configure/a" used it`.
std::string changed_input_text(const std::string& file, const InputHistory::Steps& users);

}  // namespace runbook
