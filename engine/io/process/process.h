#pragma once
// Child processes: argv only, on Asio with a launcher of our own (vfork, setsid, close_range). Each
// child has its own session unless it is interactive, inherits no descriptors but its streams, and
// dies with the engine (reaper.h). A child is done when it exited and its pipes are at end of file,
// or the drain limit passed.

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/io/loop.h"

namespace runbook {

enum class Stream { out, err };

/// The call that a command belongs to, for those who look after it when the engine is gone.
struct CommandOrigin {
  std::string call;           ///< "7f3a….2 PATH": print of its arguments, attempt, step
  std::filesystem::path log;  ///< of its step; empty: what it prints then is dropped
  bool logs_out = true;       ///< its stdout too
  bool is_repeated = false;   ///< what is left of the call's earlier attempts is ended first
};

struct ProcessSpec {
  std::vector<std::string>
      argv;  ///< argv[0] is looked up on PATH of `env` (else ours) unless it holds a slash
  std::filesystem::path cwd;  ///< absolute; there is no default
  std::vector<std::pair<std::string, std::string>>
      env;                         ///< added to or replacing the inherited environment
  std::vector<std::string> unset;  ///< removed from it
  std::string input;               ///< what it reads from stdin; empty = /dev/null
  int input_file = -1;             ///< a descriptor of the caller that replaces `input`
  std::string attached;      ///< if not empty: what it reads from /dev/fd/3 (a script, so that
                             ///< no secret in it stands in argv)
  bool interactive = false;  ///< the child gets the terminal itself; nothing is captured
  std::chrono::milliseconds timeout{0};  ///< 0 = none
  std::chrono::milliseconds grace{
      10'000};              ///< between INT, TERM and KILL when timed out or cancelled
  bool one_signal = false;  ///< INT once, KILL after the grace, also in a hard stop: it saves its
                            ///< work. terraform, tofu and helm get that anyway, with 10 minutes.
  CommandOrigin origin;
  std::chrono::milliseconds drain{1'000};  ///< after exit, for pipes that a grandchild still holds
  std::size_t capture = std::size_t{64}
                        << 20;  ///< bytes kept of each stream; beyond that: `truncated`
  /// Every line as it comes, without its newline (the last one may lack it in the source); bytes,
  /// not checked for UTF-8. A line longer than 1 MiB is delivered in pieces.
  std::function<void(Stream, std::string_view line)> on_line;
  /// If set, receives all of stdout, which is then neither captured nor passed to `on_line`. What
  /// it throws is handled as for `on_line`.
  std::function<void(std::string_view bytes)> on_stdout;
};

struct ProcessResult {
  std::optional<int> exit;    ///< exit status, if it exited
  std::optional<int> signal;  ///< signal number, if one ended it
  bool timed_out = false;
  bool cancelled = false;  ///< its Cancel node was requested before it ended
  bool signalled = false;  ///< we sent it a signal (so only exit 0 proves that it ended by itself)
  bool drained = true;     ///< false: the drain limit passed while somebody held its pipes
  bool truncated = false;  ///< a stream exceeded `capture`; its beginning is kept
  bool out_truncated = false;  ///< stdout did
  bool out_drained = true;     ///< like `drained`, for stdout alone
  std::string out;
  std::string err;
  std::chrono::milliseconds duration{0};
  int pid = 0;

  /// Appends to `out` or `err`, up to `limit` bytes in total, and notes any truncation.
  void capture(Stream stream, std::string_view bytes, std::size_t limit);
};

class Reaper;

class Processes {
 public:
  /// Runs programs under the eyes of `reaper`; if that is null, nobody ends them after a crash.
  /// Every child has `base_env` in its environment. SIGCHLD gets its default action: ignored, it
  /// would lose how children end. `loop` and `reaper` must outlive it.
  Processes(Loop& loop, Reaper* reaper, std::vector<std::pair<std::string, std::string>> base_env);
  ~Processes();  ///< REQUIRES: no child is running (the loop has unwound)

  /// Runs a program, and returns how it ended: a status other than 0, a timeout and a cancellation
  /// are results, too. Throws Error(program_not_found | spawn_failed) if nothing was executed, and
  /// Cancelled if `cancel`, which may be null, was requested before that; a child that runs is
  /// always waited for. What `on_line` throws ends the child, and is rethrown.
  Task<ProcessResult> run(ProcessSpec spec, CancelPtr cancel);

  /// Called with true before an interactive child gets the terminal, and with false once it gave it
  /// back.
  std::function<void(bool taken)> on_terminal;

  /// Returns the pids of the children that run() waits for now.
  std::vector<int> alive() const;
  /// Returns which of them were told to end and still save their work, for people: "terraform (pid
  /// 4133) has until 21:40:05 to save its work". Empty if there is none.
  std::string saving() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace runbook
