#include "engine/lua/calls/passing.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include <lua.hpp>

#include "engine/lua/calls/arguments.h"
#include "engine/lua/lazy.h"
#include "engine/lua/unknown.h"
#include "engine/lua/verbatim_fields.h"

namespace runbook::lua {
namespace {

/// Returns the option that takes the argument at this position; null if there is none.
const Option* option_at(const Function& function, std::size_t position) {
  std::size_t seen = 0;
  for (const Option& option : function.options) {
    if (option.positional && seen++ == position) {
      return &option;
    }
  }
  return nullptr;
}

/// May this argument be the table of named options, or is it itself a value given by position?
bool takes_tables(const Function& function, std::size_t position) {
  const Option* option = option_at(function, position);
  return option != nullptr && (option->type == Type::data || option->type == Type::table ||
                               option->type == Type::list || option->type == Type::strings);
}

/// A lone table cannot be the first of several arguments that must all be there: it holds them.
bool holds_arguments(const Function& function, int count) {
  const auto required = std::ranges::count_if(function.options, [](const Option& option) {
    return option.positional && option.required == Required::yes;
  });
  return count == 1 && required > 1;
}

const Option* rest_option(const Function& function) {
  const auto found = std::find_if(function.options.begin(), function.options.end(),
                                  [](const Option& option) { return option.rest; });
  return found == function.options.end() ? nullptr : &*found;
}

const Option* option_named(const Function& function, std::string_view name) {
  const auto found = std::ranges::find(function.options, name, &Option::name);
  return found == function.options.end() ? nullptr : &*found;
}

/// Returns the value at `index`, given for `option`, which may be null. Strings must be UTF-8,
/// except for an option of Type::bytes whose call is never written to the journal.
Json read_value(lua_State* L, int index, const std::string& what, const Function& function,
                const Option* option) {
  const bool may_be_recorded = function.effect == Effect::once || function.effect_of != nullptr;
  if (option != nullptr && option->type == Type::bytes && !may_be_recorded &&
      lua_type(L, index) == LUA_TSTRING) {
    return text_at(L, index);
  }
  Json value = to_json(L, index, what, function.takes_tagged ? Form::stored : Form::plain);
  if (function.compute != nullptr &&
      (what.starts_with("json.encode") || what.starts_with("yaml.encode"))) {
    restore_verbatim_fields(L, index, value);
  }
  return value;
}

/// Rejects { "rm", nil, "x" }. Lua may report the length of such a list as 1, which would drop the
/// arguments after the nil.
void refuse_nil_argument(lua_State* L, int index, const std::string& what) {
  int present = 0;
  for (lua_rawgeti(L, index, 1); !lua_isnil(L, -1); lua_rawgeti(L, index, present + 1)) {
    lua_pop(L, 1);
    ++present;
  }
  while (lua_next(L, index) != 0) {  // the nil on the stack starts the traversal
    lua_pop(L, 1);
    if (lua_type(L, -1) == LUA_TNUMBER && lua_tonumber(L, -1) > present) {
      refuse(Code::option_invalid,
             fmt::format("{}: argument {} is nil, but more arguments follow", what, present + 1),
             "add an optional argument with table.insert, and only if it is set");
    }
  }
}

/// { "git", "push", cwd = "x" } → the list part and the named part, each as JSON. `before`: the
/// number of arguments before the table.
void split_table(lua_State* L, int index, const std::string& what, const Function& function,
                 std::size_t before, Json& list, Json& named) {
  list = Json::array();
  named = Json::object();
  const int count = static_cast<int>(lua_objlen(L, index));
  const bool has_rest = rest_option(function) != nullptr;
  if (has_rest) {
    refuse_nil_argument(L, index, what);
  }
  for (int position = 1; position <= count; ++position) {
    lua_rawgeti(L, index, position);
    const Option* option = has_rest ? nullptr : option_at(function, before + list.size());
    list.push_back(read_value(L, -1, what, function, option));
    lua_pop(L, 1);
  }
  lua_pushnil(L);
  while (lua_next(L, index) != 0) {
    if (lua_type(L, -2) == LUA_TSTRING) {
      const std::string key = lua_tostring(L, -2);
      if (!lua_isfunction(L, -1)) {
        named[key] = read_value(L, -1, what + "." + key, function, option_named(function, key));
      } else {
        refuse(Code::option_invalid,
               fmt::format("{}: option \"{}\" cannot be a function", what, key));
      }
    }
    lua_pop(L, 1);
  }
}

}  // namespace

void push_result(lua_State* L, const Json& result, Form form) {
  if (result.is_null()) {
    lua_pushnil(L);
  } else {
    push(L, result, form);
  }
}

Json read_arguments(lua_State* L, const std::string& name, const Function& function,
                    const std::filesystem::path& root) {
  Json positional = Json::array();
  Json table = Json::object();
  const int count = lua_gettop(L);
  for (int index = 1; index <= count; ++index) {
    const bool options_table = index == count && lua_istable(L, index) &&
                               (!takes_tables(function, static_cast<std::size_t>(index - 1)) ||
                                holds_arguments(function, count));
    if (!options_table) {
      positional.push_back(
          read_value(L, index, name, function, option_at(function, positional.size())));
      continue;
    }
    fill(L, index);
    Json list;
    split_table(L, index, name, function, positional.size(), list, table);
    if (list.empty()) {
      continue;
    }
    if (const Option* rest = rest_option(function)) {
      table[std::string(rest->name)] = std::move(list);
    } else {
      positional.insert(positional.end(), list.begin(), list.end());
    }
  }
  return check_arguments(name, function, std::move(positional), std::move(table), root,
                         has_unknown_values(L));
}

}  // namespace runbook::lua
