#pragma once
// The program teranode-cli.

#include <string>
#include <vector>

namespace teranode {

/// Returns its exit code.
int run_cli(const std::vector<std::string>& arguments);

}  // namespace teranode
