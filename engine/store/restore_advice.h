#pragma once
// The answers for a run whose events a restored database has lost.

#include <string>

#include "engine/base/decision.h"

namespace runbook {

/// `check` says how to find the steps that took effect.
Decision lost_events_advice(const std::string& run, std::string check);

}  // namespace runbook
