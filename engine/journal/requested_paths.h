#pragma once
// Paths that a recipe has asked for.

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>

#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include "engine/journal/run_state.h"

namespace runbook {

using PathSet = boost::unordered_flat_set<std::string, PathHash, std::equal_to<>>;

/// A set of paths. For a step of the run it keeps one bit, since a session may ask for hundreds of
/// thousands.
class RequestedPaths {
 public:
  /// Adds a path; returns false if it was there. `step` is that of the path; null: none is known.
  bool insert(const StepState* step, std::string_view path) {
    if (step == nullptr) {
      return others_.emplace(path).second;
    }
    const bool is_new = !contains(step, path);
    steps_[step->index / kBits].set(step->index % kBits);
    return is_new;
  }
  /// Saves memory: if the path was added before its step began, the step's bit replaces the text.
  void compact(const StepState& step) {
    if (others_.erase(step.path) != 0) {
      insert(&step, step.path);
    }
  }
  bool contains(const StepState* step, std::string_view path) const {
    const auto bits = step == nullptr ? steps_.end() : steps_.find(step->index / kBits);
    return (bits != steps_.end() && bits->second.test(step->index % kBits)) ||
           (!others_.empty() && others_.contains(path));
  }

 private:
  static constexpr std::uint32_t kBits = 64;
  boost::unordered_flat_map<std::uint32_t, std::bitset<kBits>> steps_;
  PathSet others_;
};

}  // namespace runbook
