#include "engine/lua/calls/edit_recorder.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "engine/base/ci_variable.h"
#include "engine/base/error.h"
#include "engine/base/library_error.h"
#include "engine/files/tracked_files.h"
#include "engine/store/shared_store.h"

namespace runbook::lua {

bool saves_edits(const Session& session, const Host& host) {
  if (session.dry_run != nullptr || host.answers != nullptr || host.runs_folder.empty()) {
    return false;
  }
  return host.shared_store == nullptr ? is_ci_variable_set() : !host.shared_store->keys().empty();
}

void EditRecorder::add_output(const Host& host, const std::string& name) {
  if (host.workspace == JobWorkspace::none && is_ci_variable_set()) {
    new_outputs_.push_back(name);
  }
}

Task<std::uint32_t> EditRecorder::begin_call(Session& session, Host& host) {
  if (!loading_) {
    loading_.emplace(session.loop);
  }
  if (!loading_->is_past()) {
    std::function<Task<void>()> work = [this, &session, &host] { return load(session, host); };
    co_await loading_->prepare(std::move(work), session.root.cancel);
  }
  co_return last_ + 1;
}

Task<void> EditRecorder::load(Session& session, Host& host) {
  for (const std::string& name : recorded_files(session.state())) {
    add_output(host, name);
  }
  const RecordedEdits recorded = recorded_edits(session.state(), {});
  TrackedFiles tracked;
  std::function<void()> list = [&] {
    root_ = host.root;
    is_job_ = host.workspace != JobWorkspace::none;
    tracked = is_job_ ? list_installed_files(root_) : list_tracked_files(root_);
  };
  co_await run_guarded(session, std::move(list));
  // Without the list, the files that calls name are still saved.
  std::function<void()> work = [&] {
    saves_new_files_ = !tracked.empty();
    saved_.emplace(host.run_folder);
    last_ = std::max(saved_->last(), recorded.last);
    scanner_.emplace(root_, tracked, *saved_, recorded.kept);
  };
  co_await run_guarded(session, std::move(work));
}

Task<void> EditRecorder::end_call(Session& session, std::string step, std::uint32_t first,
                                  EditingCall call) {
  const std::vector<std::string> outputs = std::exchange(new_outputs_, {});
  bool is_over_limit = false;
  std::function<void()> work = [&] {
    if (!scanner_) {
      return;
    }
    for (const std::string& name : outputs) {
      scanner_->add_output(name);
    }
    std::vector<FileEdit> edits = scanner_->scan();
    // Later steps may need new files. Also, restoring only the deletion of a renamed or rebuilt
    // file would leave no version of it.
    const bool has_new_files = !is_job_ && is_ci_variable_set() && scanner_->may_have_new_files();
    if ((has_new_files || scanner_->has_seen_deletion()) && saves_new_files_) {
      saves_new_files_ = scanner_->add_new_files(list_present_files(root_, is_job_));
      is_over_limit = !saves_new_files_;
      std::ranges::move(scanner_->scan(), std::back_inserter(edits));
    }
    if (!edits.empty()) {
      saved_->add(++last_, std::move(edits));
    }
  };
  co_await run_guarded(session, std::move(work));
  if (is_over_limit) {
    session.warn(
        "warning: commands have created over 1,000 files that Git does not ignore. A later job "
        "gets only the edits and deletions of tracked files, so it must recreate the new files");
  }
  if (const std::uint32_t last = last_; last >= first) {
    session.journal.append(edits_event(session.state(), step, call, first, last), step);
  }
}

Task<void> EditRecorder::run_guarded(Session& session, std::function<void()> work) {
  std::string problem;
  std::function<void()> guarded = [&] {
    const std::lock_guard lock(mutex_);
    try {
      work();
      return;
    } catch (const Error& error) {
      problem = error.message;
    } catch (const std::filesystem::filesystem_error& error) {
      problem = error_of(error).message;
    }
    scanner_.reset();
  };
  co_await session.loop.blocking(std::move(guarded));
  if (!problem.empty()) {
    session.warn("warning: this session cannot save its edits of project files: " + problem);
  }
}

}  // namespace runbook::lua
