#pragma once
// What calls may reach, if the recipe says so: recipe{ allow = { run =, net =, write = } }.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/lua/module.h"

namespace runbook::lua {

/// What recipe{ allow = } lists.
struct Permissions {
  bool limited = false;  ///< false: everything is allowed
  std::vector<std::string> run, net, write;
};

/// Throws Error(permission_refused), effect none, if an option of the call is not allowed: a
/// program must be in `run` (without its folder), the host of a URL in `net` ("*.example.com"), a
/// path that may be written below a folder of `write`. `name` names the primitive.
void check_permissions(const Permissions& permissions, const std::string& name,
                       const Function& function, const Json& options,
                       const std::filesystem::path& root);

/// Does the same for a primitive that runs command line tools, which must be in `run`; the host of
/// a URL must be in `net`. What a tool itself reads, writes and talks to is not checked.
void check_tools(const Permissions& permissions, const std::string& name,
                 const std::vector<ToolProgram>& tools, const Function& function,
                 const Json& options);

/// Throws Error(permission_refused) if a path among the options lies outside of host.root and
/// host.run_folder, but for `from`, which is only read. For calls that change files in a test.
void check_changed_files(const std::string& name, const Function& function, const Json& options,
                         const Host& host);

/// Throws the same error if the URL's host is not in `net`.
void check_net(const Permissions& permissions, const std::string& name, const std::string& url);

}  // namespace runbook::lua
