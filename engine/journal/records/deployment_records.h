#pragma once
// The records behind engine/step/replay/rules/deployment_log.h. Their member names are stored, and
// their key is the hash of the deployment's ID.

#include <set>
#include <string>

#include "engine/journal/records/record.h"

namespace runbook::records {

struct ContentChange {
  std::string name{}, system{}, primitive{};
  Json options = Json::object();
  /// The contents that the step's calls have replaced; empty if they left the deployment unchanged.
  std::set<std::string> before{};
  std::string after{};
  bool is_once = true;
  bool is_partial = false;
  Sequence sequence = 0;  ///< the journal's last event when the change finished
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ContentChange, name, system, primitive, options, before, after,
                                   is_once, is_partial, sequence)

/// The facts that stay true when a step starts over.
struct DeploymentStatus {
  std::set<std::string> owners{};
  /// Of the changes that are checked; 0 if none is. Patches without effect may follow `last`.
  Sequence first = 0, last = 0;
  std::string open_step{};  ///< has begun `open_change`; empty if no change is open
  ContentChange open_change{};
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(DeploymentStatus, owners, first, last, open_step, open_change)

/// Places the run's commands in relation to its changes of deployments. Only the first command
/// after each change writes it.
struct CommandMark {
  Sequence sequence = 0;    ///< the journal's last event when that command began
  bool is_current = false;  ///< no change has finished since
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CommandMark, sequence, is_current)

inline constexpr RunRecord<CommandMark> kCommandMark{"later sources", "command mark"};
inline constexpr ScopedRecord<ContentChange> kContentChange{"changed", "content "};
inline constexpr RunRecord<DeploymentStatus> kDeploymentStatus{"later sources", "deployment "};

using ContentChangeEntry = ScopedRecord<ContentChange>::Entry;

}  // namespace runbook::records
