// The states of a child: running → exited (perhaps sweeping its group) → draining → completed.
// Everything runs on the loop thread; every handler holds the child, so that it may be dropped by
// nobody but the loop.

#include "engine/io/process/child.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/io/process/child_streams.h"
#include "engine/io/process/process_log.h"
#include "engine/io/process/process_table.h"
#include "engine/io/process/program.h"
#include "engine/io/process/reaper.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

constexpr std::chrono::milliseconds kSweepInterval{20};
constexpr std::chrono::milliseconds kAfterKill{1'000};  // for what sleeps uninterruptibly
constexpr std::chrono::milliseconds kLook{500};         // whether a script's terraform still saves
constexpr int kStreamPipeBytes = 1 << 20;

}  // namespace

Child::Child(ChildHost& host, ProcessSpec spec, CancelPtr cancel)
    : host_(host),
      spec_(std::move(spec)),
      cancel_(std::move(cancel)),
      out_(Stream::out, host.loop.context().get_executor()),
      err_(Stream::err, host.loop.context().get_executor()),
      process_(host.loop.context().get_executor()),
      deadline_(host.loop.context().get_executor()),
      drain_(host.loop.context().get_executor()),
      done_(host.loop) {}

Child::~Child() {
  if (result_.pid != 0 && !exited_) {
    kill(result_.pid, SIGKILL);
  }
}

void Child::launch(LaunchPlan plan, std::string command, const std::function<void(int)>& on_pid) {
  const std::string& program = spec_.argv.front();
  FileDescriptor input;
  FileDescriptor attached;
  Pipe out;
  Pipe err;
  if (!spec_.attached.empty()) {
    attached = make_input(program, spec_.attached);
    plan.attached = attached.get();
  }
  if (spec_.interactive) {
    terminal_.emplace();
    if (terminal_->is_present() && !terminal_->is_ours()) {
      refuse(
          Code::spawn_failed,
          fmt::format("{} needs the terminal, but runbook is running in the background", program),
          "bring runbook to the foreground with fg, then runbook resume");
    }
    plan.terminal = terminal_->descriptor();
  } else {
    if (!spec_.input.empty()) {
      input = make_input(program, spec_.input);
    }
    out = make_pipe(program);
    err = make_pipe(program);
    plan.streams[0] = input.valid() ? input.get() : host_.null.get();
    if (spec_.input_file >= 0) {
      plan.streams[0] = spec_.input_file;
    }
    if (spec_.on_stdout) {
      fcntl(out.read_end.get(), F_SETPIPE_SZ, kStreamPipeBytes);  // failure only costs speed
    }
    plan.streams[1] = out.write_end.get();
    plan.streams[2] = err.write_end.get();
  }
  std::optional<Announcement> announcement;
  if (host_.reaper != nullptr) {
    announcement.emplace(host_.reaper->socket(), std::move(command));
    if (!spec_.interactive) {
      announcement->add_pipes(out.read_end.get(), err.read_end.get());
    }
    plan.report = announcement->report();
  }
  started_ = host_.loop.clock().steady();
  const LaunchResult launched = runbook::launch(plan);
  if (launched.pid > 0) {
    on_pid(launched.pid);
  }
  if (launched.error != 0) {
    if (terminal_) {
      terminal_->take_back();
    }
    log_command(launched.pid, "failed to start", spec_);
    throw_launch_failed(program, plan, launched);
  }
  log_command(launched.pid, "started", spec_);
  result_.pid = launched.pid;
  process_.assign(launched.pidfd);
  if (!spec_.interactive) {
    start_reading(out_, std::move(out.read_end), std::move(out.write_end));
    start_reading(err_, std::move(err.read_end), std::move(err.write_end));
  }
}

Task<ProcessResult> Child::finish() {
  const std::shared_ptr<Child> self = shared_from_this();
  await_exit();
  if (spec_.timeout.count() > 0) {
    arm_deadline(spec_.timeout);
  }
  if (cancel_) {
    registration_ = cancel_->on_change([this] { on_cancel(); });
  }
  co_await done_.wait(nullptr);
  if (failure_) {
    std::rethrow_exception(failure_);
  }
  co_return std::move(result_);
}

