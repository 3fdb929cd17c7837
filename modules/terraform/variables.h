#pragma once
// Passes input variables to terraform on stdin, so that their values are in no file or argument,
// and programs that terraform starts do not inherit them. (Before 1.1, terraform closed all other
// descriptors.)

#include "modules/tool.h"

namespace runbook::terraform {

/// The input variables of one command. `assignments` override `files`.
struct Variables {
  std::vector<std::string> files;  ///< relative to the configuration; the last one wins
  std::string assignments;         ///< in the syntax of a .tfvars file
};

/// Returns the options `var_files` and `vars`.
Variables variables_of(const Call& call);
/// Returns the variables for a command other than `plan` and `apply` of a saved plan; none if this
/// program and version does not take any there. Throws as run().
Task<Variables> variables_for(Call& call, std::vector<std::string> arguments);
/// Returns whether the command evaluates the whole configuration, as `plan` does.
bool evaluates_configuration(const std::vector<std::string>& arguments);
/// Throws Error(Code::terraform_config) if one of the files does not exist.
void require_variable_files(Call& call, const std::vector<std::string>& files);

/// Adds the variables to a command, directly after its name and subcommand.
void add_variables(tool::Command& command, const Variables& variables);
/// Like add_variables(), for a command whose stdin belongs to the recipe: terraform reads the
/// variables from /dev/fd/3. Without the option `stdin`, the command is wrapped in /bin/sh, which
/// redirects them to stdin, so this must be the last change to the command.
void add_variables_beside_stdin(const Call& call, tool::Command& command,
                                const Variables& variables);

}  // namespace runbook::terraform
