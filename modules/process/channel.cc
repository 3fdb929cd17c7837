#include "modules/process/channel.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "engine/base/id.h"
#include "engine/io/process/child_streams.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/process_log.h"
#include "engine/io/process/program.h"
#include "engine/io/process/pwd_variable.h"
#include "modules/process/channel_reply.h"

namespace runbook::command {

namespace {

// A request fits into the socket's buffer, so sending it never blocks.
constexpr std::size_t kLongestRequestPart = 4096;
constexpr std::size_t kPipeCapacity = std::size_t{64} << 10;
constexpr int kChannelBroken = 255;

bool is_short_ascii(const std::string& text) {
  return text.size() <= kLongestRequestPart && std::ranges::all_of(text, [](char c) {
           return (c >= ' ' && c <= '~') || c == '\n' || c == '\t';
         });
}

// Unlike with make_pipe(), a writer gets SIGPIPE once the channel is closed.
Pipe reply_pipe(const std::string& program) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) {
    throw_spawn_failed(program, "cannot create a pipe", errno);
  }
  return {FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

// Also true at the end of a pipe, and for the pidfd of a process that has exited.
bool has_input(const FileDescriptor& descriptor) {
  pollfd request{.fd = descriptor.get(), .events = POLLIN, .revents = 0};
  return poll(&request, 1, 0) > 0;
}

/// Waits until one of several descriptors has input.
class InputWatch {
 public:
  InputWatch(Loop& loop, std::initializer_list<int> descriptors) : epoll_(loop.context()) {
    const int epoll = epoll_create1(EPOLL_CLOEXEC);
    if (epoll < 0) {
      throw_spawn_failed("a request", "cannot wait for its reply", errno);
    }
    epoll_.assign(epoll);
    for (const int descriptor : descriptors) {
      epoll_event event{.events = EPOLLIN, .data = {}};
      if (epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event) != 0) {
        throw_spawn_failed("a request", "cannot wait for its reply", errno);
      }
    }
  }

  Task<void> wait() {
    co_await epoll_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                               boost::asio::use_awaitable);
  }

  /// Reads from a pipe without blocking, and stops watching it at its end.
  void read_into(ChannelReply& reply, const FileDescriptor& pipe) {
    if (!has_input(pipe)) {
      return;
    }
    const auto buffer = std::make_unique_for_overwrite<std::array<char, kPipeCapacity>>();
    const ssize_t count = read(pipe.get(), buffer->data(), buffer->size());
    if (count > 0) {
      reply.feed({buffer->data(), static_cast<std::size_t>(count)});
    } else if (count == 0) {
      epoll_ctl(epoll_.native_handle(), EPOLL_CTL_DEL, pipe.get(), nullptr);
    }
  }

 private:
  boost::asio::posix::stream_descriptor epoll_;
};

}  // namespace

bool Channel::accepts(const ProcessSpec& spec) {
  const std::string& command = spec.argv.back();
  return !spec.interactive && is_short_ascii(command) && command.find('\n') == std::string::npos &&
         is_short_ascii(spec.input) && (spec.input.empty() || spec.input.ends_with('\n'));
}

Channel::Channel(Loop& loop, const ProcessSpec& spec, const std::string& server)
    : loop_(loop), deadline_(loop.context()) {
  const std::string& program = spec.argv.front();
  Environment environment = Environment::inherited();
  environment.set("PWD", pwd_variable(spec.cwd));
  for (const std::string& name : spec.unset) {
    environment.unset(name);
  }
  for (const auto& [name, value] : spec.env) {
    environment.set(name, value);
  }
  const std::string executable =
      locate_program(program, environment.value_or("PATH", kDefaultPath));
  std::vector<std::string> argv = spec.argv;
  argv.back() = server;
  const std::vector<const char*> arguments = argument_pointers(argv);

  std::array<int, 2> sockets{};  // not a pipe, so that send() can suppress SIGPIPE
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0) {
    throw_spawn_failed(program, "cannot create a socket", errno);
  }
  in_ = FileDescriptor(sockets[0]);
  const FileDescriptor child_input(sockets[1]);
  Pipe out = reply_pipe(program);
  Pipe err = reply_pipe(program);

  LaunchPlan plan;
  plan.executable = executable.c_str();
  plan.argv = arguments.data();
  plan.envp = environment.pointers();
  plan.cwd = spec.cwd.c_str();
  plan.streams[0] = child_input.get();
  plan.streams[1] = out.write_end.get();
  plan.streams[2] = err.write_end.get();
  plan.death_signal = SIGKILL;
  const LaunchResult launched = launch(plan);
  if (launched.error != 0) {
    throw_launch_failed(program, plan, launched);
  }
  pid_ = launched.pid;
  log_command(pid_, "started as a channel", argv);
  process_ = FileDescriptor(launched.pidfd);
  out_ = std::move(out.read_end);
  err_ = std::move(err.read_end);
}

