#pragma once
// The records of changed files, and the finished work that each change makes outdated.
// engine/files/inputs writes them.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/journal/records/input_changes.h"

namespace runbook {

/// Describes the files that finished work has used, at a time when no step was acting. The
/// baseline itself is private, so another checkout has only `commit` and `modified`.
struct BaselineRecord {
  Sequence sequence = 0;
  std::string commit{};                           ///< in a cluster job, the blob of its archive
  std::map<std::string, std::string> modified{};  ///< the fingerprints of those that differ from it
  bool has_baseline = false;                      ///< false up to version 0.7.0
};
void to_json(Json& json, const BaselineRecord& record);
void from_json(const Json& json, BaselineRecord& record);

/// The fingerprints of a file, by the event from which steps have seen each. Empty if it is absent.
using FileVersions = std::map<Sequence, std::string>;

/// A file that has changed, and the ways in which steps may have used it other than by its name.
struct FileChange {
  FileVersions versions{};
  CommandReads::Names inputs{};    ///< the declared inputs that it belongs to
  CommandReads::Names patterns{};  ///< those that it matches
  std::string link_target{};       ///< of a link: its earlier target
  bool is_tracked = false;
  bool counts_in_listing = false;  ///< or for unobserved reads: Git does not ignore it
  bool was_opened = false;         ///< by any attempt, even a failed one
  bool is_lost = false;            ///< a step wrote it, and it is gone or has been reverted
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FileChange, versions, inputs, patterns, link_target, is_tracked,
                                   counts_in_listing, was_opened, is_lost)

/// A file that the recipe has read in `setup`.
struct SetupInput {
  Sequence first_read = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SetupInput, first_read)

namespace records {

inline constexpr RunRecord<BaselineRecord> kBaseline{"later sources", "sources"};
inline constexpr RunRecord<FileChange> kFileChange{"later sources", "changed file "};
inline constexpr RunRecord<SetupInput> kSetupInput{"later sources", "setup input "};
/// The files of a finished once call whose step did not end with it. The key is its `call.begun`.
inline constexpr ScopedRecord<StepUsage> kCallFiles{"later sources", "call files "};

}  // namespace records

/// Returns whether a change of this project file counts only for the steps that have opened it: the
/// root's README, TODO and CONTRIBUTING, and the files that editors leave anywhere.
bool is_incidental_file(std::string_view name);
/// Returns the last event at which a step started or ended, even if it was discarded since.
Sequence last_step_event(const RunState& state);
/// Returns whether a step that is a gate has shown its question, outside a handler.
bool is_shown_gate(const RunState& state, const StepState& step);

/// Finds the finished steps that have used another version of a file than its latest. Both
/// arguments must outlive it.
class FileUsers {
 public:
  FileUsers(const RunState& state, const InputHistory& history);

  /// Returns an entry for each cause that has steps.
  std::vector<InputChange> find(const std::string& file, const FileChange& change) const;

 private:
  const RunState& state_;
  const InputHistory& history_;
  std::map<std::string, SetupInput> setup_inputs_;
  std::multimap<std::string, const StepState*> writers_;
  InputHistory::Steps gates_;
};

/// Returns the changes of files that have outdated steps, in the order of InputChange::Cause.
std::vector<InputChange> file_changes(const RunState& state, const InputHistory& history);
/// Returns the files of a call that have changed since this event.
std::vector<std::string> changed_files_of_call(const RunState& state, const StepUsage& call,
                                               Sequence since);
/// Returns the tracked files that have changed since a gate showed its question.
std::vector<std::string> changed_files_of_gate(const RunState& state, const StepState& gate);

}  // namespace runbook
