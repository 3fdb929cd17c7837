#include "modules/terraform/plan_variables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "engine/base/command_text.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/hcl.h"
#include "modules/terraform/configuration.h"
#include "modules/terraform/plan.h"
#include "modules/terraform/workspace.h"

namespace runbook::terraform {

namespace {

using Names = std::vector<std::string>;

constexpr std::string_view kEnvironmentPrefix = "TF_VAR_";

/// The values of ephemeral variables. Later sources override earlier ones, as in terraform.
class EphemeralValues {
 public:
  /// Reads `files`, the option `vars`, and the -var and -var-file flags in `arguments`.
  EphemeralValues(Call& call, Names names, const Names& files, const Names& arguments)
      : call_(call), names_(std::move(names)) {
    if (names_.empty()) {
      return;
    }
    for (const std::string& file : files) {
      add_file(file);
    }
    add_object(call.options().value("vars", Json::object()));
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const std::string& argument = arguments[i];
      const std::size_t equals = argument.find('=');
      if (equals != std::string::npos) {
        add_flag(argument.substr(0, equals), argument.substr(equals + 1));
      } else if (i + 1 < arguments.size()) {
        add_flag(argument, arguments[i + 1]);
      }
    }
  }

  /// Whether the variable has a value here or in the environment.
  bool has(const std::string& name) const {
    if (assignments_.contains(name) || flags_.contains(name)) {
      return true;
    }
    const std::string key = std::string(kEnvironmentPrefix) + name;
    const Json environment = call_.options().value("env", Json::object());
    if (environment.contains(key)) {
      return environment.at(key) != Json(false);
    }
    return std::getenv(key.c_str()) != nullptr;
  }

  std::string assignments() const {
    std::string text;
    for (const auto& [name, assignment] : assignments_) {
      text += assignment;
    }
    return text;
  }

  /// The -var flags. They must follow the assignments on the command line.
  Names flags() const {
    Names flags;
    for (const auto& [name, flag] : flags_) {
      flags.push_back(flag);
    }
    return flags;
  }

 private:
  bool is_ephemeral(const std::string& name) const {
    return std::ranges::find(names_, name) != names_.end();
  }

  void assign(const std::string& name, std::string assignment) {
    if (is_ephemeral(name)) {
      assignments_[name] = std::move(assignment);
      flags_.erase(name);
    }
  }

  void add_object(const Json& variables) {
    for (const auto& [name, value] : variables.items()) {
      assign(name, as_hcl(Json::object({{name, value}})));
    }
  }

  void add_file(const std::string& file) {
    const std::filesystem::path path = folder_of(call_) / file;
    if (!std::filesystem::exists(path)) {
      return;  // only matters if it supplied a value, which has() reveals
    }
    const std::string source = read_file(path);
    if (file.ends_with(".json")) {
      const Json variables = Json::parse(source, nullptr, false);  // an error would quote secrets
      add_object(variables.is_object() ? variables : Json::object());
      return;
    }
    for (const HclItem& item : hcl_items(source)) {
      assign(std::string(item.name), fmt::format("{} = {}\n", item.name, item.body));
    }
  }

  void add_flag(const std::string& flag, const std::string& value) {
    const std::string name = value.substr(0, value.find('='));
    if (flag == "-var-file" || flag == "--var-file") {
      add_file(value);
    } else if ((flag == "-var" || flag == "--var") && is_ephemeral(name)) {
      flags_[name] = "-var=" + value;
    }
  }

