#include "engine/lua/globals/globals.h"

#include <lua.hpp>

#include "engine/base/path.h"
#include "engine/base/secrets/secret.h"
#include "engine/lua/calls/secrets/plain_fields.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/lua/error_value.h"
#include "engine/lua/globals/child_globals.h"
#include "engine/lua/globals/handle_globals.h"
#include "engine/lua/globals/question_globals.h"
#include "engine/lua/globals/rollout_globals.h"
#include "engine/lua/globals/run_globals.h"
#include "engine/lua/globals/step_globals.h"
#include "engine/lua/globals/value_globals.h"
#include "engine/lua/loader.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"
#include "engine/lua/unknown.h"
#include "engine/lua/values.h"
#include "engine/step/dry_run.h"

namespace runbook::lua {
namespace {

std::vector<HostFunction> all_functions() {
  std::vector<HostFunction> all;
  for (const auto& some :
       {step_functions(), question_functions(), value_functions(), run_functions(),
        child_functions(), rollout_functions(), handle_functions()}) {
    all.insert(all.end(), some.begin(), some.end());
  }
  return all;
}

Task<Json> call_body(Globals& globals, Ref function, Scope& scope, Scheduler::Push arguments) {
  Json result = co_await globals.call_function(std::move(function), scope, std::move(arguments));
  report_replaced_fields(globals.session, scope.path, result);
  co_return result;
}

}  // namespace

Globals::Globals(Scheduler& the_scheduler, Session& the_session, Hooks the_hooks)
    : scheduler(the_scheduler),
      session(the_session),
      hooks(std::move(the_hooks)),
      functions_(all_functions()) {
  restore_secrets(session, hooks.root);
}

// What a function throws before it waits becomes (false, error), like what an operation throws.
int Globals::call(lua_State* L) {
  auto* self = static_cast<Globals*>(lua_touserdata(L, lua_upvalueindex(1)));
  const auto* function = static_cast<const HostFunction*>(lua_touserdata(L, lua_upvalueindex(2)));
  self->caller = static_cast<ChildRecipe*>(lua_touserdata(L, lua_upvalueindex(3)));
  std::optional<Error> failure;
  try {
    if (self->session.dry_run != nullptr && std::string_view(function->name) != "output") {
      for (int index = 1; index <= lua_gettop(L); ++index) {
        if (std::string_view(function->name) == "log" && use_if_unknown(L, index)) {
          lua_pushlstring(L, kUnknownText.data(), kUnknownText.size());
          lua_replace(L, index);
        }
        require_known(L, index);
      }
    }
    return function->call(*self, L);
  } catch (const Error& error) {
    failure = error;
  }
  return self->scheduler.at_once(L, [&](lua_State*) -> int { throw *failure; });
}

void Globals::define_functions(Environment* environment, ChildRecipe* recipe) {
  State& state = scheduler.state();
  lua_State* L = state.main();
  if (recipe == nullptr) {
    luaL_newmetatable(L, kHostFunctions);
  } else {
    lua_newtable(L);
  }
  for (const HostFunction& function : functions_) {
    lua_pushlightuserdata(L, this);
    lua_pushlightuserdata(L, const_cast<HostFunction*>(&function));
    lua_pushlightuserdata(L, recipe);
    lua_pushcclosure(L, guarded<call>, 3);
    scheduler.make_raising(L);
    lua_setfield(L, -2, function.name);
  }
  lua_pushboolean(L, hooks.has_old_lists && recipe == nullptr ? 1 : 0);
  run_stdlib(state, "core/globals", 2, environment);
  lua_pushnil(L);
  while (lua_next(L, -2) != 0) {
    const std::string name = lua_tostring(L, -2);
    define_global(state, environment, name.c_str());
  }
  lua_pop(L, 1);
}

void Globals::install(Environment& environment, ChildRecipe& recipe) {
  define_functions(&environment, &recipe);
}

void Globals::install() {
  State& state = scheduler.state();
  define_functions(nullptr, nullptr);
  run_stdlib(state, "param", 0);
  state.set_global("param");
  if (session.dry_run != nullptr) {
    enable_unknown_values(scheduler, *session.dry_run);
  }
}

Ref Globals::ref(lua_State* L, int index) {
  return Ref(scheduler.state().main(), L, index);
}

Json Globals::stored(lua_State* L, int index, const std::string& what) {
  return recordable(session.vault, to_json_keeping_unknown(L, index, what));
}

Task<Json> Globals::call_function(Ref function, Scope& scope, Scheduler::Push arguments) {
  Json result;
  Scheduler::Take take = [&result](lua_State* L, int count) {
    if (count > 0) {
      result = to_json_keeping_unknown(L, lua_gettop(L) - count + 1, "result");
    }
  };
  co_await scheduler.run(std::move(function), scope, std::move(arguments), std::move(take));
  co_return result;
}

Body Globals::body(Ref function, Scheduler::Push arguments) {
  return [this, function = std::move(function), arguments = std::move(arguments)](Scope& scope) {
    return call_body(*this, function, scope, arguments);
  };
}

Task<Json> Globals::look(Ref function, Scope& scope, Scheduler::Push arguments) {
  Scope looking = scope.looking();
  try {
    co_return co_await call_function(std::move(function), looking, std::move(arguments));
  } catch (const Error& error) {
    if (session.settings.replay_only) {
      throw SessionStop(RunPhase::failed, error);  // the record knows nothing of it
    }
    throw;
  }
}

Situation Globals::situation_of(std::optional<Error> failure) const {
  Situation found;
  if (failure) {
    for (const auto& [path, item] : failed_items) {
      if (failure->path == path || is_under(failure->path, path)) {
        found = item;
      }
    }
  }
  found.failure = std::move(failure);
  return found;
}

int Globals::stop(lua_State* L, Error error) {
  return scheduler.await(L, [error = std::move(error)](Scope&) -> Task<Scheduler::Push> {
    throw SessionStop(RunPhase::interrupted, error);
    co_return Scheduler::Push{};
  });
}

}  // namespace runbook::lua
