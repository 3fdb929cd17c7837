#include "engine/lua/calls/live_credentials.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/secrets/mask.h"
#include "engine/base/secrets/protected_values.h"

namespace runbook::lua {

void protect_credentials(Session& session, const Primitive& primitive, const Json& result) {
  ProtectedValues* values = session.journal.protected_values();
  if (values != nullptr && primitive.function->returns_configuration) {
    values->find_in(result);
  }
}

void warn_of_masks(Session& session, const Scope& scope, const Primitive& primitive,
                   const Json& options) {
  const Function& function = *primitive.function;
  const bool has_own_check = std::ranges::count(function.errors, Code::mask_in_input) > 0;
  if (has_own_check || function.uses_only_names || session.settings.replay_only) {
    return;
  }
  const std::vector<std::string> fields = masked_fields(options, "");
  if (!fields.empty() && declared_effect(function, options) != Effect::read) {
    session.warn(fmt::format(
        "warning: {}: {} received the text {} in {}. A copy or backup made from it lacks the real "
        "values; see runbook explain RB1323",
        scope.path, primitive.name, kRedacted, fields.front()));
  }
}

}  // namespace runbook::lua
