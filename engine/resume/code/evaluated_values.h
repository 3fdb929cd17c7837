#pragma once
// The values that now(), random(), uuid() and env() return in an evaluation.

#include <string>

#include <lua.hpp>

#include "engine/io/process/added_variables.h"
#include "engine/journal/records/env_file_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/values.h"
#include "engine/step/session.h"
#include "engine/step/values/variables.h"

namespace runbook {

/// Pushes the value as of the event, and whether `env` returns its default instead. Returns 0 if it
/// is unknown.
inline int push_evaluated_value(lua_State* L, const Session& session, const std::string& scope,
                                const std::string& function, const std::string& key,
                                Sequence event) {
  const RunState& state = session.state();
  if (const Json* value = records::results_of(function).find(state, scope, key)) {
    const VariableVersions versions =
        records::kCorrectedVariable.find(state, function == "env" ? key.substr(1) : "")
            .value_or(VariableVersions());
    const VariableVersion* correction = version_at(versions, event);
    const Json then = correction == nullptr ? *value : Json(correction->value);
    // A path that has only followed the project is no change.
    lua::push(L, versions.empty() ? then : session.locations.present_form(then));
    const bool is_default =
        correction == nullptr && records::kEnvDefault.find(state, scope, key).value_or(false);
    lua_pushboolean(L, is_default ? 1 : 0);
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
