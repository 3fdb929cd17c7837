#pragma once
// Keeps the records of engine/journal/left_files.h up to date during a session. It never waits for
// a commit. Get it with Host::of_session().

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "engine/lua/calls/file_state.h"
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
  };

  /// Records `path`, and reads the recorded paths above and below it again. For the project's root
  /// it does only the latter. Reading again is skipped while it has used more than 2% of the time.
  Task<void> record(Session& session, Host& host, std::filesystem::path path, Writer writer);
  /// Reads all recorded paths again, at the end of a session.
  Task<void> refresh(Session& session, Host& host);

 private:
  using Time = std::chrono::steady_clock;

  void load(const RunState& state);
  std::vector<std::string> related_to(const std::string& file) const;
  bool has_time() const;
  /// Records the present states. Returns the files that changed since this session last read them.
  Task<std::vector<std::string>> update(Session& session, Host& host,
                                        std::vector<std::string> files);

  bool is_loaded_ = false;
  /// By path relative to the project. The type is empty until this session has read the file.
  std::map<std::string, FileState> known_;
  Time::time_point began_ = Time::now();
  Time::duration spent_{};
};

}  // namespace runbook::lua
