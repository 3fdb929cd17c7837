// The part of InputTracker that compares files, at the beginning and the end of a session.

#include <fmt/core.h>

#include <algorithm>
#include <system_error>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/files/input_tracker.h"
#include "engine/files/tracked_files.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr const char* kAbsentInput = "absent";

InputVersions versions_of_input(const RunState& state, const std::string& file) {
  return records::kInputVersions.find(state, file).value_or(InputVersions());
}

/// Returns the last event at which the file had its latest recorded version.
Sequence input_last_seen(const RunState& state, const InputVersions& versions) {
  return std::max(records::kInputsVerified.find(state).value_or(0),
                  versions.empty() ? 0 : versions.rbegin()->first);
}

/// Returns why the run itself may have changed a file after `seen`, or else an empty string.
/// Attempts that started before `idle` had ended before the change.
std::string doubt_about_change(const RunState& state, const InputHistory& history, Sequence seen,
                               Timestamp idle) {
  const Sequence verified = records::kInputsVerified.find(state).value_or(0);
  for (const StepState& step : state.steps) {
    if (step.kind == Kind::manual && (step.state == State::waiting || step.finished > seen)) {
      return "the manual step " + step.path + " may have changed it";
    }
    // Its session was killed, or was that of an older version.
    if (step.started > verified && (step.finished == 0 || step.finished > seen) &&
        step.started_time >= idle && history.may_have_effect(step)) {
      return "the previous session may have changed it";
    }
  }
  for (const auto& [name, service] : state.services) {
    if (!service.contains("ended")) {
      return "the service " + name + " may have changed it";
    }
  }
  return {};
}

/// Tells the files of a checkout from those that Git ignores. Runs git only when it is asked.
class IgnoredInputs {
 public:
  explicit IgnoredInputs(std::filesystem::path root) : root_(std::move(root)) {}

  bool contains(const std::string& file) {
    if (!listed_) {
      listed_ = list_present_files(root_, false);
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
    notes.push_back(
        fmt::format("{}. That work is kept, because {}", changed_input_text(file, users), reason));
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
  add_input_note(notes, file, decided, "on_replay is 'reuse' or 'repeat'");
  add_input_note(notes, file, overwritten, "the run itself also writes this file");
}

}  // namespace

FileState InputTracker::read(const std::string& file) const {
  std::error_code absent;  // then the path is empty
  return read_file_state(std::filesystem::canonical(project_.root / file, absent));
}

// The file may contain a password that the run does not know as a secret.
std::string InputTracker::fingerprint(const FileState& state) const {
  return state.type == kAbsentInput ? state.type : vault_.fingerprint(state.digest);
}

void InputTracker::add_version(const std::string& file, const FileState& state) {
  InputVersions versions = versions_of_input(journal_.state(), file);
  versions[journal_.state().last + 1] = fingerprint(state);
  journal_.append(records::kInputVersions.event(versions, file));
}

void InputTracker::replace_version(const std::string& file, const FileState& state) {
  InputVersions versions = versions_of_input(journal_.state(), file);
  const std::string former = version_at(versions, journal_.state().last);
  const std::string present = fingerprint(state);
  for (auto& version : versions) {
    if (version.second == former) {
      version.second = present;
    }
  }
  journal_.append(records::kInputVersions.event(versions, file));
}

void InputTracker::accept(const std::string& file) {
  const RunState& state = journal_.state();
  const InputVersions only_latest{{0, version_at(versions_of_input(state, file), state.last)}};
  journal_.append(records::kInputVersions.event(only_latest, file));
}

std::vector<std::string> InputTracker::record_changes(
    const std::map<std::string, FileState>& changed, const InputHistory& history) {
  const RunState& state = journal_.state();
  IgnoredInputs ignored(project_.root);
  std::vector<std::string> notes;
  for (const auto& [file, present] : changed) {
    const InputVersions versions = versions_of_input(state, file);
    const Sequence seen = input_last_seen(state, versions);
    const bool has_moved = was_elsewhere(state, seen);
    // The run's outputs have their own check in another directory.
    if (version_at(versions, state.last) == kAbsentInput ||
        (has_moved && (records::kFileState.exists(state, file) || ignored.contains(file)))) {
      replace_version(file, present);
      continue;
    }
    const bool was_idle = !has_moved && latest_modification(state, project_, file) > idle_since_;
    std::string doubt = doubt_about_change(state, history, seen, was_idle ? idle_since_ : 0);
    if (has_moved && present.type == "directory") {
      doubt = "the two checkouts may differ only in ignored files";
    }
    if (doubt.empty()) {
      add_notes_of_kept_users(notes, history, file);
      add_version(file, present);
    } else {
      add_input_note(notes, file, history.users_of(file), doubt);
      replace_version(file, present);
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
    }
  }
  std::map<std::string, FileState> present;
  std::map<std::string, FileState> changed;
  for (const auto& [file, versions] : records::kInputVersions.all(state)) {
    present[file] = read(file);
    if (present[file].type != kAbsentInput &&
        fingerprint(present[file]) != version_at(versions, state.last)) {
      changed[file] = present[file];
    }
  }
  std::vector<std::string> notes = record_changes(changed, history);
  states_ = std::move(present);
  if (!states_.empty()) {
    journal_.append(records::kInputsVerified.event(state.last));
  }
  arguments_.compare();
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
    const InputVersions versions = versions_of_input(journal_.state(), file);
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
    if (before.type != kAbsentInput && !records::kFileState.exists(state, file)) {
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
    arguments_.record(vault_);
    record_own_changes();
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
