// runbook meta: definitions for editors, to stdout or as one file per module.

#include <fmt/format.h>

#include <cstddef>
#include <filesystem>

#include "engine/cli/reference/definition_files.h"
#include "engine/cli/shared/command.h"

namespace runbook {

namespace {

int meta(Context& context) {
  if (!context.arguments.has("write")) {
    context.out.write(definition_file(context.modules.all()));
    return 0;
  }
  const std::filesystem::path folder = std::filesystem::absolute(context.arguments.text("write"));
  const std::size_t count = write_definition_files(folder, context.modules.all());
  context.err.write(
      fmt::format("wrote {} definition files to {}; add this directory to \"workspace.library\" "
                  "in .luarc.json\n",
                  count, folder.string()));
  return 0;
}

}  // namespace

Command meta_command() {
  using enum CommandParameter::Count;
  return {"Housekeeping",
          "meta",
          "print LuaCATS definitions for editor completion and type checks",
          {{"--write", "DIR", "write the definitions to this directory, one file per module",
            optional}},
          meta};
}

}  // namespace runbook
