#pragma once
// Modules that are written in Lua. The comments above their functions, which editors read too,
// declare the primitives; one with a line "Effect:" does:
//
//   --- Books on the shelf, by its program.
//   --- Program: shelf --version (https://shelf.example/install)
//   --- Check login: shelf whoami (shelf login)
//   --- @class shelf
//   local M = { probe = {}, preview = {} }
//
//   --- @class shelf.put.Options
//   --- @field on? string the shelf; "main" if absent
//
//   --- Puts a book on a shelf.
//   --- Effect: once
//   --- Errors: RB0612
//   --- @param title string
//   --- @param options? shelf.put.Options
//   --- @return { place: integer }
//   function M.put(title, options) … end
//
//   --- Evidence: remote
//   function M.probe.put(call) … end
//   function M.preview.put(title, options) … end

#include <string_view>
#include <vector>

#include "engine/module/module.h"

namespace runbook::lua {

/// Returns whether a comment of the source declares a primitive. Most libraries declare none.
bool declares_primitives(std::string_view source);
/// Returns what the comments of a source declare; no functions, if it is a library like any other.
/// It keeps copies of both texts for as long as the program runs. Throws Error(module_invalid),
/// which names the comment that cannot be understood, or a probe whose function is not a once call.
Module declared_module(std::string_view name, std::string_view source);

/// Returns the names of the options that the body of such a function takes by position, and then ""
/// for the table of the others, if there are any.
std::vector<std::string_view> body_parameters(const Function& function);

}  // namespace runbook::lua
