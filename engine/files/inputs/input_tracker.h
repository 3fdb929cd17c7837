#pragma once
// Records which project files each step has used, and compares them when a session begins and ends.
// A declared input is hashed at its first use in a session. No record needs a commit of its own.

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/files/file_state.h"
#include "engine/files/inputs/source_tracker.h"
#include "engine/files/project_paths.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/input_records.h"

namespace runbook {

/// What one call of a primitive does.
struct CallUsage {
  std::vector<std::string> inputs{};    ///< files and directories; only the project's are tracked
  std::vector<std::string> patterns{};  ///< see Function::listed_patterns
  bool has_effect = false;
  bool is_once = false;
  bool is_command = false;
  bool is_nested = false;  ///< a primitive in Lua makes it
  // As in StepUsage.
  bool keeps_result = false;
  bool may_save = false;
  bool may_generate = false;
  bool runs_git = false;
};

/// Loop thread only.
class InputTracker {
 public:
  static constexpr std::size_t kMostInputs = 2'000;  ///< of a run

  /// `journal` and `vault` must outlive this.
  InputTracker(Journal& journal, const SecretVault& vault, const ProjectPaths& project)
      : journal_(journal),
        vault_(vault),
        project_(project),
        sources_(journal, vault, project.root) {}

  void add_call(const StepState& step, const CallUsage& call);
  /// Returns the inputs of the step's current once call that had another version at this event.
  std::vector<std::string> changed_call_inputs(const StepState& step, Sequence since) const;
  /// Adds the secret parameters that a call of the step has received.
  void add_secrets(const StepState& step, std::set<std::string> names) {
    unfinished_[step.index].secrets.merge(names);
  }
  /// Adds the files that a command of the step has read.
  void add_reads(const StepState& step, CommandReads reads);
  /// REQUIRES: the next event ends the step's attempt with this state.
  void end_attempt(const StepState& step, State end);

  /// Sets when the processes of earlier sessions had all ended. Even if such a session was killed,
  /// it has not made a later change.
  void set_idle_since(Timestamp time) { idle_since_ = time; }
  void set_baseline(std::shared_ptr<const FileBaseline> baseline) {
    sources_.baseline = std::move(baseline);
  }
  /// Returns the changes that compare() has found, and that Git could not confirm.
  std::vector<InputChange> take_unconfirmed() { return std::exchange(sources_.unconfirmed, {}); }
  /// Records the inputs that have changed since the previous session, so that InputHistory finds
  /// the outdated steps. Returns notes about the changes that the run itself may have made.
  std::vector<std::string> compare();

  /// Records the inputs' states while no step acts, so that compare() treats a later change like
  /// one between sessions. The pause lasts until end_pause() or the next side effect.
  void pause();
  void end_pause() { is_paused_ = false; }
  bool is_paused() const { return is_paused_; }
  /// Records the states in which the session leaves the inputs. Returns notes about their changes.
  std::vector<std::string> end_session(bool is_run_over);

 private:
  /// Returns the path relative to the project, or an empty string if it is not tracked.
  const std::string& track(const std::string& path);
  void begin_effect(const StepState& step, bool is_command);
  void record_own_changes();
  FileState read(const std::string& file) const;
  bool is_committed(const std::string& file);
  std::string committed_version(const FileState& state) const;
  /// Returns the fingerprint in the form that `known` has for this state, if it has one.
  std::string fingerprint(const FileState& state, const InputVersions& known) const;
  void add_version(const std::string& file, const FileState& state);
  /// Lets the steps that have used the latest version count as having used this state.
  void replace_version(const std::string& file, const FileState& state);
  std::vector<std::string> record_changes(const std::map<std::string, FileState>& changed,
                                          const InputHistory& history);

  Journal& journal_;
  const SecretVault& vault_;
  ProjectPaths project_;
  SourceTracker sources_;
  std::shared_ptr<const SourceVersions> committed_;     ///< listed once there are many inputs
  std::unordered_map<std::string, std::string> names_;  ///< the results of track()
  std::map<std::string, FileState> states_;             ///< of all inputs, as last read
  std::map<std::uint32_t, StepUsage> unfinished_;       ///< by the index of the step
  std::set<std::uint32_t> earlier_effects_;  ///< the steps whose earlier attempts may have acted
  /// The reads of the earlier attempts of steps whose finished calls will be replayed.
  std::map<std::uint32_t, CommandReads> earlier_reads_;
  std::optional<StepUsage> last_recorded_;
  std::map<std::uint32_t, std::set<std::string>> call_inputs_;  ///< see changed_call_inputs()
  std::vector<std::string> closing_notes_;
  Timestamp idle_since_ = 0;  ///< 0 if it is unknown
  bool has_too_many_ = false;
  bool is_paused_ = false;
};

}  // namespace runbook
