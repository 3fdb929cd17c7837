#include "engine/lua/globals/setup.h"

#include <lua.hpp>

#include "engine/lua/calls/call_inputs.h"
#include "engine/lua/globals/setup_results.h"
#include "engine/lua/source.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/step/values/value_tracker.h"

namespace runbook::lua {
namespace {

/// Runs a `setup` that the recipe has defined outside its steps.
Task<Json> run_recipe_setup(Globals& globals, Ref function, Scope& scope) {
  lua_State* L = globals.scheduler.state().main();
  const bool is_nested = is_in_recipe_setup(L);
  const auto set_inside = [&](bool is_inside) {
    if (!is_nested) {
      set_in_recipe_setup(L, is_inside);
      ValueTracker::of(globals.session).set_in_setup(is_inside);
    }
  };
  set_inside(true);
  Json result;
  try {
    result = co_await globals.look(std::move(function), scope);
  } catch (const Error&) {
    set_inside(false);
    throw;
  }
  set_inside(false);
  if (!is_nested) {
    end_setup_reads(L, globals.session, result);
  }
  if (globals.session.settings.resumed) {
    keep_setup_result(L, scope.path, result);
  }
  co_return result;
}

}  // namespace

int global_setup(Globals& globals, lua_State* L) {
  require_function(L, 1, "setup");
  const bool is_own =
      !globals.scheduler.scope().in_step() && !State::of(L).sources().of(L, 1).position.empty();
  return globals.scheduler.await(
      L, [&globals, is_own, function = globals.ref(L, 1)](Scope& scope) -> Task<Scheduler::Push> {
        Task<Json> call =
            is_own ? run_recipe_setup(globals, function, scope) : globals.look(function, scope);
        const Json result = co_await std::move(call);
        const bool is_nil =
            result.is_null() && !globals.session.state().old_rules.setup_returns_null;
        co_return [result, is_nil](lua_State* state) {
          if (is_nil) {
            lua_pushnil(state);
          } else {
            push(state, result);
          }
          return 1;
        };
      });
}

}  // namespace runbook::lua
