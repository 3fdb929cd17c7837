#pragma once
// The limit for the ParseBudget of a call.

#include <cstddef>

#include "engine/base/parse_budget.h"
#include "engine/module/module.h"

namespace runbook {

/// A session object: the Lua memory limit.
struct ParseLimit {
  std::size_t bytes = kNoParseLimit;
};

inline std::size_t parse_limit(const Call& call) {
  return const_cast<Call&>(call).host().of_session<ParseLimit>().bytes;  // the call is unchanged
}

}  // namespace runbook
