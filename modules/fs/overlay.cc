#include "modules/fs/overlay.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <deque>
#include <mutex>
#include <set>

#include "engine/base/fs/file.h"
#include "engine/base/fs/glob.h"
#include "modules/fs/look.h"

namespace runbook::files {

namespace fs = std::filesystem;

namespace {

constexpr int kMostFollowedLinks = 40;  // the kernel's limit

struct SharedOverlay {
  std::mutex mutex;
  Overlay overlay;
};

Resolved node_on_disk(const fs::path& path) {
  Resolved found{.path = path};
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) {
    found.error = errno == ENOENT ? 0 : errno;
    return found;
  }
  Node& node = found.node;
  node.mode = static_cast<int>(status.st_mode & 07777U);
  node.size = static_cast<std::uintmax_t>(status.st_size);
  if (S_ISREG(status.st_mode)) {
    node.type = Node::Type::file;
    node.source = path;
  } else if (S_ISLNK(status.st_mode)) {
    std::error_code failed;
    node.type = Node::Type::link;
    node.target = fs::read_symlink(path, failed);
    found.error = failed.value();
  } else {
    node.type = S_ISDIR(status.st_mode) ? Node::Type::directory : Node::Type::other;
  }
  return found;
}

/// Puts the names of `path` before the names that remain to be resolved.
void prepend_names(std::deque<fs::path>& names, const fs::path& path) {
  std::vector<fs::path> added;
  for (const fs::path& name : path) {
    if (!name.empty()) {
      added.push_back(name);
    }
  }
  names.insert(names.begin(), added.begin(), added.end());
}

/// Returns the path of an entry of a directory. The name "/" leads to the root.
fs::path entry_path(const fs::path& directory, const fs::path& name) {
  if (name == ".") {
    return directory;
  }
  return name == ".." ? directory.parent_path() : directory / name;
}

/// Returns the errno of using the node as a directory, or 0.
int directory_error(const Resolved& found) {
  if (found.error != 0 || found.node.type == Node::Type::directory) {
    return found.error;
  }
  return found.node.type == Node::Type::absent ? ENOENT : ENOTDIR;
}

/// Adds the files that skipped commands would have written. Like downloads, they have no content.
void add_streamed_files(Simulation& simulation, SharedOverlay& shared) {
  for (const fs::path& path : simulation.streamed_files) {
    const std::lock_guard lock(shared.mutex);
    const Resolved place = shared.overlay.resolve(path, Follow::yes);
    const bool is_new = place.node.type == Node::Type::absent;
    if (place.error == 0 && (is_new || place.node.type == Node::Type::file)) {
      const int mode = is_new ? 0600 : place.node.mode;
      shared.overlay.put(place.path, {.type = Node::Type::file, .mode = mode, .is_download = true});
    }
  }
  simulation.streamed_files.clear();
}

}  // namespace

std::optional<std::string> content_if_readable(const Node& file) {
  if (file.size > kLargestLoadedFile) {
    return std::nullopt;
  }
  try {
    return file.read();
  } catch (const Error&) {
    return std::nullopt;
  }
}

bool has_same_content(const Node& before, const Node& after) {
  if (before.type != Node::Type::file || before.size != after.size) {
    return false;
  }
  const bool has_same_digest = !before.sha256.empty() && before.sha256 == after.sha256;
  if (has_same_digest || (!before.source.empty() && before.source == after.source &&
                          before.content == after.content)) {
    return true;
  }
  const std::optional<std::string> content = content_if_readable(before);
  return content && content == content_if_readable(after);
}

std::string Node::read() const {
  if (is_download) {
    abandon_step("the step reads a file that a dry run does not download or write");
  }
  return content != nullptr ? *content : read_file(source);
}

Resolved Overlay::node_at(const fs::path& path) const {
  if (const auto own = nodes_.find(path); own != nodes_.end()) {
    return {.path = path, .node = own->second, .is_overlaid = true};
  }
  if (nodes_.contains(path.parent_path())) {
    return {.path = path, .is_overlaid = true};
  }
  return node_on_disk(path);
}

Resolved Overlay::resolve(const fs::path& path, Follow follow) const {
  const bool names_directory = !path.has_filename();
  std::deque<fs::path> names;
  prepend_names(names, path);
  Resolved found = node_at("/");
  bool is_overlaid = false;
  for (int links = 0; !names.empty();) {
    if (const int error = directory_error(found); error != 0) {
      return {.path = path, .error = error, .is_overlaid = is_overlaid};
    }
    Resolved next = node_at(entry_path(found.path, names.front()));
    names.pop_front();
    is_overlaid = is_overlaid || next.is_overlaid;
    const bool follows = follow == Follow::yes || names_directory || !names.empty();
    if (next.node.type != Node::Type::link || !follows) {
      found = std::move(next);
    } else if (++links > kMostFollowedLinks) {
      return {.path = path, .error = ELOOP, .is_overlaid = is_overlaid};
    } else {
      prepend_names(names, next.node.target);
    }
  }
  if (names_directory && directory_error(found) == ENOTDIR) {
    return {.path = path, .error = ENOTDIR, .is_overlaid = is_overlaid};
  }
  found.is_overlaid = is_overlaid;
  return found;
}

