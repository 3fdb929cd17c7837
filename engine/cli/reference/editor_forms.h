#pragma once
// The ways to call a primitive, as types for lua-language-server. The checker knows these rules
// itself, so its definitions omit them.

#include <string>

namespace runbook {

struct Primitive;

struct EditorForms {
  std::string options;  ///< the type of a table after the positional arguments
  std::string table;    ///< the type of a single table with all arguments
  std::string result;
  std::string classes;  ///< the definitions that `table` needs
};

EditorForms editor_forms(const Primitive& primitive);

}  // namespace runbook
