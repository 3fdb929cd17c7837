#pragma once
// One process of a node: which services it runs, when they open their ports, and how they feel.

#include <string>
#include <vector>

namespace teranode {

/// The program teranode.run, until it is told to end. Returns its exit code.
int run_daemon(const std::vector<std::string>& arguments);

}  // namespace teranode
