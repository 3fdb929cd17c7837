#include "engine/cli/commands/recipe_page.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/advice/invocation.h"
#include "engine/base/fs/installed.h"
#include "engine/base/path.h"
#include "engine/cli/shared/columns.h"
#include "engine/view/run_page.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

std::string type_text(const Parameter& parameter) {
  if (parameter.type == ParameterType::enumeration) {
    return fmt::format("one of {}", fmt::join(parameter.values, ", "));
  }
  std::string text(parameter_type_name(parameter.type));
  if (parameter.type == ParameterType::list) {
    text += fmt::format(" of {}", parameter_type_name(parameter.of));
  }
  if (parameter.min || parameter.max) {
    text += fmt::format(" {}..{}", parameter.min ? fmt::to_string(*parameter.min) : "",
                        parameter.max ? fmt::to_string(*parameter.max) : "");
  }
  return text;
}

/// "url, required or $RPC_URL: JSON-RPC endpoint".
std::string parameter_text(const Parameter& parameter) {
  std::string text = type_text(parameter);
  if (!parameter.fallback.is_null()) {
    text += ", default: " + one_line(value_text(parameter.fallback));
  } else {
    text += parameter.required ? ", required" : ", optional";
    text += parameter.unless.empty() ? "" : fmt::format(" unless {} is set", parameter.unless);
  }
  text += parameter.env.empty() ? "" : fmt::format(", or ${}", parameter.env);
  text += parameter.file.empty() ? "" : fmt::format(", or file {}", parameter.file);
  return text + (parameter.help.empty() ? "" : ": " + one_line(parameter.help));
}

CommandLine command_to_run(const ShownRecipe& recipe) {
  CommandLine::Options options;
  if (recipe.file.header) {
    for (const Parameter& parameter : recipe.file.header->parameters) {
      if (parameter.required && parameter.fallback.is_null() && parameter.env.empty()) {
        options.push_back({fmt::format("-p {}=...", parameter.name)});
      }
    }
  }
  return start_command({.recipe = recipe.name}, options);
}

using TableRows = std::vector<std::pair<std::string, std::string>>;

std::string wrapped_table(const TableRows& rows, std::size_t columns) {
  std::size_t width = 0;
  for (const auto& [name, text] : rows) {
    width = std::max(width, name.size());
  }
  std::string lines;
  for (const auto& [name, text] : rows) {
    lines += beside(fmt::format("  {:<{}}  ", name, width), text, columns);
  }
  return lines;
}

std::string header_lines(const Header& header, std::size_t columns) {
  std::string page;
  if (!header.summary.empty()) {
    page += plain_text(header.summary) + "\n";
  }
  if (!header.description.empty()) {
    page += "\n" + plain_text(header.description) + "\n";
  }
  TableRows rows;
  for (const Parameter& parameter : header.parameters) {
    rows.emplace_back(parameter.name, parameter_text(parameter));
  }
  page += rows.empty() ? "" : "\nParameters\n" + wrapped_table(rows, columns);
  rows.clear();
  for (const Need& need : header.needs) {
    rows.emplace_back(need.tool, need.version == "*" ? "any version" : need.version);
    if (!need.unless.empty()) {
      rows.back().second += fmt::format(", unless {} is set", need.unless);
    }
    for (const auto& [parameter, value] : need.when) {
      rows.back().second += fmt::format(", if {} is {}", parameter, value);
    }
  }
  page += rows.empty() ? "" : "\nNeeds\n" + wrapped_table(rows, columns);
  if (header.lock || header.has_lock) {
    page += fmt::format("\nLock  {}\n", header.lock.value_or("(name depends on the parameters)"));
  }
  return page;
}

std::string outline_lines(const RecipeOutline& outline, std::size_t columns) {
  std::string page = outline.steps.empty()
                         ? "\nNo steps were found in the source.\n"
                         : "\nSteps in the source; conditions and loops decide which of them run\n";
  for (const RecipeOutline::Step& step : outline.steps) {
    page += fmt::format("  {}{}{}\n", one_line(step.path, 1000),
                        step.function == "step" ? "" : "  (" + step.function + ")",
                        last_segment(step.path) == "…" ? "  named at " + one_line(step.site) : "");
  }
  if (!outline.gap.empty()) {
    page += beside("", "This list may be incomplete: " + one_line(outline.gap, 1000), columns);
  }
  return page;
}

OrderedJson parameter_json(const Parameter& parameter) {
  OrderedJson json;
  json["name"] = parameter.name;
  json["type"] = parameter_type_name(parameter.type);
  json["required"] = parameter.required && parameter.fallback.is_null();
  json["default"] = OrderedJson(parameter.fallback);
  json["env"] = parameter.env;
  json["help"] = parameter.help;
  json["values"] = parameter.values;
  json["of"] = parameter.type == ParameterType::list
                   ? OrderedJson(parameter_type_name(parameter.of))
                   : OrderedJson(nullptr);
  json["min"] = parameter.min ? OrderedJson(*parameter.min) : OrderedJson(nullptr);
  json["max"] = parameter.max ? OrderedJson(*parameter.max) : OrderedJson(nullptr);
  return json;
}

}  // namespace

std::string recipe_page(const ShownRecipe& recipe, const StateOption& state_option, Timestamp now,
                        std::size_t columns) {
  const std::optional<Header>& header = recipe.file.header;
  std::string page = header && !header->name.empty() ? header->name + "  " : "";
  page += recipe.name + (header && !header->version.empty() ? "  " + header->version : "") + "\n";
  if (is_installed(recipe.path)) {
    page += fmt::format("Installed with runbook: {}\n", recipe.path.string());
  }
  page += header ? header_lines(*header, columns)
                 : "This recipe has no recipe{} header, so it takes no parameters.\n";
  if (recipe.last) {
    page += fmt::format("\nSteps of the last finished run, {} ({}); the next run may differ\n",
                        recipe.last->id, ago(recipe.last->state.updated, now));
    page += step_outline(recipe.last->state);
  } else {
    page += outline_lines(recipe.outline, columns);
  }
  return page + fmt::format("\nNext\n  {}\n", state_option.line(command_to_run(recipe)));
}

OrderedJson recipe_json(const ShownRecipe& recipe) {
  const Header header = recipe.file.header.value_or(Header());
  OrderedJson json;
  json["v"] = 1;
  json["recipe"] = recipe.name;
  json["name"] = header.name;
  json["version"] = header.version;
  json["summary"] = header.summary;
  json["description"] = header.description;
  json["params"] = OrderedJson::array();
  for (const Parameter& parameter : header.parameters) {
    json["params"].push_back(parameter_json(parameter));
  }
  json["needs"] = OrderedJson::object();
  for (const Need& need : header.needs) {
    json["needs"][need.tool] = need.version;
  }
  json["steps"] = OrderedJson::array();
  json["steps_from"] = recipe.last ? OrderedJson(recipe.last->id) : OrderedJson(nullptr);
  if (recipe.last) {
    for (const StepState& step : recipe.last->state.steps) {
      json["steps"].push_back({{"path", step.path}, {"kind", kind_name(step.kind)}});
    }
  }
  json["outline"] = {{"complete", recipe.outline.gap.empty()}, {"steps", OrderedJson::array()}};
  for (const RecipeOutline::Step& step : recipe.outline.steps) {
    json["outline"]["steps"].push_back(
        {{"path", step.path}, {"function", step.function}, {"site", step.site}});
  }
  return json;
}

}  // namespace runbook
