#include "engine/files/inputs/baseline_keeper.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/inputs/baseline_estimate.h"
#include "engine/files/inputs/file_comparison.h"
#include "engine/io/process/children_record.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

constexpr const char* kBaselineFile = "baseline";
constexpr const char* kChildrenFile = "children.lock";

/// Returns when the run had stopped changing files.
IdleTimes idle_times(const RunState& state, Timestamp commands_ended) {
  Timestamp last = 0;
  bool was_acting = false;
  const auto add = [&](const StepState& step) {
    if (step.attempts > 0 && !only_waits(step.kind) && !has_operator_decision(step)) {
      last = std::max({last, step.started_time, step.finished_time});
      was_acting = was_acting || step.started > step.finished;
    }
  };
  std::ranges::for_each(state.steps, add);
  for (const auto& former : state.former_records) {
    std::ranges::for_each(former.second, add);
  }
  // Between steps, only the commands of a wait can run, and they have no side effects.
  const Timestamp idle = std::max(last, commands_ended);
  return {.tracked = was_acting ? idle : last, .untracked = idle};
}

/// Returns the files of a commit, or else the committed ones of the checkout.
SourceVersions files_of_commit(const std::filesystem::path& root, const Checkout& checkout,
                               const std::string& commit) {
  const bool is_other = checkout.has_repository() && commit != checkout.commit();
  const std::shared_ptr<const SourceVersions> files =
      is_other ? list_commit(root, commit) : nullptr;
  return files ? *files : checkout.committed();
}

/// Returns the steps that have run again in this session after their records were discarded.
InputHistory::Steps repeated_in_session(const RunState& state) {
  InputHistory::Steps repeated;
  for (const auto& former : state.former_records) {
    const StepState* step = state.find_step(former.first);
    if (step != nullptr && step->state != State::pending && step->session == state.sessions) {
      repeated.push_back(step);
    }
  }
  return repeated;
}

/// Returns whether a rewind to `repeated` would have discarded `step`, which --rerun has kept.
bool is_kept_after(const RunState& state, const StepState& step, const StepState& repeated) {
  for (std::string_view path = repeated.path; !path.empty(); path = parent_path(path)) {
    const StepState* item = state.find_step(path);
    if (item != nullptr && item->kind == Kind::item && is_under(step.path, parent_path(path)) &&
        !is_under(step.path, path)) {
      return false;
    }
  }
  // A rerun discards the nested steps too. If they remain, the step has only continued.
  return step.index > repeated.index && !is_under(step.path, repeated.path);
}

/// Returns whether a repeated step may have changed the file, and a later, kept step has made
/// something from its former content.
bool outdates_kept_step(const RunState& state, const InputHistory& history,
                        const InputHistory::Steps& repeated, const std::string& name,
                        const FileId& file) {
  const Timestamp changed = file.change_time / kNanosecondsPerMillisecond;
  const auto is_outdated = [&](const StepState* step) {
    const bool has_output =
        history.may_have_effect(*step) || (!step->value.empty() && step->value.text() != "null");
    return has_output && step->session < state.sessions &&
           std::ranges::any_of(repeated, [&](const StepState* again) {
             const bool has_ended = again->finished > again->started;
             return (!has_ended || changed <= again->finished_time) &&
                    is_kept_after(state, *step, *again);
           });
  };
  return !repeated.empty() &&
         std::ranges::any_of(history.steps_with_files(), [&](const auto& group) {
           return (group.first->reads.has_read(name) || group.first->inputs.contains(name)) &&
                  std::ranges::any_of(group.second, is_outdated);
         });
}

/// On a job's volume, only the run and --update change files. So after a kill, a file that no
/// update has replaced is as the run left it.
EarlierCheckout with_updated_files_only(EarlierCheckout job, const RunState& state) {
  for (const auto& [name, version] : *job.archived) {
    if (version == version_in(*job.files, name) && !records::kFileChange.exists(state, name)) {
      job.omitted.insert(name);
    }
  }
  return job;
}

}  // namespace

BaselineKeeper::BaselineKeeper(Journal& journal, const SecretVault& vault,
                               const ProjectPaths& project, std::filesystem::path run_directory)
    : journal_(journal),
      vault_(vault),
      project_(project),
      run_directory_(std::move(run_directory)),
      commands_ended_(run_directory_.empty()
                          ? 0
                          : ChildrenRecord::closing_time(run_directory_ / kChildrenFile)),
      baseline_{.time = SystemClock().now() * kNanosecondsPerMillisecond} {}

// If Git cannot read the checkout, its files count as untracked.
Checkout BaselineKeeper::open_checkout() const {
  const std::filesystem::path& root = project_.root;
  if (!earlier) {
    return {root, "", std::make_shared<const SourceVersions>()};
  }
  if (earlier->archived) {
    return {root, earlier->archive, earlier->archived};
  }
  try {
    return Checkout(root);
  } catch (const Error& error) {
    log_debug(error.message);
  }
  return {root, GitRefs(root).resolve("HEAD"), std::make_shared<const SourceVersions>()};
}

BaselineKeeper::Notes BaselineKeeper::compare(bool is_paused) {
  const InputHistory history(journal_.state());
  const UsedFiles used(journal_.state(), history, vault_, project_);
  Notes notes;
  try {
    if (!used.empty()) {
      notes = compare_files(history, used, is_paused);
    }
  } catch (const Error& error) {
    notes.push_back("cannot compare the files that finished steps have used: " + error.message);
    if (!earlier || !earlier->is_accepted) {
      throw answered_error(Code::files_differ, notes.back(),
                           {{"once that is corrected", {CommandLine{"resume", journal_.run()}}},
                            {"or keep the finished steps, even if their files have changed",
                             {CommandLine{"resume", journal_.run(), {{"--accept-files"}}}}}});
    }
  }
  return notes;
}

