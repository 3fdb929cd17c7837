#pragma once
// The files that steps have used. engine/files writes these records. None of them counts as
// progress of a scope.

#include <map>
#include <optional>
#include <set>
#include <string>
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
  bool accepts_untracked = false;  ///< it has on_replay = 'reuse'
  bool has_several_effects = false;
  bool exports_output = false;  ///< a command has `stdout_file`, even if it only reads
  bool may_generate = false;    ///< a call has returned a secret or random bytes
  CommandReads reads{};
  bool has_run_git = false;         ///< a command has opened the checkout's HEAD
  std::set<std::string> secrets{};  ///< the secret parameters in its calls

  bool operator==(const StepUsage&) const = default;
};
void to_json(Json& json, const StepUsage& usage);
void from_json(const Json& json, StepUsage& usage);

namespace records {

/// The key is the event's own sequence. The value describes the attempt that the next event ends,
/// and the successful attempts of that session until the next such record. So a long loop of
/// similar steps needs only one record.
inline constexpr RunRecord<StepUsage> kStepUsage{"later sources", "usage "};
/// Of a finished step: the event at which an operator has accepted the changes that outdated it.
inline constexpr ScopedRecord<Sequence> kChangesAccepted{"later sources", "changes accepted"};
/// Of a loop: the event at which an operator has accepted that finished items left its list.
inline constexpr ScopedRecord<Sequence> kRemovalAccepted{"later sources", "removal accepted"};
/// Of a step: the event at which the changed inputs of its finished calls were accepted.
inline constexpr ScopedRecord<Sequence> kCallInputsAccepted{"later sources", "calls accepted"};

}  // namespace records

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
  /// Returns the finished steps of the recipe that have declared, read or listed files, or could
  /// not be observed, grouped by their record.
  const std::vector<std::pair<const StepUsage*, Steps>>& steps_with_files() const;
  /// Returns the files that any attempt, even a failed one, has read or declared as an input.
  CommandReads all_reads() const;
  /// Returns whether a call of this step, or of a later one, has written the file.
  bool was_overwritten(const std::string& file, const StepState& user) const;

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
