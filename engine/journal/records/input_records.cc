#include "engine/journal/records/input_records.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "engine/base/path.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/kinds.h"

namespace runbook {

void to_json(Json& json, const StepUsage& usage) {
  json = {{"inputs", usage.inputs},
          {"effect", usage.has_effect},
          {"keeps", usage.accepts_untracked},
          {"several", usage.has_several_effects}};
  if (usage.exports_output) {
    json["saves"] = true;
  }
  if (usage.may_generate) {
    json["generates"] = true;
  }
  if (usage.reads != CommandReads()) {
    json["reads"] = usage.reads;
  }
  if (usage.has_run_git) {
    json["git"] = true;
  }
  if (!usage.secrets.empty()) {
    json["secrets"] = usage.secrets;
  }
}

void from_json(const Json& json, StepUsage& usage) {
  json.at("inputs").get_to(usage.inputs);
  json.at("effect").get_to(usage.has_effect);
  // Version 0.7.0 could record on_replay = 'repeat' as a waiver, and marked it so.
  usage.accepts_untracked = json.at("keeps").get<bool>() && !json.value("repeat", false);
  usage.has_several_effects = json.value("several", usage.has_effect);
  usage.has_run_git = json.value("git", false);
  usage.exports_output = json.value("saves", false);
  usage.may_generate = json.value("generates", false);
  usage.secrets = json.value("secrets", std::set<std::string>());
  if (json.contains("reads")) {
    json.at("reads").get_to(usage.reads);
  }
}

InputHistory::InputHistory(const RunState& state) : state_(state) {
  for (auto& [key, usage] : records::kStepUsage.all(state)) {
    usages_.emplace(std::strtoull(key.c_str(), nullptr, 10), std::move(usage));
  }
  if (usages_.empty()) {
    return;
  }
  for (const auto& write : records::kFileWriter.all(state)) {
    const StepState* writer = state.find_step(write.scope);
    const bool has_ended = writer != nullptr && writer->finished != 0;
    Sequence& last = last_writes_[write.key];
    last = std::max(last, has_ended ? writer->finished : state.last);
  }
}

const StepUsage* InputHistory::usage_of(const StepState& step) const {
  const auto later = usages_.upper_bound(step.finished);
  if (later == usages_.begin() || step.marked || only_waits(step.kind)) {
    return nullptr;
  }
  const auto& [recorded, usage] = *std::prev(later);
  if (step.state != State::ok) {
    return recorded + 1 == step.finished ? &usage : nullptr;
  }
  const auto next_start = std::ranges::upper_bound(state_.starts, recorded);
  return next_start == state_.starts.end() || step.finished < *next_start ? &usage : nullptr;
}

bool InputHistory::may_have_effect(const StepState& step) const {
  if (only_waits(step.kind)) {
    return step.kind == Kind::manual;
  }
  const StepUsage* usage = usage_of(step);
  return usage == nullptr ? step.attempts > 0 : usage->has_effect;
}

Sequence InputHistory::current_at(const StepState& step) const {
  return std::max(step.finished, records::kChangesAccepted.find(state_, step.path).value_or(0));
}

const std::vector<std::pair<const StepUsage*, InputHistory::Steps>>&
InputHistory::steps_with_files() const {
  if (observed_) {
    return *observed_;
  }
  observed_.emplace();
  const auto is_observed = [](const StepUsage& usage) {
    return !usage.inputs.empty() || !usage.reads.empty();
  };
  if (std::ranges::none_of(usages_, [&](const auto& entry) { return is_observed(entry.second); })) {
    return *observed_;
  }
  for (const StepState& step : state_.steps) {
    const StepUsage* usage = has_result(step.state) ? usage_of(step) : nullptr;
    if (usage == nullptr || !is_observed(*usage) || is_ending(step.path)) {
      continue;
    }
    if (observed_->empty() || observed_->back().first != usage) {
      observed_->emplace_back(usage, Steps());
    }
    observed_->back().second.push_back(&step);
  }
  return *observed_;
}

CommandReads InputHistory::all_reads() const {
  CommandReads all;
  for (const auto& [sequence, usage] : usages_) {
    all.add(usage.reads);
    for (const auto& input : usage.inputs) {
      all.files.insert(input.first);
    }
  }
  return all;
}

bool InputHistory::was_overwritten(const std::string& file, const StepState& user) const {
  const auto write = last_writes_.find(file.substr(0, file.find("/*")));  // it may be a pattern
  return write != last_writes_.end() && write->second >= user.finished;
}

bool has_finished_call(const RunState& state, const StepState& step) {
  return std::ranges::count(state.calls_of(step), CallState::End::ok, &CallState::end) > 0;
}

std::string listed_steps(const InputHistory::Steps& steps) {
  constexpr std::size_t kListedSteps = 8;
  std::string text;
  for (std::size_t i = 0; i < std::min(steps.size(), kListedSteps); ++i) {
    text += i == 0 ? "" : ", ";
    const std::string& path = steps[i]->path;
    text +=
        fmt::format("\"{}\"", steps[i]->kind == Kind::item
                                  ? join_path(parent_path(path), unescape_key(last_segment(path)))
                                  : path);
  }
  if (steps.size() > kListedSteps) {
    text += fmt::format(" and {} more", steps.size() - kListedSteps);
  }
  return text;
}

std::string changed_input_text(const std::string& file, const InputHistory::Steps& users) {
  return fmt::format("{} has changed since {} used it", one_line(file), listed_steps(users));
}

}  // namespace runbook
