#pragma once
// The effect classes that modules declare, as the analysis needs them.

#include <map>
#include <set>
#include <string>

namespace runbook {

struct Module;

/// Functions are named as in "fs.read". Pure functions are left out.
struct DeclaredEffects {
  std::map<std::string, std::string> classes;  ///< "read", "idempotent" or "once"
  std::set<std::string> variable;              ///< the class depends on the call's options
  std::set<std::string> reverts_nothing;
  std::set<std::string> commands;   ///< with CallRole::command
  std::set<std::string> temporary;  ///< with CallRole::temporary

  /// Adds the functions of a module that is required as `name`.
  void add(const std::string& name, const Module& module);
};

}  // namespace runbook
