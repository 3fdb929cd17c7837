#pragma once
// The precompiled header of cold code. It uses the templates that most units need, so that Clang
// instantiates and compiles them once; g++ would do both again in each unit. Nothing calls these
// functions. To find more of them, build with -ftime-trace.

#include "engine/precompiled.h"

#ifdef RUNBOOK_SHARES_TEMPLATES

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/io/task.h"
#include "engine/journal/run_state.h"
#include "engine/module/module.h"
#include "engine/store/shared_store.h"

namespace runbook::precompiled {

template <typename T>
void use_vector(std::vector<T>& list, T value) {
  list.push_back(value);
  list.push_back(std::move(value));
  list.emplace_back();
  list.insert(list.end(), list.begin(), list.end());
  list.insert(list.begin(), list.front());
  list.erase(list.begin(), list.begin() + 1);
  list.erase(list.begin());
  list.reserve(list.size());
  list.resize(1);
  const std::vector<T> copy = list;
  list = copy;
  list = std::vector<T>{list.back()};
}

template <typename T>
bool use_optional(std::optional<T>& maybe, const T& value) {
  const std::optional<T> copy = maybe;
  maybe = copy;
  maybe = value;
  maybe = T(copy.value_or(value));
  maybe = std::optional<T>(std::nullopt);
  return maybe == value;
}

template <typename Map>
bool use_map(Map& map, const std::string& key) {
  map[key] = map[std::string()];
  map.emplace(key, map.at(key));
  map.erase(key);
  const Map copy = map;
  map = copy;
  return copy.contains(key) && copy.find(key) != copy.end();
}

template <typename Set>
bool use_set(Set& set, const std::string& key) {
  set.insert(key);
  set.insert(std::string());
  set.erase(key);
  const Set copy = set;
  set = copy;
  return copy.contains(key);
}

template <typename J, typename T>
bool use_json_type(J& json, T value) {
  const T& constant = value;
  json = J{{"", constant}, {"", value}, {"", T()}};
  json = constant;
  json = value;
  json = T();
  value = json.template get<T>();
  return json.value("", constant) == value;
}

/// A string literal has another type for each length.
template <typename J, std::size_t kSize>
bool use_json_literal(J& json) {
  static constexpr char kText[kSize] = {};
  const J& constant = json;
  json = J{{kText, kText}};
  json[kText] = kText;
  return constant.contains(kText) && constant.at(kText) == kText &&
         constant.find(kText) != constant.end() && constant.value(kText, J()).empty();
}

template <typename J, std::size_t... kSizes>
bool use_json(J& json, const std::string& text, std::index_sequence<kSizes...> /*sizes*/) {
  const J& constant = json;
  json.push_back(J::object());
  json.push_back(constant);
  json[text] = constant[text].dump();
  json.update(J::array());
  json.erase(text);
  for (const auto& [key, value] : constant.items()) {
    json[key] = value;
  }
  for (const auto& item : json.items()) {
    json.at(item.key()) = constant.at(0);
  }
  return use_json_type(json, text) && use_json_type(json, true) && use_json_type(json, 0) &&
         use_json_type(json, std::int64_t{}) && use_json_type(json, std::uint64_t{}) &&
         use_json_type(json, 0.0) && use_json_type(json, std::vector<std::string>()) &&
         (use_json_literal<J, kSizes + 1>(json) && ...);
}

template <typename T>
Task<T> use_task(Task<T> task) {
  co_return co_await std::move(task);
}

template <typename T>
void use_value(T& value) {
  T copy = value;
  value = copy;
  T moved = std::move(copy);
  value = std::move(moved);
  value = T();
}

inline void use_engine_types(std::vector<Event>& events, std::vector<Function>& functions) {
  use_vector(events, Event());
  use_vector(functions, Function());
  use_value(functions.front().options);
  RunState state;
  RunState moved = std::move(state);
  state = std::move(moved);
}

inline Task<bool> use_templates(Json& json, OrderedJson& ordered, std::vector<std::string>& texts) {
  const std::string text = fmt::format("{}{}{}{}", fmt::join(texts, ""), texts.size(), 0.0, 0);
  const std::filesystem::path path = std::filesystem::path(text) / "" / text;
  json = Json::parse(text);
  json = Json::parse(std::string_view(path.string()), nullptr, false);
  use_vector(texts, text);
  std::vector<Json> values;
  use_vector(values, json);
  std::vector<std::string_view> views;
  use_vector(views, std::string_view());
  std::vector<std::filesystem::path> paths;
  use_vector(paths, path);
  std::vector<std::pair<std::string, std::string>> pairs;
  use_vector(pairs, {});
  std::optional<std::string> maybe_text;
  std::optional<Json> maybe_json;
  std::optional<std::int64_t> maybe_number;
  std::map<std::string, std::string> by_text;
  std::map<std::string, Json> json_by_text;
  std::set<std::string> set;
  std::set<std::string, std::less<>> transparent_set;
  co_await use_task(Task<void>());
  co_await use_task(Task<Json>());
  co_await use_task(Task<std::string>());
  co_return co_await use_task(Task<bool>()) && use_optional(maybe_text, text) &&
      use_optional(maybe_json, json) && use_optional(maybe_number, std::int64_t{}) &&
      use_map(by_text, text) && use_map(json_by_text, text) && use_set(set, text) &&
      use_set(transparent_set, text) && use_json(json, text, std::make_index_sequence<20>()) &&
      use_json(ordered, text, std::make_index_sequence<1>()) && json == text&& json == true &&
      json != 0 && json != nullptr&& json != values.front() && json < 0;
}

}  // namespace runbook::precompiled

#endif
