#pragma once
// Builds a Lua value from the pieces of JSON: a tree, or the events of json_reader.h. Internal
// to engine/lua.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/lua/values.h"

namespace runbook::lua {

/// Builds one value, and leaves it on the Lua stack.
class ValueBuilder {
 public:
  /// `into` > 0: the outermost object's fields go into the table at this absolute index.
  ValueBuilder(lua_State* L, Form form, int into = 0);

  /// Builds a value. Throws as parse() if it is nested too deeply, or has a malformed tag.
  void walk(const Json& value);
  /// Builds the value of a JSON text. If it is none, puts the stack back and throws
  /// Error(journal_corrupt), for Form::plain Error(json_invalid).
  void parse(std::string_view text);
  /// Builds the list of rows in a packed table (engine/base/formats/packed_rows.h).
  void unpack(std::string_view packed);

  void null();
  void boolean(bool value);
  void number_integer(std::int64_t value);
  void number_float(double value);
  /// A scalar that is a string in Lua, but was written without quotes.
  void verbatim(std::string_view text);
  void string(std::string_view value);
  /// Without a size, a table gets room for as many items as the previous one at its depth.
  void start_object(std::optional<std::size_t> size = std::nullopt);
  void key(std::string_view name);
  void end_object();
  void start_array(std::optional<std::size_t> size = std::nullopt);
  void end_array();

 private:
  enum class Kind { object, array, bigint, secret };
  struct Frame {
    Kind kind;
    int count = 0;
    bool has_stdout = false;  ///< with `has_stderr`: a command printed them
    bool has_stderr = false;
    bool has_verbatim = false;
    bool has_nulls = false;
    bool is_named_list = false;  ///< named_list.h
    bool is_unknown = false;     ///< unknown.h
    std::string text;            ///< what a tag holds
  };
  void open(Kind kind, std::optional<std::size_t> size);
  Frame close();
  void push_stored_bigint(const std::string& text);
  void add();  ///< puts the value on top into what is open
  [[noreturn]] void refuse(const std::string& why);

  lua_State* L_;
  Form form_;
  int into_;
  int base_;
  std::vector<Frame> open_;
  std::vector<int> previous_counts_;  ///< by depth
};

}  // namespace runbook::lua
