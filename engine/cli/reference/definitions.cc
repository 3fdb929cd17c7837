#include "engine/cli/reference/definitions.h"

#include <fmt/format.h>

#include <algorithm>

#include <boost/algorithm/string/replace.hpp>

#include "engine/base/text/shown_text.h"
#include "engine/check/checker.h"
#include "engine/cli/reference/editor_forms.h"
#include "engine/cli/reference/lua_definitions.h"
#include "engine/cli/reference/lua_functions.h"
#include "engine/cli/reference/primitives.h"
#include "engine/lua/loader.h"
#include "engine/module/command_options.h"
#include "engine/testing/test_module.h"

namespace runbook {

namespace {

std::string comment_line(std::string_view text) {
  std::string line = "--- " + one_line(text, 1000);
  line.erase(line.find_last_not_of(' ') + 1);
  return line + "\n";
}

std::string option_class(const Primitive& primitive, const std::vector<Handle>& handles,
                         bool for_editor) {
  std::string text = comment_line(fmt::format("@class {}.Options", primitive.name()));
  for (const Option& option : primitive.function->options) {
    const bool known = std::any_of(handles.begin(), handles.end(), [&](const Handle& handle) {
      return handle.options.contains(option.name);
    });
    const bool optional =
        known || option.required == Required::no || (for_editor && option.positional);
    text += comment_line(fmt::format("@field {}{} {} {}", option.rest ? "[integer]" : option.name,
                                     optional && !option.rest ? "?" : "",
                                     option.rest ? "any" : annotated_type(option), option.help));
  }
  return text + "\n";
}

std::string command_classes() {
  std::string text;
  for (const OptionClass& shared : command_option_classes()) {
    text += comment_line(fmt::format("@class {}", shared.name));
    for (const Option& option : shared.options) {
      text += comment_line(
          fmt::format("@field {}? {} {}", option.name, annotated_type(option), option.help));
    }
    text += "\n";
  }
  return text;
}

std::string result_class(const Primitive& primitive) {
  std::string text;
  for (const Field& field : primitive.function->returns.fields) {
    const bool optional = field.type.ends_with('?');
    text += comment_line(fmt::format("@field {}{} {} {}", field.name, optional ? "?" : "",
                                     field.type.substr(0, field.type.find('?')), field.help));
  }
  return text.empty()
             ? ""
             : comment_line(fmt::format("@class {}.Result", primitive.name())) + text + "\n";
}

/// The parameters of a function that is called with a table, or with values by position: the first
/// of those may be the table.
std::string parameters_of(const Primitive& primitive, const EditorForms* forms,
                          std::vector<std::string>& names) {
  const std::string table = forms == nullptr ? primitive.name() + ".Options" : forms->table;
  const std::string or_options = forms == nullptr ? "" : "|" + forms->options;
  std::string text;
  bool needs_any = false;
  for (const Option& option : primitive.function->options) {
    needs_any = needs_any || option.required == Required::yes;
    if (option.positional) {
      text += comment_line(names.empty()
                               ? fmt::format("@param {}{} {}|{} {}", option.name,
                                             option.required == Required::yes ? "" : "?",
                                             annotated_type(option), table, option.help)
                               : fmt::format("@param {}? {} {}", option.name,
                                             annotated_type(option) + or_options, option.help));
      names.emplace_back(option.name);
    }
  }
  if (names.empty() && !primitive.function->options.empty()) {
    names.emplace_back("options");
    text += comment_line(fmt::format("@param options{} {}", needs_any ? "" : "?", table));
  } else if (forms != nullptr && names.size() < primitive.function->options.size()) {
    names.emplace_back("options");
    text += comment_line("@param options? " + forms->options);
  }
  return text;
}

/// `forms` is null for the checker.
std::string definition(const Primitive& primitive, const EditorForms* forms) {
  const Function& function = *primitive.function;
  std::string text = comment_line(function.summary);
  text += comment_line(fmt::format("Effect class: {}; after an interruption: {}.",
                                   effect_text(function), settled_text(function)));
  std::string errors;
  for (const Code code : function.errors) {
    errors += fmt::format("{}{} {}", errors.empty() ? "Errors: " : " · ", code_text(code),
                          code_info(code).sentence);
  }
  text += errors.empty() ? "" : comment_line(errors);
  std::vector<std::string> names;
  text += parameters_of(primitive, forms, names);
  text += comment_line(fmt::format("@return {} result {}",
                                   forms == nullptr ? result_type(primitive) : forms->result,
                                   function.returns.words));
  return text + fmt::format("function {}({}) end\n\n", primitive.name(), fmt::join(names, ", "));
}

}  // namespace

std::string global_definitions() {
  return source_definitions(lua::stdlib_source("core/globals").value_or(""), "G", "", nullptr) +
         source_definitions(lua::stdlib_source("param").value_or(""), "M", "param.", nullptr) +
         command_classes() +
         "--- @class param\nparam = {}\n\n--- @type bigint.make\nbigint = nil\n\n--- @alias path "
         "string relative to the project root\n--- @alias duration string such as \"30s\"\n--- "
         "@alias url string\n--- @alias secret string returned by secret()\n";
}

std::string module_definitions(const Module& module, bool for_editor) {
  std::string text = comment_line(module.summary);
  text += fmt::format("--- @class {}\nlocal {} = {{}}\n\n", module.name, module.name);
  const std::vector<std::string> redefined = lua_function_names(module);
  const std::vector<Handle> handles = handles_of(module);
  for (const Function& function : module.functions) {
    const Primitive primitive{&module, &function};
    if (!function.in_lua) {
      text += function.options.empty() ? "" : option_class(primitive, handles, for_editor);
      text += result_class(primitive);
    }
    if (for_editor) {
      const EditorForms forms = editor_forms(primitive);
      text += forms.classes + definition(primitive, &forms);
    } else if (!function.in_lua && std::ranges::count(redefined, std::string(function.name)) == 0) {
      text += definition(primitive, nullptr);
    }
  }
  text += source_definitions(module.lua, "M", fmt::format("{}.", module.name), &module, for_editor);
  if (for_editor) {
    // The language server would read these names of options as their visibility.
    boost::replace_all(text, "@field public", "@field public public");
    boost::replace_all(text, "@field private", "@field public private");
  }
  return text;
}

std::string data_definitions() {
  return R"(--- Helpers for JSON values that Lua cannot represent directly: null and empty arrays.
--- @class data
--- @field null userdata JSON null, as stored in lists and returned by pairs. A null field reads as nil, unless the
--- recipe refers to data.null; then the field reads as data.null too
local data = {}

--- Marks a table as a list, even if it is empty. Without an argument, creates a new list.
--- @param list? table
--- @return table
function data.array(list) end

--- Returns true for nil and for data.null.
--- @param value any
--- @return boolean
function data.is_null(value) end

--- @param value any
--- @return boolean
function data.is_array(value) end

)";
}

std::string checker_definitions(std::string_view name, const Module* module) {
  if (module == nullptr) {
    return name.empty() ? global_definitions() : data_definitions();
  }
  return module_definitions(name == "test" ? test_reference() : *module, false);
}

}  // namespace runbook
