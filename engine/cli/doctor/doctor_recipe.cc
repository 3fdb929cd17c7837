// A recipe before it is run: does it load, is what it needs there, what must it be given?

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/text/suggestion.h"
#include "engine/check/recipe_calls.h"
#include "engine/cli/doctor/doctor_tools.h"
#include "engine/io/process/added_variables.h"
#include "engine/module/module.h"
#include "engine/recipe/env_variables.h"
#include "engine/recipe/header_reader.h"
#include "engine/recipe/libraries.h"
#include "engine/recipe/project.h"
#include "engine/view/errors/failure_card.h"

namespace runbook {

namespace {

using Is = Finding::State;

Finding does_not_load(const Error& error) {
  Finding finding = wrong("recipe", error);
  const std::string site = site_of(error.detail, nullptr);
  finding.text += site.empty() ? "" : fmt::format(" ({})", site);
  return finding;
}

std::optional<std::string> variable(const std::string& name) {
  const char* text = find_variable(name);
  return text == nullptr ? std::nullopt : std::optional<std::string>(text);
}

/// Of what was typed as NAME=VALUE: what is for this parameter.
std::vector<std::string> typed_for(const Parameter& parameter,
                                   const std::vector<std::string>& typed) {
  std::vector<std::string> own;
  for (const std::string& one : typed) {
    if (one.starts_with(parameter.name + "=")) {
      own.push_back(one);
    }
  }
  return own;
}

/// Its value as text, before anybody looked whether it is right.
std::optional<std::string> value_of(const Parameter& parameter,
                                    const std::vector<std::string>& typed) {
  const std::vector<std::string> own = typed_for(parameter, typed);
  if (!own.empty()) {
    return own.back().substr(parameter.name.size() + 1);
  }
  if (!parameter.env.empty() && variable(parameter.env)) {
    return variable(parameter.env);
  }
  if (parameter.fallback.is_null()) {
    return std::nullopt;
  }
  return parameter.fallback.is_string() ? parameter.fallback.get<std::string>()
                                        : parameter.fallback.dump();
}

/// What must be given on the command line, since nothing gives it now.
Finding missing_parameter(const Parameter& parameter) {
  const bool is_secret = parameter.type == ParameterType::secret;
  return {Is::remark, "parameter",
          fmt::format("{} is required but not set{}{}", parameter.name,
                      parameter.help.empty() ? "" : ": ", parameter.help),
          fmt::format(
              "{}{}",
              is_secret ? "pass it in a file: -P FILE" : fmt::format("-p {}=...", parameter.name),
              parameter.env.empty() ? "" : fmt::format(", or set {}", parameter.env))};
}

void look_at_parameters(const Header& header, const std::filesystem::path& root,
                        const std::vector<std::string>& typed, std::vector<Finding>& findings) {
  for (const Parameter& parameter : header.parameters) {
    std::error_code hidden;
    const bool in_file =
        !parameter.file.empty() &&
        std::filesystem::exists(unchecked_local_path(parameter.file, root), hidden);
    if (!in_file && !value_of(parameter, typed)) {
      const auto other = std::ranges::find(header.parameters, parameter.unless, &Parameter::name);
      if (parameter.required && (other == header.parameters.end() || !value_of(*other, typed))) {
        findings.push_back(missing_parameter(parameter));
      }
      continue;
    }
    try {
      check_parameters(
          {parameter},
          {.arguments = typed_for(parameter, typed), .files = {}, .environment = variable}, root);
    } catch (const Error& error) {
      findings.push_back(wrong("parameter", error));
    }
  }
}

/// Those that no parameter is meant by.
void look_at_typed(const Header& header, const std::vector<std::string>& typed,
                   std::vector<Finding>& findings) {
  std::vector<std::string_view> names;
  for (const Parameter& parameter : header.parameters) {
    names.push_back(parameter.name);
  }
  for (const std::string& one : typed) {
    const std::string name = one.substr(0, one.find('='));
    if (std::ranges::find(names, std::string_view(name)) == names.end()) {
      findings.push_back(with_hint(
          {Is::wrong, "parameter",
           fmt::format("the recipe has no parameter {}{}", name, did_you_mean(name, names))},
          format_sentence("to list the parameters, run: {}",
                          CommandLine{.command = "show", .words = {"RECIPE"}})));
    }
  }
}

/// Returns `modules` and those of the recipe's libraries, or `modules` alone if a library's
/// declaration cannot be understood.
std::vector<Module> modules_for(const std::vector<Module>& modules, const Project& project,
                                const std::filesystem::path& recipe,
                                std::vector<Finding>& findings) {
  try {
    return modules_of_recipe(project.root, recipe, modules);
  } catch (const Error& error) {
    Finding finding = does_not_load(error);
    if (std::ranges::find(findings, finding.text, &Finding::text) == findings.end()) {
      findings.push_back(std::move(finding));
    }
    return modules;
  }
}

/// Returns the recipe's header, and adds whether it loads. Returns nullopt if it does not.
std::optional<Header> look_at_loading(const std::vector<Module>& modules, const Project& project,
                                      const std::filesystem::path& path,
                                      std::vector<Finding>& findings) {
  Header header;
  try {
    header = read_recipe_file(project.root, path, modules).header.value_or(Header());
  } catch (const Error& error) {
    findings.push_back(does_not_load(error));
    return std::nullopt;
  }
  const std::size_t before = findings.size();
  for (const Error& error : broken_libraries(project.root, path, modules)) {
    findings.push_back(does_not_load(error));
  }
  if (findings.size() == before) {
    findings.push_back(
        {Is::ok, "recipe",
         fmt::format("{} and all its required modules load", recipe_name(project, path)), ""});
  }
  return header;
}

/// Returns whether only the run can tell which value the call passes, if any.
bool is_computed(const WrittenCall& call, const std::string& parameter) {
  const auto passed = std::ranges::find(call.parameters, parameter, &WrittenParameter::name);
  return passed == call.parameters.end() ? !call.has_all_parameters : !passed->value;
}

/// Returns the value that a called recipe gets, if it is known before the run.
std::optional<std::string> value_in_call(const WrittenCall& call, const Header& header,
                                         const std::string& parameter) {
  if (is_computed(call, parameter)) {
    return std::nullopt;
  }
  const auto passed = std::ranges::find(call.parameters, parameter, &WrittenParameter::name);
  if (passed != call.parameters.end()) {
    return passed->value;
  }
  return value_of(*std::ranges::find(header.parameters, parameter, &Parameter::name), {});
}

std::vector<Finding> tools_of_call(const std::vector<Module>& known, const Project& project,
                                   const WrittenCall& call, const Header& header) {
  const auto value = [&](const std::string& name) { return value_in_call(call, header, name); };
  std::vector<Finding> findings;
  for (const Need& need : header.needs) {
    std::vector<FoundNeed> found = look_at_needs(needs_with({need}, value), known, project.root);
    if (found.empty()) {
      continue;
    }
    if (std::ranges::any_of(need.with,
                            [&](const auto& with) { return is_computed(call, with.second); })) {
      found.front().tool.checks.clear();  // they would test another context or host
    }
    const std::size_t first = findings.size();
    look_at_found(found, project.root, findings);
    const bool is_certain = need.unless.empty() || !is_computed(call, need.unless);
    for (std::size_t index = first; !is_certain && index < findings.size(); ++index) {
      if (findings[index].state == Is::wrong) {
        findings[index].state = Is::remark;
        findings[index].text += fmt::format("; not needed if {} is passed", need.unless);
      }
    }
  }
  return findings;
}

/// Returns the required parameters that the call leaves to the environment, which lacks them.
std::vector<Finding> unset_in_call(const Project& project, const WrittenCall& call,
                                   const Header& header) {
  std::vector<Finding> findings;
  for (const Parameter& parameter : header.parameters) {
    std::error_code hidden;
    const bool in_file =
        !parameter.file.empty() &&
        std::filesystem::exists(unchecked_local_path(parameter.file, project.root), hidden);
    const bool has_other_source = !parameter.env.empty() || parameter.type == ParameterType::secret;
    if (parameter.required && has_other_source && !in_file && !is_computed(call, parameter.name) &&
        !value_in_call(call, header, parameter.name)) {
      findings.push_back({Is::remark, "parameter",
                          fmt::format("{} is required but not set", parameter.name),
                          fmt::format("pass it to run_recipe{}",
                                      parameter.env.empty() ? "" : ", or set " + parameter.env)});
    }
  }
  return findings;
}

Finding of_mistake(const Mistake& mistake) {
  return {
      Is::wrong, "recipe",
      fmt::format("{}{} ({}:{})", mistake.message,
                  mistake.suggestion.empty() ? "" : "; did you mean " + mistake.suggestion + "?",
                  mistake.file, mistake.line),
      "correct the call of run_recipe"};
}

/// Looks at the recipes that `path` calls by a literal name, directly or not.
void look_at_children(const std::vector<Module>& modules, const Project& project,
                      const std::filesystem::path& path, std::vector<Finding>& findings) {
  RecipeCalls calls(project, modules);
  calls.follow(path);
  for (const Mistake& mistake : calls.mistakes()) {
    findings.push_back(of_mistake(mistake));
  }
  std::set<std::filesystem::path> loaded = {path};
  std::set<std::pair<std::string, std::string>> told;
  for (const Finding& finding : findings) {
    told.emplace(finding.what, finding.text);
  }
  for (const FollowedCall& call : calls.calls()) {
    if (loaded.insert(call.recipe).second) {
      look_at_loading(modules, project, call.recipe, findings);
    }
    if (!call.header) {
      continue;
    }
    const std::vector<Module> known = modules_for(modules, project, call.recipe, findings);
    for (const auto& found : {tools_of_call(known, project, call.written, *call.header),
                              unset_in_call(project, call.written, *call.header)}) {
      for (Finding finding : found) {
        if (told.emplace(finding.what, finding.text).second) {
          finding.text += fmt::format(" (for {})", recipe_name(project, call.recipe));
          findings.push_back(std::move(finding));
        }
      }
    }
  }
}

}  // namespace

void look_at_recipe(const std::vector<Module>& modules, const Project& project,
                    const std::string& name, const std::vector<std::string>& typed,
                    std::vector<Finding>& findings) {
  const std::filesystem::path path =
      find_recipe(project, std::filesystem::current_path(), name, modules);
  const std::optional<Header> loaded = look_at_loading(modules, project, path, findings);
  if (!loaded) {
    return;
  }
  const Header& header = *loaded;
  std::unique_ptr<AddedVariables> variables;
  try {
    variables = load_env_files(header, project.root);
  } catch (const Error& error) {
    findings.push_back(wrong("recipe", error));
  }
  const auto value = [&](const std::string& parameter) {
    const auto declared = std::ranges::find(header.parameters, parameter, &Parameter::name);
    return value_of(*declared, typed);  // the header was refused if it names no parameter
  };
  const std::vector<Need> needs = needs_with(header.needs, value);
  const std::vector<Module> known = modules_for(modules, project, path, findings);
  look_at_found(look_at_needs(needs, known, project.root), project.root, findings);
  look_at_typed(header, typed, findings);
  look_at_parameters(header, project.root, typed, findings);
  look_at_children(modules, project, path, findings);
}

}  // namespace runbook
