#pragma once
// What modules declare of their primitives, in the words that every list and page has for it.

#include <string>
#include <string_view>
#include <vector>

#include "engine/module/module.h"

namespace runbook {

struct Primitive {
  const Module* module;
  const Function* function;

  std::string name() const;  ///< "kubectl.apply"
};

/// Returns the primitive of this name, else those of the module of this name, else those whose name
/// begins so; for "" all of them. Throws Error(usage) if there is none. `modules` must outlive
/// them.
std::vector<Primitive> primitives(const std::vector<Module>& modules, const std::string& prefix);
/// Returns the names of all modules and primitives.
std::vector<std::string> primitive_names(const std::vector<Module>& modules);

/// Returns "once", or "once, or what its options say".
std::string effect_text(const Function& function);
/// Returns what becomes of a call that was cut off: "its probe looks", "a person decides", "runs
/// again"; of a pure one "nothing to settle".
std::string_view settled_text(const Function& function);
/// Returns "json"|"yaml" for an option that takes one of a few words; empty for any other.
std::string words_text(const Option& option);
/// Returns the type of an option for people: "a path, required", "a string, default x".
std::string option_type_text(const Option& option);
/// Returns a LuaCATS type in words: "a string or nil". An unknown type is returned unchanged.
std::string type_in_words(std::string_view type);
/// Returns the type of a result for people, without its fields: "a list of tables: the oldest
/// first"; "nothing" for nil.
std::string result_text(const Result& result);
/// Returns the type of a result for editors: "kubectl.apply.Result[]", "string".
std::string result_type(const Primitive& primitive);

/// Returns the first sentence of a description.
std::string opening_sentence(const std::string& text);
/// Escapes the characters that Markdown would interpret, except in code spans.
std::string escaped_prose(std::string_view text);
/// Returns a text as the cell of a Markdown table: on one line, the beginning of a long one.
std::string table_cell(std::string_view text);
/// Returns all primitives as a Markdown table, with their classes and what becomes of them when
/// they are cut off.
std::string primitive_table(const std::vector<Module>& modules);

}  // namespace runbook
