#include "modules/nomad/variables.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "engine/base/fs/text_file.h"
#include "modules/hcl.h"

namespace runbook::nomad {

namespace {

void assign_values(const Json& values, const std::string& origin, Assignments& assignments) {
  for (const auto& [name, value] : values.items()) {
    assignments[name] = {as_hcl({{name, value}}), origin};
  }
}

void assign_from_file(const std::string& text, const std::string& file, Assignments& assignments) {
  const std::size_t first = text.find_first_not_of(" \t\n");
  if (first != std::string::npos && text[first] == '{') {
    assign_values(parse_json(text, file), file, assignments);
    return;
  }
  for (const HclItem& item : hcl_items(text)) {
    if (!item.is_attribute) {
      const auto line = 1 + std::count(text.data(), item.text.data(), '\n');
      refuse(Code::nomad_job_invalid, fmt::format("{}:{}: expected NAME = VALUE", file, line),
             "a variable file only assigns values; declare the variables in the job file");
    }
    assignments[std::string(item.name)] = {fmt::format("{}\n", item.text), file};
  }
}

std::set<std::string> declared_variables(std::string_view source) {
  std::set<std::string> declared;
  for (const HclItem& block : hcl_items(source)) {
    if (block.name == "variable") {
      declared.emplace(block.label);
    } else if (block.name == "variables") {
      for (const HclItem& attribute : hcl_items(block.body)) {
        declared.emplace(attribute.name);
      }
    }
  }
  return declared;
}

}  // namespace

Assignments read_variables(Call& call) {
  Assignments assignments;
  for (const std::string& file : call.options().value("var_files", std::vector<std::string>())) {
    assign_from_file(read_text_file(call.host().root / file), file, assignments);
  }
  assign_values(call.options().value("variables", Json::object()), "variables =", assignments);
  return assignments;
}

std::string variable_file(const Assignments& assignments) {
  std::string text;
  for (const auto& [name, assignment] : assignments) {
    text += assignment.line;
  }
  return text;
}

void check_declared(const Assignments& assignments, std::string_view source,
                    std::string_view source_name) {
  const std::set<std::string> declared = declared_variables(source);
  for (const auto& [name, assignment] : assignments) {
    if (!declared.contains(name)) {
      refuse(Code::nomad_job_invalid,
             fmt::format("{} does not declare a variable {}", source_name, name),
             "correct the variable name in " + assignment.origin);
    }
  }
}

void reject_ignored_variables(const Assignments& assignments, std::string_view source,
                              std::string_view source_name) {
  for (const std::string& name : declared_variables(source)) {
    const std::string variable = "NOMAD_VAR_" + name;
    if (!assignments.contains(name) && std::getenv(variable.c_str()) != nullptr) {
      refuse(
          Code::target_unconfirmed,
          fmt::format("nomad: {} sets the variable {} of {}, but the recipe does not pass it",
                      variable, name, source_name),
          fmt::format("pass env \"{}\" in the variables option, or unset it; then runbook resume",
                      variable));
    }
  }
}

}  // namespace runbook::nomad
