#pragma once
// Records which project files each step has used, and compares them when a session begins and ends.
// A file is hashed at its first use in a session. No record needs a commit of its own.

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "engine/files/argument_files.h"
#include "engine/files/file_state.h"
#include "engine/journal/journal.h"
#include "engine/journal/records/input_records.h"

namespace runbook {

/// Loop thread only.
class InputTracker {
 public:
  static constexpr std::size_t kMostInputs = 2'000;  ///< of a run

  /// `journal` and `vault` must outlive this.
  InputTracker(Journal& journal, const SecretVault& vault, const ProjectPaths& project)
      : journal_(journal), vault_(vault), project_(project), arguments_(journal, project) {}

  /// Notes that a call of the step reads this file or directory. Ignores paths outside the project.
  void add_input(const StepState& step, const std::string& path, bool keeps_result);
  void add_effect(const StepState& step);
  ArgumentFiles& arguments() { return arguments_; }
  /// REQUIRES: the next event ends the step's attempt with this state.
  void end_attempt(const StepState& step, State end);

  /// Records the inputs that have changed since the previous session, so that InputHistory finds
  /// the outdated steps. Returns notes about the changes that the run itself may have made.
  std::vector<std::string> compare();
  /// Records that all finished steps count as having used the latest version.
  void accept(const std::string& file);
  /// Records the states in which the session leaves the inputs. Returns notes about their changes.
  std::vector<std::string> end_session(bool is_run_over);

 private:
  /// Returns the path relative to the project, or an empty string if it is not tracked.
  const std::string& track(const std::string& path);
  FileState read(const std::string& file) const;
  std::string fingerprint(const FileState& state) const;
  void add_version(const std::string& file, const FileState& state);
  /// Lets the steps that have used the latest version count as having used this state.
  void replace_version(const std::string& file, const FileState& state);
  std::vector<std::string> record_changes(const std::map<std::string, FileState>& changed,
                                          const InputHistory& history);

  Journal& journal_;
  const SecretVault& vault_;
  ProjectPaths project_;
  ArgumentFiles arguments_;
  std::unordered_map<std::string, std::string> names_;  ///< the results of track()
  std::map<std::string, FileState> states_;             ///< of all inputs, as last read
  std::map<std::uint32_t, StepUsage> unfinished_;       ///< by the index of the step
  std::set<std::uint32_t> earlier_effects_;  ///< the steps whose earlier attempts may have acted
  std::optional<StepUsage> last_recorded_;
  bool has_too_many_ = false;
};

}  // namespace runbook
