#pragma once
// Rejects the unknown options of a global function that has no declaration of them.

#include <string_view>
#include <vector>

#include "engine/step/session.h"

struct lua_State;

namespace runbook::lua {

/// Throws Error(option_unknown) if the table at `index` has another name than those in `known`.
/// The replay of a stored recipe is exempt, so that its run can always be ended.
void reject_unknown_options(const Session& session, lua_State* L, int index,
                            std::string_view function, const std::vector<std::string_view>& known);

}  // namespace runbook::lua
