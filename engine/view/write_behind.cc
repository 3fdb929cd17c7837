#include "engine/view/write_behind.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <iterator>
#include <utility>

namespace runbook {

namespace {

constexpr std::size_t kMostPending = std::size_t{4} << 20;
constexpr off_t kBacklogBlock = off_t{256} << 10;

}  // namespace

WriteBehind::WriteBehind(std::function<void(std::string_view)> write) : write_(std::move(write)) {
  // Signals are the business of the thread that has always been there.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

WriteBehind::~WriteBehind() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  more_.notify_one();
  thread_.join();
}

void WriteBehind::push(std::string_view text) {
  std::unique_lock lock(mutex_);
  less_.wait(lock, [this] { return in_memory_ < kMostPending; });
  append(text);
  lock.unlock();
  more_.notify_one();
}

void WriteBehind::push_output(std::string_view text, const std::string& directory) {
  std::unique_lock lock(mutex_);
  if (pending_.empty() || (backlog_size_ == 0 && std::cmp_less(in_memory_, kBacklogBlock))) {
    append(text);
  } else if (!pending_.back().has_gap) {
    pending_.back().has_gap = !append_to_backlog(text, directory);
  }
  lock.unlock();
  more_.notify_one();
}

void WriteBehind::drop_backlog() {
  const std::lock_guard lock(mutex_);
  for (Part& part : pending_) {
    part.has_gap = part.has_gap || part.begin < part.end;
    part.begin = part.end;
  }
}

void WriteBehind::append(std::string_view text) {
  if (pending_.empty() || pending_.back().begin < pending_.back().end || pending_.back().has_gap) {
    pending_.push_back({.begin = backlog_size_, .end = backlog_size_});
  }
  pending_.back().text += text;
  in_memory_ += text.size();
}

bool WriteBehind::append_to_backlog(std::string_view text, const std::string& directory) {
  if (!backlog_.valid()) {
    std::string name = directory + "/output-XXXXXX";
    backlog_ = FileDescriptor(mkostemp(name.data(), O_CLOEXEC));
    unlink(name.c_str());
  }
  if (pwrite(backlog_.get(), text.data(), text.size(), backlog_size_) != std::ssize(text)) {
    return false;
  }
  backlog_size_ += std::ssize(text);
  pending_.back().end = backlog_size_;
  return true;
}

std::string WriteBehind::take() {
  Part& part = pending_.front();
  std::string text = std::exchange(part.text, {});
  in_memory_ -= text.size();
  if (text.empty() && part.begin < part.end) {
    text.resize(static_cast<std::size_t>(std::min(part.end - part.begin, kBacklogBlock)));
    if (pread(backlog_.get(), text.data(), text.size(), part.begin) == std::ssize(text)) {
      part.begin += std::ssize(text);
    } else {
      text.clear();
      part = {.has_gap = true};
    }
  }
  if (part.begin == part.end) {
    if (part.has_gap) {
      text += "\n(output omitted because it was read too slowly; runbook logs has all of it)\n";
    }
    pending_.pop_front();
  }
  if (pending_.empty()) {
    backlog_.reset();
    backlog_size_ = 0;
  }
  return text;
}

bool WriteBehind::has_pending() const {
  const std::lock_guard lock(mutex_);
  return writing_ || !pending_.empty();
}

void WriteBehind::flush() {
  std::unique_lock lock(mutex_);
  less_.wait(lock, [this] { return !writing_ && pending_.empty(); });
}

void WriteBehind::run() {
  setpriority(PRIO_PROCESS, 0, 10);  // of this thread: what is shown waits for what is done
  std::unique_lock lock(mutex_);
  for (;;) {
    more_.wait(lock, [this] { return stopping_ || !pending_.empty(); });
    if (pending_.empty()) {
      return;
    }
    const std::string text = take();
    writing_ = true;
    lock.unlock();
    write_(text);
    lock.lock();
    writing_ = false;
    less_.notify_all();
  }
}

}  // namespace runbook
