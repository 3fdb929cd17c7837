#include "engine/lua/globals/known_options.h"

#include <algorithm>
#include <string>

#include <lua.hpp>

#include "engine/step/unknown_option.h"

namespace runbook::lua {

void reject_unknown_options(const Session& session, lua_State* L, int index,
                            std::string_view function, const std::vector<std::string_view>& known) {
  if (lua_type(L, index) != LUA_TTABLE || session.settings.replay_only) {
    return;
  }
  lua_pushnil(L);
  while (lua_next(L, index) != 0) {
    lua_pop(L, 1);
    const std::string given = lua_type(L, -1) == LUA_TSTRING ? lua_tostring(L, -1) : "";
    if (!given.empty() && std::ranges::count(known, given) == 0) {
      lua_pop(L, 1);
      throw unknown_option_error(function, given, known).with_effect(EffectDone::none);
    }
  }
}

}  // namespace runbook::lua
