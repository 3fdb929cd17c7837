#pragma once
// Turns kubectl's warnings about a change that will not hold into errors.

#include <optional>
#include <string>

#include "engine/base/error.h"

namespace runbook::kubectl {

/// Returns the error for applying an object that is being deleted. Its effect is none.
Error terminating_object(const std::string& name);

/// Returns that error if the stderr of an apply reports such an object.
std::optional<Error> terminating_object_in(const std::string& err);

/// Throws Error(kubernetes_invalid) with this effect if the stderr of a patch reports fields that
/// the server has discarded.
void reject_unknown_fields(const std::string& object, const std::string& err, EffectDone effect);

}  // namespace runbook::kubectl
