#include "engine/lua/globals/step_arguments.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include <lua.hpp>

#include "engine/base/path.h"
#include "engine/lua/call_hints.h"
#include "engine/lua/calls/outcome.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/lua/lazy.h"
#include "engine/lua/source.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// Beside what its situation says already.
void tell_failure(Scope& scope, std::optional<Error> failure) {
  Situation situation = scope.situation ? *scope.situation : Situation{};
  situation.failure = std::move(failure);
  scope.situation = std::make_shared<const Situation>(std::move(situation));
}

StepProbe probe_of(Globals& globals, Ref function) {
  return [&globals, function = std::move(function)](Scope& scope, Json intents) -> Task<Outcome> {
    const StepState& step = *globals.session.state().find_step(scope.attempt->path);
    for (const CallState* call : globals.session.state().open_calls_of(step.path)) {
      if (std::optional<Outcome> refusal = check_maskable(globals.session, *call, nullptr)) {
        co_return *refusal;
      }
    }
    tell_failure(scope, step.state == runbook::State::interrupted && !step.value.empty()
                            ? std::optional(Error::from_json(
                                  globals.session.vault.from_references(step.value.parse())))
                            : std::nullopt);
    Scheduler::Push arguments = [&intents](lua_State* L) {
      push(L, intents);
      return 1;
    };
    co_return read_outcome(co_await globals.look(function, scope, arguments));
  };
}

StepUndo undo_of(Globals& globals, Ref function) {
  return [&globals, function = std::move(function)](Scope& scope, RawJson result) -> Task<Json> {
    if (!globals.undo_situation) {
      globals.undo_situation.emplace().failure = last_failure(globals.session);
    }
    tell_failure(scope, globals.undo_situation->failure);
    Scheduler::Push arguments = [result](lua_State* L) {
      push_lazy(L, result);
      return 1;
    };
    co_return co_await globals.call_function(function, scope, std::move(arguments));
  };
}

}  // namespace

std::string read_name(lua_State* L, int index, std::string_view function) {
  if (lua_type(L, index) != LUA_TSTRING) {
    refuse(Code::step_name_invalid, fmt::format("{}: the name must be a string", function), {},
           {{kMistypedArgument, "name"}});
  }
  std::size_t size = 0;
  const char* text = lua_tolstring(L, index, &size);
  return name_segment({text, size});
}

/// The options table, with null for each of the `functions` in it.
Json read_options(lua_State* L, int index, const std::string& what,
                  std::set<std::string>& functions) {
  Json data = Json::object();
  if (!lua_istable(L, index)) {
    if (!lua_isnoneornil(L, index)) {
      refuse(Code::option_invalid, what + ": the options must be a table");
    }
    return data;
  }
  fill(L, index);
  lua_pushnil(L);
  while (lua_next(L, index) != 0) {
    const std::string key = lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "?";
    if (lua_isfunction(L, -1)) {
      functions.insert(key);
      data[key] = nullptr;
    } else {
      data[key] = to_json(L, -1, what + "." + key);
    }
    lua_pop(L, 1);
  }
  return data;
}

void read_source(Globals& globals, lua_State* L, int function, StepSpec& spec) {
  const FunctionSource& source = globals.scheduler.state().sources().of(L, function);
  spec.body_hash = source.hash;
  spec.site = source.position;
}

StepSpec read_step(Globals& globals, lua_State* L, int name, int options, int function,
                   const std::vector<std::string_view>& also, Json& data) {
  StepSpec spec;
  spec.segment = read_name(L, name, "step");
  if (function != 0) {
    read_source(globals, L, function, spec);
  }
  if (lua_isnoneornil(L, options)) {
    return spec;
  }
  std::set<std::string> functions;
  data = read_options(L, options, spec.segment, functions);
  spec.options = read_step_options(data, also);
  for (const std::string& key : functions) {
    if (key != "probe" && key != "undo" && std::find(also.begin(), also.end(), key) == also.end()) {
      refuse(Code::option_invalid,
             fmt::format("step \"{}\": option \"{}\" cannot be a function", spec.segment, key));
    }
  }
  if (functions.contains("probe")) {
    lua_getfield(L, options, "probe");
    spec.options.probe = probe_of(globals, globals.ref(L, -1));
    lua_pop(L, 1);
  }
  if (functions.contains("undo")) {
    lua_getfield(L, options, "undo");
    spec.options.undo = undo_of(globals, globals.ref(L, -1));
    lua_pop(L, 1);
  }
  return spec;
}

}  // namespace runbook::lua