void Overlay::put(const fs::path& path, Node node) {
  auto below = nodes_.lower_bound(path);  // paths are ordered name by name
  while (below != nodes_.end() && lies_below(below->first, path)) {
    below = nodes_.erase(below);
  }
  nodes_.emplace(path, std::move(node));
}

std::string Overlay::read(const fs::path& path) const {
  const Resolved found = resolve(path, Follow::yes);
  if (!found.is_overlaid) {
    return read_file(path);
  }
  if (found.node.type == Node::Type::file) {
    return found.node.read();
  }
  if (found.node.type == Node::Type::other) {
    return read_file(found.path);
  }
  const int error = directory_error(found);
  fail(Code::file_unreadable, path, "reading", error == 0 ? EISDIR : error);
}

Json Overlay::stat(const fs::path& path) const {
  const Resolved found = resolve(path, Follow::no);
  const Node& node = found.node;
  if (!found.is_overlaid) {
    return look(path);
  }
  if (found.error != 0 && found.error != ENOENT && found.error != ENOTDIR) {
    fail(Code::file_unreadable, path, "inspecting", found.error);
  }
  if (node.type == Node::Type::absent) {
    return nullptr;
  }
  if (!nodes_.contains(found.path)) {
    return look(found.path);
  }
  if (node.is_download) {
    abandon_step(
        fmt::format("the size of {} is unknown, because a dry run does not download or write it",
                    path.filename().string()));
  }
  Json result = {{"type", node.type == Node::Type::directory ? "folder" : "file"},
                 {"size", node.size},
                 {"mode", fmt::format("{:04o}", node.mode)},
                 {"modified", static_cast<double>(node.modified) / 1000.0}};
  if (node.type == Node::Type::link) {
    result["type"] = "link";
    result["target"] = node.target.string();
  }
  return result;
}

std::vector<std::string> Overlay::list(const fs::path& path) const {
  const Resolved found = resolve(path, Follow::yes);
  if (const int error = directory_error(found); error != 0) {
    fail(Code::file_unreadable, path, "listing", error);
  }
  std::set<std::string> names;
  if (!nodes_.contains(found.path)) {
    for (const Json& name : list_folder(found.is_overlaid ? found.path : path)) {
      names.insert(name.get<std::string>());
    }
  }
  for (auto below = nodes_.upper_bound(found.path);
       below != nodes_.end() && lies_below(below->first, found.path); ++below) {
    if (below->first.parent_path() != found.path) {
      continue;
    }
    if (below->second.type == Node::Type::absent) {
      names.erase(below->first.filename().string());
    } else {
      names.insert(below->first.filename().string());
    }
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> Overlay::glob(const fs::path& root, std::string_view pattern) const {
  if (nodes_.empty()) {
    return glob_files(root, pattern);
  }
  const auto type = [this](const fs::path& path, bool follows_link) {
    const Node::Type found = resolve(path, follows_link ? Follow::yes : Follow::no).node.type;
    if (found == Node::Type::directory) {
      return GlobTree::Type::directory;
    }
    return found == Node::Type::absent ? GlobTree::Type::absent : GlobTree::Type::other;
  };
  const auto names = [this, type](const fs::path& path) {
    return type(path, true) == GlobTree::Type::directory ? list(path) : std::vector<std::string>();
  };
  return glob_in({.names = names, .type = type}, root, pattern);
}

Task<void> with_overlay(Call& call, std::function<void(Overlay&)> work) {
  call.set_source(Source::simulation);
  SharedOverlay& shared = call.host().of_session<SharedOverlay>();
  add_streamed_files(*call.host().simulation, shared);
  co_await call.host().loop.blocking([&shared, &work] {
    const std::lock_guard lock(shared.mutex);
    work(shared.overlay);
  });
}

Task<std::string> current_content(Call& call, fs::path path) {
  std::string content;
  if (call.is_dry_run()) {
    co_await with_overlay(call,
                          [&content, &path](Overlay& overlay) { content = overlay.read(path); });
  } else {
    co_await call.host().loop.blocking([&content, &path] { content = read_file(path); });
  }
  co_return content;
}

}  // namespace runbook::files
