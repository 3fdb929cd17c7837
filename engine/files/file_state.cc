#include "engine/files/file_state.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <system_error>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/sha256_stream.h"
#include "engine/base/secrets/secret.h"

namespace runbook {
namespace {

std::vector<std::string> hashed_names(const std::filesystem::path& directory,
                                      std::error_code& failed) {
  std::vector<std::string> names;
  for (std::filesystem::directory_iterator next(directory, failed), end; !failed && next != end;
       next.increment(failed)) {
    names.push_back(next->path().filename().native());
  }
  std::erase_if(names,
                [](const std::string& name) { return name == ".git" || name == ".runbook"; });
  std::ranges::sort(names);
  return names;
}

class FileHasher {
 public:
  FileState read(const std::filesystem::path& path) {
    const std::string_view type = add(path);
    return {.type = std::string(type), .digest = hash_.hex()};
  }

 private:
  static constexpr std::int64_t kMebibyte = std::int64_t{1} << 20;
  static constexpr std::int64_t kLargestWholeFile = 16 * kMebibyte;
  static constexpr std::int64_t kMostBytes = 32 * kMebibyte;
  static constexpr int kMostEntries = 2'000;

  /// Returns the type.
  std::string_view add(const std::filesystem::path& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) {
      return "absent";
    }
    if (S_ISDIR(status.st_mode)) {
      add_directory(path);
      return "directory";
    }
    if (S_ISREG(status.st_mode)) {
      add_content(path, status);
      return "file";
    }
    if (!S_ISLNK(status.st_mode)) {
      return "other";
    }
    std::error_code unreadable;  // then the target is empty
    add_field(std::filesystem::read_symlink(path, unreadable).native());
    if (::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode)) {
      add_content(path, status);  // fs.write follows links
    }
    return "link";
  }

  void add_directory(const std::filesystem::path& path) {
    std::error_code failed;
    const std::vector<std::string> names = hashed_names(path, failed);
    add_field(failed ? "unreadable" : std::to_string(names.size()));
    for (const std::string& name : names) {
      if (++entries_ > kMostEntries) {
        return;
      }
      add_field(name);
      add_field(add(path / name));
    }
  }

  void add_content(const std::filesystem::path& path, const struct stat& status) {
    const std::int64_t size = status.st_size;
    add_field(fmt::format("{} {}", size, (status.st_mode & S_IXUSR) != 0));
    if (bytes_ >= kMostBytes) {
      return;
    }
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (size <= kLargestWholeFile) {
      add_range(file.get(), 0, size);
      return;
    }
    add_range(file.get(), 0, kMebibyte);
    add_range(file.get(), size - kMebibyte, size);
  }

  void add_range(int fd, std::int64_t from, std::int64_t to) {
    std::string buffer(static_cast<std::size_t>(std::min(to - from, kMebibyte)), '\0');
    while (from < to) {
      const std::size_t wanted = std::min(buffer.size(), static_cast<std::size_t>(to - from));
      const ssize_t got = ::pread(fd, buffer.data(), wanted, from);
      if (got <= 0) {
        add_field("unreadable");
        return;
      }
      hash_.add({buffer.data(), static_cast<std::size_t>(got)});
      from += got;
      bytes_ += got;
    }
  }

  void add_field(std::string_view text) { hash_.add(fmt::format("{}:{}", text.size(), text)); }

  Sha256Stream hash_;
  int entries_ = 0;
  std::int64_t bytes_ = 0;
};

}  // namespace

FileState read_file_state(const std::filesystem::path& path) {
  return FileHasher().read(path);
}

bool InputPattern::covers(std::string_view name) const {
  const auto is_ending = [name](const std::string& extension) { return name.ends_with(extension); };
  return (is_recursive || name.find('/') == std::string_view::npos) &&
         std::ranges::any_of(extensions, is_ending);
}

std::optional<InputPattern> parse_input_pattern(const std::filesystem::path& path) {
  constexpr std::string_view kPrefix = "*.{";
  const std::string name = path.filename().native();
  if (!name.starts_with(kPrefix) || !name.ends_with('}')) {
    return std::nullopt;
  }
  InputPattern pattern;
  for (std::size_t start = kPrefix.size(); start < name.size();) {
    const std::size_t end = name.find_first_of(",}", start);
    pattern.extensions.push_back("." + name.substr(start, end - start));
    start = end + 1;
  }
  const std::filesystem::path parent = path.parent_path();
  pattern.is_recursive = parent.filename() == "**";
  pattern.directory = pattern.is_recursive ? parent.parent_path() : parent;
  if (pattern.directory.empty()) {
    pattern.directory = ".";
  }
  return pattern;
}

std::string input_path(std::string_view name) {
  const std::optional<InputPattern> pattern = parse_input_pattern(name);
  return pattern ? pattern->directory.string() : std::string(name);
}

Json file_record(const FileState& state, const SecretVault* vault) {
  Json record{{"type", state.type}};
  if (state.type == "absent") {
    return record;
  }
  if (vault == nullptr) {
    record["hash"] = state.digest;
  } else {
    record["fingerprint"] = vault->fingerprint(state.digest);
  }
  return record;
}

bool matches_file_record(const FileState& state, const Json& record, const SecretVault& vault) {
  return record == file_record(state, record.contains("fingerprint") ? &vault : nullptr);
}

}  // namespace runbook
