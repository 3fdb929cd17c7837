#include "engine/step/expected_requests.h"

#include <utility>

#include "engine/base/path.h"
#include "engine/journal/next_action.h"

namespace runbook {
namespace {

/// Returns the entry of the path or of the nearest one above it; null if there is none.
const std::pair<const std::string, std::size_t>* nearest_entry(
    const std::map<std::string, std::size_t, std::less<>>& positions, std::string_view path) {
  for (; !path.empty(); path = parent_path(path)) {
    if (const auto found = positions.find(path); found != positions.end()) {
      return &*found;
    }
  }
  return nullptr;
}

}  // namespace

ExpectedRequests::ExpectedRequests(const LookAhead& look_ahead,
                                   const std::set<std::string>& wanted) {
  if (look_ahead) {
    requests_ = look_ahead(wanted);
  }
  for (std::size_t index = 0; index < requests_.size(); ++index) {
    const ExpectedRequest& request = requests_[index];
    positions_.emplace(request.path, index);
    for (std::string& path :
         old_paths({.path = request.path, .renamed_from = request.renamed_from})) {
      former_paths_.emplace(std::move(path), index);
    }
  }
}

const ExpectedRequest* ExpectedRequests::find(std::string_view path) const {
  const auto found = positions_.find(path);
  return found == positions_.end() ? nullptr : &requests_[found->second];
}

std::optional<std::size_t> ExpectedRequests::position(std::string_view path) const {
  const auto* entry = nearest_entry(positions_, path);
  const bool covers =
      entry != nullptr && (entry->first == path || requests_[entry->second].is_unloaded_call);
  return covers ? std::optional(entry->second) : std::nullopt;
}

std::optional<std::size_t> ExpectedRequests::nearest_position(std::string_view path) const {
  const auto* entry = nearest_entry(positions_, path);
  return entry == nullptr ? std::nullopt : std::optional(entry->second);
}

std::optional<std::size_t> ExpectedRequests::renamed_position(std::string_view path) const {
  const auto* entry = nearest_entry(former_paths_, path);
  return entry == nullptr ? std::nullopt : std::optional(entry->second);
}

std::string ExpectedRequests::renamed(std::string_view path) const {
  const auto* entry = nearest_entry(former_paths_, path);
  return entry == nullptr
             ? std::string(path)
             : requests_[entry->second].path + std::string(path.substr(entry->first.size()));
}

}  // namespace runbook
