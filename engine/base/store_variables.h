#pragma once
// The environment variables that give access to a shared store.

#include <array>

#include "engine/base/state_keys.h"

namespace runbook {

inline constexpr const char* kStateUserVariable = "RUNBOOK_STATE_USER";
inline constexpr const char* kStatePasswordVariable = "RUNBOOK_STATE_PASSWORD";
inline constexpr const char* kStatePasswordCommandVariable = "RUNBOOK_STATE_PASSWORD_COMMAND";
inline constexpr const char* kStatePasswordTimeoutVariable = "RUNBOOK_STATE_PASSWORD_TIMEOUT";
inline constexpr const char* kStateCaVariable = "RUNBOOK_STATE_CA";

/// Only runbook's own processes inherit these.
inline constexpr std::array kStoreVariables{kStateKeyVariable,
                                            kStateUserVariable,
                                            kStatePasswordVariable,
                                            kStatePasswordCommandVariable,
                                            kStatePasswordTimeoutVariable,
                                            kStateCaVariable};

}  // namespace runbook
