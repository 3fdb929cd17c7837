// The part of FileRecorder for changes that calls do not name: edits, new paths and the Git state.

#include <algorithm>
#include <functional>
#include <iterator>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/ci_variable.h"
#include "engine/base/path.h"
#include "engine/base/text/utf8.h"
#include "engine/files/edits/copy_retention.h"
#include "engine/files/git/git_problem.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/read_watch.h"
#include "engine/lua/calls/file_recorder.h"
#include "engine/store/shared_store.h"

namespace runbook::lua {
namespace {

/// Returns whether another working directory can be expected to continue the run, and the store
/// can keep edits private.
bool saves_edits(const Host& host) {
  return host.shared_store == nullptr ? is_ci_variable_set() : !host.shared_store->keys().empty();
}

bool saves_new_files(const Host& host) {
  return host.workspace == JobWorkspace::none && is_ci_variable_set() && saves_edits(host);
}

void warn_of_untracked_edits(Session& session, const std::string& problem) {
  if (!problem.empty()) {
    const auto git = find_git_problem(session.settings.root);
    session.warn("unrecorded_edits", "this session cannot save its edits of project files: " +
                                         (git ? git->cause + "; " + git->remedy : problem));
  }
}

bool is_recordable_name(const Session& session, const std::string& name) {
  return is_utf8(name) && !session.vault.is_masked_in(name);
}

}  // namespace

bool tracks_edits(const Session& session, const Host& host) {
  return session.dry_run == nullptr && host.answers == nullptr && !host.runs_folder.empty();
}

void FileRecorder::add_output(const Session& session, const Host& host, const std::string& name) {
  if (saves_new_files(host) && tracks_edits(session, host)) {
    new_outputs_.push_back(name);
  }
}

Task<void> FileRecorder::begin_call(Session& session, Host& host, Editor& editor) {
  if (!tracking_start_) {
    tracking_start_.emplace(session.loop);
    refs_.emplace(host.root);
  }
  if (tracks_edits(session, host) && !tracking_start_->is_past()) {
    std::function<Task<void>()> work = [this, &session, &host] {
      return start_tracking(session, host);
    };
    co_await tracking_start_->prepare(std::move(work), session.root.cancel);
  }
  if (editor.is_command && running_commands_++ == 0) {
    refs_->take_changes();  // a commit between commands is the operator's
  }
  if (editor.is_command && !work_tree_.empty()) {
    editor.index = host.of_session<ReadWatch>().hold_index(*refs_);
    editor.commit = refs_->known_head();
  }
  editor.first_set = tracker_.last() + 1;
  editor.first_edit = unsaved_edits_.size();
  editor.first_ref = changed_refs_.size();
}

Task<void> FileRecorder::start_tracking(Session& session, Host& host) {
  for (const std::string& name : recorded_files(session.state())) {
    add_output(session, host, name);
  }
  work_tree_ = git_work_tree(host.root);
  if (!work_tree_.empty()) {
    new_submodules_ = uninitialized_submodules(work_tree_);
  }
  const RecordedEdits recorded = recorded_edits(session.state(), {});
  const EditTracker::Settings settings{.root = host.root,
                                       .run_folder = host.run_folder,
                                       .is_job = host.workspace != JobWorkspace::none,
                                       .saves = saves_edits(host),
                                       .saves_new_files = saves_new_files(host)};
  StoredEditSets stored;
  if (settings.saves && host.shared_store != nullptr && session.settings.resumed) {
    std::function<void(Store&)> read = [&](Store& store) {
      stored = store.shared()->read_stored_files(host.run_id, kEditSetPrefix);
    };
    co_await session.journal.on_store(std::move(read));
  }
  std::string problem;
  std::function<void()> start = [&] { problem = tracker_.start(settings, stored, recorded); };
  co_await host.of_session<ReadWatch>().scan_checkout(session.loop, std::move(start));
  warn_of_untracked_edits(session, problem);
}

Task<void> FileRecorder::end_call(Session& session, Host& host, const Editor& editor) {
  if (editor.is_command) {
    --running_commands_;
    co_await record_git_changes(session, host, editor);
  }
  if (tracker_.is_active()) {
    co_await record_edits(session, host, editor);
  }
  if (const std::uint32_t last = tracker_.last(); last >= editor.first_set) {
    session.journal.append(
        edits_event(session.state(), editor.step, editor.kind, editor.first_set, last),
        editor.step);
  }
}

Task<void> FileRecorder::record_git_changes(Session& session, Host& host, const Editor& editor) {
  std::ranges::copy(refs_->take_changes(), std::back_inserter(changed_refs_));
  GitChanges changes;
  for (std::size_t i = editor.first_ref; i < changed_refs_.size(); ++i) {
    changes.insert(changed_refs_[i]).first->second.value = changed_refs_[i].second.value;
  }
  if (!changes.empty()) {
    refs_->mark_fetched(changes);
  }
  if (!work_tree_.empty()) {
    GitChanges work = co_await find_git_work(session, host, editor);
    changes.merge(work);
  }
  std::erase_if(changes, [&session](const auto& entry) {
    return !is_recordable_name(
        session, entry.first + " " + entry.second.value + " " + entry.second.before.value_or(""));
  });
  if (!changes.empty()) {
    session.journal.append(refs_event(session.state(), editor.step, editor.kind, changes),
                           editor.step);
  }
}

Task<GitChanges> FileRecorder::find_git_work(Session& session, Host& host, const Editor& editor) {
  const std::string commit = refs_->known_head();
  const bool may_have_staged =
      editor.index.descriptor() >= 0 && (editor.index.was_replaced() || commit != editor.commit);
  std::vector<std::string> submodules = new_submodules_;
  std::erase_if(submodules, [this](const std::string& path) {
    return !is_initialized_submodule(work_tree_ / path);
  });
  GitChanges changes;
  if (!may_have_staged && submodules.empty() && submodule_edits_.empty()) {
    co_return changes;
  }
  GitWork before = submodule_edits_;
  GitWork edits;
  std::function<void()> compare = [&] {
    edits = submodule_edits(work_tree_, submodules);
    GitWork after = edits;
    if (may_have_staged) {
      before.merge(staged_work(work_tree_, editor.commit, editor.index.descriptor()));
      after.merge(staged_work(work_tree_, commit));
    }
    changes = changed_work(session.vault, before, after);
  };
  std::string problem;
  std::function<void()> scan = [&] { problem = file_problem_of(compare); };
  co_await host.of_session<ReadWatch>().scan_checkout(session.loop, std::move(scan));
  submodule_edits_ = std::move(edits);
  if (!problem.empty()) {
    session.warn("unrecorded_edits",
                 "another checkout cannot compare its staged changes and submodules: " + problem,
                 editor.step);
  }
  co_return changes;
}

Task<void> FileRecorder::record_edits(Session& session, Host& host, const Editor& editor) {
  const std::vector<std::string> outputs = std::exchange(new_outputs_, {});
  EditTracker::Findings found;
  std::function<void()> scan = [&] { found = tracker_.scan(outputs, editor.is_command); };
  co_await host.of_session<ReadWatch>().scan_checkout(session.loop, std::move(scan));
  warn_of_untracked_edits(session, found.problem);
  if (found.has_too_many_files) {
    session.warn(
        "too_many_new_files",
        "commands have created over 1,000 files that Git does not ignore. A later job "
        "gets only the edits and deletions of tracked files, so it must recreate the new files");
  }
  for (const std::string& path : found.new_paths) {
    new_paths_.emplace(path, editor.step);
  }
  if (saves_edits(host)) {
    record_secret_copies(session.journal, session.vault, found.number, found.edits);
    for (const FileEdit& edit : found.edits) {
      add_with_parents(saved_paths_, edit.name);
    }
    co_return;
  }
  // Without a copy, another working directory can only compare hashes.
  std::ranges::transform(found.edits, std::back_inserter(unsaved_edits_), &FileEdit::name);
  const auto first = unsaved_edits_.begin() + static_cast<std::ptrdiff_t>(editor.first_edit);
  std::set<std::string> files(first, unsaved_edits_.end());
  Writer writer{.step = editor.step,
                .is_once = editor.kind != EditingCall::repeated && !editor.has_failed};
  co_await record_all(session, host, std::move(files), std::move(writer));
}

void FileRecorder::record_unsaved_paths(Session& session, const Host& host) {
  constexpr int kMostUnsavedPaths = 100;
  if (new_paths_.empty()) {
    return;
  }
  std::set<std::string> covered = saved_paths_;
  for (const auto& named : known_) {
    add_with_parents(covered, named.first);
  }
  int count = 0;
  for (const auto& [path, step] : std::exchange(new_paths_, {})) {
    std::error_code removed;
    const bool has_content = !std::filesystem::is_empty(host.root / path, removed) && !removed;
    if (has_content && !covered.contains(path) && is_recordable_name(session, path) &&
        ++count <= kMostUnsavedPaths) {
      session.journal.append(unsaved_path_event(path), step);
    }
  }
}

}  // namespace runbook::lua
