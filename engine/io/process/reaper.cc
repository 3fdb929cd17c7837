// The engine's side; the other one is in reaper_process.cc.

#include "engine/io/process/reaper.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "engine/base/error.h"
#include "engine/base/fs/file_lock.h"
#include "engine/base/shared_lease.h"
#include "engine/io/process/children_record.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/program.h"
#include "engine/io/process/watched_command.h"

namespace runbook {

using std::chrono::milliseconds;

namespace {

[[noreturn]] void fail(const std::string& why) {
  refuse(Code::spawn_failed, "cannot start the reaper process: " + why);
}

std::string read_line(int fd) {
  std::string line;
  char byte = 0;
  while (line.empty() || line.back() != '\n') {
    const ssize_t count = read(fd, &byte, 1);
    if (count == 1) {
      line.push_back(byte);
    } else if (count == 0 || errno != EINTR) {
      break;
    }
  }
  return line;
}

struct Ends {
  FileDescriptor ours;
  FileDescriptor theirs;
};

Ends make_ends(int type) {
  int ends[2];
  if (socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, ends) != 0) {
    fail(strerror(errno));
  }
  return {FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

// In a file of memory: of any length, and nowhere to be read by others.
void send_secret(int socket, const std::string& name, const std::string& value) {
  const FileDescriptor file(memfd_create("secret", MFD_CLOEXEC));
  const std::string text = name + '\0' + value;
  if (!file.valid() ||
      write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
      !send_message(socket, {.kind = ReaperMessage::Kind::secret}, file.get())) {
    fail("the list of secrets to mask could not be sent to the process");
  }
}

}  // namespace

Reaper::Reaper(std::filesystem::path lock_path, std::string run_id, std::filesystem::path program,
               milliseconds grace)
    : lock_path_(std::move(lock_path)),
      run_id_(std::move(run_id)),
      program_(std::move(program)),
      grace_(grace) {
  RB_CHECK(lock_path_.is_absolute());
}

Reaper::~Reaper() = default;

void Reaper::mask(std::string_view name, std::string_view value) {
  secrets_.emplace_back(name, value);
  if (socket_.valid()) {
    send_secret(socket_.get(), secrets_.back().first, secrets_.back().second);
  }
}

int Reaper::socket() {
  if (lease_ && lease_->is_overdue()) {
    refuse(Code::lease_lost,
           "the command was not started, because the lease on the run has expired");
  }
  if (!socket_.valid()) {
    FileDescriptor started = start();
    if (lease_) {
      if (!send_message(started.get(), {.kind = ReaperMessage::Kind::lease},
                        lease_->descriptor())) {
        fail("the lease could not be sent to the process");
      }
      lease_->add_reaper();
    }
    socket_ = std::move(started);
  }
  return socket_.get();
}

// A reaper that is gone is noticed by the next command, which is refused.
void Reaper::forget(int group, bool is_read) {
  send_message(socket_.get(),
               {.kind = ReaperMessage::Kind::ended, .group = group, .detail = is_read ? 0 : 1});
}

void Reaper::release(int group) {
  send_message(socket_.get(), {.kind = ReaperMessage::Kind::released, .group = group});
}

void Reaper::signalling(int group, StopLevel level) {
  send_message(
      socket_.get(),
      {.kind = ReaperMessage::Kind::signalled, .group = group, .detail = static_cast<int>(level)});
}

FileDescriptor Reaper::start() const {
  Ends news = make_ends(SOCK_SEQPACKET);
  Ends answer = make_ends(SOCK_STREAM);
  const FileDescriptor null(open("/dev/null", O_RDWR | O_CLOEXEC));
  // Within another run's child this one may itself be found by RUNBOOK_RUN_ID: the mark says that
  // it is to be waited for, not ended.
  const std::string mark = "RUNBOOK_REAPER=" + run_id_;
  std::vector<const char*> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    environment.push_back(*entry);
  }
  environment.push_back(mark.c_str());
  environment.push_back(nullptr);
  const std::string grace = std::to_string(grace_.count());
  const char* const arguments[] = {"runbook",       "__reaper",    lock_path_.c_str(),
                                   run_id_.c_str(), grace.c_str(), nullptr};
  LaunchPlan plan;
  plan.executable = program_.c_str();
  plan.argv = arguments;
  plan.envp = environment.data();
  plan.cwd = "/";
  plan.streams[0] = news.theirs.get();
  plan.streams[1] = answer.theirs.get();
  plan.streams[2] = null.get();
  const LaunchResult launched = launch(plan);
  if (launched.stage == LaunchStage::system) {
    throw_launch_failed("commands", plan, launched);
  }
  if (launched.error != 0) {
    fail(fmt::format("{}: {}", stage_text(launched.stage), strerror(launched.error)));
  }
  const FileDescriptor pidfd(launched.pidfd);
  answer.theirs.reset();
  const std::string line = read_line(answer.ours.get());
  if (line != "ready\n") {
    fail(line.empty() ? "it exited immediately" : line.substr(0, line.size() - 1));
  }
  for (const auto& [name, value] : secrets_) {
    send_secret(news.ours.get(), name, value);
  }
  return std::move(news.ours);
}

Task<void> Reaper::wait_for_dead_session(Loop& loop,
                                         std::function<void(const std::string&)> waiting,
                                         CancelPtr cancel) {
  constexpr milliseconds kLongest{50};
  constexpr milliseconds kPatience{200};
  milliseconds interval{1};
  milliseconds waited{0};
  std::string told;
  for (bool has_successor = false;;) {
    while (FileLock::holder_pid(lock_path_) != 0) {
      // What it waits for is written a moment after it took over, and whenever that changes.
      std::string doing =
          waited >= kPatience ? ChildrenRecord::description(lock_path_) : std::string();
      if (!doing.empty() && doing != told) {
        told = std::move(doing);
        waiting(told);
      }
      co_await loop.sleep(interval, cancel);
      waited += interval;
      interval = std::min(interval * 2, kLongest);
    }
    if (has_successor || ChildrenRecord::description(lock_path_).empty()) {
      co_return;
    }
    // The last one was killed. Another takes what it has left for that of a dead engine: at once,
    // since nobody holds the other end of its socket.
    has_successor = true;
    start();
  }
}

}  // namespace runbook
