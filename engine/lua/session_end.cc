#include "engine/lua/session_end.h"

#include <utility>
#include <vector>

#include <lua.hpp>

#include "engine/lua/scheduler.h"
#include "engine/lua/state.h"

namespace runbook::lua {

Task<void> run_session_end_callbacks(Scheduler& scheduler) {
  lua_State* L = scheduler.state().main();
  std::vector<Ref> callbacks;
  lua_getfield(L, LUA_REGISTRYINDEX, kSessionEndCallbacks);
  const int count = static_cast<int>(lua_objlen(L, -1));
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L, -1, index);
    callbacks.emplace_back(L, L, -1);
    lua_pop(L, 1);
  }
  lua_pop(L, 1);

  // The session's own cancellation node has fired if it ends to wait for a person.
  Attempt attempt;
  Scope scope{.path = {}, .attempt = &attempt, .cancel = Cancel::root(), .mode = Mode::look};
  for (Ref& callback : callbacks) {
    co_await scheduler.run(std::move(callback), scope, {}, {});
  }
}

}  // namespace runbook::lua
