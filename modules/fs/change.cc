#include "modules/fs/change.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <charconv>
#include <system_error>

#include "engine/base/fs/file.h"
#include "engine/base/fs/file_replacement.h"
#include "modules/fs/creation_mode.h"
#include "modules/fs/look.h"

namespace runbook::files {

namespace fs = std::filesystem;

namespace {

Error invalid(std::string message) {
  return Error(Code::option_invalid, std::move(message)).with_effect(EffectDone::none);
}

int mode_for(const fs::path& path, const WriteOptions& options) {
  if (!options.mode.empty()) {
    return parse_mode(options.mode);
  }
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0
             ? static_cast<int>(status.st_mode & 07777U)
             : creation_mode(link_target(path), options.new_file_mode());
}

/// Content and mode of a regular file are these already. False for one that cannot be read.
bool holds(const fs::path& path, const std::string& content, int mode) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode) ||
      static_cast<int>(status.st_mode & 07777U) != mode ||
      static_cast<std::size_t>(status.st_size) != content.size()) {
    return false;
  }
  try {
    return read_file(path, content.size()) == content;
  } catch (const Error&) {  // it is replaced: that needs no right to read it
    return false;
  }
}

}  // namespace

fs::path without_trailing_slash(const fs::path& path) {
  return path.has_filename() ? path : path.parent_path();
}

int parse_mode(std::string_view text) {
  int mode = -1;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), mode, 8);
  if (failed != std::errc() || end != text.data() + text.size() || mode < 0 || mode > 07777) {
    throw invalid(
        fmt::format("fs.write: mode = \"{}\"; expected an octal string such as \"0644\"", text));
  }
  return mode;
}

void refuse_project_removal(const fs::path& path, const fs::path& root) {
  const fs::path normal = path.lexically_normal();
  const fs::path inside = root.lexically_relative(normal);
  if (!inside.empty() && *inside.begin() != "..") {
    throw invalid(
        fmt::format("fs.remove: {} is the project directory or contains it", path.string()));
  }
}

void refuse_directory_removal(const fs::path& path) {
  throw invalid(fmt::format("fs.remove: {} is a directory", path.string()) +
                "; set recursive = true to remove it with its contents");
}

Json write(const fs::path& path, const std::string& content, const WriteOptions& options) {
  const int mode = mode_for(path, options);  // a wrong one is refused before anything is made
  if (options.parents) {
    make_directory(path.parent_path());
  }
  const bool changed = !holds(path, content, mode);
  if (changed) {
    using Method = FileReplacement::Method;
    FileReplacement file(link_target(path),
                         options.in_place ? Method::in_place : Method::rename_unnamed);
    file.write(content);
    file.commit(
        {.forced = options.mode.empty() ? std::nullopt : std::optional(mode), .of_new_file = mode});
  }
  return {{"path", path.string()}, {"size", content.size()}, {"changed", changed}};
}

bool would_change(const fs::path& path, const std::string& content, const std::string& mode) {
  return !holds(path, content, mode_for(path, {.mode = mode}));
}

bool remove_path(const fs::path& path, bool recursive, const fs::path& root) {
  refuse_project_removal(path, root);
  std::error_code failed;
  const fs::path link = without_trailing_slash(path);
  const fs::path& entry = fs::is_symlink(link, failed) ? link : path;
  const fs::file_status status = fs::symlink_status(entry, failed);
  if (status.type() == fs::file_type::not_found) {
    return false;
  }
  if (!failed && status.type() == fs::file_type::directory && !recursive) {
    refuse_directory_removal(path);
  }
  const std::uintmax_t removed = failed ? 0 : fs::remove_all(entry, failed);
  if (failed) {
    fail(Code::file_unwritable, path, "removing", failed.value());
  }
  return removed > 0;
}

void make_directory(const fs::path& path) {
  std::error_code failed;
  fs::create_directories(path, failed);
  if (failed || !fs::is_directory(path, failed)) {
    fail(Code::file_unwritable, path, "creating the directory", failed ? failed.value() : EEXIST);
  }
}

}  // namespace runbook::files
