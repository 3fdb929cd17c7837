#include "engine/base/shared_lease.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <utility>

#include "engine/base/error.h"

namespace runbook {

using std::chrono::milliseconds;

/// The file starts with this structure, zero-filled. The description follows it.
struct SharedLease::Memory {
  std::atomic<std::int64_t> deadline;  ///< 0: overdue
  std::atomic<std::int64_t> kill_time;
  std::atomic<std::int64_t> wanted_grace;
  std::atomic<int> reapers;
  std::atomic<bool> is_released;
};

namespace {

[[noreturn]] void reject_lease_memory() {
  throw Error(Code::internal,
              fmt::format("cannot share the lease with the reaper: {}", std::strerror(errno)));
}

struct flock whole_file_lock(short type) {
  struct flock lock = {};
  lock.l_type = type;
  return lock;
}

}  // namespace

milliseconds time_since_boot() {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return std::chrono::duration_cast<milliseconds>(std::chrono::seconds(now.tv_sec) +
                                                  std::chrono::nanoseconds(now.tv_nsec));
}

SharedLease::SharedLease(const std::string& description, milliseconds deadline, milliseconds grace)
    : descriptor_(memfd_create("lease", MFD_CLOEXEC)) {
  const std::string content = std::string(sizeof(Memory), '\0') + description;
  const struct flock lock = whole_file_lock(F_WRLCK);  // see has_engine()
  if (write(descriptor_.get(), content.data(), content.size()) !=
          static_cast<ssize_t>(content.size()) ||
      fcntl(descriptor_.get(), F_SETLK, &lock) != 0) {
    reject_lease_memory();
  }
  map();
  memory_->deadline = deadline.count();
  memory_->kill_time = (deadline + grace).count();
}

SharedLease::SharedLease(FileDescriptor descriptor) : descriptor_(std::move(descriptor)) {
  map();
}

SharedLease::~SharedLease() {
  munmap(memory_, sizeof(Memory));
}

void SharedLease::map() {
  void* address =
      mmap(nullptr, sizeof(Memory), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor_.get(), 0);
  if (address == MAP_FAILED) {
    reject_lease_memory();
  }
  memory_ = static_cast<Memory*>(address);
}

std::string SharedLease::description() const {
  const off_t end = lseek(descriptor_.get(), 0, SEEK_END);
  std::string text(static_cast<std::size_t>(end) - sizeof(Memory), '\0');
  if (pread(descriptor_.get(), text.data(), text.size(), sizeof(Memory)) < 0) {
    reject_lease_memory();
  }
  return text;
}

bool SharedLease::is_overdue() const {
  std::int64_t deadline = memory_->deadline;
  while (time_since_boot().count() >= deadline) {
    if (memory_->deadline.compare_exchange_weak(deadline, 0)) {
      return true;
    }
  }
  return false;
}

milliseconds SharedLease::time_left() const {
  return std::max(milliseconds(memory_->deadline) - time_since_boot(), milliseconds(0));
}

bool SharedLease::extend(milliseconds deadline, milliseconds grace) {
  std::int64_t current = memory_->deadline;
  while (time_since_boot().count() < current) {
    if (memory_->deadline.compare_exchange_weak(current, deadline.count())) {
      memory_->kill_time = std::max(memory_->kill_time.load(), (deadline + grace).count());
      return true;
    }
  }
  revoke();
  return false;
}

void SharedLease::revoke() {
  memory_->deadline = 0;
}

milliseconds SharedLease::kill_time() const {
  return milliseconds(memory_->kill_time);
}

milliseconds SharedLease::wanted_grace() const {
  return milliseconds(memory_->wanted_grace);
}

void SharedLease::want_grace(milliseconds grace) {
  memory_->wanted_grace = grace.count();
}

bool SharedLease::has_engine() const {
  struct flock lock = whole_file_lock(F_WRLCK);
  return fcntl(descriptor_.get(), F_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

void SharedLease::leave() {
  const struct flock lock = whole_file_lock(F_UNLCK);
  fcntl(descriptor_.get(), F_SETLK, &lock);
}

int SharedLease::reapers() const {
  return memory_->reapers;
}

void SharedLease::add_reaper() {
  ++memory_->reapers;
}

void SharedLease::remove_reaper() {
  --memory_->reapers;
}

bool SharedLease::is_released() const {
  return memory_->is_released;
}

void SharedLease::set_released() {
  memory_->is_released = true;
}

}  // namespace runbook
