// The part of InputTracker that compares files, at the beginning and the end of a session.

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/files/git/git_problem.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/change_doubts.h"
#include "engine/files/inputs/file_baseline.h"
#include "engine/files/inputs/input_tracker.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr const char* kAbsentInput = "absent";

/// Returns the last event at which the file had its latest recorded version.
Sequence input_last_seen(const RunState& state, const InputVersions& versions) {
  return std::max(records::kInputsVerified.find(state).value_or(0),
                  versions.empty() ? 0 : versions.rbegin()->first);
}

/// Tells the files of a checkout from those that Git ignores. Runs git only when it is asked.
class IgnoredInputs {
 public:
  explicit IgnoredInputs(std::filesystem::path root) : root_(std::move(root)) {}

  bool contains(const std::string& file) {
    if (!listed_) {
      try {
        listed_ = list_present_files(root_, false);
      } catch (const Error&) {
        if (!find_git_problem(root_)) {
          throw;
        }
        listed_.emplace();
      }
    }
    const auto is_related = [&file](const std::string& name) {
      return is_under(name, file) || is_under(file, name);  // the latter is a submodule
    };
    return !listed_->empty() && std::ranges::none_of(*listed_, is_related);
  }

 private:
  std::filesystem::path root_;
  std::optional<std::vector<std::string>> listed_;
};

void add_input_note(std::vector<std::string>& notes, const std::string& file,
                    const InputHistory::Steps& users, const std::string& reason) {
  if (!users.empty()) {
    notes.push_back(kept_work_note({.file = file, .steps = users}, reason));
  }
}

/// Names the steps that InputHistory::outdated_steps() omits.
void add_notes_of_kept_users(std::vector<std::string>& notes, const InputHistory& history,
                             const std::string& file) {
  InputHistory::Steps decided;
  InputHistory::Steps overwritten;
  for (const StepState* user : history.users_of(file)) {
    if (history.was_overwritten(file, *user)) {
      overwritten.push_back(user);
    } else if (history.usage_of(*user)->keeps_result) {
      decided.push_back(user);
    }
  }
  add_input_note(notes, file, decided, "of its on_replay");
  add_input_note(notes, file, overwritten, "the run itself also writes this file");
}

/// Two checkouts may differ in files that Git does not track, so only the others show a correction.
FileBaseline::Verdict compare_moved_input(const FileBaseline& baseline,
                                          const std::filesystem::path& root,
                                          const std::string& file) {
  const FileBaseline::Verdict verdict = baseline.compare_directory(root, input_path(file));
  const bool only_warns =
      verdict != FileBaseline::Verdict::changed && baseline.may_be_same_directory;
  return only_warns ? FileBaseline::Verdict::unknown : verdict;
}

}  // namespace

FileState InputTracker::read(const std::string& file) const {
  return read_input_state(project_.root / file);
}

// For a few files, slow fingerprints take less time than starting git.
bool InputTracker::is_committed(const std::string& file) {
  constexpr std::size_t kFewInputs = 16;
  if (states_.size() <= kFewInputs) {
    return false;
  }
  if (!committed_) {
    try {
      committed_ = list_commit(project_.root, GitRefs(project_.root).resolve("HEAD"));
    } catch (const Error& error) {  // then all fingerprints are slow ones
      log_debug(error.message);
    }
    committed_ = committed_ ? committed_ : std::make_shared<const SourceVersions>();
  }
  const std::string& version = version_in(*committed_, file);
  std::error_code absent;
  return !version.empty() && !std::filesystem::is_symlink(project_.root / file, absent) &&
         version == read_source_version(project_.root / file);
}

std::string InputTracker::committed_version(const FileState& state) const {
  constexpr std::size_t kDigits = 16;
  return std::string(kCommittedVersion) +
         to_hex(sha256(journal_.run() + state.digest)).substr(0, kDigits);
}

// An uncommitted file may contain a password that the run does not know as a secret.
std::string InputTracker::fingerprint(const FileState& state, const InputVersions& known) const {
  if (state.type == kAbsentInput) {
    return state.type;
  }
  const std::string quick = committed_version(state);
  const bool is_known =
      std::ranges::any_of(known, [&quick](const auto& version) { return version.second == quick; });
  return is_known ? quick : vault_.fingerprint(state.digest);
}

void InputTracker::add_version(const std::string& file, const FileState& state) {
  InputVersions versions = input_versions(journal_.state(), file);
  const std::string version = versions.empty() && state.type == "file" && is_committed(file)
                                  ? committed_version(state)
                                  : fingerprint(state, versions);
  versions[journal_.state().last + 1] = version;
  journal_.append(input_versions_event(file, versions));
}

void InputTracker::replace_version(const std::string& file, const FileState& state) {
  InputVersions versions = input_versions(journal_.state(), file);
  const std::string former = version_at(versions, journal_.state().last);
  const std::string present = fingerprint(state, versions);
  for (auto& version : versions) {
    if (version.second == former) {
      version.second = present;
    }
  }
  journal_.append(input_versions_event(file, versions));
}