void Child::start_reading(Output& output, FileDescriptor read_end, FileDescriptor write_end) {
  output.pipe.assign(read_end.release());
  output.held = std::move(write_end);
  output.open = true;
  output.buffer = host_.take_buffer();
  if (spec_.on_line) {
    output.sink = [this, stream = output.stream](std::string_view line) {
      spec_.on_line(stream, line);
    };
  }
  read(output);
}

void Child::read(Output& output) {
  output.pipe.async_read_some(
      asio::buffer(output.buffer.get(), ChildHost::kBufferBytes),
      [self = shared_from_this(), &output](const error_code& failure, std::size_t count) {
        if (!output.open) {
          return;
        }
        self->receive(output, {output.buffer.get(), count});
        if (failure) {  // end of file, in nearly all cases
          self->close(output);
          self->settle();
        } else {
          self->read(output);
        }
      });
}

void Child::receive(Output& output, std::string_view chunk) {
  if (failure_) {
    return;
  }
  try {
    if (output.stream == Stream::out && spec_.on_stdout) {
      spec_.on_stdout(chunk);
      return;
    }
    result_.capture(output.stream, chunk, spec_.capture);
    if (output.sink) {
      output.lines.feed(chunk, output.sink);
    }
  } catch (...) {  // rethrown by finish() once the child is gone
    report_failure();
  }
}

void Child::report_failure() {
  failure_ = std::current_exception();
  escalate();
}

void Child::close(Output& output) {
  if (!output.open) {
    return;
  }
  output.open = false;
  error_code ignored;  // nothing was written: closing cannot lose anything
  output.pipe.close(ignored);
  if (output.sink && !failure_) {
    try {
      output.lines.finish(output.sink);
    } catch (...) {  // as in receive
      report_failure();
    }
  }
}

// Asio may wake us for what it has seen of a descriptor that is closed by now. So this never
// blocks: the child may itself be waiting for our loop.
void Child::await_exit() {
  process_.async_wait(
      Descriptor::wait_read, [self = shared_from_this()](const error_code& failure) {
        if (failure) {
          return;  // closed: nobody waits for it
        }
        int status = 0;
        const pid_t ended = waitpid(self->result_.pid, &status, WNOHANG);
        if (ended == 0) {
          self->await_exit();
          return;
        }
        if (ended < 0) {
          self->failure_ = std::make_exception_ptr(Error(
              Code::internal,
              fmt::format(
                  "the exit status of {} is unavailable, because the process was already reaped",
                  self->spec_.argv.front())));
        }
        self->on_exit(status);
      });
}

void Child::on_exit(int status) {
  exited_ = true;
  error_code ignored;  // nothing was written
  process_.close(ignored);
  // Until now our copies kept both pipes from their end, which would have woken us twice while the
  // kernel was still burying the child.
  out_.held.reset();
  err_.held.reset();
  if (WIFSIGNALED(status)) {
    result_.signal = WTERMSIG(status);
  } else {
    result_.exit = WEXITSTATUS(status);
  }
  if (terminal_) {
    terminal_->take_back();
  }
  if (escalating_ && is_group_alive(result_.pid)) {
    sweeping_ = true;
    sweep();
    return;
  }
  deadline_.cancel();
  settle();
}

// A timed out or cancelled child takes its whole group with it: a retry must not run beside it.
void Child::sweep() {
  if (gave_up_ || !is_group_alive(result_.pid)) {
    sweeping_ = false;
    deadline_.cancel();
    settle();
    return;
  }
  drain_.expires_after(kSweepInterval);
  drain_.async_wait([self = shared_from_this()](const error_code& failure) {
    if (!failure && !self->completed_) {
      self->sweep();
    }
  });
}

