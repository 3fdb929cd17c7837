#include "engine/files/edits/edit_restoration.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/library_error.h"
#include "engine/base/path.h"
#include "engine/journal/locations/left_files.h"
#include "engine/store/saved_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

/// The other permissions depend on the umask of the checkout.
bool is_equivalent(const FileVersion& one, const FileVersion& other) {
  return one.has_same_content(other) && ((one.mode ^ other.mode) & S_IXUSR) == 0;
}

std::vector<std::string> editing_steps(const EditHistory& history, const RecordedEdits& recorded) {
  std::vector<std::string> steps;
  for (const FileEdit* edit : history.edits) {
    for (auto [step, end] = recorded.steps.equal_range(edit->number); step != end; ++step) {
      steps.push_back(step->second);
    }
  }
  return steps;
}

/// The copies of a deleted file are not kept, because it may have held a credential.
bool needs_deleted_copy(const EditHistory& history, const FileEdit* kept,
                        const RecordedEdits& recorded) {
  const std::uint32_t deletion = history.last_deletion();
  return kept != nullptr && kept->result.version.type != SavedFile::Type::absent &&
         !kept->result.content && kept->number < deletion && !recorded.current.contains(deletion);
}

void delete_file(const fs::path& root, const FileEdit& edit) {
  fs::path path = root / edit.name;
  if (fs::is_directory(fs::symlink_status(path))) {
    ::rmdir(path.c_str());  // files that the run does not know stay
  } else if (fs::exists(fs::symlink_status(path))) {
    fs::remove(path);
  }
  for (int count = 0; count < edit.removed_parents; ++count) {
    path = path.parent_path();
    ::rmdir(path.c_str());
  }
}

}  // namespace

EditRestoration::EditRestoration(fs::path root, bool is_job)
    : root_(std::move(root)), is_job_(is_job) {}

void EditRestoration::compare_all(const RunState& state, const SavedEdits& saved,
                                  const std::vector<std::string>& rerun) {
  checkout_ = is_job_ ? fs::path() : git_work_tree(root_);
  if (checkout_.empty()) {
    checkout_ = root_;
  }
  const RecordedEdits recorded = recorded_edits(state, rerun);
  const std::map<std::string, LeftFile> left = left_files(state, rerun);
  for (const auto& [name, history] : saved.histories()) {
    ever_edited.push_back(name);
    const bool is_named = is_in_left_file(left, name);
    const EditHistory::Choice kept = history.latest_of(recorded.kept);
    if (needs_deleted_copy(history, kept.edit, recorded) && !is_tracked(*history.edits.front()) &&
        link_status(root_, name).st_mode == 0) {
      deleted.push_back({.name = name, .steps = editing_steps(history, recorded)});
      continue;
    }
    const FileEdit* wanted = is_named ? history.edits.back() : kept.edit;
    std::optional<MissingEdit::Reason> reason;
    if (wanted != nullptr) {
      reason = compare(history, *wanted);
    } else if (kept.is_discarded) {
      reason = MissingEdit::Reason::no_copy;
    }
    if (reason) {
      missing.push_back({.name = name,
                         .reason = *reason,
                         .steps = editing_steps(history, recorded),
                         .is_named = is_named,
                         .is_tracked = is_tracked(*history.edits.front())});
    }
  }
}

std::optional<MissingEdit::Reason> EditRestoration::compare(const EditHistory& history,
                                                            const FileEdit& edit) {
  const fs::path path = root_ / edit.name;
  const FileVersion here = read_snapshot(path).version;
  if (here == edit.result.version) {
    edited[edit.name] = history.content_ids();
    return std::nullopt;
  }
  const bool is_outdated = precedes(here, history, edit) && resolved_name(checkout_, path);
  if (is_outdated && edit.result.content) {
    restored_.emplace(edit.name, edit);
    edited[edit.name] = history.content_ids();
  }
  if (is_equivalent(here, edit.result.version)) {
    return std::nullopt;
  }
  if (is_outdated) {
    return edit.result.content ? MissingEdit::Reason::not_restored : MissingEdit::Reason::no_copy;
  }
  const bool has_later_edit = std::ranges::any_of(history.edits, [&](const FileEdit* other) {
    return is_equivalent(here, other->result.version);
  });
  if (has_later_edit || edit.result.version == edit.origin) {
    return std::nullopt;
  }
  return MissingEdit::Reason::other_content;
}

/// The other files can still be restored.
void EditRestoration::continue_without_index(const std::string& problem) {
  tracked_.emplace();
  warnings.push_back("cannot compare edited files with Git's index: " + problem);
}

const TrackedFiles& EditRestoration::tracked_files() {
  if (!tracked_) {
    try {
      tracked_ = is_job_ ? list_installed_files(root_) : list_tracked_files(root_);
    } catch (const Error& error) {
      continue_without_index(error.message);
    }
  }
  return *tracked_;
}

/// Only a tracked file has a known content before its first edit.
bool EditRestoration::is_tracked(const FileEdit& oldest) {
  return (oldest.previous == 0 && oldest.origin != FileVersion()) ||
         tracked_files().contains(oldest.name);
}

/// Returns whether the file has the content that it had at some time before the edit.
bool EditRestoration::precedes(const FileVersion& here, const EditHistory& history,
                               const FileEdit& edit) {
  const auto is_earlier_edit = [&](const FileEdit* other) {
    return other->number < edit.number && other->origin == edit.origin &&
           here.has_same_content(other->result.version);
  };
  if (here.has_same_content(edit.origin) || std::ranges::any_of(history.edits, is_earlier_edit)) {
    return true;
  }
  if (is_job_ || edit.origin.id.empty()) {
    return false;
  }
  // The origin's ID is from the index, and differs from the file's if Git converts line endings,
  // applies a filter or uses SHA-256.
  try {
    return tracked_files().unmodified_id(edit.name) == edit.origin.id;
  } catch (const Error& error) {
    continue_without_index(error.message);
    return false;
  }
}

bool EditRestoration::restores(const std::string& path) const {
  return std::ranges::any_of(restored_,
                             [&path](const auto& file) { return is_under(file.first, path); });
}

std::vector<std::string> EditRestoration::names() const {
  std::vector<std::string> names;
  for (const auto& [name, edit] : restored_) {
    const SavedFile::Type type = edit.result.version.type;
    names.push_back(type == SavedFile::Type::absent ? name + " (deleted)" : name);
  }
  return names;
}

// Deletions come first, and from the bottom, because a file may take the name of a directory.
void EditRestoration::restore() const {
  try {
    for (auto file = restored_.rbegin(); file != restored_.rend(); ++file) {
      if (file->second.result.version.type == SavedFile::Type::absent) {
        delete_file(root_, file->second);
      }
    }
    for (const auto& [name, edit] : restored_) {
      const SavedFile file{.name = (root_ / name).lexically_normal(),
                           .type = edit.result.version.type,
                           .mode = edit.result.version.mode,
                           .content = edit.result.content.value_or("")};
      if (file.type != SavedFile::Type::absent) {
        file.write_to(checkout_);
      }
    }
  } catch (const fs::filesystem_error& error) {
    throw Error(Code::file_unwritable,
                "cannot restore the run's edit of a project file: " + error_of(error).message);
  }
}

}  // namespace runbook
