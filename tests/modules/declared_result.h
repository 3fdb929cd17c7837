#pragma once
// Results are what modules declare of them: `runbook check`, editors and people go by that.

#include <algorithm>
#include <string>
#include <string_view>

#include "engine/module/module.h"
#include "tests/support/catch.h"

namespace runbook {

/// `type` as Field has it.
inline bool is_of_type(const Json& value, std::string_view type) {
  constexpr std::string_view kByName = "table<string, ";
  const auto all_are = [&](std::string_view element) {
    return std::ranges::all_of(value, [&](const Json& one) { return is_of_type(one, element); });
  };
  if (type.ends_with('?')) {
    return value.is_null() || is_of_type(value, type.substr(0, type.size() - 1));
  }
  if (type.ends_with("[]")) {
    return value.is_array() && all_are(type.substr(0, type.size() - 2));
  }
  if (type.starts_with(kByName)) {
    return value.is_object() &&
           all_are(type.substr(kByName.size(), type.size() - kByName.size() - 1));
  }
  const bool is_bigint = value.is_object() && value.contains("$bigint");
  return type == "any" || (type == "string" && value.is_string()) ||
         (type == "integer" && value.is_number_integer()) ||
         (type == "number" && value.is_number()) || (type == "boolean" && value.is_boolean()) ||
         (type == "bigint" && is_bigint) ||
         (type == "table" && value.is_structured() && !is_bigint);
}

inline void check_fields(const std::vector<Field>& declared, const Json& table) {
  for (const auto& [name, value] : table.items()) {
    INFO("field " << name);
    CHECK(std::ranges::find(declared, name, &Field::name) != declared.end());
  }
  for (const Field& field : declared) {
    const bool is_made_by_lua = field.name == "text" && table.contains("stdout");
    const Json value = is_made_by_lua ? table.at("stdout") : table.value(field.name, Json());
    INFO("field " << field.name << " is " << value.dump().substr(0, 100));
    CHECK(is_of_type(value, field.type));
  }
}

/// Fails the test where the result is of another type, has a field that is not declared, or lacks
/// one that is always there.
inline void check_declared(const Function& function, const Json& result) {
  const Result& declared = function.returns;
  INFO(function.name << " returned " << result.dump().substr(0, 1000));
  CHECK(is_of_type(result, declared.type));
  if (declared.fields.empty() || result.is_null()) {
    return;
  }
  if (declared.type == "table" || declared.type == "table?") {
    check_fields(declared.fields, result);
    return;
  }
  for (const Json& table : result) {
    check_fields(declared.fields, table);
  }
}

}  // namespace runbook
