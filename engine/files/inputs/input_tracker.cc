// The part of InputTracker that runs for every call and step. input_comparison.cc has the rest.

#include "engine/files/inputs/input_tracker.h"

#include <utility>

#include "engine/base/secrets/secret.h"
#include "engine/base/text/utf8.h"

namespace runbook {

const std::string& InputTracker::track(const std::string& path) {
  const auto [entry, is_new] = names_.try_emplace(path);
  if (!is_new) {
    return entry->second;
  }
  // The root also contains the recipe, which an operator may always edit.
  std::string file = project_.name_of(path);
  if (file.empty() || file == "." || vault_.mentions(file) || vault_.is_masked_in(file)) {
    return entry->second;
  }
  if (!states_.contains(file)) {
    if (states_.size() >= kMostInputs) {
      has_too_many_ = true;
      return entry->second;
    }
    states_[file] = read(file);
    if (input_versions(journal_.state(), file).empty()) {
      add_version(file, states_[file]);
    }
  } else if (!is_paused_) {  // a step may have generated it again since compare()
    const FileState present = read(file);
    if (present != states_[file] && present.type != "absent" &&
        InputHistory(journal_.state()).users_of(file).empty()) {
      replace_version(file, present);
      states_[file] = present;
    }
  }
  entry->second = std::move(file);
  return entry->second;
}

// Any side effect but the one that applies a file may be a backup. A command gets its file as an
// input of its own, whereas other calls usually get the content that the step has read.
void InputTracker::begin_effect(const StepState& step, bool is_command) {
  is_paused_ = false;
  call_inputs_.erase(step.index);
  StepUsage& usage = unfinished_[step.index];
  if (usage.has_effect || is_command) {
    for (auto& input : usage.inputs) {
      input.second = true;
    }
  }
}

void InputTracker::add_call(const StepState& step, const CallUsage& call) {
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
      call_inputs_[step.index].insert(file);
    }
  }
  for (const std::string& pattern : call.patterns) {
    if (std::string name = project_.name_of(pattern); !name.empty() && !vault_.mentions(name)) {
      add_reads(step, {.patterns = {std::move(name)}});
    }
  }
  StepUsage& usage = unfinished_[step.index];
  usage.keeps_result = call.keeps_result;
  usage.has_run_git = usage.has_run_git || call.runs_git;
  usage.may_save = usage.may_save || call.may_save;
  usage.may_generate = usage.may_generate || call.may_generate;
  if (call.has_effect) {
    usage.has_several_effects = usage.has_several_effects || (usage.has_effect && !call.is_nested);
    usage.has_effect = true;
  }
}

void InputTracker::add_reads(const StepState& step, CommandReads reads) {
  for (CommandReads::Names* names : {&reads.files, &reads.listings, &reads.patterns}) {
    if (std::erase_if(*names, [](const std::string& name) { return !is_utf8(name); }) > 0) {
      reads.problem = "a name is not valid UTF-8";
    }
    std::erase_if(*names, [this](const std::string& name) { return vault_.is_masked_in(name); });
  }
  if (reads.empty() && reads.problem.empty()) {
    return;
  }
  sources_.begin();
  CommandReads& all = unfinished_[step.index].reads;
  all.add(reads);
  all.summarize();
}

void InputTracker::end_attempt(const StepState& step, State end) {
  call_inputs_.erase(step.index);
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

}  // namespace runbook
