#include "engine/journal/step_list.h"

#include <algorithm>
#include <utility>

#include "engine/base/path.h"

namespace runbook {

StepList::StepList(const StepList& other) : steps_(other.steps_) {
  for (const StepState& step : steps_) {
    by_path_.insert(&step);
  }
}

StepList& StepList::operator=(StepList other) noexcept {
  steps_.swap(other.steps_);
  by_path_.swap(other.by_path_);
  descendants_.swap(other.descendants_);
  indexed_ = other.indexed_;
  return *this;
}

// Mostly the same step is asked for again, or a resume asks for the next one. Those two lie in the
// processor's cache, and the set of a long run does not.
const StepState* StepList::find(std::string_view path) const {
  for (std::size_t index = latest_; index < std::min(latest_ + 2, steps_.size()); ++index) {
    if (const StepState& step = steps_[index]; step.path == path) {
      latest_ = index;
      return &step;
    }
  }
  const auto found = by_path_.find(path);
  if (found == by_path_.end()) {
    return nullptr;
  }
  latest_ = (*found)->index;
  return *found;
}

StepState* StepList::find(std::string_view path) {
  return const_cast<StepState*>(std::as_const(*this).find(path));
}

void StepList::add_to_ancestors(const StepState& step) const {
  for (std::string_view path = step.path; !path.empty();) {
    path = parent_path(path);
    descendants_[std::string(path)].push_back(step.index);
  }
}

std::vector<const StepState*> StepList::under(std::string_view path) const {
  for (; indexed_ < steps_.size(); ++indexed_) {
    add_to_ancestors(steps_[indexed_]);
  }
  std::vector<std::uint32_t> indexes;
  if (const auto found = descendants_.find(std::string(path)); found != descendants_.end()) {
    std::erase_if(found->second,
                  [&](std::uint32_t index) { return !is_under(steps_[index].path, path); });
    indexes = found->second;
  }
  if (const auto own = by_path_.find(path); own != by_path_.end()) {
    indexes.push_back((*own)->index);
  }
  std::ranges::sort(indexes);
  indexes.erase(std::unique(indexes.begin(), indexes.end()), indexes.end());
  std::vector<const StepState*> steps;
  steps.reserve(indexes.size());
  for (const std::uint32_t index : indexes) {
    steps.push_back(&steps_[index]);
  }
  return steps;
}

StepState& StepList::add(std::string path) {
  latest_ = steps_.size();
  StepState& step = steps_.emplace_back();
  step.path = std::move(path);
  step.index = static_cast<std::uint32_t>(latest_);
  by_path_.insert(&step);
  return step;
}

void StepList::rename(StepState& step, std::string path) {
  by_path_.erase(&step);
  step.path = std::move(path);
  by_path_.insert(&step);
  if (step.index < indexed_) {
    add_to_ancestors(step);
  }
}

}  // namespace runbook
