#pragma once
// Adds the variables of a recipe's env files to this process, so that modules, libraries and
// commands see them like exported ones. PG* and CI would also reconfigure runbook itself: libpq
// reads them whenever a shared store reconnects. Only find_variable() and commands get those.

#include <map>
#include <string>
#include <vector>

namespace runbook {

using VariableValues = std::map<std::string, std::string>;

class AddedVariables {
 public:
  /// Adds the variables that are not set yet, until it is destroyed. `files` are absolute paths.
  AddedVariables(std::vector<std::string> files, const VariableValues& values);
  ~AddedVariables();
  AddedVariables(const AddedVariables&) = delete;
  AddedVariables& operator=(const AddedVariables&) = delete;

  /// Returns the names of the variables that were already set to another value.
  const std::vector<std::string>& overridden() const { return overridden_; }

 private:
  std::vector<std::string> names_, overridden_, outer_files_;
  VariableValues outer_file_values_;
};

/// Like getenv(), but finds every added variable. Use it for a name that a user has chosen.
const char* find_variable(const std::string& name);
/// Returns the variables that are added at present.
VariableValues added_variables();
/// Returns the files from which they were read.
std::vector<std::string> added_variable_files();
/// Returns all variables of those files, including the overridden ones.
VariableValues file_variables();
/// Returns the value of one of them, or null.
const char* find_file_variable(const std::string& name);
/// Returns whether there are such files, and runbook was started without this variable.
bool is_left_to_env_files(const std::string& name);

}  // namespace runbook
