#pragma once
// Builds a Lua value from the pieces of JSON: a DOM or, without one, the parser's events. Internal
// to engine/lua.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/json.h"
#include "engine/lua/values.h"

namespace runbook::lua {

/// nlohmann's json_sax_t for one value, on the Lua stack at the end. Events return true, or throw.
class ValueBuilder {
 public:
  /// `into` > 0: the outermost object's fields go into the table at this absolute index.
  ValueBuilder(lua_State* L, Form form, int into = 0);

  /// Builds a value. Throws as parse() if it is nested too deeply, or has a malformed tag.
  void walk(const Json& value);
  /// Builds the value of a JSON text. If it is none, puts the stack back and throws
  /// Error(journal_corrupt), for Form::plain Error(json_invalid).
  void parse(std::string_view text);

  bool null();
  bool boolean(bool value);
  bool number_integer(std::int64_t value);
  bool number_unsigned(std::uint64_t value);
  bool number_float(double value, const std::string& text);
  bool string(std::string_view value);
  bool binary(const Json::binary_t& value);
  bool start_object(std::size_t size);
  bool key(std::string_view name);
  bool end_object();
  bool start_array(std::size_t size);
  bool end_array();
  bool parse_error(std::size_t position, const std::string& token,
                   const nlohmann::detail::exception& error);

 private:
  enum class Kind { object, array, bigint, secret };
  struct Frame {
    Kind kind;
    int count = 0;
    int streams = 0;  ///< has stdout, stderr: a command printed them
    bool has_nulls = false;
    bool is_named_list = false;  ///< named_list.h
    bool is_unknown = false;     ///< unknown.h
    std::string text;            ///< what a tag holds
  };
  void open(Kind kind, std::size_t size);
  void push_stored_bigint(const std::string& text);
  void add_verbatim(std::string_view text);
  void add();  ///< puts the value on top into what is open
  [[noreturn]] void refuse(const std::string& why);

  lua_State* L_;
  Form form_;
  int into_;
  int base_;
  std::vector<Frame> open_;
};

}  // namespace runbook::lua
