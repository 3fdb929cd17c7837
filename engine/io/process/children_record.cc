#include "engine/io/process/children_record.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "engine/base/error.h"
#include "engine/io/process/process_table.h"

namespace runbook {

namespace {

// Of a few commands: room that is taken at the start, so that the disk may be full afterwards.
constexpr off_t kUsualSize = 4096;

std::string read_all(int fd) {
  std::string text;
  char buffer[4096];
  for (off_t at = 0;; at = static_cast<off_t>(text.size())) {
    const ssize_t count = pread(fd, buffer, sizeof buffer, at);
    if (count <= 0) {
      return text;
    }
    text.append(buffer, static_cast<std::size_t>(count));
  }
}

std::string_view line_at(std::string_view text, std::size_t begin) {
  text.remove_prefix(std::min(begin, text.size()));
  return text.substr(0, text.find('\n'));
}

}  // namespace

std::string ChildrenRecord::description(const std::filesystem::path& path) {
  const FileDescriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file.valid() ? std::string(line_at(read_all(file.get()), 0)) : std::string();
}

Timestamp ChildrenRecord::closing_time(const std::filesystem::path& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || status.st_size != 0) {
    return 0;
  }
  return status.st_mtim.tv_sec * 1'000 + status.st_mtim.tv_nsec / 1'000'000;
}

bool ChildrenRecord::acquire(const std::string& path) {
  file_ = FileDescriptor(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  struct flock whole = {};
  whole.l_type = F_WRLCK;
  whole.l_whence = SEEK_SET;
  if (file_.valid() && fcntl(file_.get(), F_SETLK, &whole) == 0) {
    return true;
  }
  if (file_.valid() && (errno == EACCES || errno == EAGAIN)) {
    return false;
  }
  refuse(Code::file_unwritable, fmt::format("locking {}: {}", path, strerror(errno)));
}

std::optional<ChildrenRecord::PreviousCommands> ChildrenRecord::left() const {
  const std::string text = read_all(file_.get());
  if (text.empty()) {
    return std::nullopt;
  }
  const std::string_view record = line_at(text, line_at(text, 0).size() + 1);
  try {
    const Json json = Json::parse(record);
    if (json.at("boot") != boot_id()) {
      return std::nullopt;
    }
    PreviousCommands left{.commands = {}, .written = json.at("written").get<Ticks>()};
    for (const Json& command : json.at("commands")) {
      left.commands.push_back(WatchedCommand::from_json(command));
    }
    return left;
  } catch (const Json::exception&) {  // half of it, or of another version
    return PreviousCommands{};
  }
}

void ChildrenRecord::write(std::string_view description,
                           const std::vector<WatchedCommand>& commands) {
  std::string listed;
  for (const WatchedCommand& command : commands) {
    listed += (listed.empty() ? "" : ",") + command.to_text();
  }
  const std::string text =
      fmt::format("{}\n{{\"boot\":{},\"commands\":[{}],\"written\":{}}}\n", description,
                  dump_json(boot_id()), listed, ticks_since_boot());
  if (text_.empty()) {
    posix_fallocate(file_.get(), 0, kUsualSize);
  }
  // In one piece, so that nobody reads half; what remains of a longer one stands after the end.
  if (pwrite(file_.get(), text.data(), text.size(), 0) == static_cast<ssize_t>(text.size())) {
    text_ = text;
  }
}

void ChildrenRecord::close() {
  if (ftruncate(file_.get(), 0) == 0) {  // else the next session looks for nothing
    file_.reset();
  }
}

}  // namespace runbook
