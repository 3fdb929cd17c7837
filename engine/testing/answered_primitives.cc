#include "engine/testing/answered_primitives.h"

#include <fmt/format.h>

#include "engine/module/module.h"
#include "engine/recipe/libraries.h"

namespace runbook::testing {
namespace {

/// A value of this type, in Lua; all that is no plain value is a table.
std::string_view plain_example(std::string_view type) {
  return type == "string"                                            ? "''"
         : type == "boolean"                                         ? "false"
         : type == "integer" || type == "number" || type == "bigint" ? "0"
                                                                     : "{}";
}

/// "{ status = '', replicas = 0 }": what a test may answer with, in Lua. A table has all fields
/// that are never absent.
std::string example_of(const Result& result) {
  std::string_view type = result.type;
  type.remove_suffix(type.ends_with('?') ? 1 : 0);
  const bool is_list = type == "table[]";
  if (type != "table" && !is_list) {
    return std::string(plain_example(type));
  }
  std::string fields;
  for (const Field& field : result.fields) {
    if (!field.type.ends_with('?')) {
      fields += fmt::format("{}{} = {}", fields.empty() ? "" : ", ", field.name,
                            plain_example(field.type));
    }
  }
  const std::string table = fields.empty() ? "{}" : fmt::format("{{ {} }}", fields);
  return is_list ? fmt::format("{{ {} }}", table) : table;
}

Json outside_primitives(const std::vector<Module>& modules) {
  Json primitives = Json::object();
  for (const Module& module : modules) {
    for (const Function& function : module.functions) {
      const bool is_pure = function.effect == Effect::pure && function.effect_of == nullptr;
      if (!is_pure && !module.is_local && !function.is_local) {
        primitives[fmt::format("{}.{}", module.name, function.name)] = {
            {"example", example_of(function.returns)},
            {"in_lua", function.in_lua},
            {"executes_in_dry_run", function.executes_in_dry_run}};
      }
    }
  }
  return primitives;
}

}  // namespace

Json answered_primitives(const Project& project, const std::vector<Module>& modules) {
  const Json built_in = outside_primitives(modules);
  Json primitives = outside_primitives(modules_of_project(project, modules));
  for (auto& [name, primitive] : primitives.items()) {
    primitive["own"] = !built_in.contains(name);
  }
  return primitives;
}

}  // namespace runbook::testing
