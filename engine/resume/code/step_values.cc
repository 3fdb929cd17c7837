#include "engine/resume/code/step_values.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace runbook {
namespace {

/// `used` is null if it is unknown.
void add_parameter_reads(ParameterReads::Names& names, const UsedValues* used) {
  if (used == nullptr || used->has_all_parameters) {
    names.reset();
  } else if (names) {
    names->insert(used->parameters.begin(), used->parameters.end());
  }
}

}  // namespace

StepValues::StepValues(const RunState& state) : state_(state) {
  for (auto& [key, values] : records::kStepValues.all(state)) {
    entries_.emplace(std::stoull(key), Entry{.values = std::move(values), .so_far = {}});
  }
  const UsedValues setup = records::kSetupValues.find(state).value_or(UsedValues());
  ParameterReads::Names names(std::in_place);
  add_parameter_reads(names, &setup);
  for (auto& [sequence, entry] : entries_) {
    add_parameter_reads(names, &entry.values);
    entry.so_far = names;
  }
}

const StepValues::Entry* StepValues::find(const StepState& step) const {
  const auto later = entries_.upper_bound(step.finished);
  const bool has_own_result = has_result(step.state) && !step.marked &&
                              (step.state != State::skipped || !step.is_skipped_by_operator);
  if (later == entries_.begin() || !has_own_result ||
      (only_waits(step.kind) && step.kind != Kind::wait)) {
    return nullptr;
  }
  const auto& [recorded, entry] = *std::prev(later);
  const auto next_start = std::ranges::upper_bound(state_.starts, recorded);
  return next_start == state_.starts.end() || step.finished < *next_start ? &entry : nullptr;
}

const UsedValues* StepValues::of(const StepState& step) const {
  const Entry* entry = find(step);
  return entry == nullptr ? nullptr : &entry->values;
}

ParameterReads StepValues::parameters_of(const StepState& step) const {
  const Entry* entry = find(step);
  if (entry == nullptr) {
    return {};
  }
  ParameterReads reads{.own = std::set<std::string>(), .earlier = entry->so_far};
  add_parameter_reads(reads.own, &entry->values);
  for (const StepState* inner : state_.steps.under(step.path)) {
    // The enclosing step computes the options of a gate or a sleep.
    if (inner->attempts > 0 && inner->kind != Kind::gate && inner->kind != Kind::sleep) {
      add_parameter_reads(reads.own, of(*inner));
    }
  }
  return reads;
}

bool StepValues::precedes_reads(const StepState& step, const Json& parameters) const {
  const auto is_changed = [&parameters](const std::string& name) {
    return name == "*" || parameters.contains(name);
  };
  const Entry* entry = find(step);
  return entry != nullptr && entry->so_far && parameters_of(step).own &&
         std::ranges::none_of(*entry->so_far, is_changed) &&
         std::ranges::none_of(entry->values.read_in_session, is_changed);
}

ParameterReads::Names StepValues::parameters_of_setup() const {
  const std::optional<UsedValues> setup = records::kSetupValues.find(state_);
  ParameterReads::Names names(std::in_place);
  add_parameter_reads(names, setup ? &*setup : nullptr);
  return names;
}

}  // namespace runbook
