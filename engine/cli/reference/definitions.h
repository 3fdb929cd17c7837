#pragma once
// What an editor needs to complete and check recipes: definitions in the annotations of LuaCATS,
// made of what modules declare and of the comments of Lua sources. No code: a language server reads
// them, nothing runs them.

#include <string>
#include <string_view>

namespace runbook {

struct Module;

/// Returns the definitions of what recipes have without `require`: step, param, bigint …
std::string global_definitions();
/// Returns `local NAME = {}`, the module's functions and the classes of their options; no `return`.
std::string module_definitions(const Module& module, bool for_editor = true);
/// Returns the definitions of `require 'data'`, likewise without the `return`.
std::string data_definitions();
/// Returns one of the above, as Checker::Annotations.
std::string checker_definitions(std::string_view name, const Module* module);

}  // namespace runbook
