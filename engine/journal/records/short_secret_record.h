#pragma once
// The record of a kept field that is too short to be masked, but whose name suggests a secret.

#include "engine/journal/records/record.h"

namespace runbook::records {

/// The key is the secret's name, which does not contain that of the field.
inline constexpr RunRecord<bool> kShortSecret{"later sources", "short secret "};

}  // namespace runbook::records
