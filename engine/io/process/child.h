#pragma once
// One child process from launch to end: its pipes, deadlines and signals. Private to
// engine/io/process/process.cc; heavy with Asio.

#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "engine/base/fs/file.h"
#include "engine/io/process/child_host.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/line_splitter.h"
#include "engine/io/process/process.h"
#include "engine/io/process/unfinished_line.h"
#include "engine/io/terminal/terminal.h"

namespace runbook {

class Child : public std::enable_shared_from_this<Child> {
 public:
  Child(ChildHost& host, ProcessSpec spec, CancelPtr cancel);  ///< `cancel` may be null
  ~Child();  ///< kills it if it still runs: its loop was given up
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  /// Executes `plan`, completed by its streams, and tells the reaper of it: `command` is the text
  /// of a WatchedCommand. Throws Error(program_not_found | spawn_failed); `on_pid` is called with
  /// the pid whenever the reaper may have been told of it.
  void launch(LaunchPlan plan, std::string command, const std::function<void(int)>& on_pid);
  /// Waits for the end of the child, and returns how it ended. Throws what `on_line` threw, and
  /// Error(internal) if somebody else took its exit status. To be called once, after launch().
  Task<ProcessResult> finish();

  const ProcessSpec& spec() const { return spec_; }
  int pid() const { return result_.pid; }  ///< 0 until launch() has returned
  /// Returns how long a child that gets one signal only, and has had it, may still save its work.
  /// It is 0 or less once that time is over, and for any other child.
  std::chrono::milliseconds patience_left() const;

 private:
  using Executor = boost::asio::io_context::executor_type;
  using Descriptor = boost::asio::posix::basic_stream_descriptor<Executor>;
  using Timer = boost::asio::basic_waitable_timer<
      std::chrono::steady_clock, boost::asio::wait_traits<std::chrono::steady_clock>, Executor>;

  struct Output {
    Output(Stream the_stream, const Executor& executor) : stream(the_stream), pipe(executor) {}
    Stream stream;
    Descriptor pipe;
    FileDescriptor held;  // our own copy of the write end: see on_exit
    bool open = false;
    std::unique_ptr<char[]> buffer;
    LineSplitter lines;
    LineSplitter::Sink sink;
  };

  void start_reading(Output& output, FileDescriptor read_end, FileDescriptor write_end);
  void read(Output& output);
  void receive(Output& output, std::string_view chunk);
  void close(Output& output);
  void report_failure();

  void await_exit();
  void on_exit(int status);
  void on_cancel();
  void on_deadline();
  void escalate();
  void send(StopLevel level);
  void arm_deadline(std::chrono::milliseconds after);
  bool bears_one_signal() const;
  void sweep();
  void settle();
  void complete();

  ChildHost& host_;
  ProcessSpec spec_;
  CancelPtr cancel_;
  Cancel::Registration registration_;
  ProcessResult result_;
  Output out_;
  Output err_;
  UnfinishedLine unfinished_out_{spec_, Stream::out, out_.lines};
  UnfinishedLine unfinished_err_{spec_, Stream::err, err_.lines};
  Descriptor process_;  // its pidfd, which can be read from once it has exited
  std::optional<Terminal> terminal_;
  std::chrono::steady_clock::time_point started_;
  Timer deadline_;  // the timeout, then the grace between signals
  Timer drain_;     // after exit: pipes held by others, and members left in its group
  StopLevel sent_ = StopLevel::none;
  std::chrono::steady_clock::time_point sent_at_;
  bool escalating_ = false;
  bool gave_up_ = false;
  bool exited_ = false;
  bool sweeping_ = false;
  bool draining_ = false;
  bool completed_ = false;
  std::exception_ptr failure_;  // of on_line
  Latch done_;
};

}  // namespace runbook
