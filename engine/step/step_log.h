#pragma once
// The logs of a run's steps: runs/<id>/logs/<ordinal>-<slug>.<attempt>.log, 0600, redacted, a time
// before each line.

#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "engine/base/clock.h"
#include "engine/base/fs/file.h"
#include "engine/base/secrets/secret.h"

namespace runbook {

/// Returns the file name of an attempt's log: "0004-fund-the-team-0xabc.2.log" for the second
/// attempt of the fourth step that began in the run.
std::string step_log_name(std::size_t ordinal, std::string_view path, std::uint32_t attempt);

/// Returns what was ended because its session was killed, as the reaper wrote it into the log;
/// empty if nothing was.
std::string ended_with_session(const std::filesystem::path& log);

/// The open logs of a session. Loop thread only.
class StepLogs {
 public:
  /// Writes no logs if `folder` is empty (tests). `redactor` and `clock` must outlive this.
  StepLogs(std::filesystem::path folder, const Redactor& redactor, Clock& clock);
  /// Adds a line, with secrets masked, and opens the file if it is the first. `stream` is "out",
  /// "err" or "log"; the reaper writes "end". If the file cannot be written, the debug log says so
  /// once, and the run goes on. Throws Error(file_unwritable) if there is no folder and none can be
  /// made.
  void write(std::size_t ordinal, std::string_view path, std::uint32_t attempt,
             std::string_view stream, std::string_view line);
  /// Like write(), for several lines that are masked already. Each line ends with a newline, which
  /// the last one may lack. They share one timestamp and one system call.
  void write_masked(std::size_t ordinal, std::string_view path, std::uint32_t attempt,
                    std::string_view stream, std::string_view lines);
  /// Closes the log of the step's latest attempt, if it is open.
  void close(std::size_t ordinal);
  /// Returns the file that write() writes; empty if it writes none.
  std::filesystem::path file(std::size_t ordinal, std::string_view path,
                             std::uint32_t attempt) const;

 private:
  std::filesystem::path folder_;
  const Redactor& redactor_;
  Clock& clock_;
  bool complained_ = false;
  struct Open {
    std::uint32_t attempt = 0;
    FileDescriptor file;
  };
  std::map<std::size_t, Open> open_;  ///< by the step's ordinal: the log of its latest attempt
};

}  // namespace runbook
