#pragma once
// What calls may reach, if the recipe says so: recipe{ allow = { run =, net =, write = } }.

#include <filesystem>
#include <string>
#include <vector>

#include "engine/lua/calls/primitive.h"
#include "engine/module/module.h"

namespace runbook::lua {

/// What recipe{ allow = } lists.
struct Permissions {
  bool limited = false;  ///< false: everything is allowed
  std::vector<std::string> run, net, write;
  std::string file{};  ///< of a called recipe, for errors
};

/// Throws Error(permission_refused), effect none, if an option of the call is not allowed: a
/// program must be in `run` (without its folder), the host of a URL in `net` ("*.example.com"), a
/// path that may be written below a folder of `write`. Of a primitive that runs command line tools,
/// only the tools and URLs are checked. `permissions` are those of the run's own recipe; the
/// permissions of Primitive::recipe and of its callers apply as well.
void check_call(const Permissions& permissions, const Primitive& primitive, const Json& options,
                const std::filesystem::path& root);

/// Throws Error(permission_refused) if a path among the options lies outside of host.root and
/// host.run_folder, but for `from`, which is only read. For calls that change files in a test.
void check_changed_files(const std::string& name, const Function& function, const Json& options,
                         const Host& host);

/// Throws the same error if the URL's host is not in `net`.
void check_net(const Permissions& permissions, const Primitive& primitive, const std::string& url);

}  // namespace runbook::lua
