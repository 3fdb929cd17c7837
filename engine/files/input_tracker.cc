// The part of InputTracker that runs for every call and step. input_changes.cc has the rest.

#include "engine/files/input_tracker.h"

#include <utility>

#include "engine/base/secrets/secret.h"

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
    if (!records::kInputVersions.exists(journal_.state(), file)) {
      add_version(file, states_[file]);
    }
  }
  entry->second = std::move(file);
  return entry->second;
}

void InputTracker::add_input(const StepState& step, const std::string& path, bool keeps_result) {
  const std::string& file = track(path);
  if (!file.empty()) {
    StepUsage& usage = unfinished_[step.index];
    usage.inputs.try_emplace(file, usage.has_effect);
    usage.keeps_result = keeps_result;
  }
}

void InputTracker::add_effect(const StepState& step) {
  unfinished_[step.index].has_effect = true;
}

void InputTracker::end_attempt(const StepState& step, State end) {
  StepUsage usage;
  if (auto entry = unfinished_.extract(step.index)) {
    usage = std::move(entry.mapped());
  }
  usage.has_effect = usage.has_effect || earlier_effects_.contains(step.index);
  if (usage.has_effect && end != State::ok) {
    earlier_effects_.insert(step.index);
  }
  if (states_.empty() || only_waits(step.kind) || (end == State::ok && last_recorded_ == usage)) {
    return;
  }
  journal_.append(records::kStepUsage.event(usage, std::to_string(journal_.state().last + 1)));
  last_recorded_ = std::move(usage);
}

}  // namespace runbook
