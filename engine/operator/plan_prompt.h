#pragma once
// The question about one undecided entry of a CorrectionPlan, during or before a session.

#include <cstddef>
#include <optional>
#include <string>

#include "engine/base/decision.h"
#include "engine/journal/run_observer.h"

namespace runbook {

Prompt plan_prompt(const CorrectionEntry& entry);
/// Applies the reply to that prompt. Returns false if it leaves the question open.
bool apply_plan_reply(CorrectionPlan& plan, std::size_t position,
                      const std::optional<std::string>& reply);

}  // namespace runbook