std::vector<std::string> InputTracker::record_changes(
    const std::map<std::string, FileState>& changed, const InputHistory& history) {
  const RunState& state = journal_.state();
  const FileBaseline& baseline = *sources_.baseline;
  IgnoredInputs ignored(project_.root);
  std::vector<std::string> notes;
  for (const auto& [file, present] : changed) {
    const InputVersions versions = input_versions(state, file);
    const Sequence seen = input_last_seen(state, versions);
    const bool has_moved = was_elsewhere(state, seen);
    const bool is_ignored = has_moved && ignored.contains(input_path(file));
    // The run's outputs have their own check in another directory.
    if (version_at(versions, state.last) == kAbsentInput ||
        (has_moved && records::kFileState.exists(state, input_path(file))) ||
        (is_ignored && !baseline.may_be_same_directory)) {
      replace_version(file, present);
      continue;
    }
    const bool was_idle =
        !has_moved && latest_modification(state, project_, input_path(file)) > idle_since_;
    std::string doubt = doubt_about_change(
        state, history,
        {records::kInputsVerified.find(state).value_or(0), seen, was_idle ? idle_since_ : 0});
    const bool needs_git = is_ignored || (has_moved && present.type == "directory");
    const auto verdict = needs_git ? compare_moved_input(baseline, project_.root, file)
                                   : FileBaseline::Verdict::changed;
    if (verdict == FileBaseline::Verdict::equal) {
      doubt = "the two checkouts differ only in files that Git does not track";
    }
    if (!doubt.empty()) {
      add_input_note(notes, file, history.users_of(file), doubt);
      replace_version(file, present);
    } else if (verdict == FileBaseline::Verdict::unknown) {
      sources_.unconfirmed.push_back({.file = file, .steps = history.users_of(file)});
      replace_version(file, present);
    } else {
      add_notes_of_kept_users(notes, history, file);
      add_version(file, present);
    }
  }
  return notes;
}

std::vector<std::string> InputTracker::compare() {
  const RunState& state = journal_.state();
  const InputHistory history(state);
  for (const StepState& step : state.steps) {
    if (!has_result(step.state) && step.state != State::pending && history.may_have_effect(step)) {
      earlier_effects_.insert(step.index);
      if (const StepUsage* usage = history.usage_of(step);
          usage != nullptr && has_finished_call(state, step)) {
        earlier_reads_[step.index] = usage->reads;
      }
    }
  }
  std::map<std::string, FileState> present;
  std::map<std::string, FileState> changed;
  for (const auto& [file, versions] : all_input_versions(state)) {
    present[file] = read(file);
    if (present[file].type != kAbsentInput &&
        fingerprint(present[file], versions) != version_at(versions, state.last)) {
      changed[file] = present[file];
    }
  }
  std::vector<std::string> notes = record_changes(changed, history);
  states_ = std::move(present);
  if (!states_.empty()) {
    journal_.append(records::kInputsVerified.event(state.last));
  }
  std::ranges::move(sources_.compare(idle_since_), std::back_inserter(notes));
  return notes;
}

std::vector<std::string> InputTracker::changed_call_inputs(const StepState& step,
                                                           Sequence since) const {
  std::vector<std::string> changed;
  const auto files = call_inputs_.find(step.index);
  if (files == call_inputs_.end()) {
    return changed;
  }
  for (const std::string& file : files->second) {
    InputVersions versions = input_versions(journal_.state(), file);
    if (version_at(versions, since).empty()) {  // version 0.4.0 recorded a pattern's directory
      versions = input_versions(journal_.state(), input_path(file));
    }
    const std::string& used = version_at(versions, since);
    if (!used.empty() && used != versions.rbegin()->second) {
      changed.push_back(file);
    }
  }
  return changed;
}

void InputTracker::record_own_changes() {
  if (states_.empty()) {  // also if the session has stopped before compare()
    return;
  }
  const RunState& state = journal_.state();
  std::optional<InputHistory> history;
  for (auto& [file, before] : states_) {
    const FileState present = read(file);
    if (present == before || present.type == kAbsentInput) {
      continue;
    }
    replace_version(file, present);
    if (before.type != kAbsentInput && !records::kFileState.exists(state, input_path(file))) {
      if (!history) {
        history.emplace(state);
      }
      add_input_note(closing_notes_, file, history->users_of(file),
                     "this session may have changed it");
    }
    before = present;
  }
  journal_.append(records::kInputsVerified.event(state.last));
}

void InputTracker::pause() {
  if (!is_paused_) {
    is_paused_ = true;
    record_own_changes();
    std::ranges::move(sources_.record(), std::back_inserter(closing_notes_));
  }
}

std::vector<std::string> InputTracker::end_session(bool is_run_over) {
  if (is_run_over) {
    record_own_changes();
  } else {
    pause();
  }
  if (has_too_many_) {
    closing_notes_.push_back(
        fmt::format("only the run's first {} input files are checked for changes", kMostInputs));
  }
  return closing_notes_;
}

}  // namespace runbook
