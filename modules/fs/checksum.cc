#include "modules/fs/checksum.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "modules/fs/look.h"
#include "modules/fs/overlay.h"

namespace runbook::files {

namespace {

/// Returns whether the end of the file was reached.
bool hash_slice(int fd, const std::filesystem::path& path, Sha256Stream& hash,
                std::uint64_t& offset) {
  constexpr int kReadsPerSlice = 32;
  std::string buffer(std::size_t{256} << 10, '\0');
  for (int i = 0; i < kReadsPerSlice; ++i) {
    const ssize_t count = ::pread(fd, buffer.data(), buffer.size(), static_cast<off_t>(offset));
    if (count == 0) {
      return true;
    }
    if (count > 0) {
      hash.add(std::string_view(buffer.data(), static_cast<std::size_t>(count)));
      offset += static_cast<std::uint64_t>(count);
    } else if (errno != EINTR) {
      fail(Code::file_unreadable, path, "reading", errno);
    }
  }
  return false;
}

FileDescriptor open_regular_file(const std::filesystem::path& path) {
  // Without O_NONBLOCK, opening a named pipe waits for a writer.
  FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  struct stat status {};
  if (!file.valid() || ::fstat(file.get(), &status) != 0) {
    fail(Code::file_unreadable, path, "reading", errno);
  }
  if (!S_ISREG(status.st_mode)) {
    refuse(Code::file_unreadable, fmt::format("{} is not a regular file", path.string()),
           "specify the path of a file");
  }
  return file;
}

/// Returns the checksum if the overlay has it. Otherwise sets `path` to the file on the disk.
std::optional<Checksum> overlaid_checksum(const Overlay& overlay, std::filesystem::path& path) {
  const Resolved found = overlay.resolve(path, Follow::yes);
  const Node& node = found.node;
  if (!found.is_overlaid) {
    return std::nullopt;
  }
  if (node.is_download && !node.sha256.empty()) {
    return Checksum{node.sha256, std::nullopt};
  }
  if (node.content == nullptr && !node.source.empty()) {
    path = node.source;
    return std::nullopt;
  }
  const std::string content = overlay.read(path);
  return Checksum{to_hex(runbook::sha256(content)), content.size()};
}

}  // namespace

Task<std::uint64_t> hash_open_file(Call& call, int fd, std::filesystem::path path,
                                   Sha256Stream& hash) {
  std::uint64_t offset = 0;
  for (bool has_ended = false; !has_ended;) {
    const CancelPtr& cancel = call.cancel();
    if (offset > 0 && cancel != nullptr && cancel->requested()) {
      throw Cancelled(cancel->reason());
    }
    co_await call.host().loop.blocking([&] { has_ended = hash_slice(fd, path, hash, offset); });
  }
  co_return offset;
}

Task<Checksum> current_checksum(Call& call, std::filesystem::path path) {
  if (call.is_dry_run()) {
    std::optional<Checksum> known;
    co_await with_overlay(call,
                          [&](Overlay& overlay) { known = overlaid_checksum(overlay, path); });
    if (known) {
      co_return std::move(*known);
    }
  }
  FileDescriptor file;
  co_await call.host().loop.blocking([&] { file = open_regular_file(path); });
  Sha256Stream hash;
  Checksum checksum;
  checksum.size = co_await hash_open_file(call, file.get(), path, hash);
  checksum.sha256 = hash.hex();
  co_return checksum;
}

}  // namespace runbook::files
