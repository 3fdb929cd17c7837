#include "engine/resume/files/output_check.h"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/ci_variable.h"
#include "engine/base/text/shown_text.h"
#include "engine/files/edits/git_commands.h"
#include "engine/files/file_state.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/checkout_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/session_context.h"
#include "engine/resume/checkout/uncommitted_changes.h"
#include "engine/session/context/git_state.h"
#include "engine/session/location/working_directory.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// After a cancel that continued with other files, that is not the latest directory.
std::string origin_of_files(const RunState& state, bool has_moved) {
  const auto other = std::find_if(state.starts.rbegin(), state.starts.rend(),
                                  [&state](Sequence start) { return was_elsewhere(state, start); });
  return directory_text(state, has_moved || other == state.starts.rend() ? state.last : *other);
}

bool has_changed_checkout(const RunState& state) {
  return !recorded_edits(state, {}).kept.empty() || !left_refs(state, {}).empty();
}

Sequence git_work_since(const RunState& state) {
  return records::kGitWorkSince.find(state).value_or(state.starts.back());
}

std::string last_session_commit(const RunState& state) {
  return recorded_context(state).value_or(SessionContext()).git.value_or(GitState()).commit;
}

std::set<std::string> paths_changed_between(const std::filesystem::path& root,
                                            const std::string& from, const std::string& to) {
  std::istringstream output(git_output(root, {"diff-tree", "-r", "-z", "--name-only", from, to}));
  std::set<std::string> paths;
  for (std::string path; std::getline(output, path, '\0');) {
    paths.insert(path);
  }
  return paths;
}

/// A commit that the run has never had is a fix, which may have amended or rebased the run's last
/// commit. It has dropped that commit if one of its files has the earlier content again.
std::vector<MissingWork> dropped_commit(const std::filesystem::path& root, const LeftRef& own,
                                        const std::string& head, const std::string& last) {
  const std::string commit = commit_or_empty(own.id);
  const std::string base = own.former.empty() ? "" : commit_or_empty(own.former.back());
  const auto contains = [&root](const std::string& tip, const std::string& part) {
    return git_succeeds(root, {"merge-base", "--is-ancestor", part, tip});
  };
  const auto drops = [&](const std::string& tip) {
    return !tip.empty() && !contains(tip, commit) &&
           !std::ranges::includes(paths_changed_between(root, base, tip),
                                  paths_changed_between(root, base, commit));
  };
  // A killed session has recorded only its first commit.
  if (commit.empty() || base.empty() || !contains(commit, base) || !drops(head) ||
      (drops(commit_or_empty(last)) && std::ranges::count(own.former, last) == 0)) {
    return {};
  }
  return {{.kind = MissingWork::Kind::ref,
           .subject = fmt::format("the run's commit {:.12}", commit),
           .reason = "HEAD has neither it nor all of its changes",
           .steps = {own.steps.back()},
           .command = git_command_text(git_work_tree(root), {"merge", "--no-edit", commit})}};
}

/// Returns the Git work that the run's own checkout has lost.
std::vector<MissingWork> work_lost_by_reset(const RunState& state, const RunOptions& options,
                                            const SecretVault& vault) {
  std::map<std::string, LeftRef> left = left_refs(state, options.rerun);
  if (options.purpose != Purpose::run || options.submission != 0 || left.empty()) {
    return {};
  }
  const std::string head = read_git_head(options.root).commit;
  const bool has_moved = head != last_session_commit(state);
  if (head.empty()) {
    return {};
  }
  if (has_moved && std::ranges::count(left["HEAD"].former, head) == 0) {
    return dropped_commit(options.root, left["HEAD"], head, last_session_commit(state));
  }
  const auto is_recent = [&state](const std::string& path) {
    const StepState* step = state.find_step(path);
    return step != nullptr && step->started >= git_work_since(state);
  };
  std::vector<MissingWork> missing = missing_git_work(options.root, state, options.rerun, vault);
  // Work without a command was replaced by a fix.
  std::erase_if(missing, [&](const MissingWork& work) {
    return !has_moved && (!work.needs_decision() || work.command.empty() ||
                          std::ranges::none_of(work.steps, is_recent));
  });
  return missing;
}

MissingWork deleted_files_work(const std::vector<MissingEdit>& files) {
  std::vector<std::string> names;
  std::vector<std::string> steps;
  for (const MissingEdit& file : files) {
    names.push_back(file.name);
    add_distinct_steps(steps, file.steps);
  }
  return {
      .kind = MissingWork::Kind::unsaved,
      .subject = file_list(names, ", "),
      .reason = "the run keeps no copy of a file that it has deleted. To write it again, pass " +
                options_text(rerun_options(steps)),
      .steps = steps};
}

}  // namespace

