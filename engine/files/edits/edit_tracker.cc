#include "engine/files/edits/edit_tracker.h"

#include <algorithm>
#include <functional>
#include <future>
#include <iterator>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/library_error.h"

namespace runbook {

std::string file_problem_of(const std::function<void()>& work) {
  try {
    work();
    return {};
  } catch (const Error& error) {
    return error.message;
  } catch (const std::filesystem::filesystem_error& error) {
    return error_of(error).message;
  }
}

std::string EditTracker::start(Settings settings, const StoredEditSets& stored,
                               const RecordedEdits& recorded) {
  const std::lock_guard lock(mutex_);
  settings_ = std::move(settings);
  const std::filesystem::path& root = settings_.root;
  const auto track = [&](const TrackedFiles& tracked) {
    can_add_files_ = !tracked.empty();
    if (settings_.saves) {
      saved_ = SavedEdits(settings_.run_folder, stored);
    }
    last_ = std::max(saved_.last(), recorded.last);
    std::future<NewPaths> entries;  // read concurrently, or in turn if no thread is available
    if (!tracked.empty() && !settings_.is_job) {
      entries = std::async([&] { return NewPaths(root, tracked.directories()); });
    }
    scanner_.emplace(root, tracked, saved_, recorded.kept);
    if (entries.valid()) {
      new_paths_ = entries.get();
    }
    is_active_ = settings_.saves || !tracked.empty();
  };
  const std::string listing_problem = file_problem_of(
      [&] { track(settings_.is_job ? list_installed_files(root) : list_tracked_files(root)); });
  // Without the list, the files that calls name are still saved.
  const std::string problem =
      listing_problem.empty() ? "" : file_problem_of([&] { track(TrackedFiles()); });
  return problem.empty() ? listing_problem : problem;
}

EditTracker::Findings EditTracker::scan(const std::vector<std::string>& outputs, bool is_command) {
  const std::lock_guard lock(mutex_);
  Findings findings;
  if (!is_active_) {
    return findings;
  }
  findings.problem = file_problem_of([&] {
    for (const std::string& name : outputs) {
      scanner_->add_output(name);
    }
    findings.edits = scanner_->scan();
    if (is_command && new_paths_ && scanner_->may_have_new_files()) {
      findings.new_paths = new_paths_->take();
    }
    if (settings_.saves) {
      save(findings);
    }
  });
  is_active_ = findings.problem.empty();
  return findings;
}

// Later steps may need new files. Also, restoring only the deletion of a renamed or rebuilt file
// would leave no version of it.
void EditTracker::save(Findings& findings) {
  const bool has_new_files = settings_.saves_new_files && scanner_->may_have_new_files();
  if ((has_new_files || scanner_->has_seen_deletion()) && can_add_files_) {
    can_add_files_ = scanner_->add_new_files(list_present_files(settings_.root, settings_.is_job));
    findings.has_too_many_files = !can_add_files_;
    std::ranges::move(scanner_->scan(), std::back_inserter(findings.edits));
  }
  if (!findings.edits.empty()) {
    findings.number = ++last_;
    saved_.add(findings.number, findings.edits);
  }
}

}  // namespace runbook
