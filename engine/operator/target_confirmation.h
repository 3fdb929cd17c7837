#pragma once
// Asks before a session acts on a system that the operator may not have meant.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/lua/globals/globals.h"
#include "engine/operator/operator_dialog.h"
#include "engine/session/context/differences.h"

namespace runbook {

/// A refusal stops the session with SessionStop(target_unconfirmed). Must outlive the running loop.
class TargetConfirmation {
 public:
  /// Provides Session::confirm, and reports each ignored setting once, unless the run uses mocks.
  TargetConfirmation(OperatorDialog& dialog, lua::Globals& globals);
  TargetConfirmation(const TargetConfirmation&) = delete;
  TargetConfirmation& operator=(const TargetConfirmation&) = delete;

  /// Asks or stops if check_variables() finds a change.
  Task<void> confirm_variables(std::vector<ContextDifference> differences,
                               const RunOptions& options);

 private:
  Task<void> report(const Scope& scope, lua::IgnoredSetting setting);
  Task<void> ask(const Scope& scope, SessionStop refusal, std::vector<std::string> lines);
  Task<void> prompt_once(const Scope& scope, SessionStop refusal, std::vector<std::string> lines);

  OperatorDialog& dialog_;
  std::set<std::string> reported_;  ///< messages that were printed as a warning, or confirmed
  std::optional<SessionStop> refusal_;
};

}  // namespace runbook
