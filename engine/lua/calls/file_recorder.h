#pragma once
// Keeps the records of engine/journal/locations/left_files.h up to date during a session. A call
// never waits for a commit. In a cluster job it also saves the files. Get it with
// Host::of_session().

#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/files/file_saver.h"
#include "engine/files/file_state.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/module.h"
#include "engine/step/session.h"

namespace runbook::lua {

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

 private:
  using Time = std::chrono::steady_clock;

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
};

/// Runs a primitive, and then records the known files that its tool has changed. A job saves them
/// even after a failure, because an outdated copy would be restored unnoticed. Also saves the edits
/// of tracked files, if saves_edits(). All arguments must outlive the task.
Task<Json> run_and_record_files(Session& session, const Scope& scope, const Primitive& primitive,
                                Call& call);

}  // namespace runbook::lua
