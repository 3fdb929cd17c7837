#pragma once
// What the comments of a Lua source ("--- @class", "--- @param") define for editors.

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

struct Module;

/// A table that a recipe makes of options, and that has primitives as methods: eth.Chain, made of
/// eth.ChainOptions. Its methods are the primitives that take its first option; in a call, the
/// options that it has may be left out.
struct Handle {
  std::string name;
  std::string first;
  std::set<std::string, std::less<>> options;
};

/// Returns the handles that the comments in the module's Lua define: a class NAMEOptions each.
std::vector<Handle> handles_of(const Module& module);

/// Returns the definitions in the comments of a Lua source. Functions of its table `main` ("M",
/// "G") get `prefix` ("eth.", "") before their names; any other table is a class with methods. The
/// handles of `module`, which may be null, have its primitives as methods, too. For an editor, it
/// omits primitives, probes and previews.
std::string source_definitions(std::string_view lua, std::string_view main,
                               const std::string& prefix, const Module* module,
                               bool for_editor = false);

}  // namespace runbook