BaselineKeeper::Notes BaselineKeeper::compare_files(const InputHistory& history,
                                                    const UsedFiles& used, bool is_paused) {
  const RunState& state = journal_.state();
  const BaselineRecord record = records::kBaseline.find(state).value_or(BaselineRecord());
  const EarlierCheckout before = earlier ? *earlier : EarlierCheckout();
  const Sequence last_step = last_step_event(state);
  std::optional<Baseline> stored;
  if (record_.has_baseline) {
    stored = baseline_;
  } else if (record.has_baseline) {
    stored = load_baseline(run_directory_ / kBaselineFile, record.sequence);
  }
  const bool is_after_pause = is_paused && record_.has_baseline;
  const bool is_current = record.has_baseline && record.sequence >= last_step;
  const bool has_moved = was_elsewhere(state, std::max(record.sequence, last_step));
  const Baseline older = stored.value_or(Baseline());
  const Checkout checkout = open_checkout();
  Baseline present = take_baseline(used, checkout, vault_, journal_.run(), older);
  FileComparison comparison(journal_, vault_, history, used, checkout);
  Notes notes;
  if (is_after_pause || (stored && is_current && (!has_moved || before.may_be_same_directory))) {
    comparison.compare(older, present, true);
  } else if (has_moved || before.archived) {  // a job may have unpacked its files again
    std::shared_ptr<const SourceVersions> committed = before.files;
    if (!committed && (checkout.has_repository() || before.commit.empty())) {
      committed = list_commit(project_.root, before.commit);
    }
    if (!committed && !checkout.committed().empty()) {
      notes.push_back(fmt::format(
          "this checkout lacks commit {:.12}, so all its tracked files count as changed",
          before.commit));
    }
    const bool is_same_volume = !has_moved && !is_current && before.archived && before.files;
    comparison.compare_checkouts(record,
                                 is_same_volume ? with_updated_files_only(before, state) : before,
                                 committed.get(), is_current);
  } else {
    const SourceVersions committed = files_of_commit(project_.root, checkout, before.commit);
    const SessionRemains remains{idle_times(state, commands_ended_), older, committed};
    comparison.compare(estimate_baseline(state, vault_, used, remains, present), present, false);
  }
  baseline_ = std::move(present);
  baseline_.sequence = state.last;
  record_ = {.commit = checkout.commit(), .has_baseline = true};
  if (is_paused) {  // otherwise take() follows
    record_.modified = comparison.modified_files(baseline_);
  }
  return notes;
}

BaselineKeeper::Notes BaselineKeeper::take() {
  const RunState& state = journal_.state();
  const InputHistory history(state);
  const UsedFiles used(state, history, vault_, project_);
  Notes notes;
  record_ = {};
  if (used.empty()) {
    return notes;
  }
  try {
    const Checkout checkout = open_checkout();
    const auto start =
        recorded_context(state.session, state.created).value_or(SessionContext()).git;
    const SourceVersions committed =
        files_of_commit(project_.root, checkout, start.value_or(GitState()).commit);
    Baseline present = take_baseline(used, checkout, vault_, journal_.run(), baseline_);
    FileComparison comparison(journal_, vault_, history, used, checkout);
    const InputHistory::Steps repeated = repeated_in_session(state);
    const auto is_own = [&](const std::string& name, const FileId& file) {
      return (effects.contains(file.change_time) ||
              (!file.is_tracked && commands.contains(file.change_time))) &&
             !outdates_kept_step(state, history, repeated, name, file);
    };
    comparison.compare_session(baseline_, present, committed, is_own);
    for (auto& [name, file] : present.files) {
      if (file.replaced.empty() && records::kFileState.exists(state, name)) {
        file.replaced = version_in(committed, name);
      }
    }
    baseline_ = std::move(present);
    record_ = {.commit = checkout.commit(),
               .modified = comparison.modified_files(baseline_),
               .has_baseline = true};
  } catch (const Error& error) {
    notes.push_back("a resume can compare only the times of files: " + error.message);
  }
  const Notes more = save();
  notes.insert(notes.end(), more.begin(), more.end());
  return notes;
}

BaselineKeeper::Notes BaselineKeeper::save() {
  const RunState& state = journal_.state();
  if (!record_.has_baseline || run_directory_.empty() ||
      (record_.sequence != 0 && record_.sequence >= last_step_event(state))) {
    return {};
  }
  record_.sequence = baseline_.sequence = state.last;
  journal_.append(records::kBaseline.event(record_));
  try {
    save_baseline(run_directory_ / kBaselineFile, baseline_);
  } catch (const Error& error) {
    return {"a resume can compare only the times of files: " + error.message};
  }
  return {};
}

void BaselineKeeper::discard() const {
  std::error_code failed;
  if (!run_directory_.empty() && !std::filesystem::remove(run_directory_ / kBaselineFile, failed) &&
      failed) {
    log_debug(failed.message());  // pruning deletes it
  }
}

// The reaper sets this time too, when the session's last command has ended.
void BaselineKeeper::note_action() const {
  const std::filesystem::path path = run_directory_ / kChildrenFile;
  if (!run_directory_.empty() && ::utimensat(AT_FDCWD, path.c_str(), nullptr, 0) != 0 &&
      ::mknod(path.c_str(), S_IFREG | S_IRUSR | S_IWUSR, 0) != 0) {
    log_debug("cannot update " + path.string());  // the times of the steps remain
  }
}

}  // namespace runbook
