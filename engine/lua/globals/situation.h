#pragma once
// What the recipe's function situation() returns inside undo, probe, on_fail and finally.

#include <optional>
#include <string>

#include "engine/base/error.h"
#include "engine/lua/ref.h"

namespace runbook {

struct Session;

struct Situation {
  lua::Ref item, key;            ///< the item of each; in finally and on_fail the one that failed
  std::optional<Error> failure;  ///< of the run; in a probe of the attempt
  std::string ended;             ///< in finally: "ok", "cancelled" or "undone"
};

/// Returns the error of the step that failed last, leaving out `finally`, `on_fail` and those after
/// which the recipe went on. nullopt if there is none.
std::optional<Error> last_failure(Session& session);

namespace lua {

/// Pushes { item, key, failure, ended } with what is known. Null: an empty table.
void push_situation(lua_State* L, const Situation* situation);

}  // namespace lua

}  // namespace runbook
