#include "engine/io/process/tool_program.h"

#include <fmt/core.h>

#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/program.h"

namespace runbook {

Task<InstalledTool> find_tool(Processes& processes, const ToolProgram& tool,
                              std::string path_variable, std::filesystem::path cwd,
                              CancelPtr cancel) {
  const auto path = find_program(tool.name, path_variable);
  if (!path) {
    refuse(Code::tool_missing, fmt::format("{} is not on PATH", tool.name),
           fmt::format("install it: {}; then runbook resume", tool.install));
  }
  ProcessSpec spec;
  spec.argv = {path->string()};
  spec.argv.insert(spec.argv.end(), tool.version_arguments.begin(), tool.version_arguments.end());
  spec.cwd = std::move(cwd);
  spec.timeout = std::chrono::seconds{30};  // aws takes seconds, and more on a busy machine
  spec.capture = std::size_t{1} << 20;
  const ProcessResult result = co_await processes.run(std::move(spec), cancel);
  if (result.cancelled && result.exit != 0) {
    throw Cancelled(cancel->reason());
  }
  InstalledTool installed{path->string(), tool.version_in(result.out)};
  if (installed.version.empty()) {
    installed.version = tool.version_in(result.err);  // ssh -V
  }
  if (result.exit != 0 || installed.version.empty()) {
    refuse(Code::tool_version,
           fmt::format("{} did not report its version: {}", path->string(),
                       one_line(result.err.empty() ? result.out : result.err)),
           fmt::format("check the output of `{} {}`", tool.name,
                       tool.version_arguments.empty() ? "" : tool.version_arguments.front()),
           {{"exit", result.exit.value_or(-1)}});
  }
  co_return installed;
}

void require_version(const ToolProgram& tool, const InstalledTool& installed,
                     std::string_view range) {
  const auto wanted = VersionRange::parse(range);
  if (wanted && !wanted->contains(installed.version)) {
    refuse(Code::tool_version,
           fmt::format("{} is version {}, but {} is required", installed.path, installed.version,
                       range),
           fmt::format("install a matching version: {}", tool.install));
  }
}

}  // namespace runbook
