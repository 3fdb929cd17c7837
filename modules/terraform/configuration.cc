#include "modules/terraform/configuration.h"

#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "modules/hcl.h"

namespace runbook::terraform {

namespace {

void read_variable_setting(const std::string& variable, const std::string& name,
                           std::string_view value, Configuration& found) {
  if (!value.starts_with("true") && !value.starts_with("\"true\"")) {
    return;
  }
  if (name == "ephemeral") {
    found.ephemeral.insert(variable);
  } else if (name == "const") {
    found.has_const_variables = true;
  }
}

void read_terraform_setting(const std::string& name, const std::string& body,
                            Configuration& found) {
  if (name == "cloud" || name == "backend") {
    found.backend += body;
  }
  if (name == "cloud") {
    found.has_cloud_block = true;
  } else if (name == "encryption") {
    found.encryption += body;
  }
  if ((name == "cloud" || name == "backend") &&
      (body.find("var.") != std::string::npos || body.find("local.") != std::string::npos)) {
    found.backend_uses_variables = true;
  }
}

void read_hcl_syntax(const std::string& source, Configuration& found) {
  for (const HclItem& block : hcl_items(source)) {
    if (block.name != "variable" && block.name != "terraform") {
      continue;
    }
    for (const HclItem& setting : hcl_items(block.body)) {
      const std::string name(setting.name);
      const std::string body(setting.body);
      if (block.name == "variable") {
        read_variable_setting(std::string(block.label), name, body, found);
      } else {
        read_terraform_setting(name, body, found);
        found.backend += name == "backend" ? setting.label : "";
      }
    }
  }
}

/// In JSON syntax, a block is an object or an array of objects.
Json merged_blocks(const Json& blocks) {
  Json merged = blocks.is_object() ? blocks : Json::object();
  if (blocks.is_array()) {
    for (const Json& block : blocks) {
      if (block.is_object()) {
        merged.update(block);
      }
    }
  }
  return merged;
}

void read_json_syntax(const std::string& source, Configuration& found) {
  const Json file = merged_blocks(Json::parse(source, nullptr, false));
  const Json variables = merged_blocks(file.value("variable", Json()));
  for (const auto& [variable, block] : variables.items()) {
    const Json settings = merged_blocks(block);
    for (const auto& [name, value] : settings.items()) {
      read_variable_setting(variable, name, value.dump(), found);
    }
  }
  const Json settings = merged_blocks(file.value("terraform", Json()));
  for (const auto& [name, value] : settings.items()) {
    read_terraform_setting(name, value.dump(), found);
  }
}

}  // namespace

Configuration read_configuration(const std::filesystem::path& directory) {
  Configuration found;
  std::error_code absent;  // terraform reports a missing directory
  for (const auto& entry : std::filesystem::directory_iterator(directory, absent)) {
    const std::string name = entry.path().filename().string();
    if (name.starts_with('.') || !entry.is_regular_file(absent)) {
      continue;
    }
    if (name.ends_with(".tf") || name.ends_with(".tofu")) {
      read_hcl_syntax(read_file(entry.path()), found);
    } else if (name.ends_with(".tf.json") || name.ends_with(".tofu.json")) {
      read_json_syntax(read_file(entry.path()), found);
    }
  }
  return found;
}

}  // namespace runbook::terraform
