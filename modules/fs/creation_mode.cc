#include "modules/fs/creation_mode.h"

#include <endian.h>
#include <linux/limits.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/xattr.h>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <map>
#include <optional>
#include <string>

#include "engine/base/fs/file.h"

namespace runbook::files {
namespace {

/// The umask of this process. umask(2) can only be read by changing it, for all threads.
int read_umask() {
  const std::string status = read_file("/proc/self/status");
  const auto line = status.find("\nUmask:\t");
  int mask = 022;
  if (line != std::string::npos) {
    const char* begin = status.data() + line + 8;
    std::from_chars(begin, status.data() + status.size(), mask, 8);
  }
  return mask;
}

/// Returns the permission bits that correspond to the directory's default ACL; see acl(5).
std::optional<int> default_acl_mode(const std::filesystem::path& directory) {
  constexpr const char* kAttribute = "system.posix_acl_default";
  std::string acl;
  ssize_t size = ::getxattr(directory.c_str(), kAttribute, nullptr, 0);
  if (size > 0) {
    acl.resize(XATTR_SIZE_MAX);  // the ACL can grow between the calls
    size = ::getxattr(directory.c_str(), kAttribute, acl.data(), acl.size());
  }
  if (size < 0 && errno == ENOENT && directory.has_relative_path()) {
    return default_acl_mode(directory.parent_path());
  }
  if (size <= 0) {
    return std::nullopt;
  }
  acl.resize(static_cast<std::size_t>(size));
  std::map<int, unsigned> permissions;
  posix_acl_xattr_entry entry{};
  for (std::size_t at = sizeof(posix_acl_xattr_header); at + sizeof entry <= acl.size();
       at += sizeof entry) {
    std::memcpy(&entry, &acl[at], sizeof entry);
    permissions[le16toh(entry.e_tag)] = le16toh(entry.e_perm);
  }
  const unsigned group = permissions[permissions.contains(ACL_MASK) ? ACL_MASK : ACL_GROUP_OBJ];
  return static_cast<int>(permissions[ACL_USER_OBJ] << 6U | group << 3U | permissions[ACL_OTHER]);
}

}  // namespace

int creation_mode(const std::filesystem::path& path, int requested) {
  static const int mask = read_umask();
  return requested & default_acl_mode(path.parent_path()).value_or(~mask);
}

}  // namespace runbook::files
