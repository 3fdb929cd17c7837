#include "engine/resume/code/value_graph.h"

#include <boost/container_hash/hash.hpp>

#include "engine/base/secrets/credential_masker.h"
#include "engine/journal/records/session_context.h"

namespace runbook {
namespace {

std::string shown_scalar(const std::string& shape) {
  constexpr std::size_t kLongestScalar = 70;
  const bool is_shown = (shape.starts_with('"') || shape.starts_with('=')) &&
                        shape.size() <= kLongestScalar &&
                        shape.find(kOpaqueValue) == std::string::npos &&
                        shape.find(kPendingValue) == std::string::npos;
  return is_shown && mask_credentials(shape.substr(1), "") == shape.substr(1)
             ? parameter_summary(shape.substr(1))
             : std::string();
}

}  // namespace

std::size_t ValueGraph::NodeHash::operator()(const Node& node) const {
  std::size_t hash = std::hash<std::string>()(node.first);
  for (const auto& part : node.second) {
    boost::hash_combine(hash, part.second);
  }
  return hash;
}

ValueGraph::Id ValueGraph::add(std::string shape, Parts parts) {
  const auto [entry, is_new] =
      ids_.try_emplace({std::move(shape), std::move(parts)}, nodes_.size());
  if (is_new) {
    nodes_.push_back(&entry->first);
  }
  return entry->second;
}

ValueDifferences ValueGraph::compare(Id before, Id after) const {
  Search search;
  compare(before, after, {}, true, search);
  return std::move(search.found);
}

void ValueGraph::compare(Id before, Id after, const std::string& name, bool is_named,
                         Search& search) const {
  constexpr std::size_t kMostDifferences = 6;
  if (before == after || search.found.size() == kMostDifferences) {
    return;
  }
  const auto& [old_shape, old_parts] = *nodes_[before];
  const auto& [shape, parts] = *nodes_[after];
  if ((old_shape.find(kPendingValue) == std::string::npos) !=
      (shape.find(kPendingValue) == std::string::npos)) {
    return;
  }
  if (old_shape != shape || old_parts.size() != parts.size()) {
    const std::string from = shown_scalar(old_shape);
    const std::string to = shown_scalar(shape);
    const bool is_function = is_named && !name.empty() && shape.starts_with("function ");
    search.found.emplace(is_function ? "the function " + name : name,
                         !is_named || from.empty() || to.empty() ? "" : from + " to " + to);
  } else if (search.visited.emplace(before, after).second) {
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const std::string& part = parts[i].first;
      std::string inner = name;
      if (is_named && !part.empty() && part != "*") {
        inner = part.starts_with('.') || part.starts_with('[') ? name + part : part;
      }
      compare(old_parts[i].second, parts[i].second, inner, is_named && !part.empty(), search);
    }
  }
}

}  // namespace runbook