Channel::~Channel() {
  if (pid_ != 0) {
    stop();
    ProcessResult ignored;
    reap(ignored);
  }
}

Task<ProcessResult> Channel::run(const ProcessSpec& spec, CancelPtr cancel) {
  const auto started = loop_.clock().steady();
  const std::string token = new_uuid();
  ProcessResult result;
  result.pid = pid_;
  log_command(pid_, "runs a command", spec);
  ChannelReply out(Stream::out, token, spec, result);
  ChannelReply err(Stream::err, token, spec, result);
  InputWatch watch(loop_, {out_.get(), err_.get(), process_.get()});

  deadline_.expires_at(std::chrono::steady_clock::time_point::max());
  if (spec.timeout.count() > 0) {
    expire_after(spec.timeout);
  }
  Cancel::Registration registration;
  if (cancel) {
    registration = cancel->on_change([this, &cancel, &result] {
      result.cancelled = true;
      if (cancel->reason() != CancelReason::stop || cancel->level() > StopLevel::none) {
        stop();
      }
    });
  }
  send(fmt::format("{} {}\n{}\n{}", token, std::ranges::count(spec.input, '\n'), spec.argv.back(),
                   spec.input));

  bool has_exited = false;
  while (!has_exited && !(out.status() && err.status())) {
    co_await watch.wait();
    has_exited = has_input(process_);  // first, so that the reads below get the rest of its output
    watch.read_into(out, out_);
    watch.read_into(err, err_);
  }
  out.finish();
  err.finish();
  if (out.status() && err.status()) {
    result.exit = out.status();
  } else {
    reap(result);
    result.timed_out = has_expired_;
    result.signalled = was_stopped_;
  }
  result.duration =
      std::chrono::duration_cast<std::chrono::milliseconds>(loop_.clock().steady() - started);
  log_command_result(result);
  co_return result;
}

void Channel::expire_after(std::chrono::milliseconds limit) {
  deadline_.expires_after(limit);
  deadline_.async_wait([weak = weak_from_this()](const boost::system::error_code& /*failure*/) {
    const std::shared_ptr<Channel> self = weak.lock();
    if (self && self->deadline_.expiry() <= std::chrono::steady_clock::now()) {
      self->has_expired_ = true;
      self->stop();
    }
  });
}

bool Channel::is_ready() const {
  return pid_ != 0 && !was_stopped_ && !has_input(process_) && !has_input(out_) && !has_input(err_);
}

// After a failure the child sees the end of its input, and run() reports how it exited.
void Channel::send(const std::string& request) {
  const ssize_t sent =
      ::send(in_.get(), request.data(), request.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  if (sent != static_cast<ssize_t>(request.size())) {
    in_.reset();
  }
}

// Its process group may include the proxy of a connection that other processes share.
void Channel::stop() {
  was_stopped_ = true;
  in_.reset();
  if (pid_ != 0) {
    kill(pid_, SIGKILL);
  }
}

void Channel::reap(ProcessResult& result) {
  int status = 0;
  while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = 0;
  if (WIFSIGNALED(status)) {
    result.signal = WTERMSIG(status);
  } else {
    result.exit = WEXITSTATUS(status) == 0 ? kChannelBroken : WEXITSTATUS(status);
  }
}

}  // namespace runbook::command
