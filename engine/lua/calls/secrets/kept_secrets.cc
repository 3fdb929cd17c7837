#include "engine/lua/calls/secrets/kept_secrets.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/error.h"
#include "engine/lua/calls/secrets/secret_fields.h"

namespace runbook::lua {
namespace {

struct Place {
  std::string name;
  const Json* value;
};

std::string all_output(const Json& result) {
  if (!result.is_string() && !result.contains("stdout") && !result.contains("body")) {
    throw Error(Code::secret_missing, "keep: the result is not a string",
                "select a field: keep = { token = \"/token\" }");
  }
  std::string all =
      result.is_string()  // of a function in Lua that a test answers
          ? result.get<std::string>()
          : result.value(result.contains("stdout") ? "stdout" : "body", std::string());
  while (!all.empty() && (all.back() == '\n' || all.back() == '\r')) {
    all.pop_back();
  }
  return all;
}

std::string with_key(std::string name, const std::string& key) {
  const std::size_t star = name.find('*');
  return star == std::string::npos ? name : name.replace(star, 1, key);
}

std::vector<Place> elements_of(const Place& place) {
  std::vector<Place> elements;
  for (const auto& [key, element] : place.value->items()) {
    const bool is_list = place.value->is_array();
    const std::string shown = is_list ? std::to_string(elements.size() + 1) : key;
    elements.push_back({with_key(place.name, shown), &element});
  }
  return elements;
}

/// What one token of a pointer finds in `place`.
std::vector<Place> found_by(const std::string& token, const Place& place) {
  const Json& value = *place.value;
  if (token == "*") {
    const bool has_elements = value.is_structured() || value.is_null();
    return has_elements ? elements_of(place) : std::vector<Place>{{place.name, nullptr}};
  }
  if (token == "-" && value.is_array() && !value.empty()) {
    return {{place.name, &value.back()}};
  }
  return {{place.name, part_at(value, "/" + token)}};  // still escaped
}

std::vector<Place> places_of(const std::string& name, const std::string& pointer,
                             const Json& value) {
  std::vector<Place> places = {{name, &value}};
  for (std::size_t at = 0; at < pointer.size();) {
    const std::size_t end = std::min(pointer.find('/', at + 1), pointer.size());
    const std::string token = pointer.substr(at + 1, end - at - 1);
    std::vector<Place> next;
    for (const Place& place : places) {
      for (Place& found : found_by(token, place)) {
        if (found.value == nullptr) {
          return {std::move(found)};
        }
        next.push_back(std::move(found));
      }
    }
    places = std::move(next);
    at = end;
  }
  return places;
}

bool is_pointer(const Json& value) {
  if (!value.is_string()) {
    return false;
  }
  try {
    const Json::json_pointer read(value.get<std::string>());
    return true;
  } catch (const Json::parse_error&) {
    return false;
  }
}

}  // namespace

void check_keep(const Json& keep) {
  if (keep.is_string()) {
    return;
  }
  for (const auto& [name, pointer] : keep.items()) {
    if (!is_pointer(pointer) && !is_field_rule(pointer)) {
      refuse(Code::option_invalid, fmt::format("keep: {} is not a JSON pointer", pointer.dump()),
             "keep = { token = \"/data/token\" }");
    }
  }
}

const Json* part_at(const Json& value, const std::string& pointer) {
  try {
    return &value.at(Json::json_pointer(pointer));
  } catch (const Json::exception&) {  // a list has no part "x", and contains() may throw for it
    return nullptr;
  }
}

std::vector<KeptSecret> kept_secrets(const Json& keep, const Json& result) {
  if (keep.is_string()) {
    return {{keep.get<std::string>(), all_output(result)}};
  }
  const bool has_value = result.is_object() && result.contains("value");
  const Json& value = has_value ? result.at("value") : result;
  std::vector<KeptSecret> kept;
  for (const auto& [name, pointer] : keep.items()) {
    for (const Place& place : places_of(name, pointer.get<std::string>(), value)) {
      if (place.value == nullptr || !place.value->is_string()) {
        throw Error(
            Code::secret_missing,
            fmt::format("keep: the result has no string at {} for \"{}\"", pointer.dump(), name),
            "check the pointer in the keep option, and that the system still has that value");
      }
      kept.push_back({place.name, place.value->get<std::string>()});
    }
  }
  return kept;
}

}  // namespace runbook::lua
