#pragma once
// Saves the edits that calls make to project files, before the end of the call is recorded. Get it
// with Host::of_session().

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/edit_scanner.h"
#include "engine/files/saved_edits.h"
#include "engine/journal/locations/left_files.h"
#include "engine/lua/module.h"
#include "engine/step/first_action.h"
#include "engine/step/session.h"

namespace runbook::lua {

/// Returns whether another working directory can be expected to continue the run, and the store
/// can keep edits private.
bool saves_edits(const Session& session, const Host& host);

class EditRecorder {
 public:
  /// In a CI job, also saves this path, which a call has named. Cluster jobs use FileSaver instead.
  void add_output(const Host& host, const std::string& name);
  /// Call it before a call that may change files. Returns `first` for end_call(). The first call
  /// lists the checkout. REQUIRES: saves_edits().
  Task<std::uint32_t> begin_call(Session& session, Host& host);
  /// Saves the files that have changed. Concurrent calls cannot be told apart, so the call gets all
  /// edits that were found since it began. A failure is only a warning, because the call has ended.
  Task<void> end_call(Session& session, std::string step, std::uint32_t first, EditingCall call);

 private:
  Task<void> load(Session& session, Host& host);
  /// Runs `work` on the blocking pool. After a failure, nothing more is saved.
  Task<void> run_guarded(Session& session, std::function<void()> work);

  std::optional<FirstAction> loading_;
  std::vector<std::string> new_outputs_;
  std::atomic<std::uint32_t> last_ = 0;  ///< the number of the latest set

  std::mutex mutex_;  ///< guards the following members
  std::filesystem::path root_;
  bool is_job_ = false;
  bool saves_new_files_ = true;  ///< false without a checkout, and beyond the limit
  std::optional<SavedEdits> saved_;
  std::optional<EditScanner> scanner_;
};

}  // namespace runbook::lua
