#include "engine/lua/values.h"

#include <fmt/format.h>

#include <cmath>
#include <cstdint>

#include "engine/base/error.h"
#include "engine/base/text/utf8.h"
#include "engine/lua/bigint.h"
#include "engine/lua/incomplete_table.h"
#include "engine/lua/lazy.h"
#include "engine/lua/named_list.h"
#include "engine/lua/nulls.h"
#include "engine/lua/output_text.h"
#include "engine/lua/registry.h"
#include "engine/lua/unknown.h"
#include "engine/lua/value_builder.h"
#include "engine/step/dry_run.h"

namespace runbook::lua {
namespace {

constexpr std::size_t kDeepest = 64;

/// Where a value is inside another; lives on the C++ stack while the value is walked.
struct Place {
  const Place* parent = nullptr;
  std::string_view key;    ///< of an object, or the name of the whole
  std::size_t number = 0;  ///< of a list, from 1; 0 = a key
  std::size_t depth = 0;
  const void* table = nullptr;  ///< to notice cycles
};

bool is_identifier(std::string_view text) {
  if (text.empty() || (text[0] >= '0' && text[0] <= '9')) {
    return false;
  }
  return text.find_first_not_of(
             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") ==
         std::string_view::npos;
}

/// "result.nodes[3].name"
std::string describe(const Place& place) {
  if (place.parent == nullptr) {
    return std::string(place.key);
  }
  const std::string before = describe(*place.parent);
  if (place.number > 0) {
    return fmt::format("{}[{}]", before, place.number);
  }
  return is_identifier(place.key) ? fmt::format("{}.{}", before, place.key)
                                  : fmt::format("{}[{:?}]", before, place.key);
}

[[noreturn]] void refuse_value(const Place& place, std::string_view problem) {
  refuse(Code::value_not_data, fmt::format("{} {}", describe(place), problem));
}

std::string_view view_at(lua_State* L, int index) {
  std::size_t length = 0;
  const char* text = lua_tolstring(L, index, &length);
  return {text, length};
}

/// Walks one Lua value into JSON. Tables are read raw: what a metatable computes is not data.
class Reader {
 public:
  enum class Unknown { refuse, keep };
  Reader(lua_State* L, Form form, Unknown unknown) : L_(L), form_(form), unknown_(unknown) {}

  /// Returns value() of a whole value. Puts the stack back if it throws.
  Json read(int index, std::string_view what) {
    const int top = lua_gettop(L_);
    try {
      return value(absolute(L_, index), {nullptr, what, 0, 0, nullptr});
    } catch (const Error&) {
      lua_settop(L_, top);
      throw;
    }
  }

  Json value(int index, const Place& place) {
    switch (lua_type(L_, index)) {
      case LUA_TNONE:  // an argument that was not given
      case LUA_TNIL:
        return nullptr;
      case LUA_TBOOLEAN:
        return lua_toboolean(L_, index) != 0;
      case LUA_TNUMBER:
        return number(lua_tonumber(L_, index), place);
      case LUA_TSTRING:
        return text(view_at(L_, index), place);
      case LUA_TTABLE:
        return table(index, place);
      case LUA_TLIGHTUSERDATA:
        if (lua_touserdata(L_, index) == nullptr) {
          return nullptr;
        }
        break;
      case LUA_TUSERDATA:
        if (unknown_ == Unknown::keep && push_unknown_table(L_, index)) {
          return pop_unknown(place);
        }
        if (use_if_unknown(L_, index)) {
          return std::string(kUnknownText);
        }
        [[fallthrough]];
      default:
        if (const std::optional<Bigint> value = to_bigint(L_, index)) {
          return bigint(*value);
        }
        break;
    }
    refuse_value(place, fmt::format("is {}", kind_of(L_, index)));
  }

 private:
  static Json number(double value, const Place& place) {
    if (std::isnan(value)) {
      refuse_value(place, "is not a number (NaN)");
    }
    if (std::isinf(value)) {
      refuse_value(place, "is infinite");
    }
    if (std::trunc(value) == value && std::fabs(value) <= kLargestWhole) {
      return static_cast<std::int64_t>(value);
    }
    return value;
  }

  static Json text(std::string_view value, const Place& place) {
    if (!is_utf8(value)) {
      refuse_value(place, "is not valid UTF-8 text; encode bytes as base64 or hex");
    }
    return std::string(value);
  }

  Json pop_unknown(const Place& place) {
    Json fields = table(-1, place);
    lua_pop(L_, 1);
    const std::string escaped = field_name(kUnknownTag);
    fields[std::string(kUnknownTag)] = fields.at(escaped);
    fields.erase(escaped);
    return fields;
  }

  Json bigint(const Bigint& value) const {
    return form_ == Form::plain ? Json(value.text()) : Json{{"$bigint", value.text()}};
  }

  Json table(int index, const Place& outer) {
    index = absolute(L_, index);
    Place place = outer;
    place.table = lua_topointer(L_, index);
    for (const Place* above = place.parent; above != nullptr; above = above->parent) {
      if (above->table == place.table) {
        refuse_value(place, "contains itself");
      }
    }
    if (place.depth > kDeepest) {
      refuse_value(place, fmt::format("is nested more than {} levels deep", kDeepest));
    }
    luaL_checkstack(L_, 6, "value");
    parse_lazy(L_, index);
    require_complete_table(L_, index);
    if (form_ == Form::plain) {  // the stored form becomes a command result again
      require_complete_streams(L_, index);
    }
    const bool was_watched = unwatch_output(L_, index);
    const int top = lua_gettop(L_);
    if (push_viewed(L_, index)) {
      index = lua_gettop(L_);
    }
    Json value = is_array(L_, index) || lua_objlen(L_, index) > 0 ? list(index, place)
                                                                  : object(index, place);
    if (was_watched) {
      watch_output(L_, index);
    }
    lua_settop(L_, top);
    return value;
  }

  Json list(int index, const Place& place) {
    const std::size_t count = lua_objlen(L_, index);
    check_list_keys(index, count, place);
    Json list = Json::array();
    list.get_ref<Json::array_t&>().reserve(count);
    for (std::size_t number = 1; number <= count; ++number) {
      lua_rawgeti(L_, index, static_cast<int>(number));
      list.push_back(value(-1, {&place, {}, number, place.depth + 1, nullptr}));
      lua_pop(L_, 1);
    }
    if (form_ == Form::stored && push_item_names(L_, index)) {
      Json names = value(-1, {&place, "names", 0, place.depth + 1, nullptr});
      lua_pop(L_, 1);
      return {{kNamedListTag, {{"names", std::move(names)}, {"values", std::move(list)}}}};
    }
    return list;
  }

  /// Every key must be one of 1 … count, and all of these be there.
  void check_list_keys(int index, std::size_t count, const Place& place) {
    std::size_t found = 0;
    lua_pushnil(L_);
    while (lua_next(L_, index) != 0) {
      lua_pop(L_, 1);
      if (lua_type(L_, -1) != LUA_TNUMBER) {
        refuse_value(place, "mixes list items and named fields");
      }
      const double key = lua_tonumber(L_, -1);
      if (key < 1 || std::trunc(key) != key || key > static_cast<double>(count)) {
        refuse_value(
            place,
            fmt::format("is a sparse list: it has item {}, but an earlier item is missing", key));
      }
      ++found;
    }
    if (found != count) {
      refuse_value(place, "is a sparse list: some items before the last are missing");
    }
  }

  Json object(int index, const Place& place) {
    Json object = Json::object();
    Json::object_t& fields = object.get_ref<Json::object_t&>();
    lua_pushnil(L_);
    while (lua_next(L_, index) != 0) {
      if (lua_type(L_, -2) == LUA_TNUMBER) {
        refuse_value(place, fmt::format("has item {}, but an earlier item is missing",
                                        lua_tonumber(L_, -2)));
      }
      if (lua_type(L_, -2) != LUA_TSTRING) {
        refuse_value(place, fmt::format("has {} as a key", kind_of(L_, -2)));
      }
      const std::string_view key = view_at(L_, -2);
      if (!is_utf8(key)) {
        refuse_value(place, "has a key that is not valid UTF-8");
      }
      fields.emplace(field_name(key), value(-1, {&place, key, 0, place.depth + 1, nullptr}));
      lua_pop(L_, 1);
    }
    if (push_null_fields(L_, index)) {
      lua_pushnil(L_);
      while (lua_next(L_, -2) != 0) {
        fields.emplace(field_name(view_at(L_, -2)), nullptr);  // unless it was assigned since
        lua_pop(L_, 1);
      }
      lua_pop(L_, 1);
    }
    return object;
  }

  std::string field_name(std::string_view key) const {
    std::string name(form_ == Form::stored && key.starts_with('$') ? "$" : "");
    return name += key;
  }

  lua_State* L_;
  Form form_;
  Unknown unknown_;
};

}  // namespace

void push(lua_State* L, const Json& value, Form form) {
  ValueBuilder(L, form).walk(value);
}

void push_text(lua_State* L, std::string_view json, Form form) {
  ValueBuilder(L, form).parse(json);
}

Json to_json(lua_State* L, int index, std::string_view what, Form form) {
  return Reader(L, form, Reader::Unknown::refuse).read(index, what);
}

Json to_json_keeping_unknown(lua_State* L, int index, std::string_view what) {
  return Reader(L, Form::stored, Reader::Unknown::keep).read(index, what);
}

namespace {

/// Passes the keys of all objects in the value through `rename`, which may change only those that
/// begin with a dollar.
void rename_dollar_keys(Json& value, std::string (*rename)(std::string_view)) {
  if (!value.is_structured()) {
    return;
  }
  bool has_such_key = false;
  for (auto item = value.begin(); item != value.end(); ++item) {
    rename_dollar_keys(*item, rename);
    has_such_key = has_such_key || (value.is_object() && item.key().starts_with('$'));
  }
  if (has_such_key) {
    value = rename_keys(std::move(value), rename);
  }
}

}  // namespace

Json escape_keys(Json plain) {
  rename_dollar_keys(plain, [](std::string_view key) {
    std::string name(key.starts_with('$') ? "$" : "");
    return name += key;
  });
  return plain;
}

Json unescape_keys(Json stored) {
  rename_dollar_keys(stored, [](std::string_view key) {
    return std::string(key.starts_with("$$") ? key.substr(1) : key);
  });
  return stored;
}

std::string text_at(lua_State* L, int index) {
  std::size_t length = 0;
  const char* text = lua_tolstring(L, index, &length);
  return text == nullptr ? std::string() : std::string(text, length);
}

std::string_view kind_of(lua_State* L, int index) {
  switch (lua_type(L, index)) {
    case LUA_TNIL:
    case LUA_TNONE:
      return "nil";
    case LUA_TBOOLEAN:
      return "a boolean";
    case LUA_TNUMBER:
      return "a number";
    case LUA_TSTRING:
      return "a string";
    case LUA_TTABLE:
      return "a table";
    case LUA_TFUNCTION:
      return "a function";
    case LUA_TTHREAD:
      return "a coroutine";
    case LUA_TLIGHTUSERDATA:
      return lua_touserdata(L, index) == nullptr ? "null" : "a host object";
    case LUA_TUSERDATA:
      return "a host object";
    default:
      return to_bigint(L, index) ? "a bigint" : "a C value";
  }
}

void require_function(lua_State* L, int index, std::string_view what) {
  if (!lua_isfunction(L, index)) {
    refuse(Code::option_invalid,
           fmt::format("{} needs a function, not {}", what, kind_of(L, index)));
  }
}

}  // namespace runbook::lua
