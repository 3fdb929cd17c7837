// runbook reference [FAMILY]: print the module reference as Markdown.

#include <fmt/format.h>

#include "engine/base/text/suggestion.h"
#include "engine/cli/reference/module_page.h"
#include "engine/cli/reference/primitives.h"
#include "engine/cli/shared/command.h"
#include "engine/testing/test_module.h"

namespace runbook {

namespace {

int reference(Context& context) {
  std::vector<Module> modules = context.modules.all();
  modules.push_back(test_reference());
  if (!context.arguments.has("family")) {
    context.out.write("# Primitives\n\n" + primitive_table(modules));
    for (const Module& module : modules) {
      context.out.write("\n" + module_page(module));
    }
    return 0;
  }
  const std::string& family = context.arguments.text("family");
  std::vector<std::string_view> names;
  for (const Module& module : modules) {
    if (module.name == family) {
      context.out.write(module_page(module));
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
