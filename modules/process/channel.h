#pragma once
// A long-lived child process that runs one request after another, such as a shell behind ssh.
//
// A request on its stdin is a line "TOKEN COUNT", a line with the command, and COUNT lines of
// input. The child replies with the command's output, and ends both stdout and stderr with "TOKEN
// STATUS" and a newline. It must exit at the end of its input. The kernel kills it if the engine
// dies.

#include <chrono>
#include <memory>
#include <string>

#include <boost/asio/steady_timer.hpp>

#include "engine/base/fs/file.h"
#include "engine/io/process/process.h"

namespace runbook::command {

class Channel : public std::enable_shared_from_this<Channel> {
 public:
  /// Returns whether a shell's `read` can receive the last argument and the input of `spec`,
  /// quickly and in any locale: they must be short and consist of whole lines of ASCII text.
  static bool accepts(const ProcessSpec& spec);

  /// Starts the program of `spec`, with `server` in place of its last argument. Throws
  /// Error(program_not_found | spawn_failed).
  Channel(Loop& loop, const ProcessSpec& spec, const std::string& server);
  ~Channel();  ///< kills the child, but none of its descendants
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  /// Sends the last argument and the input of `spec`, and returns the result that a separate
  /// process would have. A timeout or a cancellation kills the child. If the child exits before its
  /// reply is complete, the status is the child's, or 255 in place of 0. REQUIRES: accepts(spec).
  Task<ProcessResult> run(const ProcessSpec& spec, CancelPtr cancel);

  /// Kills the child after this time, unless run() is called first.
  void expire_after(std::chrono::milliseconds limit);
  /// Returns whether the child is alive and has printed nothing since its last reply.
  bool is_ready() const;

 private:
  void send(const std::string& request);
  void stop();
  void reap(ProcessResult& result);

  Loop& loop_;
  int pid_ = 0;             // 0 after it was reaped
  FileDescriptor process_;  // its pidfd
  FileDescriptor in_;
  FileDescriptor out_;
  FileDescriptor err_;
  boost::asio::steady_timer deadline_;
  bool has_expired_ = false;
  bool was_stopped_ = false;
};

}  // namespace runbook::command
