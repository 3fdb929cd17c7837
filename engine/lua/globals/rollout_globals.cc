#include "engine/lua/globals/rollout_globals.h"

#include <set>
#include <string>
#include <utility>

#include <lua.hpp>

#include "engine/base/path.h"
#include "engine/lua/error_value.h"
#include "engine/lua/globals/step_arguments.h"
#include "engine/lua/values.h"
#include "engine/step/loops/item_limit.h"

namespace runbook::lua {
namespace {

void push_entry(lua_State* L, const Ref& list, std::size_t index) {
  list.push(L);
  lua_rawgeti(L, -1, static_cast<int>(index) + 1);
  lua_remove(L, -2);
}

/// Sets a field of the table on top to the list of these entries.
void set_entries(lua_State* L, const char* field, const Ref& list,
                 const std::vector<std::size_t>& indexes) {
  lua_createtable(L, static_cast<int>(indexes.size()), 0);
  int position = 0;
  for (const std::size_t index : indexes) {
    push_entry(L, list, index);
    lua_rawseti(L, -2, ++position);
  }
  lua_setfield(L, -2, field);
}

/// Pushes the argument of `check`.
void push_batch(lua_State* L, const RolloutItems& items, const Batch& batch,
                const std::vector<std::size_t>& succeeded) {
  std::vector<std::size_t> failed;
  for (const std::size_t index : batch.members) {
    if (items.tolerated.contains(index)) {
      failed.push_back(index);
    }
  }
  push(L, {{"number", batch.number}, {"last", batch.is_last}});
  set_entries(L, "items", items.values, succeeded);
  set_entries(L, "keys", items.keys, succeeded);
  set_entries(L, "failed", items.keys, failed);
}

// select_items(name, keys, limit): the positions of the keys that --limit selects
int global_select_items(Globals& globals, lua_State* L) {
  std::string segment = read_name(L, 1, "each");
  std::vector<std::string> keys;
  for (const Json& key : to_json(L, 2, "the keys")) {
    keys.push_back(key.get<std::string>());
  }
  const Json limit = to_json(L, 3, "limit");
  if (limit != true && limit != "optional") {
    refuse(Code::option_invalid, "limit must be true, false or \"optional\"",
           "the pattern belongs on the command line: runbook run RECIPE --limit PATTERN");
  }
  return globals.scheduler.await(
      L,
      [&globals, segment = std::move(segment), keys = std::move(keys),
       may_be_empty = limit == "optional"](Scope& scope) -> Task<Scheduler::Push> {
        Json positions = Json::array();
        for (const std::size_t index :
             select_items(globals.session, join_path(scope.path, segment), keys, may_be_empty)) {
          positions.push_back(index + 1);
        }
        co_return [positions](lua_State* state) {
          push(state, positions);
          return 1;
        };
      });
}

}  // namespace

std::vector<HostFunction> rollout_functions() {
  return {{"select_items", global_select_items}};
}

Rollout read_rollout(Globals& globals, lua_State* L, int index,
                     const std::shared_ptr<RolloutItems>& items) {
  std::set<std::string> functions;
  const Json options = read_options(L, index, "each", functions);
  Rollout rollout;
  if (options.contains("batches")) {
    rollout.batches = read_batch_sizes(options.at("batches"));
  }
  if (options.contains("max_failures")) {
    rollout.max_failures = read_max_failures(options.at("max_failures"));
  }
  const Json canary = options.value("canary", Json(false));
  if (!canary.is_boolean() || functions.contains("canary")) {
    refuse(Code::option_invalid, "canary must be true or false",
           "the first size in batches sets the number of canaries");
  }
  rollout.canary = canary.get<bool>();
  if (rollout.canary && rollout.batches.empty()) {
    refuse(Code::option_invalid, "canary requires the option batches",
           "for a single canary, add batches = { 1, '100%' }");
  }
  rollout.on_tolerated = [&vault = globals.session.vault, items](std::size_t item,
                                                                 const Error& error) {
    items->tolerated.insert_or_assign(item, Error::from_json(vault.conceal(error.to_json())));
  };
  if (!options.contains("check")) {
    return rollout;
  }
  lua_getfield(L, index, "check");
  require_function(L, lua_gettop(L), "each: check");
  read_source(globals, L, lua_gettop(L), rollout.check);
  rollout.check_body = [&globals, items, check = globals.ref(L, -1)](
                           const Batch& batch, std::vector<std::size_t> succeeded) {
    return globals.body(check, [items, batch, succeeded = std::move(succeeded)](lua_State* state) {
      push_batch(state, *items, batch, succeeded);
      return 1;
    });
  };
  lua_pop(L, 1);
  return rollout;
}

void push_tolerated(lua_State* L, const RolloutItems& items) {
  lua_createtable(L, 0, static_cast<int>(items.tolerated.size()));
  for (const auto& [index, error] : items.tolerated) {
    push_entry(L, items.keys, index);
    push_error(L, error);
    lua_rawset(L, -3);
  }
}

}  // namespace runbook::lua
