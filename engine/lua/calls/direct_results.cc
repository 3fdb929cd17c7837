#include "engine/lua/calls/direct_results.h"

#include <string>
#include <utility>

#include <lua.hpp>

#include "engine/base/verbatim_scalar.h"
#include "engine/lua/json_reader.h"
#include "engine/lua/parsed_value.h"
#include "engine/lua/ref.h"
#include "engine/lua/value_builder.h"

namespace runbook::lua {

bool push_decoded_json(lua_State* L, const SecretVault& vault, const Primitive& primitive,
                       const Json& options) {
  if (primitive.name != "json.decode") {
    return false;
  }
  const std::string& text = string_field(options, "text");
  if (!vault.empty() && vault.mentions(text)) {
    return false;
  }
  return push_parsed_value(L, text.size(), primitive.name, [L, &text] {
    ValueBuilder builder(L, Form::plain);
    if (read_json(text, kDeepestJson, builder)) {
      lua_settop(L, 0);
    } else if (is_null(L, -1)) {
      lua_pushnil(L);
    }
  });
}

Scheduler::Push take_packed_rows(lua_State* main, const Primitive& primitive, Json& result) {
  if (!result.is_string() || primitive.name != "fs.csv") {
    return {};
  }
  const std::string packed = std::move(result.get_ref<std::string&>());
  push_parsed_value(main, packed.size(), primitive.name,
                    [main, &packed] { ValueBuilder(main, Form::plain).unpack(packed); });
  const Ref rows(main, main, -1);
  lua_pop(main, 1);
  return [rows](lua_State* L) {
    rows.push(L);
    return 1;
  };
}

}  // namespace runbook::lua
