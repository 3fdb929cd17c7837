#pragma once
// Decides when a session compares its finished steps with an edited recipe, and records the
// findings.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/io/loop.h"
#include "engine/journal/notices/notice.h"
#include "engine/session/new_results.h"
#include "engine/session/run_options.h"

namespace runbook {

class PreparedRun;
class StepComparison;
struct ComparedSteps;
struct RunVersions;
struct Session;

class EditCheck {
 public:
  EditCheck(PreparedRun& run, const RunOptions& options);
  ~EditCheck();

  /// Notes a file that the session executes. It may change on the disk afterwards.
  void add_loaded(const std::string& path, const std::string& text);
  /// Records the outdated steps for input_changes(). Call it before a resume's first action.
  Task<void> compare();
  /// See record_present_options(). compare() includes it.
  void update_options();
  /// See record_result_users(). Call it after the files were compared.
  void find_result_users();
  /// Returns the findings and the command that repairs them; an empty string if there are none.
  Sentence summary();
  /// Gives, updates or withdraws the lasting warning. Call it if the session continues.
  void warn();
  /// Compares again if a step that precedes finished ones has a new result. `next` is the step
  /// that is about to start, if any. May throw SessionStop.
  void check_new_results(const std::string& next);
  /// Adds this session's steps to the warning. Returns new_results(), unless they were compared,
  /// or else the kept_steps_warning().
  std::vector<Notice> end_session(const std::vector<FormerResult>& former, RunPhase phase);

 private:
  const std::optional<std::string>& current_text(const std::string& path);
  std::string version_if_edited();
  Task<RunVersions> read_versions();
  void ignore_edited_options(RunVersions& versions);
  void print_notes(const ComparedSteps& compared);
  bool record(const ComparedSteps& compared);
  bool record_warning(const std::string& text);
  void watch_attempts();

  PreparedRun& run_;
  Session& session_;
  const RunOptions& options_;
  std::map<std::string, std::optional<std::string>> texts_;
  std::unique_ptr<StepComparison> comparison_;  ///< null if there is nothing to compare
  std::set<std::string> awaited_;               ///< as in Evaluation
  std::set<std::string> started_;               ///< those whose new result has not been compared
  std::set<std::string> notices_;               ///< already printed
  std::string unreached_note_;
  bool is_complete_ = false;  ///< every finished step was compared
};

}  // namespace runbook
