#include "engine/journal/step_titles.h"

#include <algorithm>
#include <cstddef>
#include <variant>

#include "engine/base/path.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr std::string_view kNestedUndo = "undo/undo/";  // see undo_path()

/// Returns PATH for finally/PATH, on_fail/SESSION/PATH and undo/undo/PATH.
std::string_view path_inside_ending(std::string_view path) {
  const auto drop_segment = [&path] {
    const std::size_t slash = path.find('/');
    path.remove_prefix(slash == std::string_view::npos ? path.size() : slash + 1);
  };
  while (is_ending(path)) {
    if (is_under(path, "on_fail")) {
      drop_segment();
    }
    drop_segment();
  }
  return path;
}

}  // namespace

StepTitles::StepTitles(const RunState& state) : is_undo_(state.session.options.contains("undo")) {
  if (kTitlesRecord.exists(state, state.created.recipe)) {
    tables_ = kTitlesRecord.all(state);
  }
  if (!empty()) {
    add_paths(state);
  }
}

void StepTitles::follow(const Event& event, const RunState& state) {
  const auto* value = std::get_if<event::ValueRecorded>(&event.payload);
  if (std::holds_alternative<event::SessionStarted>(event.payload) ||
      (value != nullptr && kTitlesRecord.matches(*value))) {
    *this = StepTitles(state);
  }
  if (empty()) {
    return;
  }
  const auto* started = std::get_if<event::StepStarted>(&event.payload);
  add_path(event.step, started != nullptr && started->kind == Kind::item);
  if (value != nullptr) {
    if (const auto child = records::kChildCall.read(*value)) {
      children_[event.step] = child->file;
    }
  }
}

void StepTitles::add_paths(const RunState& state) {
  recipe_ = state.created.recipe;
  for (const StepState& step : state.steps) {
    add_path(step.path, step.kind == Kind::item);
  }
  for (const auto& child : records::kChildCall.all(state)) {
    children_[child.scope] = child.value.file;
    add_path(child.scope, false);
  }
}

void StepTitles::add_path(std::string_view path, bool is_item) {
  if (is_item) {
    loops_.emplace(parent_path(path));
  }
  for (; !path.empty() && !paths_.contains(path); path = parent_path(path)) {
    paths_.emplace(path);
  }
}

std::string StepTitles::shown(std::string_view path) const {
  std::string_view shorter = path;
  bool is_unique = is_undo_;
  while (is_unique && shorter.starts_with(kNestedUndo)) {
    shorter.remove_prefix(kNestedUndo.size() / 2);
    is_unique = !has_path(shorter);
  }
  return titled(path).substr(is_unique ? path.size() - shorter.size() : 0);
}

std::string StepTitles::recorded_undo_path(std::string path) const {
  if (is_under(path, "undo")) {
    std::string longer = path;
    for (std::size_t depth = path_segments(path).size(); depth > 0; --depth) {
      if (has_path(longer)) {
        return longer;
      }
      longer = join_path("undo", longer);
    }
  }
  return path;
}

std::string StepTitles::titled(std::string_view path) const {
  if (tables_.empty() || path.empty()) {
    return std::string(path);
  }
  const std::string_view parent = parent_path(path);
  std::string segment(last_segment(path));
  const TitleTable& table = table_of(recipe_below(parent));
  const auto title = table.find(segment);
  if (title != table.end() && !is_loop(parent) && !has_path(join_path(parent, title->second))) {
    segment = title->second;
  }
  return join_path(titled(parent), segment);
}

std::vector<std::string_view> StepTitles::titled_paths_in(std::string_view text) const {
  const auto has_name_in_text = [text](const auto& table) {
    return std::ranges::any_of(table.second, [text](const auto& entry) {
      return text.find(entry.first) != std::string_view::npos;
    });
  };
  std::vector<std::string_view> found;
  if (std::ranges::none_of(tables_, has_name_in_text) &&
      text.find(kNestedUndo) == std::string_view::npos) {
    return found;
  }
  for (const std::string& path : paths_) {
    if (text.find(path) != std::string_view::npos && shown(path) != path) {
      found.emplace_back(path);
    }
  }
  std::ranges::stable_sort(found, std::greater<>(),
                           [](std::string_view path) { return path.size(); });
  return found;
}

bool StepTitles::is_loop(std::string_view path) const {
  return loops_.contains(path) || loops_.contains(path_inside_ending(path));
}

const std::string& StepTitles::recipe_below(std::string_view parent) const {
  for (; !parent.empty(); parent = parent_path(parent)) {
    for (const std::string_view path : {parent, path_inside_ending(parent)}) {
      if (const auto child = children_.find(path); child != children_.end()) {
        return child->second;
      }
    }
  }
  return recipe_;
}

const TitleTable& StepTitles::table_of(const std::string& recipe) const {
  static const TitleTable no_titles;
  const auto found = tables_.find(recipe);
  return found == tables_.end() ? no_titles : found->second;
}

std::string shown_step(const RunState& state, std::string_view path) {
  return StepTitles(state).shown(path);
}

}  // namespace runbook
