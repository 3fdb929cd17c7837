#include "engine/base/fs/network_filesystem.h"

#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <system_error>

#include "engine/base/fs/file.h"

namespace runbook {

namespace {

namespace fs = std::filesystem;

struct FilesystemKind {
  std::uint32_t magic;
  std::string_view name;
};
// f_type values of statfs(2) and linux/magic.h.
constexpr std::array kNetwork = {
    FilesystemKind{0x6969, "nfs"},        FilesystemKind{0x517B, "smb"},
    FilesystemKind{0xFF534D42, "cifs"},   FilesystemKind{0xFE534D42, "smb2"},
    FilesystemKind{0x00C36400, "ceph"},   FilesystemKind{0x0BD00BD0, "lustre"},
    FilesystemKind{0x5346414F, "afs"},    FilesystemKind{0x6B414653, "kafs"},
    FilesystemKind{0x01021997, "9p"},     FilesystemKind{0x73757245, "coda"},
    FilesystemKind{0x7461636F, "ocfs2"},  FilesystemKind{0x01161970, "gfs2"},
    FilesystemKind{0x47504653, "gpfs"},   FilesystemKind{0x564C, "ncp"},
    FilesystemKind{0x013111A8, "ibrix"},  FilesystemKind{0xAAD7AAEA, "panfs"},
    FilesystemKind{0x786F4256, "vboxsf"}, FilesystemKind{0x19830326, "beegfs"}};
constexpr std::uint32_t kFuse = 0x65735546;

/// A line of the mount table: "36 25 0:32 / /mnt rw - fuse.gocryptfs /srv/cipher rw".
struct Mount {
  std::string point;
  std::string type;
  std::string source;
};

/// A name in the table, where a space is \040.
std::string unescaped(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_octal = text[i] == '\\' && i + 3 < text.size();
    if (is_octal) {
      plain += static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 +
                                 (text[i + 3] - '0'));
      i += 3;
    } else {
      plain += text[i];
    }
  }
  return plain;
}

bool is_in(const fs::path& path, const fs::path& folder) {
  const fs::path inside = path.lexically_relative(folder);
  return !inside.empty() && *inside.begin() != "..";
}

/// What is mounted where the path lies.
Mount mount_of(const fs::path& path) {
  const std::string table = read_file("/proc/self/mountinfo");
  Mount mount;
  for (std::size_t begin = 0; begin < table.size();) {
    const std::size_t end = table.find('\n', begin);
    const std::string line = table.substr(begin, end - begin);
    begin = end == std::string::npos ? table.size() : end + 1;
    std::size_t field = 0;
    for (int skipped = 0; skipped < 4 && field != std::string::npos; ++skipped) {
      field = line.find(' ', field + 1);
    }
    const std::size_t type = line.find(" - ");
    if (field == std::string::npos || type == std::string::npos) {
      continue;
    }
    const std::string point =
        unescaped(line.substr(field + 1, line.find(' ', field + 1) - field - 1));
    if (point.size() >= mount.point.size() && is_in(path, point)) {
      mount.point = point;
      const std::size_t source = line.find(' ', type + 3) + 1;
      mount.type = line.substr(type + 3, source - type - 4);
      mount.source = unescaped(line.substr(source, line.find(' ', source) - source));
    }
  }
  return mount;
}

/// FUSE has one number for local and remote filesystems alike; the mount table tells them apart.
std::string fuse_name(const fs::path& path) {
  constexpr std::string_view kLocal[] = {"fuseblk", "fuse.overlayfs", "fuse.fuse-overlayfs"};
  // These keep their files in what their source names, and nobody writes there beside them.
  constexpr std::string_view kOverSource[] = {"fuse.gocryptfs", "fuse.ntfs-3g", "fuse.ntfs",
                                              "fuse.exfat"};
  const Mount mount = mount_of(path);
  if (std::ranges::find(kLocal, mount.type) != std::end(kLocal)) {
    return {};
  }
  const bool is_over_source = std::ranges::find(kOverSource, mount.type) != std::end(kOverSource) &&
                              mount.source.starts_with('/') &&
                              !is_in(mount.source, mount.point);  // else it is hidden
  return is_over_source ? network_filesystem(mount.source) : mount.type;
}

}  // namespace

std::string network_filesystem(const fs::path& path) {
  std::error_code failed;
  fs::path existing = fs::absolute(path, failed);
  struct statfs status {};
  while (::statfs(existing.c_str(), &status) != 0) {
    if (existing == existing.parent_path()) {
      return {};
    }
    existing = existing.parent_path();  // the path is about to be made below this one
  }
  const auto magic = static_cast<std::uint32_t>(status.f_type);
  for (const FilesystemKind& kind : kNetwork) {
    if (kind.magic == magic) {
      return std::string(kind.name);
    }
  }
  return magic == kFuse ? fuse_name(fs::weakly_canonical(existing, failed)) : "";
}

std::string unreliable_locks_warning(const fs::path& directory) {
  constexpr std::uint32_t kFakeOwner = 0x6A656A63;
  struct statfs status {};
  if (::statfs(directory.c_str(), &status) != 0 ||
      static_cast<std::uint32_t>(status.f_type) != kFakeOwner) {
    return {};
  }
  return directory.string() +
         " is shared by Docker Desktop, whose locks are unreliable: a run can appear interrupted "
         "while it executes. Move the store to a volume; see runbook explain RB5005";
}

}  // namespace runbook