void Child::on_cancel() {
  if (!exited_) {
    result_.cancelled = true;
  }
  const StopLevel wanted = cancel_->level();
  const StopLevel level =
      wanted > StopLevel::interrupt && bears_one_signal() ? StopLevel::interrupt : wanted;
  if (level > sent_) {
    send(level);
  }
  if ((cancel_->reason() != CancelReason::stop || level < wanted) && !escalating_) {
    escalate();
  }
}

void Child::on_deadline() {
  if (!escalating_) {
    result_.timed_out = true;
  }
  escalate();
}

// The next harder signal than any sent before, and the grace until the one after it.
void Child::escalate() {
  escalating_ = true;
  if (sent_ == StopLevel::kill) {
    gave_up_ = true;
    return;
  }
  if (const std::chrono::milliseconds left = patience_left(); left.count() > 0) {
    arm_deadline(spec_.one_signal ? left : std::min(left, kLook));
    return;
  }
  const bool is_last = sent_ != StopLevel::none && bears_one_signal();
  send(is_last ? StopLevel::kill : static_cast<StopLevel>(static_cast<int>(sent_) + 1));
  arm_deadline(sent_ < StopLevel::kill ? spec_.grace : kAfterKill);
}

std::chrono::milliseconds Child::patience_left() const {
  if (sent_ != StopLevel::interrupt || !bears_one_signal()) {
    return std::chrono::milliseconds{0};
  }
  const std::chrono::milliseconds grace = spec_.one_signal ? spec_.grace : kSavingGrace;
  return std::chrono::ceil<std::chrono::milliseconds>(sent_at_ + grace -
                                                      host_.loop.clock().steady());
}

bool Child::bears_one_signal() const {
  return spec_.one_signal ||
         std::ranges::any_of(list_processes(), [this](const ProcessEntry& entry) {
           return entry.group == result_.pid && entry.is_alive() && is_saving_program(entry.pid);
         });
}

void Child::send(StopLevel level) {
  sent_ = level;
  if (exited_ && !sweeping_) {
    return;  // its number may be somebody else's by now
  }
  sent_at_ = host_.loop.clock().steady();
  result_.signalled = result_.signalled || !exited_;
  if (host_.reaper != nullptr) {
    host_.reaper->signalling(result_.pid, level);  // first: it must not get the same one twice
  }
  if (level == StopLevel::kill) {
    kill(-result_.pid, SIGKILL);
    return;
  }
  kill(-result_.pid, level == StopLevel::interrupt ? SIGINT : SIGTERM);
  kill(-result_.pid, SIGCONT);  // a stopped one would never see it
}

void Child::arm_deadline(std::chrono::milliseconds after) {
  deadline_.expires_after(after);
  deadline_.async_wait([self = shared_from_this()](const error_code& failure) {
    if (!failure && !self->completed_) {
      self->on_deadline();
    }
  });
}

// Done means exited and both pipes at end of file; a grandchild that holds one delays it for the
// drain limit only.
void Child::settle() {
  if (!exited_ || sweeping_ || completed_) {
    return;
  }
  if (!out_.open && !err_.open) {
    complete();
    return;
  }
  if (draining_) {
    return;
  }
  draining_ = true;
  drain_.expires_after(spec_.drain);
  drain_.async_wait([self = shared_from_this()](const error_code& failure) {
    if (!failure && !self->completed_) {
      self->result_.drained = false;
      self->result_.out_drained = !self->out_.open;
      self->complete();
    }
  });
}

void Child::complete() {
  completed_ = true;
  registration_.reset();
  for (Output* output : {&out_, &err_}) {
    if (output->buffer) {
      close(*output);
      host_.give_back(std::move(output->buffer));
    }
  }
  deadline_.cancel();
  drain_.cancel();
  result_.duration =
      std::chrono::duration_cast<std::chrono::milliseconds>(host_.loop.clock().steady() - started_);
  log_command_result(result_);
  done_.open();
}

}  // namespace runbook
