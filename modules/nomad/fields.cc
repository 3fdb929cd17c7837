#include "modules/nomad/fields.h"

#include <strings.h>

#include <algorithm>

#include "engine/base/json_field.h"

namespace runbook::nomad {

const Json& field(const Json& object, const char* name) {
  return field_or_null(object, name);
}

std::int64_t number_in(const Json& object, const char* name) {
  const Json& value = field(object, name);
  return value.is_number_integer() ? value.get<std::int64_t>() : 0;
}

bool flag_in(const Json& object, const char* name) {
  return field(object, name) == true;
}

const Json& setting(const Json& object, const std::string& name) {
  if (object.is_object() && !object.contains(name)) {
    for (const auto& [key, value] : object.items()) {
      if (strcasecmp(key.c_str(), name.c_str()) == 0) {
        return value;
      }
    }
  }
  return field(object, name.c_str());
}

const Json& element_named(const Json& list, const std::string& name) {
  static const Json absent;
  const auto found = std::find_if(list.begin(), list.end(),
                                  [&](const Json& one) { return setting(one, "Name") == name; });
  return found == list.end() ? absent : *found;
}

const Json& element_with(const Json& list, const char* name, std::int64_t number) {
  static const Json absent;
  const auto found = std::find_if(list.begin(), list.end(),
                                  [&](const Json& one) { return number_in(one, name) == number; });
  return found == list.end() ? absent : *found;
}

bool is_launched_later(const Json& job) {
  return setting(job, "Periodic").is_object() || setting(job, "ParameterizedJob").is_object();
}

bool is_scaled_to_zero(const Json& job) {
  const Json& groups = setting(job, "TaskGroups");
  return !groups.empty() && std::all_of(groups.begin(), groups.end(), [](const Json& group) {
    return setting(group, "Count") == 0;
  });
}

bool runs_to_completion(const Json& job) {
  return string_field(job, "Type").ends_with("batch") && !is_launched_later(job);
}

bool is_edited(const Json& diff) {
  const std::string type = string_field(diff, "Type");
  return !type.empty() && type != "None";
}

bool is_edited_field(const Json& diff) {
  const std::string name = string_field(diff, "Name");
  return is_edited(diff) && name != "ConsulToken" && name != "NomadTokenID" && name != "VaultToken";
}

}  // namespace runbook::nomad
