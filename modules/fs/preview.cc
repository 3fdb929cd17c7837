#include "modules/fs/preview.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <exception>
#include <optional>

#include "engine/base/fs/file.h"
#include "engine/module/planned_objects.h"
#include "modules/diff_option.h"
#include "modules/fs/change.h"
#include "modules/fs/copy.h"
#include "modules/fs/creation_mode.h"
#include "modules/fs/description.h"
#include "modules/fs/look.h"
#include "modules/fs/overlay.h"
#include "modules/fs/writing.h"

namespace runbook::files {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kMostDetails = 20;  // notes, and diffs, of one call
constexpr std::uintmax_t kLargestDiffedFile = std::uintmax_t{1} << 20;
constexpr int kWorldReadable = 0004;

bool is_private_file(const Node& node) {
  return node.type == Node::Type::file && (node.is_sensitive || (node.mode & kWorldReadable) == 0);
}

/// Replaces a node in the dry run's own directory. A directory stays removable.
void put_on_disk(const fs::path& path, const Node& node) {
  std::error_code failed;
  const bool changes_only_mode = node.content == nullptr && node.source == path;
  if (!changes_only_mode) {
    fs::remove_all(path, failed);
  }
  if (failed) {
    fail(Code::file_unwritable, path, "removing", failed.value());
  }
  if (node.type == Node::Type::directory) {
    make_directory(path);
    fs::permissions(path, static_cast<fs::perms>(node.mode) | fs::perms::owner_all, failed);
  } else if (node.type == Node::Type::link) {
    fs::create_symlink(node.target, path, failed);
  } else if (node.content != nullptr) {
    write_file_atomically(path, *node.content, node.mode);
  } else if (node.type == Node::Type::file &&
             (changes_only_mode || fs::copy_file(node.source, path, failed))) {
    fs::permissions(path, static_cast<fs::perms>(node.mode), failed);
  }
  if (failed) {
    fail(Code::file_unwritable, path, "writing", failed.value());
  }
}

/// The simulated changes of one call. Its operations mirror change.cc and copy.cc.
class FileEdit {
 public:
  FileEdit(Overlay& overlay, const Host& host, Timestamp now, std::set<fs::path>& changed)
      : overlay_(overlay),
        root_(host.root),
        scratch_(overlay.resolve(host.run_folder, Follow::yes).path),
        now_(now),
        changed_(changed) {}

  /// Returns whether the file changes.
  bool write(const fs::path& path, Node file, const WriteOptions& options) {
    const Resolved old = overlay_.resolve(path, Follow::yes);
    is_in_place_ = options.in_place;
    if (!options.mode.empty()) {
      file.mode = parse_mode(options.mode);
    } else {
      file.mode = old.node.type == Node::Type::absent
                      ? creation_mode(old.path, options.new_file_mode())
                      : old.node.mode;
    }
    if (options.parents) {
      make_directories(path.parent_path());
    }
    return replace_file(path, overlay_.resolve(path, Follow::yes), std::move(file));
  }

  void make_directories(const fs::path& path, std::optional<int> mode = {}) {
    if (!path.has_filename() && path.has_relative_path()) {
      make_directories(path.parent_path(), mode);
      return;
    }
    if (overlay_.resolve(path, Follow::no).error == ENOENT) {
      make_directories(path.parent_path());
    }
    if (const Resolved found = overlay_.resolve(path, Follow::yes);
        found.node.type == Node::Type::directory) {
      note_place(found);
      return;
    }
    const Resolved place = overlay_.resolve(path, Follow::no);
    if (place.node.type != Node::Type::absent) {
      fail(Code::file_unwritable, path, "creating the directory", ENOTDIR);
    }
    const int bits = mode.value_or(creation_mode(place.path, 0777));
    put(path, place, {.type = Node::Type::directory, .mode = bits}, "creating the directory");
    add_note(place, path, "new directory");
  }

  bool exists_only_in_plan(const fs::path& path) const {
    const Resolved place = overlay_.resolve(path, Follow::no);
    std::error_code absent;
    return place.node.type != Node::Type::absent &&
           fs::symlink_status(place.path, absent).type() == fs::file_type::not_found;
  }

  /// Returns whether there is something to remove.
  bool remove(fs::path path, bool recursive) {
    refuse_project_removal(path, root_);
    if (overlay_.resolve(without_trailing_slash(path), Follow::no).node.type == Node::Type::link) {
      path = without_trailing_slash(path);
    }
    const Resolved place = overlay_.resolve(path, Follow::no);
    note_place(place);
    if (place.node.type == Node::Type::absent &&
        (place.error == 0 || place.error == ENOENT || place.error == ENOTDIR)) {
      return false;
    }
    if (place.node.type == Node::Type::directory && !recursive) {
      refuse_directory_removal(path);
    }
    put(path, place, {}, "removing");
    return true;
  }

