#include "engine/lua/globals/step_globals.h"

#include <fmt/core.h>

#include <set>
#include <utility>

#include <lua.hpp>

#include "engine/base/duration.h"
#include "engine/base/path.h"
#include "engine/lua/globals/item_keys.h"
#include "engine/lua/globals/rollout_globals.h"
#include "engine/lua/globals/step_arguments.h"
#include "engine/lua/lazy.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/step/loops/fan_out.h"
#include "engine/step/steps.h"
#include "engine/step/waits.h"

namespace runbook::lua {
namespace {

/// What each and parallel have beside the options of a step.
const std::vector<std::string_view> kFanOutOptions{"key",          "jobs",  "keep_going", "batches",
                                                   "max_failures", "check", "limit",      "canary"};

void push_element(lua_State* L, const Ref& list, int index) {
  list.push(L);
  lua_rawgeti(L, -1, index);
  lua_remove(L, -2);
}

/// What Lua gave an each or a parallel. All of its items share it.
struct FanOutLists {
  Globals& globals;
  Ref keys;
  Ref values;    ///< the items of an each, or the functions of a parallel
  Ref function;  ///< of an each

  Ref element(const Ref& list, int index) const {
    lua_State* L = globals.scheduler.state().main();
    push_element(L, list, index);
    Ref found = globals.ref(L, -1);
    lua_pop(L, 1);
    return found;
  }
  /// Returns what situation() says of an item.
  Situation situation(int index) const {
    return {.item = function ? element(values, index) : Ref(), .key = element(keys, index)};
  }
};
using FanOutListsPtr = std::shared_ptr<const FanOutLists>;

/// Calls the function of an item. Its errors are remembered with the item, for on_fail and finally.
Task<Json> call_item(const FanOutLists& lists, int index, Scope& scope) {
  Globals& globals = lists.globals;
  Scheduler::Push arguments;
  if (lists.function) {
    arguments = [&lists, index](lua_State* L) {
      push_element(L, lists.values, index);
      push_element(L, lists.keys, index);
      return 2;
    };
  }
  Ref function = lists.function ? lists.function : lists.element(lists.values, index);
  try {
    co_return co_await globals.call_function(std::move(function), scope, std::move(arguments));
  } catch (const Error&) {
    globals.failed_items[scope.path] = lists.situation(index);
    throw;
  }
}

/// Lets the undo and the probe of an item know which item they are called for.
void tell_item(StepOptions& options, const FanOutListsPtr& lists, int index) {
  if (options.undo) {
    options.undo = [undo = std::move(options.undo), lists, index](Scope& scope, RawJson result) {
      scope.situation = std::make_shared<const Situation>(lists->situation(index));
      return undo(scope, std::move(result));
    };
  }
  if (options.probe) {
    options.probe = [probe = std::move(options.probe), lists, index](Scope& scope, Json intents) {
      scope.situation = std::make_shared<const Situation>(lists->situation(index));
      return probe(scope, std::move(intents));
    };
  }
}

int global_step(Globals& globals, lua_State* L) {
  Json data;
  if (lua_type(L, lua_isnoneornil(L, 3) ? 2 : 3) == LUA_TSTRING) {
    refuse(Code::option_invalid, "step needs a function, not a string",
           "to run a command, write step('name', function() require('process').sh 'COMMAND' end)");
  }
  require_function(L, 3, "step");
  StepSpec spec = read_step(globals, L, 1, 2, 3, {}, data);
  if (std::optional<RawJson> recorded =
          replay_step(globals.session, globals.scheduler.scope(), spec)) {
    return globals.scheduler.at_once(L, [&](lua_State* state) {
      push_lazy(state, *recorded);
      return 1;
    });
  }
  Body work = globals.body(globals.ref(L, 3));
  return globals.scheduler.await(L,
                                 [&globals, spec = std::move(spec), work = std::move(work)](
                                     Scope& scope) mutable -> Task<Scheduler::Push> {
                                   RawJson result = co_await run_step(
                                       globals.session, scope, std::move(spec), std::move(work));
                                   co_return [result = std::move(result)](lua_State* state) {
                                     push_lazy(state, result);
                                     return 1;
                                   };
                                 });
}

// group(name, function, options)
int global_group(Globals& globals, lua_State* L) {
  std::string segment = read_name(L, 1, "group");
  require_function(L, 2, "group");
  std::set<std::string> functions;
  const Json options = read_options(L, 3, "group", functions);
  for (const auto& [name, value] : options.items()) {
    if (name != "renamed_from" || !value.is_string()) {
      refuse(Code::option_invalid, "group: its only option is renamed_from, a string");
    }
  }
  std::string old = options.value("renamed_from", "");
  return globals.scheduler.await(
      L,
      [&globals, segment = std::move(segment), old = std::move(old),
       function = globals.ref(L, 2)](Scope& scope) -> Task<Scheduler::Push> {
        Scope inner = open_group(globals.session, scope, segment, old);
        std::vector<Ref> results;
        Scheduler::Take take = [&globals, &results](lua_State* state, int count) {
          for (int index = lua_gettop(state) - count + 1; index <= lua_gettop(state); ++index) {
            results.push_back(globals.ref(state, index));
          }
        };
        co_await globals.scheduler.run(function, inner, {}, std::move(take));
        co_return [results = std::move(results)](lua_State* state) {
          for (const Ref& result : results) {
            result.push(state);
          }
          return static_cast<int>(results.size());
        };
      });
}

// check_items(step options): before the keys of the items are made, which a mistyped `key` prevents
int global_check_items(Globals& globals, lua_State* L) {
  std::set<std::string> functions;
  read_step_options(read_options(L, 1, "each", functions), kFanOutOptions);
  return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
}

// fan_out(name, step options, jobs, keep_going, keys, items or functions, function or nil, old name
// or those of the items, options of a rolling change or nil)
int global_fan_out(Globals& globals, lua_State* L) {
  FanOutSpec fan;
  fan.segment = read_name(L, 1, "each");
  const Json jobs = to_json(L, 3, "jobs");
  if (!jobs.is_number_integer() || jobs < 0) {
    refuse(Code::option_invalid,
           fmt::format("\"{}\": jobs must be an integer of at least 1", fan.segment));
  }
  fan.jobs = jobs.get<std::size_t>();
  fan.keep_going = lua_toboolean(L, 4) != 0;
  const bool shared = lua_isfunction(L, 7);
  const Json old = lua_isnoneornil(L, 8) ? Json() : to_json(L, 8, "renamed_from");
  if (old.is_string()) {
    fan.renamed_from = old.get<std::string>();
  } else if (!old.is_null() && !old.is_array() && !old.empty()) {
    refuse(Code::option_invalid,
           fmt::format("\"{}\": renamed_from must be a name or a function", fan.segment));
  }
  const int count = static_cast<int>(lua_objlen(L, 5));
  std::vector<FanOutItem> items;
  std::vector<std::string> keys;
  items.reserve(static_cast<std::size_t>(count));
  const auto lists = std::make_shared<const FanOutLists>(FanOutLists{
      globals, globals.ref(L, 5), globals.ref(L, 6), shared ? globals.ref(L, 7) : Ref()});
  std::shared_ptr<RolloutItems> rolling;
  if (lua_istable(L, 9)) {
    rolling = std::make_shared<RolloutItems>(RolloutItems{lists->keys, lists->values, {}});
    fan.rollout = read_rollout(globals, L, 9, rolling);
  }
  Json data;
  StepSpec pattern;
  lua_pushlstring(L, fan.segment.data(), fan.segment.size());
  pattern = read_step(globals, L, lua_gettop(L), 2, shared ? 7 : 0, kFanOutOptions, data);
  if (fan.rollout) {
    fan.rollout->check.options.on_replay = pattern.options.on_replay;
  }
  lua_pop(L, 1);
  for (int index = 1; index <= count; ++index) {
    lua_rawgeti(L, 5, index);
    lua_rawgeti(L, 6, index);
    keys.emplace_back(lua_tostring(L, -2));
    FanOutItem& item = items.emplace_back();
    item.step = pattern;
    item.step.kind = Kind::item;
    item.step.segment = key_segment(
        masked_item_key(globals.session.state(),
                        join_path(globals.scheduler.scope().path, fan.segment), keys.back()));
    if (old.is_array()) {
      item.step.options.renamed_from = old[static_cast<std::size_t>(index) - 1].get<std::string>();
    }
    if (!shared) {
      require_function(L, lua_gettop(L),
                       fmt::format("parallel(\"{}\"): {}", fan.segment, keys.back()));
      read_source(globals, L, lua_gettop(L), item.step);
    }
    item.body = [lists, index](Scope& scope) { return call_item(*lists, index, scope); };
    tell_item(item.step.options, lists, index);
    lua_pop(L, 2);
  }
  return globals.scheduler.await(
      L,
      [&globals, fan, rolling, items = std::move(items),
       keys = std::move(keys)](Scope& scope) mutable -> Task<Scheduler::Push> {
        std::vector<RawJson> results =
            co_await run_items(globals.session, scope, fan, std::move(items));
        co_return
            [rolling, results = std::move(results), names = std::move(keys)](lua_State* state) {
              lua_createtable(state, 0, static_cast<int>(results.size()));
              for (std::size_t index = 0; index < results.size(); ++index) {
                if (rolling == nullptr || !rolling->tolerated.contains(index)) {
                  push_lazy(state, results[index]);
                  lua_setfield(state, -2, names[index].c_str());
                }
              }
              if (rolling == nullptr) {
                return 1;
              }
              push_tolerated(state, *rolling);
              return 2;
            };
      });
}

WaitSpec read_wait_options(const StepSpec& spec, const Json& options) {
  WaitSpec wait;
  const Json suspend = options.value("suspend", Json(false));
  if (!suspend.is_boolean()) {
    refuse(Code::option_invalid, "suspend must be true or false");
  }
  wait.suspend = suspend.get<bool>();
  if (wait.suspend || spec.options.timeout) {
    wait.timeout = spec.options.timeout;
  }
  if (options.contains("every")) {
    const Json& every = options.at("every");
    wait.every = parse_duration(every.is_string() ? every.get<std::string>() : every.dump());
  }
  wait.text = string_field(options, "why");
  wait.shown = options.value("show", Json());
  if (options.contains("show") && (wait.shown.is_null() || !options.contains("suspend"))) {
    refuse(Code::option_invalid, "show must be a table or a string, and needs the option suspend");
  }
  return wait;
}

int global_wait_until(Globals& globals, lua_State* L) {
  require_function(L, 3, "wait_until");
  Json data;
  StepSpec spec = read_step(globals, L, 1, 2, 3, {"every", "why", "suspend", "show"}, data);
  WaitSpec wait = data.is_object() ? read_wait_options(spec, data) : WaitSpec();
  spec.options.timeout.reset();  // the wait's own deadline says what it last saw
  if (lua_istable(L, 2)) {
    lua_getfield(L, 2, "why");
    if (lua_isfunction(L, -1)) {
      wait.why = [&globals, function = globals.ref(L, -1)](Scope& scope) -> Task<std::string> {
        const Json text = co_await globals.look(function, scope);
        co_return text.is_string() ? text.get<std::string>() : text.dump();
      };
    }
    lua_pop(L, 1);
  }
  Look look_once = [&globals,
                    function = globals.ref(L, 3)](Scope& scope) -> Task<std::optional<Json>> {
    Json found = co_await globals.look(function, scope);
    if (found.is_null() || found == false) {
      co_return std::nullopt;
    }
    co_return found;
  };
  return globals.scheduler.await(
      L,
      [&globals, spec = std::move(spec), wait = std::move(wait),
       look_once = std::move(look_once)](Scope& scope) -> Task<Scheduler::Push> {
        RawJson result = co_await wait_until(globals.session, scope, spec, wait, look_once);
        co_return [result = std::move(result)](lua_State* state) {
          push_lazy(state, result);
          return 1;
        };
      });
}

int global_sleep(Globals& globals, lua_State* L) {
  Json data;
  StepSpec spec;
  spec.segment = read_name(L, 1, "sleep");
  if (lua_type(L, 2) != LUA_TSTRING) {
    refuse(Code::duration_invalid, "sleep takes a name and a duration: sleep(\"pause\", \"30s\")",
           "pass both arguments as strings, then runbook resume");
  }
  const std::chrono::milliseconds duration = parse_duration(lua_tostring(L, 2));
  return globals.scheduler.await(
      L, [&globals, spec = std::move(spec), duration](Scope& scope) -> Task<Scheduler::Push> {
        co_await sleep_step(globals.session, scope, spec, duration);
        co_return Scheduler::Push{};
      });
}

}  // namespace

std::vector<HostFunction> step_functions() {
  return {{"step", global_step},
          {"group", global_group},
          {"check_items", global_check_items},
          {"fan_out", global_fan_out},
          {"wait_until", global_wait_until},
          {"sleep", global_sleep}};
}

}  // namespace runbook::lua
