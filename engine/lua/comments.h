#pragma once
// Reads the comments of a Lua source that are written for editors (LuaCATS).

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/error.h"
#include "engine/step/preview.h"

namespace runbook {

/// Lines that begin with "---", without it, and the line of code below them.
struct LuaComment {
  std::vector<std::string> lines;
  std::string code;
  int line = 0;  ///< of that code; 0: the text ends before
};

/// Returns them in the order of the text.
std::vector<LuaComment> lua_comments(std::string_view lua);

/// "@param name? type help" or "@field name? type help".
struct Annotation {
  std::string name, type, help;
  bool is_optional = false;
};

/// Returns the type and the help of "type help", and no name. A ? stays part of the type.
Annotation read_type(std::string_view text);

/// What the lines of a comment say.
struct Annotations {
  std::string text;                   ///< all other lines, joined by spaces
  std::string example;                ///< what stands between lines of ```
  std::string type;                   ///< of a @class or @alias
  std::string parent;                 ///< of a @class: what it extends
  std::string meaning;                ///< of an @alias
  std::string errors;                 ///< behind "Errors: "
  std::string also;                   ///< behind "Also: "
  std::string effect;                 ///< behind "Effect: "
  std::string evidence;               ///< after "Evidence: "
  bool executes_in_dry_run = false;   ///< it has the line "Dry run: execute"
  bool reverts_nothing = false;       ///< it has the line "Replay: reverts nothing"
  CallRole role = CallRole::other;    ///< after "Role: "
  std::vector<std::string> inputs;    ///< after "Input: "
  std::vector<std::string> programs;  ///< behind "Program: "
  std::vector<std::string> checks;    ///< behind "Check "
  std::string result;                 ///< behind @return: "type help"
  std::vector<Annotation> parameters, fields;
};

/// Sorts the lines of one comment by their tags; those with other tags are left out. An indented
/// line after @param or @field continues its description.
Annotations read_annotations(const std::vector<std::string>& lines);

/// Returns the codes in Annotations::errors, such as "RB0612 the command failed · RB0613".
std::vector<Code> annotated_codes(std::string_view errors);

}  // namespace runbook
