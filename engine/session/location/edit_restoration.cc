#include "engine/session/location/edit_restoration.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>

#include "engine/base/ci_variable.h"
#include "engine/base/error.h"
#include "engine/base/library_error.h"
#include "engine/base/path.h"
#include "engine/journal/locations/left_files.h"
#include "engine/journal/records/session_context.h"
#include "engine/journal/submission.h"
#include "engine/store/saved_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr const char* kNotSavedReason = "the run has no copy, because of a size limit or an error";

/// The other permissions depend on the umask of the checkout.
bool is_equivalent(const FileVersion& one, const FileVersion& other) {
  return one.has_same_content(other) && ((one.mode ^ other.mode) & S_IXUSR) == 0;
}

/// Such a path is compared with its latest recorded state, whichever step left that.
bool is_in_left_file(const std::map<std::string, LeftFile>& left, std::string_view name) {
  for (; !name.empty(); name = parent_path(name)) {
    const auto file = left.find(std::string(name));
    if (file != left.end() && (!file->second.steps.empty() || file->second.is_probed)) {
      return true;
    }
  }
  return false;
}

/// Returns whether the previous session was of a version that neither saved edits nor recorded the
/// Git state of its directory. A submitter sends its own files, with their edits.
bool may_have_unknown_edits(const RunOptions& options, const RunState& state) {
  const bool has_acted = std::ranges::any_of(state.steps, [](const StepState& step) {
    return step.attempts > 0 && (step.kind == Kind::step || step.kind == Kind::item);
  });
  if (is_job_session(state.session)) {
    return has_acted && !state.session.options.contains("saves_edits");
  }
  return has_acted && options.submission == 0 && !recorded_context(state);
}

/// Returns a command that was running when the previous session was killed; null if there is none.
const CallState* killed_command(const RunState& state) {
  const auto call = std::ranges::find_if(state.calls, [&state](const CallState& made) {
    return made.begun > state.starts.back() && made.primitive.starts_with("process.") &&
           (made.end == CallState::End::open || made.said_done.value_or(false));
  });
  return state.session_open && call != state.calls.end() ? &*call : nullptr;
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

EditRestoration::EditRestoration(const RunOptions& options, const RunState& state,
                                 const std::string& run, bool has_moved)
    : options_(options), may_restore_(options.submission != 0 || is_ci_variable_set()) {
  if (!has_moved && !may_restore_) {
    return;
  }
  checkout_ = options.submission == 0 ? git_work_tree(options.root) : fs::path();
  if (checkout_.empty()) {
    checkout_ = options.root;
  }
  try {
    compare_all(state, run);
  } catch (const Error& error) {
    warnings.push_back("the run's edits of project files cannot be restored: " + error.message);
  }
  if (!has_moved) {
    missing.clear();
    warnings.clear();
  } else if (may_restore_ && may_have_unknown_edits(options, state)) {
    warnings.emplace_back(
        "an older version of runbook executed the previous session. If its commands edited tracked "
        "files, this working directory lacks those edits");
  } else if (const CallState* call = killed_command(state); may_restore_ && call != nullptr) {
    warnings.push_back("the previous session was killed during a command of step \"" + call->step +
                       "\". If it edited tracked files, this working directory lacks those edits");
  }
}

void EditRestoration::compare_all(const RunState& state, const std::string& run) {
  const RecordedEdits recorded = recorded_edits(state, options_.rerun);
  if (recorded.last == 0) {
    return;
  }
  const fs::path run_folder = options_.state_folder / "runs" / run;
  const SavedEdits saved(run_folder);
  if (recorded.kept.upper_bound(saved.last()) != recorded.kept.end()) {
    warnings.push_back("steps have edited project files, but the copies are missing from " +
                       run_folder.string());
  }
  const std::map<std::string, LeftFile> left = left_files(state, options_.rerun);
  for (const auto& [name, history] : saved.histories()) {
    const EditHistory::Choice kept = history.latest_of(recorded.kept);
    if (is_in_left_file(left, name)) {
      compare(history, *history.edits.back());
    } else if (kept.edit != nullptr) {
      compare(history, *kept.edit);
    } else if (kept.is_discarded) {
      missing[kNotSavedReason].push_back(name);
    }
  }
}

void EditRestoration::compare(const EditHistory& history, const FileEdit& edit) {
  const fs::path path = options_.root / edit.name;
  const FileVersion here = read_snapshot(path).version;
  if (here == edit.result.version) {
    return;
  }
  const bool is_outdated = precedes(here, history, edit) && resolved_name(checkout_, path);
  if (is_outdated && may_restore_ && edit.result.content) {
    restored_.emplace(edit.name, edit);
    return;
  }
  if (is_equivalent(here, edit.result.version)) {
    return;
  }
  if (is_outdated) {
    missing[may_restore_ ? kNotSavedReason : "only CI and cluster jobs restore edits"].push_back(
        edit.name);
    return;
  }
  const bool has_later_edit = std::ranges::any_of(history.edits, [&](const FileEdit* other) {
    return is_equivalent(here, other->result.version);
  });
  if (!has_later_edit && edit.result.version != edit.origin) {
    missing["the content here is not the one that was edited"].push_back(edit.name);
  }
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
  if (options_.submission != 0 || edit.origin.id.empty()) {
    return false;
  }
  // The origin's ID is from the index, and differs from the file's if Git converts line endings,
  // applies a filter or uses SHA-256.
  if (!tracked_) {
    try {
      tracked_ = list_tracked_files(options_.root);
    } catch (const Error& error) {  // the other files can still be restored
      tracked_.emplace();
      warnings.push_back("cannot compare edited files with Git's index: " + error.message);
    }
  }
  const auto file = tracked_->find(edit.name);
  return file != tracked_->end() && file->second == edit.origin.id;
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
        delete_file(options_.root, file->second);
      }
    }
    for (const auto& [name, edit] : restored_) {
      const SavedFile file{.name = (options_.root / name).lexically_normal(),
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
