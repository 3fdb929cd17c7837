#include "engine/step/moves/likely_renames.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "engine/base/path.h"
#include "engine/journal/former_steps.h"
#include "engine/journal/records/input_records.h"

namespace runbook {
namespace {

/// The new paths of a recipe by their function and name. Null stands for several.
struct RenameCandidates {
  std::map<std::int64_t, const ExpectedRequest*> by_body;
  std::map<std::string_view, const ExpectedRequest*> by_name;
  std::map<std::int64_t, std::size_t> recorded_bodies;

  /// `old` is null for a group or loop.
  const ExpectedRequest* match(std::string_view path, const StepState* old) const {
    const std::int64_t body = old == nullptr ? 0 : old->body;
    if (const auto found = by_body.find(body);
        body != 0 && found != by_body.end() && found->second != nullptr &&
        old->kind != Kind::item && recorded_bodies.at(body) == 1) {
      return found->second;
    }
    const auto found = by_name.find(last_segment(path));
    const ExpectedRequest* named = found == by_name.end() ? nullptr : found->second;
    // Unrelated groups and loops often have steps of one name.
    const bool has_other_function =
        named != nullptr && body != 0 && named->body != 0 && named->body != body;
    return has_other_function ? nullptr : named;
  }
};

template <typename Key>
void add_if_unique(std::map<Key, const ExpectedRequest*>& index, const Key& key,
                   const ExpectedRequest* request) {
  if (const auto [entry, is_first] = index.emplace(key, request); !is_first) {
    entry->second = nullptr;
  }
}

RenameCandidates rename_candidates(const RunState& state, const ExpectedRequests& expected,
                                   const std::set<std::string_view>& occupied) {
  RenameCandidates paths;
  for (const ExpectedRequest& request : expected.all()) {
    const bool is_new = !occupied.contains(request.path);
    add_if_unique(paths.by_body, request.body,
                  is_new && request.has_literal_name && !request.is_in_item ? &request : nullptr);
    if (is_new) {
      add_if_unique(paths.by_name, last_segment(request.path), &request);
    }
  }
  for (const StepState& step : state.steps) {
    paths.recorded_bodies[step.body] += has_result(step.state) || !step.calls.empty() ? 1U : 0U;
  }
  return paths;
}

}  // namespace

LikelyRenames::LikelyRenames(const Session& session, const ExpectedRequests& expected)
    : session_(session), expected_(expected) {
  const RunState& state = session.state();
  const InputHistory history(state);
  for (const StepState& step : state.steps) {
    if ((step.attempts > 0 || !step.calls.empty()) && is_recorded_work(state, history, step)) {
      for (std::string_view path = step.path; !path.empty(); path = parent_path(path)) {
        occupied_.insert(path);
      }
    }
  }
}

bool LikelyRenames::is_in_recipe(std::string_view path) const {
  return session_.view.has_requested(session_.state(), path) ||
         session_.view.scopes.contains(path) || expected_.position(path);
}

std::string_view LikelyRenames::missing_root(std::string_view path) const {
  while (!parent_path(path).empty() && !is_in_recipe(parent_path(path))) {
    path = parent_path(path);
  }
  return path;
}

bool LikelyRenames::is_new_path(std::string_view path) const {
  return !occupied_.contains(path) && is_in_recipe(path);
}

Rename LikelyRenames::widened(Rename rename) const {
  const std::size_t root_size = missing_root(rename.from).size();
  while (rename.from.size() > root_size && last_segment(rename.to) == last_segment(rename.from) &&
         !parent_path(rename.to).empty() && is_new_path(parent_path(rename.to))) {
    rename = Rename{std::string(parent_path(rename.to)), std::string(parent_path(rename.from))};
  }
  return rename;
}

std::vector<Rename> LikelyRenames::find(const std::vector<const StepState*>& missing) const {
  const RunState& state = session_.state();
  const RenameCandidates paths = rename_candidates(state, expected_, occupied_);
  std::vector<Rename> renames;
  std::set<std::string> targets;
  for (const StepState* step : missing) {
    const std::string_view root = missing_root(step->path);
    const StepState* outermost = state.find_step(root);
    if ((!renames.empty() && is_under(step->path, renames.back().from)) ||
        session_.view.lists.contains(parent_path(root)) ||
        (outermost != nullptr && outermost->kind == Kind::item)) {
      continue;  // an item has only left its list
    }
    for (std::size_t end = root.size(); end <= step->path.size(); ++end) {
      const std::string path = step->path.substr(0, end);
      const ExpectedRequest* request =
          is_under(step->path, path) ? paths.match(path, state.find_step(path)) : nullptr;
      if (request != nullptr && request->path != path) {
        if (Rename rename = widened({request->path, path}); targets.insert(rename.to).second) {
          renames.push_back(std::move(rename));
        }
        break;
      }
    }
  }
  return renames;
}

}  // namespace runbook
