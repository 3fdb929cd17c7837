#include "engine/lua/globals/on_fail.h"

#include <lua.hpp>

#include "engine/lua/globals/child_globals.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

bool read_reverts_option(const Json& options) {
  if (options.empty()) {
    return true;
  }
  if (options.size() != 1 || !options.contains("reverts") || !options.at("reverts").is_boolean()) {
    refuse(Code::option_invalid, "on_fail: the only option is reverts, which must be true or false",
           "write on_fail({ reverts = false }, function() ... end)");
  }
  return options.at("reverts").get<bool>();
}

}  // namespace

int global_on_fail(Globals& globals, lua_State* L) {
  const bool has_options = lua_istable(L, 1);
  const int function = has_options ? 2 : 1;
  require_function(L, function, "on_fail");
  const bool may_revert = !has_options || read_reverts_option(globals.stored(L, 1, "options"));
  if (globals.caller != nullptr) {
    add_child_on_fail(globals, globals.ref(L, function));
    globals.child_on_fail.back().may_revert = may_revert;
  } else if (globals.scheduler.scope().in_step()) {
    refuse(Code::wrong_place,
           "on_fail must be called at the top level of the recipe, not inside a step");
  } else {
    globals.on_fail.push_back({.number = globals.on_fail.size() + 1,
                               .function = globals.ref(L, function),
                               .may_revert = may_revert});
  }
  return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
}

}  // namespace runbook::lua
