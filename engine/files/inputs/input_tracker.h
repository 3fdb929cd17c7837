#pragma once
// Records which files each step has used, and has them compared when a session begins and pauses.
// No file is read when it is used, and no record needs a commit of its own.

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "engine/files/project_paths.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/input_records.h"

namespace runbook {

class BaselineKeeper;
class SecretVault;
struct EarlierCheckout;

/// What one call of a primitive does.
struct CallUsage {
  std::vector<std::string> inputs{};    ///< files and directories
  std::vector<std::string> patterns{};  ///< see Function::listed_patterns
  bool has_effect = false;
  bool is_once = false;
  bool is_command = false;
  bool is_nested = false;  ///< a primitive in Lua makes it
  // As in StepUsage.
  bool exports_output = false;
  bool may_generate = false;
};

/// Loop thread only.
class InputTracker {
 public:
  /// `journal` and `vault` must outlive this. `run_directory` is empty if the run cannot be
  /// resumed.
  InputTracker(Journal& journal, const SecretVault& vault, const std::filesystem::path& root,
               const std::filesystem::path& run_directory, bool is_resume);
  ~InputTracker();
  InputTracker(const InputTracker&) = delete;
  InputTracker& operator=(const InputTracker&) = delete;

  void begin_attempt(const StepState& step, bool accepts_untracked);
  void add_call(const StepState& step, const CallUsage& call);
  /// Adds the secret parameters that a call of the step has received.
  void add_secrets(const StepState& step, std::set<std::string> names) {
    unfinished_[step.index].secrets.merge(names);
  }
  /// Adds the files that a command of the step has read.
  void add_reads(const StepState& step, CommandReads reads);
  /// Adds a file that `setup` is about to read, and that every later step may depend on.
  void add_setup_input(const std::string& path);
  /// Returns the files of the finished call that the step is about to replay.
  StepUsage files_of_kept_call(const StepState& step, const CallState& call) const;
  /// REQUIRES: the next event ends the step's attempt with this state.
  void end_attempt(const StepState& step, State end);

  /// Until the result is destroyed, a changed file counts as the run's own work. Without a side
  /// effect, that holds only for untracked files.
  std::shared_ptr<void> begin_running_call(bool has_effect);
  /// Call it after a call has written a file. If the session is killed, only later changes count.
  void note_action() const;

  /// Without this, as in a run with mocks, neither Git nor files outside the project are used.
  void set_earlier_checkout(std::shared_ptr<const EarlierCheckout> checkout);
  /// Records the files that have changed since the previous session or the pause, so that
  /// file_changes() finds the outdated steps. Returns notes about what it could not check.
  std::vector<std::string> compare();

  /// Takes a baseline while no step acts, so that compare() treats a later change like one between
  /// sessions. The pause lasts until end_pause() or the next side effect.
  void pause();
  /// Records the names of the recipe's env files. If they differ from the recorded ones, each of
  /// those counts as changed, because its users would now get other variables.
  void record_env_file_names();
  void end_pause() { is_paused_ = false; }
  bool is_paused() const { return is_paused_; }
  /// Takes the baseline for the next session. Returns notes as compare() does.
  std::vector<std::string> end_session(bool is_run_over);

 private:
  struct OnceCall {
    Sequence after = 0;  ///< it begins after this event
    StepUsage files{};
  };

  /// Returns the name of an input, or an empty string if it is not compared.
  const std::string& track(const std::string& path);
  std::string outside_name(const std::string& path) const;
  void begin_effect(const StepState& step, bool is_command);
  void record_finished_calls();

  Journal& journal_;
  const SecretVault& vault_;
  ProjectPaths project_;
  std::unique_ptr<BaselineKeeper> baseline_;
  std::unordered_map<std::string, std::string> names_;  ///< the results of track()
  std::map<std::uint32_t, StepUsage> unfinished_;       ///< by the index of the step
  std::map<std::uint32_t, OnceCall> once_calls_;        ///< the current one of each step
  std::set<std::uint32_t> earlier_effects_;  ///< the steps whose earlier attempts may have acted
  /// The reads of the earlier attempts of steps whose finished calls will be replayed.
  std::map<std::uint32_t, CommandReads> earlier_reads_;
  std::optional<StepUsage> last_recorded_;
  std::vector<std::string> closing_notes_;
  bool needs_comparison_;  ///< a new baseline would hide the changes since the previous session
  bool is_paused_ = false;
};

}  // namespace runbook