OutputCheck::OutputCheck(const RunOptions& options, PreparedRun& run)
    : options_(options),
      run_(run),
      state_(run.parts.journal.state()),
      is_accepted_(options.accept_files),
      edits_(options.root, options.submission != 0) {}

void OutputCheck::load(SharedStore* shared, bool has_moved) {
  // A new container may have reset the checkout that it mounts.
  const bool is_new_container = !has_moved && is_other_container(options_, state_.session);
  has_moved_ = has_moved || is_new_container || are_files_unverified(state_);
  if (has_moved_) {
    found_.origin = origin_of_files(state_, has_moved || is_new_container);
    named_ = left_files(state_, options_.rerun);
  }
  if (options_.force) {
    return;
  }
  if (options_.purpose == Purpose::run && !left_refs(state_, {}).empty()) {
    const bool is_replaced = is_accepted_ || has_moved_ || options_.submission != 0 ||
                             read_git_head(options_.root).commit != last_session_commit(state_);
    git_work_since_ = is_replaced ? state_.last : git_work_since(state_);
  }
  const bool uses_files =
      options_.purpose != Purpose::cancel || cancel_needs_recipe(run_.opened, state_);
  const bool is_job = options_.submission != 0;
  is_compared_ = has_moved_ && uses_files;
  // A CI runner may reset a checkout without replacing it.
  may_restore_ = options_.restore_files || is_job || is_ci_variable_set() || is_compared_;
  if (may_restore_) {
    load_edits(shared);
  }
  if (!is_compared_) {
    found_.missing = work_lost_by_reset(state_, options_, run_.parts.vault);
    if (!found_.missing.empty()) {
      found_.origin = directory_text(state_, state_.last);
    }
    return;
  }
  if (!is_job) {  // a job has no repository
    std::ranges::move(missing_git_work(options_.root, state_, options_.rerun, run_.parts.vault),
                      std::back_inserter(unrestorable_));
  }
  std::ranges::move(missing_paths(options_.root, state_, options_.rerun),
                    std::back_inserter(unrestorable_));
  if (!edits_.deleted.empty()) {
    unrestorable_.push_back(deleted_files_work(edits_.deleted));
  }
  if (auto work = unrecorded_edits(options_.root, state_, run_files()); work && !is_job) {
    unrestorable_.push_back(std::move(*work));
  }
  if (const auto warning = unknown_edits_warning(state_, is_job); warning && !is_new_container) {
    edits_.warnings.push_back(*warning);
  }
}

void OutputCheck::load_edits(SharedStore* shared) {
  const RecordedEdits recorded = recorded_edits(state_, options_.rerun);
  if (recorded.last == 0 && !is_compared_) {  // run_files() also needs the edits before a rewind
    return;
  }
  const std::string& run = run_.opened.id;
  const bool lacks_key = shared != nullptr && shared->keys().empty();  // a dry run needs none
  StoredEditSets stored;
  if (shared != nullptr && !lacks_key) {
    stored = shared->read_stored_files(run, kEditSetPrefix);
  }
  MissingWork lost{.subject = "the run's edits of project files",
                   .reason = lacks_key ? "the team key is not set" : "the copies are missing"};
  std::uint32_t last_read = 0;
  try {
    const SavedEdits saved(options_.state_folder / "runs" / run, stored);
    edits_.compare_all(state_, saved, options_.rerun);
    last_read = saved.last();
  } catch (const Error& error) {
    lost.reason = error.message;
  }
  for (auto set = recorded.steps.upper_bound(last_read); set != recorded.steps.end(); ++set) {
    add_distinct_steps(lost.steps, {set->second});
  }
  if (!lost.steps.empty()) {
    unrestorable_.push_back(std::move(lost));
  }
}

std::vector<std::string> OutputCheck::run_files() const {
  std::vector<std::string> files = recorded_files(state_);
  std::ranges::copy(edits_.ever_edited, std::back_inserter(files));
  return files;
}

// A stop precedes the restoration, because --rerun and `git pull` need the unedited files.
// The exception is a stop for the index, because `git add` needs the edited ones.
std::optional<Error> OutputCheck::check(std::vector<Notice>& notices,
                                        std::vector<Notice>& warnings) {
  compare();
  if (may_restore_ && (!stops() || lacks_only_index())) {
    restore(notices);
  }
  if (stops() && lacks_only_index()) {
    found_.can_stage = true;
    found_.revert_command = uncommitted_files(options_.root, edits_.edited).revert_command;
  }
  if (stops()) {
    return output_error(options_, state_, run_.opened.id, found_);
  }
  report(notices, warnings);
  return std::nullopt;
}

