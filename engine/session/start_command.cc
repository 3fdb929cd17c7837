#include "engine/session/start_command.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <system_error>

#include "engine/base/command_text.h"
#include "engine/base/shown_text.h"
#include "engine/recipe/parameter_value.h"

namespace runbook {
namespace {

constexpr std::string_view kHidden = "...";

/// The recipe finds it by itself: nobody need type it, and a secret is better not typed.
bool is_at_hand(const Parameter& declared, const std::filesystem::path& root) {
  std::error_code hidden;
  return (!declared.env.empty() && std::getenv(declared.env.c_str()) != nullptr) ||
         (!declared.file.empty() && std::filesystem::exists(root / declared.file, hidden));
}

/// A recorded value as it is typed.
std::string typed_text(const Parameter& declared, const Json& value) {
  return may_hold_secret(declared, value) ? std::string(kHidden)
         : value.is_string()              ? value.get<std::string>()
         : value.contains("$bigint")      ? value.at("$bigint").get<std::string>()
                                          : value.dump();
}

/// What was typed; nobody knows what a parameter is that the recipe does not declare.
std::string shown_text(const Parameter* declared, const std::string& text,
                       const std::filesystem::path& root) {
  const bool is_hidden = declared == nullptr || may_hold_secret(*declared, text, root);
  return is_hidden ? std::string(kHidden) : text;
}

std::string command_with(std::string flags, const RunOptions& options,
                         const std::vector<Parameter>& declared, const Json& recorded) {
  std::map<std::string, std::string> given;
  for (const Parameter& parameter : declared) {
    const auto value = recorded.find(parameter.name);
    if (value == recorded.end() || value->is_null() || *value == parameter.fallback) {
      continue;
    }
    const std::string text = typed_text(parameter, *value);
    if (text != kHidden || !is_at_hand(parameter, options.root)) {
      given[parameter.name] = text;
    }
  }
  for (const std::string& argument : options.parameters) {
    const std::size_t equals = std::min(argument.find('='), argument.size());
    const std::string name = argument.substr(0, equals);
    const auto parameter = std::ranges::find(declared, name, &Parameter::name);
    given[name] = shown_text(parameter == declared.end() ? nullptr : &*parameter,
                             argument.substr(std::min(equals + 1, argument.size())), options.root);
  }
  for (const auto& file : options.parameter_files) {
    flags += (flags.empty() ? "-P " : " -P ") + shell_word(file.argument());
  }
  for (const auto& [name, text] : given) {
    flags += (flags.empty() ? "-p " : " -p ") + shell_word(name + "=" + text);
  }
  return command_text("run", {typed_recipe(options)}, flags);
}

}  // namespace

std::string typed_recipe(const RunOptions& options) {
  const Project project = options.project();
  const std::string name = recipe_name(project, options.recipe);
  const bool is_found =
      !shares_state(project) || std::filesystem::current_path() / name == options.recipe;
  return is_found ? name : options.recipe.string();
}

std::string start_command(const RunOptions& options, const std::vector<Parameter>& declared,
                          const Json& recorded) {
  return command_with({}, options, declared, recorded);
}

std::string fresh_start_command(const RunOptions& options, const std::vector<Parameter>& declared) {
  return command_with("--fresh", options, declared, Json::object());
}

}  // namespace runbook
