#include "engine/lua/value_builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/formats/packed_rows.h"
#include "engine/base/verbatim_scalar.h"
#include "engine/lua/bigint.h"
#include "engine/lua/json_reader.h"
#include "engine/lua/named_list.h"
#include "engine/lua/nulls.h"
#include "engine/lua/output_text.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"
#include "engine/lua/unknown.h"
#include "engine/lua/verbatim_fields.h"

namespace runbook::lua {
namespace {

constexpr std::int64_t kLargestInteger = std::int64_t{1} << 53;
constexpr std::size_t kDeepestReceived =
    500;  // what other programs send may be deeper than our own 64

void push_view(lua_State* L, std::string_view text) {
  lua_pushlstring(L, text.data(), text.size());
}

}  // namespace

ValueBuilder::ValueBuilder(lua_State* L, Form form, int into)
    : L_(L), form_(form), into_(into), base_(lua_gettop(L)) {
  luaL_checkstack(L, 6, "value");
}

void ValueBuilder::walk(const Json& value) {
  switch (value.type()) {
    case Json::value_t::object:
      start_object(value.size());
      for (const auto& [name, field] : value.get_ref<const Json::object_t&>()) {
        key(name);
        walk(field);
      }
      end_object();
      break;
    case Json::value_t::array:
      start_array(value.size());
      for (const Json& item : value.get_ref<const Json::array_t&>()) {
        walk(item);
      }
      end_array();
      break;
    case Json::value_t::string:
      string(value.get_ref<const std::string&>());
      break;
    case Json::value_t::boolean:
      boolean(value.get<bool>());
      break;
    case Json::value_t::number_integer:
      number_integer(value.get<std::int64_t>());
      break;
    case Json::value_t::number_unsigned:
      if (value.get<std::uint64_t>() > std::uint64_t{kLargestInteger}) {
        verbatim(value.dump());
      } else {
        number_integer(value.get<std::int64_t>());
      }
      break;
    case Json::value_t::number_float:
      number_float(value.get<double>());
      break;
    case Json::value_t::binary:
      verbatim(verbatim_text(value));
      break;
    case Json::value_t::null:
    case Json::value_t::discarded:
      null();
      break;
  }
}

void ValueBuilder::parse(std::string_view text) {
  // open() reports excessive nesting first.
  if (const std::optional<std::size_t> wrong = read_json(text, kDeepestReceived + 1, *this)) {
    refuse(fmt::format("at byte {}", *wrong));
  }
}

void ValueBuilder::unpack(std::string_view packed) {
  PackedRows rows(packed);
  const std::vector<std::string_view>& names = rows.names();
  const int columns = static_cast<int>(names.size());
  lua_createtable(L_, columns, 0);
  const int keys = lua_gettop(L_);
  for (int column = 1; const std::string_view name : names) {
    push_view(L_, name);
    lua_rawseti(L_, keys, column++);
  }
  const bool is_output =
      std::ranges::count(names, "stdout") > 0 && std::ranges::count(names, "stderr") > 0;
  start_array();
  while (!rows.at_end()) {
    start_object(names.size());
    open_.back().has_stdout = open_.back().has_stderr = is_output;
    for (int column = 1; column <= columns; ++column) {
      lua_rawgeti(L_, keys, column);
      push_view(L_, rows.next_cell());
      lua_rawset(L_, -3);
    }
    end_object();
  }
  end_array();
  lua_remove(L_, keys);
}

void ValueBuilder::null() {
  if (!open_.empty() && open_.back().kind == Kind::object) {
    open_.back().has_nulls = true;
    ++open_.back().count;
    add_null_field(L_);
    return;
  }
  push_null(L_);
  add();
}

void ValueBuilder::boolean(bool value) {
  lua_pushboolean(L_, value ? 1 : 0);
  add();
}

void ValueBuilder::number_integer(std::int64_t value) {
  if (value < -kLargestInteger || value > kLargestInteger) {
    verbatim(std::to_string(value));
  } else {
    lua_pushnumber(L_, static_cast<lua_Number>(value));
    add();
  }
}

void ValueBuilder::number_float(double value) {
  lua_pushnumber(L_, value);
  add();
}

void ValueBuilder::string(std::string_view value) {
  if (!open_.empty() && (open_.back().kind == Kind::bigint || open_.back().kind == Kind::secret)) {
    open_.back().text = value;
    return;
  }
  if (!open_.empty() && open_.back().has_verbatim && open_.back().kind == Kind::object) {
    forget_verbatim_field(L_);  // JSON may name a field twice
  }
  push_view(L_, value);
  add();
}

void ValueBuilder::start_object(std::optional<std::size_t> size) {
  open(Kind::object, size);
}

void ValueBuilder::key(std::string_view name) {
  if (form_ == Form::stored && name.starts_with('$')) {
    Frame& frame = open_.back();
    if (name == "$bigint" || name == "$secret") {
      frame.kind = name == "$bigint" ? Kind::bigint : Kind::secret;
      return;
    }
    if (name == kUnknownTag && State::of(L_).hooks().guess_used) {
      frame.is_unknown = true;
    }
    frame.is_named_list = name == kNamedListTag;
    name.remove_prefix(name.starts_with("$$") ? 1 : 0);
  }
  open_.back().has_stdout |= name == "stdout";
  open_.back().has_stderr |= name == "stderr";
  push_view(L_, name);
}

void ValueBuilder::end_object() {
  const Frame frame = close();
  const bool is_output = frame.has_stdout && frame.has_stderr;
  const bool has_nulls = frame.has_nulls && drop_assigned_null_fields(L_);
  if (frame.kind != Kind::object) {
    lua_pop(L_, 1);  // the table that turned out to be a tag
    if (frame.kind == Kind::bigint) {
      push_stored_bigint(frame.text);
    } else {
      const auto& placeholder = State::of(L_).hooks().secret;
      push_view(L_, placeholder ? placeholder(frame.text) : "[secret " + frame.text + "]");
    }
  } else if (frame.is_named_list) {
    if (!make_named_list(L_)) {
      refuse("a list tag lacks its names or values");
    }
  } else if (frame.is_unknown) {
    make_unknown(L_);
  } else if (is_output || has_nulls) {
    push_slot(L_, is_output ? kOutputMetatable : kNullsMetatable);
    lua_setmetatable(L_, -2);
    if (is_output) {
      watch_output(L_, -1);
    }
  }
  add();
}

/// Only what we write ourselves: equal bigints have equal text, for fingerprints and comparisons.
void ValueBuilder::push_stored_bigint(const std::string& text) {
  Bigint value;
  try {
    value = Bigint::parse(text);
  } catch (const Error& error) {
    refuse(error.message);
  }
  if (value.text() != text) {
    refuse(fmt::format("\"{}\" is not a valid bigint encoding", text));
  }
  push_bigint(L_, value);
}

void ValueBuilder::start_array(std::optional<std::size_t> size) {
  open(Kind::array, size);
}

void ValueBuilder::end_array() {
  push_slot(L_, kArrayMetatable);
  lua_setmetatable(L_, -2);
  close();
  add();
}

void ValueBuilder::open(Kind kind, std::optional<std::size_t> size) {
  if (open_.size() >= kDeepestReceived) {
    refuse(fmt::format("it is nested more than {} levels deep", kDeepestReceived));
  }
  luaL_checkstack(L_, 6, "value");
  if (previous_counts_.size() == open_.size()) {
    previous_counts_.push_back(0);
  }
  if (into_ > 0 && open_.empty()) {
    lua_pushvalue(L_, into_);
  } else {
    constexpr int kLargestGuess = 64;
    const int room =
        size ? static_cast<int>(*size) : std::min(previous_counts_[open_.size()], kLargestGuess);
    lua_createtable(L_, kind == Kind::array ? room : 0, kind == Kind::array ? 0 : room);
  }
  open_.push_back({.kind = kind});
}

ValueBuilder::Frame ValueBuilder::close() {
  Frame frame = std::move(open_.back());
  open_.pop_back();
  previous_counts_[open_.size()] = frame.count;
  return frame;
}

// Only pure functions return the plain form. A recorded value must encode as it did in earlier
// sessions, because the text may be an argument of a once call.
void ValueBuilder::verbatim(std::string_view text) {
  push_view(L_, text);
  if (form_ == Form::plain && !open_.empty()) {
    open_.back().has_verbatim = true;
    note_verbatim_field(L_, open_.back().kind == Kind::array);
  }
  add();
}

void ValueBuilder::add() {
  if (open_.empty()) {
    return;
  }
  Frame& frame = open_.back();
  if (frame.kind == Kind::array) {
    lua_rawseti(L_, -2, ++frame.count);
  } else if (frame.kind == Kind::object) {
    lua_rawset(L_, -3);
    ++frame.count;
  } else {
    refuse("a tag does not contain a string");
  }
}

void ValueBuilder::refuse(const std::string& why) {
  lua_settop(L_, base_);
  runbook::refuse(form_ == Form::stored ? Code::journal_corrupt : Code::json_invalid,
                  "a value is not valid JSON: " + why);
}

}  // namespace runbook::lua
