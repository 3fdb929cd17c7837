#include "engine/recipe/needs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/text/suggestion.h"
#include "engine/io/loop.h"
#include "engine/io/process/program.h"
#include "engine/module/module.h"

namespace runbook {
namespace {

using KnownTools = std::map<std::string, ToolProgram, std::less<>>;

/// "--context={context}" or "{host}" with its value; nullopt if the recipe does not say any.
std::optional<std::string> filled_in(const std::string& argument, const Need& need) {
  const std::size_t begin = argument.starts_with("{") ? 0 : argument.find("={") + 1;
  if ((begin == 0 && !argument.starts_with("{")) || !argument.ends_with("}")) {
    return argument;
  }
  const std::string what = argument.substr(begin + 1, argument.size() - begin - 2);
  if (what.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") != std::string::npos) {
    return argument;  // the tool's own language
  }
  const auto value = need.with.find(what);
  return value == need.with.end() ? std::nullopt
                                  : std::optional(argument.substr(0, begin) + value->second);
}

/// The tool with checks that ask about what the recipe will use. One that needs "{host}" asks
/// nothing where the recipe says no host.
ToolProgram asking_about(ToolProgram tool, const Need& need) {
  std::vector<ToolCheck> checks = std::exchange(tool.checks, {});
  for (ToolCheck& check : checks) {
    bool can_ask = true;
    std::vector<std::string> arguments;
    for (const std::string& argument : check.arguments) {
      if (auto filled = filled_in(argument, need)) {
        arguments.push_back(std::move(*filled));
      } else {
        can_ask = can_ask && !argument.starts_with("{");
      }
    }
    if (can_ask) {
      check.arguments = std::move(arguments);
      tool.checks.push_back(std::move(check));
    }
  }
  return tool;
}

FoundNeed declared_need(const Need& need, const KnownTools& tools) {
  const auto declared = tools.find(need.tool);
  if (declared != tools.end()) {
    return {need, asking_about(declared->second, need), {}, std::nullopt};
  }
  const bool any = need.version == "*";
  return {need,
          {need.tool, any ? std::vector<std::string>{} : std::vector<std::string>{"--version"},
           any ? nullptr : first_version, ""},
          {},
          std::nullopt};
}

/// What to do about it, where there is no run to resume.
std::string advice(const FoundNeed& found, const KnownTools& tools) {
  if (!found.tool.install.empty()) {
    return fmt::format("install {}: {}", found.need.tool, found.tool.install);
  }
  if (found.problem->code == Code::tool_version && found.installed.version.empty()) {
    return fmt::format(
        "if {} has no --version option, accept any version by writing \"*\" in the recipe's "
        "`needs` table",
        found.need.tool);
  }
  std::vector<std::string_view> names;
  std::ranges::transform(tools, std::back_inserter(names),
                         [](const auto& known) { return std::string_view(known.first); });
  const std::string meant = did_you_mean(found.need.tool, names);
  return found.problem->code == Code::tool_missing
             ? fmt::format("install {}, or add it to PATH{}", found.need.tool, meant)
             : fmt::format(
                   "install a matching version of {}, or accept any version by writing \"*\" in "
                   "the recipe's `needs` table",
                   found.need.tool);
}

std::string need_hint(const FoundNeed& found, const KnownTools& tools,
                      const std::filesystem::path& root) {
  const std::string hint = advice(found, tools);
  return found.problem->code != Code::tool_version
             ? hint
             : fmt::format("{} (with a version manager, select the version in {})", hint,
                           root.string());
}

Task<void> look_at_need(Processes& processes, std::string path_variable, std::filesystem::path root,
                        FoundNeed& found) {
  try {
    const auto path = find_program(found.tool.name, path_variable);
    found.installed.path = path ? path->string() : "";
    if (!path || found.tool.version_in != nullptr) {
      found.installed = co_await find_tool(processes, found.tool, path_variable, root, nullptr);
      require_version(found.tool, found.installed, found.need.version);
    }
  } catch (const Error& error) {
    found.problem = error;
    const auto& [path, version] = found.installed;
    const bool is_plugin = found.need.tool != found.tool.name && !path.empty();
    if (is_plugin && error.detail.is_object() && error.detail.value("exit", -1) == 0) {
      // It runs, but prints no version number: some builds of compose call themselves "dev".
      found.installed.version = "unknown version";
      found.problem.reset();
    } else if (is_plugin) {
      found.problem =
          version.empty()
              ? Error(Code::tool_missing, fmt::format("{} has no {} plugin", path, found.need.tool))
              : Error(Code::tool_version,
                      fmt::format("{} is version {}, but {} is required", found.need.tool, version,
                                  found.need.version));
    }
  }
}

std::string problem_text(const FoundNeed& found) {
  const bool says_range = found.problem->code == Code::tool_missing && found.need.version != "*";
  return says_range
             ? fmt::format("{} (required version: {})", found.problem->message, found.need.version)
             : found.problem->message;
}

}  // namespace

std::map<std::string, ToolProgram, std::less<>> known_tools(const std::vector<Module>& modules) {
  KnownTools tools;
  for (const Module& module : modules) {
    if (!module.tools.empty()) {
      tools.insert_or_assign(std::string(module.name), module.tools.front());
    }
  }
  for (const Module& module : modules) {
    for (const ToolProgram& tool : module.tools) {
      tools.emplace(tool.name, tool);
    }
  }
  return tools;
}

std::vector<Need> needs_with(
    const std::vector<Need>& needs,
    const std::function<std::optional<std::string>(const std::string& parameter)>& value_of) {
  std::vector<Need> applying;
  for (Need need : needs) {
    const auto is_met = [&](const auto& entry) { return value_of(entry.first) == entry.second; };
    if ((!need.unless.empty() && value_of(need.unless)) ||
        !std::ranges::all_of(need.when, is_met)) {
      continue;
    }
    const auto parameters = std::exchange(need.with, {});
    for (const auto& [what, parameter] : parameters) {
      if (const auto value = value_of(parameter)) {
        need.with[what] = *value;
      }
    }
    applying.push_back(std::move(need));
  }
  return applying;
}

std::vector<Need> needs_with(const std::vector<Need>& needs, const Json& parameters) {
  std::vector<Need> checked = needs;
  std::erase_if(checked, [](const Need& need) { return !need.when.empty(); });
  return needs_with(checked, [&](const std::string& name) -> std::optional<std::string> {
    const auto found = parameters.find(name);
    if (found == parameters.end() || found->is_null()) {
      return std::nullopt;
    }
    return found->is_string() ? found->get<std::string>() : found->dump();
  });
}

std::vector<FoundNeed> look_at_needs(const std::vector<Need>& needs,
                                     const std::vector<Module>& modules,
                                     const std::filesystem::path& root) {
  const KnownTools tools = known_tools(modules);
  const char* path_variable = std::getenv("PATH");
  SystemClock clock;
  Loop loop(clock);
  Processes processes(loop, nullptr, {});
  std::vector<FoundNeed> all;
  std::ranges::transform(needs, std::back_inserter(all),
                         [&](const Need& need) { return declared_need(need, tools); });
  for (FoundNeed& found : all) {
    loop.spawn(look_at_need(processes, path_variable == nullptr ? "" : path_variable, root, found));
  }
  loop.run();
  for (FoundNeed& found : all) {
    if (found.problem) {
      found.problem->hint = need_hint(found, tools, root);
    }
  }
  return all;
}

void check_needs(const std::vector<Need>& needs, const std::vector<Module>& modules,
                 const std::filesystem::path& root, const std::string& recipe,
                 const CommandLine& again) {
  if (!needs.empty()) {
    refuse_unmet_needs(look_at_needs(needs, modules, root), recipe, again);
  }
}

Task<std::vector<FoundNeed>> look_at_needs(Processes& processes, std::vector<Need> needs,
                                           std::vector<Module> modules,
                                           std::filesystem::path root) {
  const KnownTools tools = known_tools(modules);
  const char* path_variable = std::getenv("PATH");
  const std::string path = path_variable == nullptr ? "" : path_variable;
  std::vector<FoundNeed> all;
  for (const Need& need : needs) {
    FoundNeed& found = all.emplace_back(declared_need(need, tools));
    co_await look_at_need(processes, path, root, found);
    if (found.problem) {
      found.problem->hint = need_hint(found, tools, root);
    }
  }
  co_return all;
}

void refuse_unmet_needs(std::vector<FoundNeed> missing, const std::string& recipe,
                        const CommandLine& again) {
  std::erase_if(missing, [](const FoundNeed& found) { return !found.problem; });
  if (missing.empty()) {
    return;
  }
  std::string message = "this machine does not meet the recipe's prerequisites:";
  Json detail = Json::array();
  for (const FoundNeed& found : missing) {
    message += fmt::format("\n  {}\n    -> {}", problem_text(found), found.problem->hint);
    detail.push_back({{"tool", found.need.tool},
                      {"needed", found.need.version},
                      {"installed", found.installed.version},
                      {"path", found.installed.path}});
  }
  const bool absent = std::ranges::any_of(
      missing, [](const FoundNeed& found) { return found.problem->code == Code::tool_missing; });
  throw advised_error(absent ? Code::tool_missing : Code::tool_version, std::move(message),
                      format_advice("to check all prerequisites: {}\nafter installing: {}",
                                    CommandLine{.command = "doctor", .words = {recipe}}, again),
                      std::move(detail))
      .with_effect(EffectDone::none);
}

}  // namespace runbook
