#include "engine/session/session_options.h"

namespace runbook {

std::span<const SessionOption> session_option_table() {
  constexpr bool kOneSession = true;
  constexpr bool kLasting = false;
  static const std::vector<SessionOption> table{
      {"--approve", &RunOptions::approve, "approve", kLasting, "STEP",
       "approve this gate when it is reached"},
      {"--answer", &RunOptions::answers, "answer", kLasting, "STEP.FIELD=VALUE",
       "answer one field of an `ask` or `manual` step"},
      {"--step", &RunOptions::confirm_steps, "", kLasting, "",
       "prompt before each step and each call with a side effect"},
      {"--until", &RunOptions::until, "until", kLasting, "STEP",
       "stop after this step; a resume keeps the option until the run has stopped there, and / "
       "lifts it"},
      {"--paths", &RunOptions::paths, "paths", kLasting, "WHERE",
       "if the project has moved, choose whether recorded paths refer to the old or the new "
       "location, or whether only path parameters follow",
       "old new parameters"},
      {"--timeout", &RunOptions::timeout, "timeout_ms", kLasting, "DURATION",
       "stop the session after this duration (exit 124); the run can be resumed"},
      {"--grace", &RunOptions::grace, "grace_ms", kLasting, "DURATION",
       "how long to let running non-idempotent calls finish after a parallel step fails"},
      {"--cancel-on-failure", &RunOptions::cancel_on_failure, "cancel_on_failure", kLasting, "",
       "if the run fails, cancel it permanently and run its finally steps"},
      {"--rerun", &RunOptions::rerun, "rerun", kLasting, "STEP",
       "run this step again and repeat all its side effects, including payments"},
      {"--reuse", &RunOptions::reuse, "reuse", kOneSession, "STEP",
       "keep this step's work although its files or code have changed; on a replay conflict, "
       "continue with the call's earlier result"},
      {"--repeat", &RunOptions::repeat, "repeat", kOneSession, "STEP",
       "on a replay conflict in this step, make the call again and use its new result; also runs "
       "its failed command again"},
      {"--limit", &RunOptions::limit, "limit", kLasting, "PATTERN",
       "in loops with the option limit, run only the items that match, such as 'web*,!web3'"},
      {"--retry-failed", &RunOptions::retry_failed, "retry_failed", kOneSession, "",
       "retry the items whose failure a loop has tolerated (max_failures), or that failed next to "
       "a suspended wait"},
      {"--accept-new", &RunOptions::accept_new, "accept_new", kLasting, "",
       "dismiss all recorded work that the recipe no longer requests, and run the new steps"},
      {"--host-gone", &RunOptions::host_gone, "host_gone", kOneSession, "",
       "in a shared store: confirm that the host that lost its lease runs no command of this run"},
      {"--accept-files", &RunOptions::accept_files, "accept_files", kOneSession, "",
       "in another working directory, continue although files that earlier steps left are "
       "different"},
      {"--restore-files", &RunOptions::restore_files, "", kOneSession, "",
       "restore the run's saved edits in this checkout, where that is not already the default"},
      {"--accept-changes", &RunOptions::accept_changes, "accept_changes", kLasting, "",
       "continue although the run belongs to another commit, a later run has succeeded, or the "
       "recipe differs from that in the previous working directory"},
      {"--allow-unknown-step", &RunOptions::allow_unknown_step, "allow_unknown_step"},
      {"--from", &RunOptions::from, "", kOneSession},
      {"--same", &RunOptions::as_same, "same"},
      {"--new", &RunOptions::as_new, "new"},
      {"--removed", &RunOptions::removed, "removed"},
      {"--may-change", &RunOptions::may_change, "may_change"},
      {"--keep", &RunOptions::keep, "keep"},
      {"--except", &RunOptions::except, "except"},
      {"--include-failed", &RunOptions::include_failed, "include_failed"},
      {"--despite", &RunOptions::despite, ""},
      {"--reason", &RunOptions::reason, "reason"},
      {"--fresh", &RunOptions::beside_others, "fresh"},
      {"", &RunOptions::own_parameters, "own_parameters"},
  };
  return table;
}

void expire_session_options(RunOptions& options) {
  const RunOptions defaults;
  for (const SessionOption& option : session_option_table()) {
    if (option.is_for_one_session) {
      std::visit([&](auto member) { options.*member = defaults.*member; }, option.member);
    }
  }
}

}  // namespace runbook
