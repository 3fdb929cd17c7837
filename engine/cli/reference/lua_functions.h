#pragma once
// What a module's Lua adds to its primitives, explained by the comments that editors read.

#include <string>
#include <vector>

#include "engine/lua/comments.h"

namespace runbook {

struct Module;

struct LuaFunction {
  std::string name;     ///< "chain"
  std::string summary;  ///< the first sentence
  std::string text;     ///< all of its comment, and the classes that it names
};

/// Returns the functions with a comment in the module's Lua, in their order, but for primitives
/// that are written in Lua. One with the name of a primitive in C++ stands in its place.
std::vector<LuaFunction> lua_functions(const Module& module);

}  // namespace runbook
