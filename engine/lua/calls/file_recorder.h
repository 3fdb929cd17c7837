#pragma once
// Connects a session's calls to engine/files, and keeps the records of
// engine/journal/locations/left_files.h up to date. A call never waits for a commit. Get it with
// Host::of_session().

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/files/edits/edit_tracker.h"
#include "engine/files/edits/file_saver.h"
#include "engine/files/file_state.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/git_work.h"
#include "engine/lua/calls/primitive.h"
#include "engine/module/module.h"
#include "engine/step/first_action.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Returns whether the session scans the checkout after calls that may change files.
bool tracks_edits(const Session& session, const Host& host);

class FileRecorder {
 public:
  /// The call that has changed a file. `step` is empty for a probe.
  struct Writer {
    std::string step;
    bool is_once = false;
    bool creates = false;  ///< the path is the option `creates` of a command
    bool is_key = false;
    bool is_state = false;
  };

  /// Records `path`, and reads the recorded paths above and below it again. For the project's root
  /// it does only the latter. Reading again is skipped while it has used more than 2% of the time,
  /// except for the paths that a job has saved.
  Task<void> record(Session& session, Host& host, std::filesystem::path path, Writer writer);
  /// Reads all recorded paths again, at the end of a session.
  Task<void> refresh(Session& session, Host& host);

  /// A call that may change the checkout. Concurrent calls cannot be told apart, so it gets all the
  /// changes that are found while it runs.
  struct Editor {
    std::string step;
    bool is_command = false;  ///< it may run a program
    EditingCall kind = EditingCall::repeated;
    bool has_failed = false;
    std::uint32_t first_set = 0;
    std::size_t first_edit = 0, first_ref = 0;
    HeldGitFile index{};   ///< at its start
    std::string commit{};  ///< HEAD at its start
  };
  /// The first call lists the checkout, if tracks_edits().
  Task<void> begin_call(Session& session, Host& host, Editor& editor);
  /// Saves or records the changes. A failure is only a warning, because the call has ended.
  Task<void> end_call(Session& session, Host& host, const Editor& editor);

 private:
  using Time = std::chrono::steady_clock;

  // In file_recorder_checkout.cc.
  Task<void> start_tracking(Session& session, Host& host);
  Task<void> record_edits(Session& session, Host& host, const Editor& editor);
  Task<void> record_git_changes(Session& session, Host& host, const Editor& editor);
  Task<GitChanges> find_git_work(Session& session, Host& host, const Editor& editor);
  void record_unsaved_paths(Session& session, const Host& host);
  /// A CI job also saves this path, which a call has named. Cluster jobs use `saver_` instead.
  void add_output(const Session& session, const Host& host, const std::string& name);

  /// Records the files as if the call had named them.
  Task<void> record_all(Session& session, Host& host, std::set<std::string> files, Writer writer);
  void load(const RunState& state, const Host& host);
  /// Warns once of each of the first few files that have a `problem`.
  void note_saving(Session& session, const std::string& file, const std::string& problem);
  void report_saved_files(Session& session, const std::string& run);
  std::vector<std::string> related_to(const std::string& file) const;
  bool has_time() const;
  /// Records the present states. Returns the files that changed since this session last read them.
  /// `written` is saved even if only its mode has changed.
  Task<std::vector<std::string>> update(Session& session, Host& host,
                                        std::vector<std::string> files, std::string written,
                                        bool is_key);

  bool is_loaded_ = false;
  /// By path relative to the project. The type is empty until this session has read the file.
  std::map<std::string, FileState> known_;
  Time::time_point began_ = Time::now();
  Time::duration spent_{};
  std::optional<FileSaver> saver_;  ///< only in a job
  std::set<std::string> unsaved_;

  std::optional<FirstAction> tracking_start_;
  EditTracker tracker_;
  std::vector<std::string> new_outputs_;
  std::vector<std::string> unsaved_edits_;  ///< the names of the files, in the order found
  std::set<std::string> saved_paths_;  ///< the files with saved edits, and the directories above
  std::map<std::string, std::string> new_paths_;  ///< the step that created each
  std::optional<GitRefs> refs_;
  std::vector<std::pair<std::string, GitChange>> changed_refs_;  ///< in the order found
  std::filesystem::path work_tree_;                              ///< empty unless edits are tracked
  std::vector<std::string> new_submodules_;  ///< not checked out when the tracking started
  GitWork submodule_edits_;
  int running_commands_ = 0;
};

/// Runs a primitive, and then records the known files that its tool has changed. A job saves them
/// even after a failure, because an outdated copy would be restored unnoticed. Also records the
/// other changes of the checkout. All arguments must outlive the task.
Task<Json> run_and_record_files(Session& session, const Scope& scope, const Primitive& primitive,
                                Call& call);

}  // namespace runbook::lua