  Call& call_;
  Names names_;
  std::map<std::string, std::string> assignments_, flags_;
};

Names ephemeral_of(Call& call, const SavedPlan& plan) {
  Names names = plan.about.value("ephemeral", Names());
  if (!plan.about.contains("supplied")) {  // older versions recorded an incomplete list
    const std::set<std::string> declared = read_configuration(folder_of(call)).ephemeral;
    names.insert(names.end(), declared.begin(), declared.end());
  }
  return names;
}

EphemeralValues ephemeral_values(Call& call, const SavedPlan& plan) {
  EphemeralValues values(call, ephemeral_of(call, plan), variable_files_of(call, plan),
                         plan.about.at("arguments").get<Names>());
  for (const std::string& name : plan.about.value("supplied", Names())) {
    if (!values.has(name)) {  // tofu would silently use the default
      refuse(
          Code::terraform_config,
          fmt::format("the ephemeral variable \"{}\" had a value when the plan was made, and has "
                      "none now; plans do not store ephemeral values",
                      name),
          fmt::format("set the variable to the value used for the plan (in the vars option, a file "
                      "listed in var_files, or the environment variable {}{}), then runbook resume",
                      kEnvironmentPrefix, name));
    }
  }
  return values;
}

/// The values that a plan stores. For an ephemeral variable, `shown` has the default instead.
Json stored_values(const Json& shown, const Names& ephemeral) {
  Json variables = Json::object();
  const Json stored = shown.value("variables", Json::object());
  for (const auto& [name, variable] : stored.items()) {
    if (std::ranges::find(ephemeral, name) == ephemeral.end()) {
      variables[name] = variable.value("value", Json());
    }
  }
  return variables;
}

/// tofu needs variables to decrypt a saved plan, and 1.9 takes them only from the environment.
/// Providers and provisioners inherit that, so only those that the encryption may use are set.
void add_encryption_variables(const std::string& encryption, const Json& stored,
                              tool::Command& command) {
  const bool uses_locals = encryption.find("local.") != std::string::npos;
  for (const auto& [name, value] : stored.items()) {
    if (value.is_null() || (!uses_locals && encryption.find("var." + name) == std::string::npos)) {
      continue;
    }
    const std::string key = std::string(kEnvironmentPrefix) + name;
    std::erase_if(command.env, [&](const auto& entry) { return entry.first == key; });
    command.env.emplace_back(key, value.is_string() ? value.get<std::string>() : value.dump());
  }
}

/// A plan has the value of TF_VAR_* or -var as text, and terraform converts between the types.
bool is_same_value(const Json& planned, const Json& given) {
  const auto text = [](const Json& value) {
    return value.is_string() ? value.get<std::string>() : value.dump();
  };
  return planned == given || text(planned) == text(given);
}

[[noreturn]] void reject_unplanned_input(const SavedPlan& plan, const std::string& input) {
  refuse(Code::option_invalid,
         fmt::format("apply cannot use {}, because the saved plan was created without it", input),
         fmt::format("pass it to the plan instead, then run: {}\nto apply the plan as it is, "
                     "remove it from the apply, then runbook resume",
                     command_text("resume", {"@last"}, "--rerun " + shell_word(plan.step()))));
}

/// Returns the entries or names of an option that the call has only from its handle.
Names from_handle(const Call& call, const std::string& option) {
  const Json items = call.options().value(Json::json_pointer("/from_handle/" + option), Json());
  return items.is_array() ? items.get<Names>() : Names();
}

void require_planned_items(const Call& call, const SavedPlan& plan, const char* option,
                           Names planned) {
  planned = joined(std::move(planned), from_handle(call, option));
  for (const std::string& item : call.options().value(option, Names())) {
    if (std::ranges::find(planned, item) == planned.end()) {
      reject_unplanned_input(plan, fmt::format("\"{}\" in {}", item, option));
    }
  }
}

}  // namespace

Task<void> require_planned_inputs(Call& call, const SavedPlan& plan) {
  require_planned_items(call, plan, "var_files", variable_files_of(call, plan));
  require_planned_items(call, plan, "args", plan.about.at("arguments").get<Names>());
  Json given = call.options().value("vars", Json::object());
  for (const std::string& name : joined(ephemeral_of(call, plan), from_handle(call, "vars"))) {
    given.erase(name);
  }
  if (given.empty()) {
    co_return;
  }
  const Json shown = co_await show_plan(call, plan);
  const Json planned = stored_values(shown, {});
  for (const auto& [name, value] : given.items()) {
    if (!planned.contains(name) || !is_same_value(planned.at(name), value)) {
      reject_unplanned_input(plan, "this value of vars." + name);
    }
  }
}

Names ephemeral_in(const Json& plan, std::set<std::string> declared) {
  const Json stored = plan.value("variables", Json::object());
  const Json variables =
      plan.value(Json::json_pointer("/configuration/root_module/variables"), Json::object());
  for (const auto& [name, variable] : variables.items()) {
    if (variable.value("ephemeral", false) || !stored.contains(name)) {
      declared.insert(name);
    }
  }
  return {declared.begin(), declared.end()};
}

void record_ephemeral(Call& call, const Json& plan, Json& about) {
  Names names = ephemeral_in(plan, read_configuration(folder_of(call)).ephemeral);
  about["ephemeral"] = names;
  const EphemeralValues values(call, names, about.at("var_files").get<Names>(),
                               about.at("arguments").get<Names>());
  std::erase_if(names, [&](const std::string& name) { return !values.has(name); });
  about["supplied"] = names;
}

Names variable_files_of(const Call& call, const SavedPlan& plan) {
  return plan.about.value("var_files", call.options().value("var_files", Names()));
}

Variables variables_for_rest(Call& call, const SavedPlan& plan, const Json& shown) {
  return {.files = {},
          .assignments = as_hcl(stored_values(shown, ephemeral_of(call, plan))) +
                         ephemeral_values(call, plan).assignments()};
}

Task<void> add_apply_variables(Call& call, const SavedPlan& plan, tool::Command& command) {
  const Names ephemeral = ephemeral_of(call, plan);
  const EphemeralValues values = ephemeral_values(call, plan);
  Variables variables{.files = {}, .assignments = values.assignments()};
  if (call.text("program") == "tofu") {
    // tofu 1.11 reads terraform.tfvars again, and rejects values that differ from the plan's.
    const bool compares = co_await has_version(call, ">=1.11");
    const std::string encryption = read_configuration(folder_of(call)).encryption;
    if (compares || !encryption.empty()) {
      const Json shown = co_await show_plan(call, plan);
      const Json stored = stored_values(shown, ephemeral);
      if (compares) {
        variables.assignments += as_hcl(stored);
      } else {
        add_encryption_variables(encryption, stored, command);
      }
    }
  }
  const Names flags = values.flags();
  command.arguments.insert(command.arguments.begin() + 1, flags.begin(), flags.end());
  add_variables(command, variables);
  for (const std::string& key : tool::inherited({kEnvironmentPrefix})) {
    if (std::ranges::find(ephemeral, key.substr(kEnvironmentPrefix.size())) == ephemeral.end()) {
      command.unset.push_back(key);  // terraform warns if it differs from the plan's value
    }
  }
}

}  // namespace runbook::terraform
