#include "engine/session/start_command.h"

#include <algorithm>
#include <map>
#include <system_error>

#include "engine/base/advice_text.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/secrets/credential_masker.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/added_variables.h"
#include "engine/recipe/parameter_value.h"
#include "engine/recipe/path_parameters.h"
#include "engine/recipe/profile.h"
#include "engine/recipe/profile_parameters.h"
#include "engine/session/context/parameters.h"
#include "engine/session/inputs.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

constexpr std::string_view kHidden = "...";

/// The recipe finds it by itself: nobody need type it, and a secret is better not typed.
bool is_at_hand(const Parameter& declared, const std::filesystem::path& root) {
  std::error_code hidden;
  return (!declared.env.empty() && find_variable(declared.env) != nullptr) ||
         (!declared.file.empty() &&
          std::filesystem::exists(unchecked_local_path(declared.file, root), hidden));
}

/// A variable such as DATABASE_URL can contain a password that the recipe does not declare.
bool must_hide(const Parameter& declared, const Json& value) {
  const std::string text = value_text(value);
  return may_hold_secret(declared, value) ||
         (!declared.env.empty() && mask_credentials(text, "") != text);
}

/// A recorded value as it is typed. A job's root exists nowhere else, so its paths are relative.
std::string typed_text(const Parameter& declared, Json value, const RunOptions& options) {
  if (holds_paths(declared) && options.submission != 0) {
    for (Json& path : value) {  // a string is its own only element
      path = relative_if_inside(value_text(path), options.root).string();
    }
  }
  return must_hide(declared, value)  ? std::string(kHidden)
         : value.is_string()         ? value.get<std::string>()
         : value.contains("$bigint") ? value.at("$bigint").get<std::string>()
                                     : value.dump();
}

/// What was typed; nobody knows what a parameter is that the recipe does not declare.
std::string shown_text(const Parameter* declared, const std::string& text,
                       const std::filesystem::path& root) {
  const bool is_hidden = declared == nullptr || may_hold_secret(*declared, text, root);
  return is_hidden ? std::string(kHidden) : text;
}

/// Returns whether a new run gets the recorded value without -p.
bool is_implied(const Parameter& declared, const Json& value, const RunOptions& options) {
  const bool is_hidden = must_hide(declared, value);
  if (options.profile == nullptr || !is_in_profile(*options.profile, declared.name)) {
    const Json& fallback = declared.fallback;
    const bool is_default =
        value == fallback || (holds_paths(declared) && !fallback.is_null() &&
                              value == read_parameter_data(declared, fallback, options.root).value);
    return is_at_hand(declared, options.root) ? is_hidden : is_default;
  }
  const Json literal = literal_in_profile(*options.profile, declared);
  return is_hidden || literal.is_null() ||
         read_parameter_data(declared, literal, options.root).value == value;
}

/// The name that a shell substitutes for `<(…)` is valid for only one command.
bool is_inherited_descriptor(const GivenFile& file) {
  return file.argument().starts_with("/dev/fd/") || file.argument().starts_with("/proc/self/fd/");
}

CommandLine::Options parameter_options(const RunOptions& options,
                                       const std::vector<Parameter>& declared,
                                       const Json& recorded) {
  std::map<std::string, std::string> given;
  for (const Parameter& parameter : declared) {
    const auto value = recorded.find(parameter.name);
    if (value != recorded.end() && !value->is_null() && !is_implied(parameter, *value, options)) {
      given[parameter.name] = typed_text(parameter, *value, options);
    }
  }
  for (const std::string& argument : options.parameters) {
    const std::size_t equals = std::min(argument.find('='), argument.size());
    const std::string name = argument.substr(0, equals);
    const auto parameter = std::ranges::find(declared, name, &Parameter::name);
    given[name] = shown_text(parameter == declared.end() ? nullptr : &*parameter,
                             argument.substr(std::min(equals + 1, argument.size())), options.root);
  }
  CommandLine::Options flags;
  for (const auto& file : options.parameter_files) {
    flags.push_back(option_with_value(
        "-P", is_inherited_descriptor(file) ? std::string(kHidden) : file.argument()));
  }
  for (const auto& [name, text] : given) {
    flags.push_back(option_with_value("-p", name + "=" + text));
  }
  return flags;
}

}  // namespace

std::string typed_recipe(const RunOptions& options) {
  const Project project = options.project();
  const std::string name = recipe_name(project, options.recipe);
  const std::filesystem::path here = std::filesystem::current_path() / name;
  std::error_code absent;
  const bool is_found = std::filesystem::exists(here, absent)
                            ? std::filesystem::equivalent(here, options.recipe, absent)
                            : !shares_state(project);
  return is_found ? name : options.recipe.string();
}

std::set<std::string> keep_repeatable_arguments(RunOptions& options, const Inputs& inputs) {
  if (!std::ranges::all_of(options.parameter_files, &GivenFile::is_repeatable)) {
    options.parameter_files.clear();  // all of them, because they override each other
  }
  const Json typed = inputs.paths.value("typed", Json::object());
  const Json located = inputs.paths.value("relative", Json::object());
  std::set<std::string> supplied;
  for (const auto& entry : inputs.sources.items()) {
    const std::string& name = entry.key();
    const std::string source = value_text(entry.value());
    if (typed.contains(name) && typed.at(name) != located.value(name, Json())) {
      std::erase_if(options.parameters,
                    [&name](const std::string& text) { return text.starts_with(name + "="); });
    } else if (source == "-p" || (is_typed_source(source) && !options.parameter_files.empty())) {
      supplied.insert(name);
    }
  }
  return supplied;
}

Invocation typed_invocation(const RunOptions& options, const std::vector<Parameter>& declared,
                            const Json& recorded) {
  Invocation invocation =
      invocation_of(options, options.run).with(parameter_options(options, declared, recorded));
  invocation.recipe = typed_recipe(options);
  return invocation;
}

}  // namespace runbook
