#include "engine/files/inputs/input_tracker.h"

#include <system_error>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/utf8.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/baseline_keeper.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/env_file_records.h"
#include "engine/journal/records/file_changes.h"

namespace runbook {

InputTracker::InputTracker(Journal& journal, const SecretVault& vault,
                           const std::filesystem::path& root,
                           const std::filesystem::path& run_directory, bool is_resume)
    : journal_(journal),
      vault_(vault),
      project_{root, run_directory.parent_path()},
      baseline_(std::make_unique<BaselineKeeper>(journal, vault, project_, run_directory)),
      needs_comparison_(is_resume) {}

InputTracker::~InputTracker() = default;

std::string InputTracker::outside_name(const std::string& path) const {
  const std::filesystem::path full = (project_.root / path).lexically_normal();
  const auto contains_file = [&full](const std::filesystem::path& directory) {
    return !directory.empty() && lies_below(full, directory);
  };
  std::error_code absent;
  if (!baseline_->earlier || !is_utf8(full.native()) || contains_file(project_.root) ||
      contains_file(project_.runs) || contains_file("/proc") || contains_file("/sys") ||
      contains_file("/dev") || is_installed(full) ||
      !std::filesystem::is_regular_file(full, absent)) {
    return {};
  }
  return contains_file(git_work_tree(project_.root)) ? full.lexically_relative(project_.root)
                                                     : full;
}

const std::string& InputTracker::track(const std::string& path) {
  std::string& known = names_[path];
  if (!known.empty()) {
    return known;
  }
  std::string name = project_.name_of(path);
  name = name.empty() ? outside_name(path) : name;
  // The root also contains the run's logs and outputs.
  if (!name.empty() && name != "." && !vault_.mentions(name) && !vault_.is_masked_in(name)) {
    known = std::move(name);
    note_action();
  }
  return known;
}

void InputTracker::add_setup_input(const std::string& path) {
  const std::string& file = track(path);
  if (!file.empty() && !records::kSetupInput.exists(journal_.state(), file)) {
    journal_.append(records::kSetupInput.event({journal_.state().last}, file));
  }
}

// A step that ends with its call needs no record of it.
void InputTracker::record_finished_calls() {
  const RunState& state = journal_.state();
  std::erase_if(once_calls_, [&](const auto& entry) {
    const StepState& step = state.steps[entry.first];
    const CallState* call = step.calls.empty() ? nullptr : &state.calls[step.calls.back()];
    if (call == nullptr || call->begun <= entry.second.after || call->end != CallState::End::ok) {
      return false;
    }
    if (StepUsage files = entry.second.files; files != StepUsage()) {
      files.reads.summarize();
      journal_.append(records::kCallFiles.event(files, std::to_string(call->begun)), step.path);
    }
    return true;
  });
}

StepUsage InputTracker::files_of_kept_call(const StepState& step, const CallState& call) const {
  StepUsage files =
      records::kCallFiles.find(journal_.state(), step.path, std::to_string(call.begun))
          .value_or(StepUsage());
  if (const auto current = once_calls_.find(step.index); current != once_calls_.end()) {
    files.inputs.insert(current->second.files.inputs.begin(), current->second.files.inputs.end());
  }
  const auto usage = unfinished_.find(step.index);
  files.accepts_untracked = usage != unfinished_.end() && usage->second.accepts_untracked;
  return files;
}

void InputTracker::begin_attempt(const StepState& step, bool accepts_untracked) {
  record_finished_calls();
  if (accepts_untracked) {
    unfinished_[step.index].accepts_untracked = true;
  }
}

// Any side effect but the one that applies a file may be a backup. A command gets its file as an
// input of its own, whereas other calls usually get the content that the step has read.
void InputTracker::begin_effect(const StepState& step, bool is_command) {
  is_paused_ = false;
  StepUsage& usage = unfinished_[step.index];
  if ((usage.has_effect || is_command) && !usage.has_several_effects) {
    for (auto& input : usage.inputs) {
      input.second = true;
    }
  }
}

void InputTracker::add_call(const StepState& step, const CallUsage& call) {
  if (!call.is_nested) {
    record_finished_calls();
    once_calls_.erase(step.index);
  }
  if (call.is_once) {
    once_calls_.try_emplace(step.index, OnceCall{.after = journal_.state().last});
  }
  if ((call.has_effect || call.is_once) && !call.is_nested) {
    begin_effect(step, call.is_command);
  }
  for (const std::string& path : call.inputs) {
    const std::string& file = track(path);
    if (file.empty()) {
      continue;
    }
    StepUsage& usage = unfinished_[step.index];
    usage.inputs.try_emplace(file, usage.has_effect);
    if (call.is_once) {
      once_calls_[step.index].files.inputs.try_emplace(file);
    }
  }
  for (const std::string& pattern : call.patterns) {
    if (std::string name = project_.name_of(pattern); !name.empty() && !vault_.mentions(name)) {
      add_reads(step, {.patterns = {std::move(name)}});
    }
  }
  StepUsage& usage = unfinished_[step.index];
  usage.exports_output = usage.exports_output || call.exports_output;
  usage.may_generate = usage.may_generate || call.may_generate;
  if (call.has_effect) {
    usage.has_several_effects = usage.has_several_effects || (usage.has_effect && !call.is_nested);
    usage.has_effect = true;
  }
}

void InputTracker::add_reads(const StepState& step, CommandReads reads) {
  const auto call = once_calls_.find(step.index);
  if (reads.has_opened_head) {
    unfinished_[step.index].has_run_git = true;
    if (call != once_calls_.end()) {
      call->second.files.has_run_git = true;
    }
  }
  for (CommandReads::Names* names : {&reads.files, &reads.listings, &reads.patterns}) {
    std::erase_if(*names, [this](const std::string& name) {
      return !is_utf8(name) || vault_.is_masked_in(name);
    });
  }
  if (reads.empty()) {
    return;
  }
  if (call != once_calls_.end()) {
    call->second.files.reads.add(reads);
  }
  CommandReads& all = unfinished_[step.index].reads;
  all.add(reads);
  all.summarize();
}

void InputTracker::end_attempt(const StepState& step, State end) {
  if (end != State::ok) {
    record_finished_calls();
  }
  once_calls_.erase(step.index);
  StepUsage usage;
  if (auto entry = unfinished_.extract(step.index)) {
    usage = std::move(entry.mapped());
  }
  usage.has_effect = usage.has_effect || earlier_effects_.contains(step.index);
  if (usage.has_effect && end != State::ok) {
    earlier_effects_.insert(step.index);
  }
  if (const auto earlier = earlier_reads_.extract(step.index)) {
    usage.reads.add(earlier.mapped());
    usage.reads.summarize();
  }
  if (end != State::ok && has_finished_call(journal_.state(), step)) {
    earlier_reads_[step.index] = usage.reads;
  }
  if (project_.root.empty() || only_waits(step.kind) ||
      (end == State::ok && last_recorded_ == usage)) {
    return;
  }
  journal_.append(records::kStepUsage.event(usage, std::to_string(journal_.state().last + 1)));
  last_recorded_ = std::move(usage);
}

std::shared_ptr<void> InputTracker::begin_running_call(bool has_effect) {
  return (has_effect ? baseline_->effects : baseline_->commands).begin();
}

void InputTracker::note_action() const {
  if (!needs_comparison_) {
    baseline_->note_action();
  }
}

void InputTracker::set_earlier_checkout(std::shared_ptr<const EarlierCheckout> checkout) {
  baseline_->earlier = std::move(checkout);
}

void InputTracker::record_env_file_names() {
  const RunState& state = journal_.state();
  std::vector<std::string> names;
  for (const std::string& path : added_variable_files()) {
    names.push_back(track(path));
  }
  const std::vector<std::string> earlier =
      records::kEnvFileNames.find(state).value_or(std::vector<std::string>());
  if (names == earlier) {
    return;
  }
  for (const std::string& name : earlier) {
    FileChange change = records::kFileChange.find(state, name).value_or(FileChange());
    change.inputs.insert(name);
    change.versions.try_emplace(0, dump_json(earlier));
    change.versions[state.last + 1] = dump_json(names);
    journal_.append(records::kFileChange.event(change, name));
  }
  journal_.append(records::kEnvFileNames.event(names));
}

std::vector<std::string> InputTracker::compare() {
  record_env_file_names();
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
  auto notes = project_.root.empty() ? std::vector<std::string>() : baseline_->compare(is_paused_);
  needs_comparison_ = false;  // after an error, the next session needs the old baseline
  return notes;
}

void InputTracker::pause() {
  if (!std::exchange(is_paused_, true) && !needs_comparison_ && !project_.root.empty()) {
    record_finished_calls();
    closing_notes_ = baseline_->take();
  }
}

// After a pause, the baseline stays as it is: an edit at the prompt is a correction.
std::vector<std::string> InputTracker::end_session(bool is_run_over) {
  if (is_run_over) {
    baseline_->discard();
    return {};
  }
  pause();
  for (std::string& note : baseline_->save()) {
    closing_notes_.push_back(std::move(note));
  }
  return closing_notes_;
}

}  // namespace runbook
