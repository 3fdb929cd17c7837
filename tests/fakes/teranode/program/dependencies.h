#pragma once
// The servers that a node needs beside itself, and small clients of them.

#include <string>
#include <vector>

namespace teranode {

/// What a node needs beside itself, each as far as the stand-in for Teranode asks it: the servers
/// `redpanda`, `asd` (Aerospike) and `postgres`, which run until they are told to end, and the
/// clients `rpk`, `asinfo` and `wget`. Returns the exit code.
int run_dependency(const std::string& name, const std::vector<std::string>& arguments);

}  // namespace teranode
