#pragma once
// How functions are called, as errors and reference pages show it.

#include <optional>
#include <string>
#include <string_view>

namespace runbook {
struct Annotations;
struct Function;
struct Module;
}  // namespace runbook

namespace runbook::lua {

/// Returns what follows a primitive's name: "(path)" or " { url, OPTION = VALUE }".
std::string call_form(const Function& function);
/// Returns what follows the name of a documented Lua function: "(name, options?)".
std::string call_form(const Annotations& function);

struct CallUsage {
  std::string topic;    ///< for `runbook explain`
  std::string form;     ///< from call_form()
  std::string example;  ///< the arguments in the function's example; empty if they are long
  bool is_method_example = false;

  /// Returns a hint with the signature and the example under the name `called`.
  std::string hint(std::string_view called) const;
};

/// Looks up a function of a module, or a method of its handles.
std::optional<CallUsage> find_usage(const Module& module, std::string_view name, bool is_method);
std::optional<CallUsage> find_global_usage(std::string_view name);

}  // namespace runbook::lua
