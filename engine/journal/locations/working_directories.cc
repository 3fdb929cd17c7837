#include "engine/journal/locations/working_directories.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/base/json.h"

namespace runbook {
namespace {

/// REQUIRES: the run has a session. An event before the first session belongs to that one.
std::size_t session_index_at(const RunState& state, Sequence event) {
  const auto later = std::ranges::upper_bound(state.starts, event);
  return std::max<std::size_t>(static_cast<std::size_t>(later - state.starts.begin()), 1) - 1;
}

}  // namespace

std::string first_directory_id(const RunState& state, const std::string& id) {
  return records::kSameDirectory.find(state, id).value_or(id);
}

bool was_elsewhere(const RunState& state, Sequence event) {
  if (!was_on_other_host(state, event)) {
    return false;
  }
  const std::string& id = state.directories.at(session_index_at(state, event));
  return id.empty() ||
         first_directory_id(state, id) != first_directory_id(state, state.directories.back());
}

bool was_on_other_host(const RunState& state, Sequence event) {
  if (state.directories.empty()) {
    return false;
  }
  const std::size_t session = session_index_at(state, event);
  const SessionPlace& place = state.places.at(session);
  if (!state.directories.back().empty()) {
    // A session without an ID adopts that of the next session in the same place.
    for (std::size_t index = session; index < state.directories.size(); ++index) {
      if (!state.directories[index].empty() && state.places[index] == place) {
        return state.directories[index] != state.directories.back();
      }
    }
  }
  return place != state.places.back();
}

std::string directory_text(const RunState& state, Sequence event) {
  if (state.places.empty()) {
    return state.created.host + ":" + state.created.root;
  }
  const SessionPlace& place = state.places.at(session_index_at(state, event));
  const bool was_replaced = place == state.places.back() && was_elsewhere(state, event);
  return place.host + ":" + place.root + (was_replaced ? ", since replaced or cleaned" : "");
}

void note_directory(RunState& state) {
  const Json& options = state.session.options;
  std::string root(string_field(options, "root"));
  if (root.empty()) {
    root = state.created.root;
  }
  state.directories.emplace_back(string_field(options, "directory"));
  state.places.push_back({.host = state.session.host, .root = std::move(root)});
}

}  // namespace runbook
