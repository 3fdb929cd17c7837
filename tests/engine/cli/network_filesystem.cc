// Loaded before libc by tests: every path lies on NFS. With TEST_FUSE=FOLDER that folder is on
// FUSE, /nfs on NFS, all else on a disk, and TEST_MOUNTINFO is the mount table.

#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cstdarg>
#include <cstdlib>
#include <string_view>

extern "C" int statfs(const char* path, struct statfs* status) noexcept;
extern "C" int open(const char* path, int flags, ...);

extern "C" int statfs(const char* path, struct statfs* status) noexcept {
  const char* fuse = std::getenv("TEST_FUSE");
  const std::string_view name(path);
  *status = {};
  status->f_type = fuse == nullptr || name.starts_with("/nfs") ? 0x6969
                   : name.starts_with(fuse)                    ? 0x65735546
                                                               : 0xEF53;
  return 0;
}

extern "C" int open(const char* path, int flags, ...) {
  std::va_list more;
  va_start(more, flags);
  const int mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(more, int) : 0;
  va_end(more);
  const char* table = std::getenv("TEST_MOUNTINFO");
  const bool is_table = table != nullptr && std::string_view(path) == "/proc/self/mountinfo";
  return static_cast<int>(syscall(SYS_openat, AT_FDCWD, is_table ? table : path, flags, mode));
}
