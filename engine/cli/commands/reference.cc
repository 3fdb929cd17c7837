// runbook reference [FAMILY]: print the module reference as Markdown.

#include <fmt/format.h>

#include "engine/base/suggestion.h"
#include "engine/cli/reference/lua_functions.h"
#include "engine/cli/reference/primitives.h"
#include "engine/cli/shared/command.h"

namespace runbook {

namespace {

std::string options_table(const Function& function) {
  if (function.options.empty()) {
    return "";
  }
  std::string table = "\n| option | type | description |\n|---|---|---|\n";
  for (const Option& option : function.options) {
    table += fmt::format("| `{}` | {} | {} |\n", option.name, table_cell(option_type_text(option)),
                         table_cell(option.help));
  }
  return table;
}

std::string fields_table(const Result& result) {
  if (result.fields.empty()) {
    return "";
  }
  std::string table = "\n| result field | description |\n|---|---|\n";
  for (const Field& field : result.fields) {
    table += fmt::format("| `{}` | {} |\n", field.name, table_cell(field_text(field)));
  }
  return table;
}

std::string errors_list(const Function& function) {
  std::string list = function.errors.empty() ? "" : "\nErrors\n\n";
  for (const Code code : function.errors) {
    list += fmt::format("- {}: {}\n", code_text(code), code_info(code).sentence);
  }
  return list;
}

std::string section(const Module& module, const Function& function) {
  std::string text =
      fmt::format("\n## {}\n\n{}\n\n", Primitive{&module, &function}.name(), function.summary);
  text += fmt::format("- effect class: {}\n", effect_text(function));
  text += fmt::format("- after an interruption: {}\n", settled_text(function));
  text += fmt::format("- returns: {}\n", result_text(function.returns));
  text += options_table(function) + fields_table(function.returns) + errors_list(function);
  text += function.example.empty() ? "" : fmt::format("\n```lua\n{}\n```\n", function.example);
  return text;
}

std::string reference_page(const Module& module) {
  std::string page = fmt::format("# {}\n\n{}\n", module.name, module.summary);
  for (const ToolProgram& tool : module.tools) {
    page += fmt::format("\nRequires `{}`. To install it: {}\n", tool.name, tool.install);
  }
  for (const LuaFunction& function : lua_functions(module)) {
    page += fmt::format("\n## {}.{}\n\n```\n{}```\n", module.name, function.name, function.text);
  }
  for (const Function& function : module.functions) {
    page += section(module, function);
  }
  return page;
}

int reference(Context& context) {
  const std::vector<Module>& modules = context.modules.all();
  if (!context.arguments.has("family")) {
    context.out.write("# Primitives\n\n" + primitive_table(modules));
    for (const Module& module : modules) {
      context.out.write("\n" + reference_page(module));
    }
    return 0;
  }
  const std::string& family = context.arguments.text("family");
  std::vector<std::string_view> names;
  for (const Module& module : modules) {
    if (module.name == family) {
      context.out.write(reference_page(module));
      return 0;
    }
    names.push_back(module.name);
  }
  refuse(Code::usage, fmt::format("unknown module \"{}\"{}", family, did_you_mean(family, names)),
         "to list all modules, run: runbook explain");
}

}  // namespace

Command reference_command() {
  using enum CommandParameter::Count;
  return {"Inspect",
          "reference",
          "print the module reference in Markdown",
          {{"family", "", "a module name, such as kubectl (default: all modules)", optional}},
          reference};
}

}  // namespace runbook
