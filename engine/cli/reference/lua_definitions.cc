#include "engine/cli/reference/lua_definitions.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "engine/cli/reference/editor_forms.h"
#include "engine/cli/reference/primitives.h"
#include "engine/lua/comments.h"
#include "engine/module/module.h"

namespace runbook {

namespace {

/// Of "@field url? string" and the like the names: "url".
std::vector<std::string> tag_words(const LuaComment& comment, std::string_view tag) {
  std::vector<std::string> words;
  for (const std::string& line : comment.lines) {
    if (line.starts_with(tag)) {
      words.push_back(line.substr(tag.size(), line.find_first_of("?: ", tag.size()) - tag.size()));
    }
  }
  return words;
}

std::string class_of(const LuaComment& comment) {
  const std::vector<std::string> names = tag_words(comment, "@class ");
  return names.empty() ? "" : names.front();
}

/// What a comment of a Lua source defines, by the code below it.
struct Definition {
  enum class Kind { nothing, function, value, type };
  Kind kind = Kind::nothing;
  std::string table;  ///< "M" of function M.chain(…)
  std::string name;
};

bool has_tag(const LuaComment& comment, std::string_view tag) {
  return std::any_of(comment.lines.begin(), comment.lines.end(),
                     [&](const std::string& line) { return line.starts_with(tag); });
}

Definition defined_by(const LuaComment& comment) {
  const bool is_type = has_tag(comment, "@class ") || has_tag(comment, "@alias ");
  const Definition otherwise{is_type ? Definition::Kind::type : Definition::Kind::nothing, "", ""};
  std::string_view code = comment.code;
  const bool is_function = code.starts_with("function ");
  const bool is_local = code.starts_with("local ");
  if (is_function || is_local) {
    code.remove_prefix(code.find(' ') + 1);
  }
  const std::string_view path = code.substr(0, code.find_first_of("( ="));
  const std::size_t joint = path.find_first_of(".:");
  if (path.empty() || (is_local && (!is_type || joint != std::string_view::npos)) ||
      (!is_local && joint == std::string_view::npos)) {
    return otherwise;
  }
  if (is_local) {
    return {Definition::Kind::value, "", std::string(path)};
  }
  return {is_type ? Definition::Kind::value : Definition::Kind::function,
          std::string(path.substr(0, joint)), std::string(path.substr(joint + 1))};
}

std::string comment_text(const LuaComment& comment) {
  std::string text;
  for (const std::string& line : comment.lines) {
    text += "--- " + line + "\n";
  }
  return text;
}

/// The methods of a handle that its Lua makes in a loop.
std::string handle_methods(const Module& module, const LuaComment& comment,
                           const std::vector<Handle>& handles, bool for_editor) {
  const std::string name = class_of(comment);
  const auto handle = std::find_if(handles.begin(), handles.end(),
                                   [&](const Handle& one) { return one.name == name; });
  std::string text;
  if (handle == handles.end()) {
    return text;
  }
  for (const Function& function : module.functions) {
    const bool is_method =
        std::any_of(function.options.begin(), function.options.end(),
                    [&](const Option& option) { return option.name == handle->first; });
    const std::string own =
        fmt::format("\nfunction {}.{}(", defined_by(comment).name, function.name);
    if (is_method && !(for_editor && module.lua.find(own) != std::string_view::npos)) {
      const Primitive primitive{&module, &function};
      const EditorForms forms =
          for_editor ? editor_forms(primitive)
                     : EditorForms{"", primitive.name() + ".Options", result_type(primitive), ""};
      const bool by_position = std::any_of(function.options.begin(), function.options.end(),
                                           [](const Option& option) { return option.positional; });
      text += fmt::format("--- @field {} fun(self: {}, options?: {}{}{}): {} {}\n", function.name,
                          handle->name, by_position ? "any|" : "", forms.table,
                          by_position ? ", ...: any" : "", forms.result,
                          one_line(function.summary, 1000));
    }
  }
  return text;
}

bool is_part_of_primitive(const Module& module, const Definition& defined) {
  return defined.table == "M" &&
         (defined.name.find('.') != std::string::npos ||
          std::ranges::count(module.functions, std::string_view(defined.name), &Function::name) >
              0);
}

}  // namespace

std::vector<Handle> handles_of(const Module& module) {
  std::vector<Handle> handles;
  for (const LuaComment& comment : lua_comments(module.lua)) {
    const std::string name = class_of(comment);
    if (!name.ends_with("Options")) {
      continue;
    }
    const std::vector<std::string> fields = tag_words(comment, "@field ");
    handles.push_back({name.substr(0, name.size() - std::string_view("Options").size()),
                       fields.empty() ? "" : fields.front(),
                       {fields.begin(), fields.end()}});
  }
  return handles;
}

std::string source_definitions(std::string_view lua, std::string_view main,
                               const std::string& prefix, const Module* module, bool for_editor) {
  std::string text;
  const std::vector<Handle> handles =
      module == nullptr ? std::vector<Handle>() : handles_of(*module);
  for (const LuaComment& comment : lua_comments(lua)) {
    const Definition defined = defined_by(comment);
    const bool is_module = module != nullptr && class_of(comment) == module->name;
    if (defined.kind == Definition::Kind::nothing || is_module ||
        (for_editor && module != nullptr && is_part_of_primitive(*module, defined))) {
      continue;
    }
    text += comment_text(comment);
    text += module == nullptr ? "" : handle_methods(*module, comment, handles, for_editor);
    const std::string owner = defined.table == main ? prefix : defined.table + ":";
    if (defined.kind == Definition::Kind::function) {
      text += fmt::format("function {}{}({}) end\n", owner, defined.name,
                          fmt::join(tag_words(comment, "@param "), ", "));
    } else if (defined.kind == Definition::Kind::value && defined.table.empty()) {
      text += defined.name == main ? "" : fmt::format("local {} = {{}}\n", defined.name);
    } else if (defined.kind == Definition::Kind::value) {
      text += fmt::format("{}{} = {{}}\n", owner, defined.name);
    }
    text += "\n";
  }
  return text;
}

}  // namespace runbook
