#pragma once
// Finds functions, names and required modules in a Lua source. It knows strings and comments, and
// which `end` belongs to which `function`; it does not parse.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace runbook::lua {

/// From the `function` keyword to behind its `end`.
struct FunctionSpan {
  int line = 0;  ///< of the keyword, from 1
  std::size_t begin = 0, end = 0;
};

/// Returns the functions in the order in which they begin. REQUIRES: the source compiles.
std::vector<FunctionSpan> find_functions(std::string_view source);

/// require 'name', with the name written there.
struct RequiredModule {
  int line = 0;  ///< from 1
  std::string name;
};

/// Returns them in order, also those inside functions. REQUIRES: the source compiles.
std::vector<RequiredModule> find_required(std::string_view source);

/// Returns the calls of run_recipe in order, also pcall(run_recipe, …). The name is empty unless it
/// is a single string literal. REQUIRES: the source compiles.
std::vector<RequiredModule> find_recipe_calls(std::string_view source);

/// secret('name', { env = 'VARIABLE' }), with both as string literals.
struct SecretVariable {
  std::string name, variable;
};

/// Returns them in order, also those inside functions.
std::vector<SecretVariable> find_secret_variables(std::string_view source);
/// Returns the variable of each param.secret { env = 'VARIABLE' }.
std::vector<std::string> find_secret_parameter_variables(std::string_view source);

/// Returns whether the source has `name = …`, as an option in a table does. REQUIRES: it compiles.
bool assigns_name(std::string_view source, std::string_view name);

/// Returns whether the source reads `data.null`, or a field `null` of anything else. REQUIRES: it
/// compiles.
bool names_null(std::string_view source);

/// Returns the string literals, each followed by a NUL character. REQUIRES: the source compiles.
std::string find_literals(std::string_view source);

/// Returns the words, string literals and other characters, without comments and white space.
std::vector<std::string_view> find_tokens(std::string_view source);

/// Where a step, group, each … is given its name.
struct NamePlace {
  std::vector<std::string> texts;  ///< those in the first argument, in order; may be none
  bool is_whole = false;           ///< nothing but one text: that is the name
  bool is_loop = false;            ///< it is the name of an `each`
};

/// Returns these places in order, also where such a function is passed on: pcall(step, 'name', …).
/// REQUIRES: the source compiles.
std::vector<NamePlace> find_names(std::string_view source);

}  // namespace runbook::lua
