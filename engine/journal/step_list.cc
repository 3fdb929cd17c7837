#include "engine/journal/step_list.h"

#include <algorithm>
#include <utility>

namespace runbook {

StepList::StepList(const StepList& other) : steps_(other.steps_) {
  for (const StepState& step : steps_) {
    by_path_.insert(&step);
  }
}

StepList& StepList::operator=(StepList other) noexcept {
  steps_.swap(other.steps_);
  by_path_.swap(other.by_path_);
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
}

}  // namespace runbook