  void copy(const fs::path& from, const fs::path& to, bool parents, bool is_nested = false) {
    const Resolved source = overlay_.resolve(from, is_nested ? Follow::no : Follow::yes);
    const Node::Type type = source.node.type;
    if (type == Node::Type::absent || type == Node::Type::other) {
      const int reason = type == Node::Type::absent ? ENOENT : EINVAL;
      fail(Code::file_unreadable, from, "copying", source.error != 0 ? source.error : reason);
    }
    if (!is_nested && are_different_links(from, to)) {
      refuse_two_links(from, to);
    }
    if (type == Node::Type::directory) {
      refuse_copy_into_itself(from, to);
    }
    if (parents) {
      make_directories(to.parent_path());
    }
    if (type == Node::Type::directory) {
      is_new_tree_ |=
          !is_nested && overlay_.resolve(to, Follow::yes).node.type == Node::Type::absent;
      copy_directory(from, to, source);
    } else if (type == Node::Type::link) {
      copy_link(to, source.node);
    } else {
      copy_file(from, to, source.node);
    }
  }

  Preview finish(Json result) {
    Preview preview = Preview::unchanged(std::move(result));
    if (!changed_.empty()) {
      preview.verdict = Preview::Verdict::change;
    } else if (touches_scratch_) {
      preview.verdict = Preview::Verdict::scratch;
    }
    if (const std::size_t count = notes_.size(); count > kMostDetails) {
      notes_.resize(kMostDetails);
      notes_.push_back(fmt::format("and {} more", count - kMostDetails));
    }
    preview.note = fmt::to_string(fmt::join(notes_, "\n"));
    preview.differences = std::move(differences_);
    preview.is_simulated = true;
    preview.reason = is_new_tree_ ? Preview::Reason::new_directory : Preview::Reason::other;
    return preview;
  }

 private:
  bool is_scratch(const Resolved& place) const {
    return place.error == 0 && place.path != scratch_ && lies_below(place.path, scratch_);
  }

  bool are_different_links(const fs::path& from, const fs::path& to) const {
    const Resolved source = overlay_.resolve(from, Follow::no);
    const Resolved place = overlay_.resolve(to, Follow::no);
    return from.has_filename() && to.has_filename() && source.node.type == Node::Type::link &&
           place.node.type == Node::Type::link && source.path != place.path;
  }

  void note_place(const Resolved& place) { touches_scratch_ |= is_scratch(place); }

  void add_note(const Resolved& place, const fs::path& path, std::string_view text) {
    if (!is_scratch(place)) {
      notes_.push_back(fmt::format("{}: {}", project_path(path, root_), text));
    }
  }

  void put(const fs::path& path, const Resolved& place, Node node, std::string_view doing) {
    if (place.error != 0) {
      fail(Code::file_unwritable, path, doing, place.error);
    }
    if (is_scratch(place) && !node.is_download && !place.is_overlaid) {
      touches_scratch_ = true;
      put_on_disk(place.path, node);
      return;
    }
    const fs::path parent = place.path.parent_path();
    const bool keeps_inode = node.type == Node::Type::file &&
                             (is_in_place_ || place.node.type == Node::Type::other) &&
                             ::faccessat(AT_FDCWD, place.path.c_str(), W_OK, AT_EACCESS) == 0;
    if (!keeps_inode && !overlay_.resolve(parent, Follow::no).is_overlaid &&
        ::faccessat(AT_FDCWD, parent.c_str(), W_OK | X_OK, AT_EACCESS) != 0) {
      fail(Code::file_unwritable, path, doing, errno);
    }
    node.modified = now_;
    overlay_.put(place.path, std::move(node));
    changed_.insert(place.path);
    changed_.insert((path / "").lexically_normal().parent_path());  // as other calls may spell it
  }

  void replace(const fs::path& path, const Resolved& place, Node node) {
    if (place.node.type == Node::Type::directory) {
      fail(Code::file_unwritable, path, "writing", EISDIR);
    }
    if (!path.has_filename()) {
      fail(Code::file_unwritable, path, "writing", ENOENT);
    }
    put(path, place, std::move(node), "writing");
  }

  bool replace_file(const fs::path& path, const Resolved& place, Node file) {
    const Node& old = place.node;
    const bool is_same = has_same_content(old, file);
    note_place(place);
    if (is_same && old.mode == file.mode) {
      return false;
    }
    replace(path, place, file);
    if (old.type != Node::Type::file) {
      add_note(place, path, fmt::format("new file, mode {:04o}", file.mode));
    } else if (old.mode != file.mode) {
      add_note(place, path, fmt::format("mode {:04o} -> {:04o}", old.mode, file.mode));
    }
    if (!is_same && !is_scratch(place)) {
      add_difference(path, place, file);
    }
    return true;
  }

  void add_difference(const fs::path& path, const Resolved& place, const Node& file) {
    const Node& old = place.node;
    if (differences_.size() < kMostDetails && std::max(old.size, file.size) <= kLargestDiffedFile) {
      const std::optional<std::string> before =
          old.type == Node::Type::file ? content_if_readable(old) : std::string();
      const std::optional<std::string> after = content_if_readable(file);
      if (before && after) {
        differences_.push_back({project_path(path, root_), *before, *after,
                                is_private_file(old) || is_private_file(file)});
        return;
      }
    }
    if (old.type == Node::Type::file) {
      add_note(place, path, "replaced (content not shown)");
    }
  }