void OutputCheck::compare() {
  for (const auto& [file, writers] : named_) {
    if (!restores(file)) {
      compare_named_file(file, writers);
    }
  }
  if (has_moved_) {
    found_.missing = missing_edits(edits_.missing);
    std::ranges::copy(unrestorable_, std::back_inserter(found_.missing));
  }
}

void OutputCheck::compare_named_file(const std::string& file, const LeftFile& writers) {
  const Json* recorded = records::kFileState.find(state_, file);
  if (recorded == nullptr) {
    return;
  }
  const FileState here = read_file_state(run_.parts.host.root / file);
  if (writers.steps.empty() && !writers.is_probed && here.type == "absent") {
    return;  // the command creates it again
  }
  const SecretVault& vault = run_.parts.vault;
  if (!matches_file_record(here, *recorded, vault)) {
    found_.files.push_back(
        {.name = file,
         .writers = writers,
         .here = file_record(here, recorded->contains("hash") ? nullptr : &vault),
         .is_absent = here.type == "absent",
         .was_absent = string_field(*recorded, "type") == "absent"});
  }
}

bool OutputCheck::stops() const {
  if (is_accepted_ || options_.purpose == Purpose::cancel) {
    return false;
  }
  return !found_.files.empty() || std::ranges::any_of(found_.missing, &MissingWork::needs_decision);
}

bool OutputCheck::lacks_only_index() const {
  return found_.files.empty() && std::ranges::all_of(found_.missing, [](const MissingWork& work) {
           return !work.needs_decision() || work.kind == MissingWork::Kind::staged;
         });
}

void OutputCheck::restore(std::vector<Notice>& notices) {
  const std::string list = plain_text(file_list(edits_.names(), ", "));
  if (list.empty()) {
    return;
  }
  if (options_.dry_run != nullptr) {
    notices.push_back(Notice::note(fmt::format(
        "A resume first restores the run's edits of {}. This plan reads the files without them.",
        list)));
    return;
  }
  edits_.restore();
  run_.parts.session.notice("restored the run's edits of " + list);
  for (const auto& [file, writers] : named_) {
    if (restores(file)) {
      compare_named_file(file, writers);
    }
  }
}

void OutputCheck::report(std::vector<Notice>& notices, std::vector<Notice>& warnings) const {
  if (has_moved_) {
    for (const std::string& text : edits_.warnings) {
      warnings.push_back(Notice::warning("missing_work", text));
    }
  }
  for (const MissingWork& work : found_.missing) {
    warnings.push_back(
        Notice::warning("missing_work", "this working directory lacks " + work.text()));
  }
  if (!found_.files.empty()) {
    const std::string files =
        fmt::format("files that differ from those that the run left in {}: {}", found_.origin,
                    file_list(found_.file_lines(), "; "));
    notices.push_back(is_accepted_
                          ? Notice::note("accepting " + files)
                          : Notice::warning("unverified_files", "cancelling with " + files));
  }
}

void OutputCheck::record() {
  Journal& journal = run_.parts.journal;
  if (git_work_since_ && git_work_since_ != records::kGitWorkSince.find(state_)) {
    journal.append(records::kGitWorkSince.event(*git_work_since_));
  }
  // A cancel never stops, so a later undo in this directory has to compare again.
  const bool may_lack_edits = options_.purpose == Purpose::cancel && has_moved_ &&
                              has_changed_checkout(state_) &&
                              (!is_compared_ || !found_.missing.empty());
  const bool is_unverified = (!found_.files.empty() || may_lack_edits) && !is_accepted_;
  if (is_unverified != are_files_unverified(state_)) {
    journal.append(records::kFilesUnverified.event(is_unverified));
  }
  if (!is_unverified) {
    for (const DifferentFile& file : found_.files) {
      journal.append(records::kFileState.event(file.here, file.name));
    }
  }
  for (const MissingWork& work : found_.missing) {
    if (options_.purpose == Purpose::cancel || work.kind == MissingWork::Kind::other_file ||
        work.needs_decision()) {
      continue;
    }
    const std::string subject = plain_text(run_.parts.redactor.redact(work.subject));
    const bool is_advisory = work.kind == MissingWork::Kind::advisory;
    const records::Warning warning{
        .kind = is_advisory ? stop_name(StopKind::unsaved_work) : "missing_path",
        .call = {},
        .text = "a later session's checkout lacked " + subject};
    // A step can have several of these warnings, and a --rerun of it removes them.
    journal.append(records::kReplayWarning.event(warning, warning.kind + " " + subject),
                   work.steps.empty() ? "" : work.steps.back());
  }
}

}  // namespace runbook
