#include "engine/lua/globals/situation.h"

#include <lua.hpp>

#include "engine/lua/error_value.h"
#include "engine/step/session.h"

namespace runbook {

std::optional<Error> last_failure(Session& session) {
  const StepState* last = nullptr;
  for (const StepState& step : session.state().steps) {
    const bool counts = step.state == State::failed && !step.handled && !is_ending(step.path);
    if (counts && (last == nullptr || step.finished > last->finished)) {
      last = &step;
    }
  }
  return last == nullptr
             ? std::nullopt
             : std::optional(Error::from_json(session.vault.from_references(last->value.parse())));
}

namespace lua {

void push_situation(lua_State* L, const Situation* situation) {
  lua_createtable(L, 0, 4);
  if (situation == nullptr) {
    return;
  }
  if (situation->item) {  // parallel has none
    situation->item.push(L);
    lua_setfield(L, -2, "item");
  }
  if (situation->key) {
    situation->key.push(L);
    lua_setfield(L, -2, "key");
  }
  if (situation->failure) {
    push_error(L, *situation->failure);
    lua_setfield(L, -2, "failure");
  }
  if (!situation->ended.empty()) {
    lua_pushstring(L, situation->ended.c_str());
    lua_setfield(L, -2, "ended");
  }
}

}  // namespace lua

}  // namespace runbook
