#pragma once
// A command line tool that primitives run: where it is, what version it has. A module declares it
// (Module::tools); recipe{ needs }, `runbook doctor` and modules/tool.h look for it so.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/version_range.h"
#include "engine/io/process/process.h"

namespace runbook {

/// Something besides its version that must be right before a recipe can use the tool: a login, a
/// context, a server that answers. `doctor` runs it; exit 0 is well, and the first line is shown.
/// An argument "--context={context}" stands only where the recipe's need says which parameter is
/// the context, with its value. Without a value for "{host}" the whole check is left out.
struct ToolCheck {
  std::string_view what;  ///< "context", "login", "cluster"
  std::vector<std::string> arguments;
  std::string_view hint;  ///< what to type when it fails
};

struct ToolProgram {
  std::string_view name;  ///< on PATH, and in recipe{ needs }: "kubectl"
  std::vector<std::string> version_arguments;
  /// From what that prints on stdout, else on stderr: "1.32.4"; empty if it is not understood.
  std::string (*version_in)(const std::string& out) = nullptr;
  std::string_view install;  ///< "https://kubernetes.io/docs/tasks/tools/"
  std::vector<ToolCheck> checks{};
};

struct InstalledTool {
  std::string path;
  std::string version;
};

/// Returns where the tool lies on this PATH, and its version. Throws Error(tool_missing), and
/// Error(tool_version) if it fails, or does not say its version in 30 s; fails as Processes::run().
/// `cancel` may be null. REQUIRES: tool.version_in, and an absolute `cwd`. `tool` must outlive it.
Task<InstalledTool> find_tool(Processes& processes, const ToolProgram& tool,
                              std::string path_variable, std::filesystem::path cwd,
                              CancelPtr cancel);

/// Throws Error(tool_version) if the version is not in `range`, such as ">=1.27". A text that is no
/// range allows all.
void require_version(const ToolProgram& tool, const InstalledTool& installed,
                     std::string_view range);

}  // namespace runbook
