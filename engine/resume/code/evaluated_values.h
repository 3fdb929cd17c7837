#pragma once
// The values that now(), random(), uuid() and env() return in an evaluation.

#include <string>

#include <lua.hpp>

#include "engine/io/process/added_variables.h"
#include "engine/journal/records/env_file_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/values.h"
#include "engine/step/session.h"

namespace runbook {

/// Pushes the value, and whether `env` returns its default instead. Returns 0 if it is unknown.
inline int push_evaluated_value(lua_State* L, const Session& session, const std::string& scope,
                                const std::string& function, const std::string& key) {
  const RunState& state = session.state();
  if (const Json* value = records::results_of(function).find(state, scope, key)) {
    lua::push(L, *value);
    lua_pushboolean(L, records::kEnvDefault.find(state, scope, key).value_or(false) ? 1 : 0);
    return 2;
  }
  if (function != "env" || !follows_env_files(state, key.substr(1))) {
    return 0;
  }
  const char* text = find_file_variable(key.substr(1));
  lua::push(L, text == nullptr ? Json() : session.vault.conceal(Json(text)));
  lua_pushboolean(L, text == nullptr ? 1 : 0);
  return 2;
}

}  // namespace runbook
