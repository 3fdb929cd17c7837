#pragma once
// The kinds of records about the changes of module calls. As in kinds.h, their names are stored.

#include <string>

#include "engine/journal/records/kinds.h"

namespace runbook::records {

/// The outcomes that reported a change, by object.
inline constexpr ScopedRecord<StringMap> kOutcomes{"changed", "outcomes "};
/// True while an idempotent call is running whose result will tell whether it changed anything.
inline constexpr ScopedRecord<bool> kUnreported{"changed", "unreported "};
/// By the `creates` path of an idempotent command that was executed. A once call has its arguments.
inline constexpr ScopedRecord<bool> kCreatedPath{"changed", "created "};

struct Deployment {
  std::string call{};
  bool is_once = true;
  Sequence sequence = 0;  ///< the journal's last event when the call finished
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Deployment, call, is_once, sequence)

using DeploymentKind = ScopedRecord<Deployment>;
inline constexpr DeploymentKind kDeployed{"changed", "deployed "};
inline constexpr DeploymentKind kRolledBack{"changed", "rolled back "};

}  // namespace runbook::records
