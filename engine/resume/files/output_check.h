#pragma once
// Gives a working directory the files that the run has saved, and decides about the files and the
// Git state that it still lacks.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/files/edits/edit_restoration.h"
#include "engine/files/edits/missing_work.h"
#include "engine/journal/notices/notice.h"
#include "engine/resume/files/output_error.h"
#include "engine/session/prepared_run.h"

namespace runbook {

class OutputCheck {
 public:
  /// All arguments must outlive it.
  OutputCheck(const RunOptions& options, PreparedRun& run);

  /// Compares the saved edits, and changes nothing. REQUIRES: the session has appended no event,
  /// because this uses the store on the calling thread.
  void load(SharedStore* shared, bool has_moved);
  /// Returns whether check() writes or deletes this path, or one below it.
  bool restores(const std::string& path) const { return may_restore_ && edits_.restores(path); }
  /// Returns the paths that the run has written or edited.
  std::vector<std::string> run_files() const;
  /// Restores the edits; a dry run only notes them. Returns Error(files_differ) if the run
  /// must stop. Throws Error(file_unwritable).
  [[nodiscard]] std::optional<Error> check(std::vector<Notice>& notices,
                                           std::vector<Notice>& warnings);
  /// Records the accepted files and the warnings. REQUIRES: the session's start is recorded.
  void record();

 private:
  void load_edits(SharedStore* shared);
  void compare();
  void compare_named_file(const std::string& file, const LeftFile& writers);
  bool stops() const;
  bool lacks_only_index() const;
  void restore(std::vector<Notice>& notices);
  void report(std::vector<Notice>& notices, std::vector<Notice>& warnings) const;

  const RunOptions& options_;
  PreparedRun& run_;
  const RunState& state_;
  bool has_moved_ = false;
  bool is_compared_ = false;  ///< it has moved, and the session may use its files
  bool may_restore_ = false;
  bool is_accepted_;
  std::optional<Sequence> git_work_since_;  ///< to record
  EditRestoration edits_;
  std::vector<MissingWork> unrestorable_;  ///< other than the edits in `edits_`
  std::map<std::string, LeftFile> named_;  ///< the files to compare with their hashes
  OutputDifferences found_;
};

}  // namespace runbook
