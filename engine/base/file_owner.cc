#include "engine/base/file_owner.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "engine/base/error.h"

namespace runbook {

void inherit_owner(int replacement, const std::filesystem::path& path) {
  struct stat old {};
  if (::stat(path.c_str(), &old) != 0 || ::fchown(replacement, old.st_uid, old.st_gid) == 0 ||
      ::fchown(replacement, static_cast<uid_t>(-1), old.st_gid) == 0) {
    return;
  }
  // EINVAL: the id has no mapping in this user namespace. ENOTSUP: the file system has no owners.
  if (errno != EPERM && errno != EINVAL && errno != ENOTSUP && errno != ENOSYS) {
    const std::string reason = std::generic_category().message(errno);
    refuse(Code::file_unwritable, "preserving the owner of " + path.string() + ": " + reason);
  }
}

}  // namespace runbook
