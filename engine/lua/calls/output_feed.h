#pragma once
// Connects the calls of a session to a view that shows their output, and finds out which of that
// output may stay on the screen.

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "engine/journal/command_output.h"
#include "engine/module/module.h"
#include "engine/step/scope.h"

struct lua_State;

namespace runbook::lua {

/// An object of Host::of_session().
class OutputFeed {
 public:
  /// Call it for each call of a primitive. Returns null if there is nothing to show.
  std::shared_ptr<OutputSource> track(lua_State* L, const Scope& scope, const Function& function,
                                      const Json& options);
  /// Watches the result on top of the stack for a use of its stdout. `source` may be null.
  void watch(lua_State* L, const std::shared_ptr<OutputSource>& source);

  std::function<void(CommandOutput)> show;  ///< empty unless the view shows output

 private:
  std::map<lua_State*, OutputSource> outermost_;  ///< the latest call that the recipe made itself
  std::vector<std::shared_ptr<OutputSource>> watched_;  ///< Lua has pointers into them
};

}  // namespace runbook::lua
