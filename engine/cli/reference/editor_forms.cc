#include "engine/cli/reference/editor_forms.h"

#include <fmt/core.h>

#include "engine/check/checker.h"
#include "engine/cli/reference/primitives.h"
#include "engine/lua/comments.h"
#include "engine/module/module.h"

namespace runbook {
namespace {

/// A primitive that is written in Lua names its own classes.
void use_annotated_types(const Primitive& primitive, EditorForms& forms) {
  const std::string definition = fmt::format("function M.{}(", primitive.function->name);
  for (const LuaComment& comment : lua_comments(primitive.module->lua)) {
    if (comment.code.starts_with(definition)) {
      const Annotations function = read_annotations(comment.lines);
      const auto& options = primitive.function->options;
      const bool has_table = !options.empty() && !options.back().positional;
      forms.options = has_table ? function.parameters.back().type : "table";
      forms.result = function.result.empty() ? "nil" : read_type(function.result).type;
    }
  }
}

}  // namespace

EditorForms editor_forms(const Primitive& primitive) {
  const std::string name = primitive.name();
  EditorForms forms{name + ".Options", "", result_type(primitive), ""};
  if (primitive.function->in_lua) {
    use_annotated_types(primitive, forms);
  }
  std::string by_name;
  std::string by_position;
  int position = 0;
  for (const Option& option : primitive.function->options) {
    if (option.positional) {
      const char* mark = option.required == Required::yes ? "" : "?";
      const std::string type = annotated_type(option);
      ++position;
      by_name += fmt::format("--- @field {}{} {}\n", option.name, mark, type);
      // The arguments after the first may still be given by name.
      by_position += fmt::format("--- @field [{}]{} {} {}\n", position, position == 1 ? mark : "?",
                                 type, option.name);
    }
  }
  forms.table = position == 0 ? forms.options : fmt::format("{0}.ByPosition|{0}.ByName", name);
  if (position > 0) {
    forms.classes =
        fmt::format("--- @class {0}.ByPosition: {1}\n{2}\n--- @class {0}.ByName: {1}\n{3}\n", name,
                    forms.options, by_position, by_name);
  }
  return forms;
}

}  // namespace runbook