  void copy_file(const fs::path& from, const fs::path& to, Node file) {
    if (file.content == nullptr && !file.is_download) {
      if (::faccessat(AT_FDCWD, file.source.c_str(), R_OK, AT_EACCESS) != 0) {
        const int reason = errno;
        fail(Code::file_unwritable, to, fmt::format("copying {} to", from.string()), reason);
      }
      // Temporary files are the only ones on the disk that a later call can change.
      if (lies_below(file.source, scratch_) && file.size <= kLargestLoadedFile) {
        file.content = std::make_shared<const std::string>(file.read());
      }
    }
    if (const Node old = overlay_.resolve(to, Follow::yes).node; old.type == Node::Type::file) {
      file.mode = static_cast<int>(
          mode_of_replacement(static_cast<mode_t>(file.mode), static_cast<mode_t>(old.mode)));
    }
    replace_file(to, overlay_.resolve(to, Follow::yes), std::move(file));
  }

  void copy_link(const fs::path& to, const Node& link) {
    const Resolved place = overlay_.resolve(to, Follow::no);
    note_place(place);
    if (place.node.type != Node::Type::link || place.node.target != link.target) {
      replace(to, place, link);
      add_note(place, to, "link to " + link.target.string());
    }
  }

  void copy_directory(const fs::path& from, const fs::path& to, const Resolved& source) {
    make_directories(to, source.node.mode);
    const fs::path target = overlay_.resolve(to, Follow::yes).path;
    if (target != source.path) {  // through a link; the overlay has no path limit to end the copy
      refuse_copy_into_itself(source.path, target);
    }
    for (const std::string& name : overlay_.list(from)) {
      copy(from / name, to / name, /*parents=*/false, /*is_nested=*/true);
    }
  }

  Overlay& overlay_;
  fs::path root_;
  fs::path scratch_;
  Timestamp now_;
  std::set<fs::path>& changed_;
  bool touches_scratch_ = false;
  bool is_new_tree_ = false;
  bool is_in_place_ = false;
  std::vector<std::string> notes_;
  std::vector<Difference> differences_;
};

/// `change` returns the result of the call.
Task<Preview> simulate(Call& call, std::function<Json(FileEdit&)> change) {
  Host& host = call.host();
  const Timestamp now = host.loop.clock().now();
  std::set<fs::path> changed;
  Preview preview;
  std::exception_ptr failure;
  std::function<void(Overlay&)> work = [&](Overlay& overlay) {
    FileEdit edit(overlay, host, now, changed);
    preview = edit.finish(change(edit));
  };
  try {
    co_await with_overlay(call, std::move(work));
  } catch (const Error&) {  // the real call also keeps what it changed before the error
    failure = std::current_exception();
  }
  host.simulation->changed_files.merge(changed);
  if (failure) {
    std::rethrow_exception(failure);
  }
  for (Difference& difference : preview.differences) {
    difference.is_sensitive = difference.is_sensitive || hides_diff(call);
  }
  co_return preview;
}

}  // namespace

Task<Preview> preview_file(Call& call, const Node& file) {
  const WriteOptions options{call.text_or("mode", ""), call.flag("parents")};
  return simulate(call, [path = call.text("path"), file, options](FileEdit& edit) {
    return Json{{"path", path}, {"changed", edit.write(path, file, options)}};
  });
}

Task<Preview> preview_write(Call& call) {
  const std::string given = call.text("content");
  const auto content = std::make_shared<const std::string>(content_to_write(call));
  const Node file{
      .type = Node::Type::file,
      .size = content->size(),
      .content = content,
      .is_sensitive = hides_diff(call) || (call.flag("bytes") && call.holds_secret(given))};
  const WriteOptions options = write_options(call, *content);
  return simulate(call, [path = call.text("path"), file, options](FileEdit& edit) {
    const bool changed = edit.write(path, file, options);
    return Json{{"path", path}, {"size", file.size}, {"changed", changed}};
  });
}

Task<Preview> preview_copy(Call& call) {
  return simulate(call, [from = call.text("from"), to = call.text("to"),
                         parents = call.flag("parents")](FileEdit& edit) {
    edit.copy(from, to, parents);
    return Json{{"path", to}};
  });
}

Task<Preview> preview_remove(Call& call) {
  const std::string path = call.text("path");
  bool is_planned = false;
  std::function<Json(FileEdit&)> change = [&, recursive = call.flag("recursive")](FileEdit& edit) {
    is_planned = edit.exists_only_in_plan(path);
    return Json{{"removed", edit.remove(path, recursive)}};
  };
  Preview preview = co_await simulate(call, std::move(change));
  if (is_planned) {
    report_object_change(call, ObjectChange::Action::discard, path);
  }
  co_return preview;
}

Task<Preview> preview_make_directory(Call& call) {
  return simulate(call, [path = call.text("path")](FileEdit& edit) {
    edit.make_directories(path);
    return Json{{"path", path}};
  });
}

}  // namespace runbook::files
