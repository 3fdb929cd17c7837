#pragma once
// What the programs say.

#include <string>

namespace teranode {

/// A line on standard output: when, how bad, which service, what.
void log(const char* level, const std::string& service, const std::string& text);

}  // namespace teranode
