#include "engine/session/session_options.h"

namespace runbook {

std::span<const SessionOption> session_option_table() {
  using enum SessionOption::Suggested;
  constexpr bool kOneSession = true;
  constexpr bool kLasting = false;
  static const std::vector<SessionOption> table{
      {"--approve", &RunOptions::approve, "approve", always, kLasting, "STEP",
       "approve this gate when it is reached"},
      // An answer may be a secret.
      {"--answer", &RunOptions::answers, "answer", never, kLasting, "STEP.FIELD=VALUE",
       "answer one field of an `ask` or `manual` step"},
      {"--step", &RunOptions::confirm_steps, "", always, kLasting, "",
       "prompt before each step and each call with a side effect"},
      {"--until", &RunOptions::until, "until", always, kLasting, "STEP",
       "stop after this step; the run can be resumed"},
      {"--paths", &RunOptions::paths, "paths", if_rejected, kLasting, "WHERE",
       "if the project has moved, choose whether recorded paths refer to the old or the new "
       "location, or whether only path parameters follow",
       "old new parameters"},
      {"--timeout", &RunOptions::timeout, "timeout_ms", always, kLasting, "DURATION",
       "stop the session after this duration (exit 124); the run can be resumed"},
      {"--grace", &RunOptions::grace, "grace_ms", always, kLasting, "DURATION",
       "how long to let running non-idempotent calls finish after a parallel step fails"},
      {"--cancel-on-failure", &RunOptions::cancel_on_failure, "cancel_on_failure", always, kLasting,
       "", "if the run fails, cancel it permanently and run its finally steps"},
      {"--rerun", &RunOptions::rerun, "rerun", if_rejected, kLasting, "STEP",
       "run this step again and repeat all its side effects, including payments"},
      {"--reuse", &RunOptions::reuse, "reuse", always, kOneSession, "STEP",
       "keep this step's work although its files or code have changed; on a replay conflict, "
       "continue with the call's earlier result"},
      {"--repeat", &RunOptions::repeat, "repeat", always, kOneSession, "STEP",
       "on a replay conflict in this step, make the call again and use its new result; also runs "
       "its failed command again"},
      {"--limit", &RunOptions::limit, "limit", if_rejected, kLasting, "PATTERN",
       "in loops with the option limit, run only the items that match, such as 'web*,!web3'"},
      {"--retry-failed", &RunOptions::retry_failed, "retry_failed", if_rejected, kOneSession, "",
       "retry the items whose failure a loop has tolerated (max_failures), or that failed next to "
       "a suspended wait"},
      {"--accept-new", &RunOptions::accept_new, "accept_new", always, kLasting, "",
       "treat steps that appear to be renamed as new steps"},
      {"--host-gone", &RunOptions::host_gone, "host_gone", if_rejected, kOneSession, "",
       "in a shared store: confirm that the host that lost its lease runs no command of this run"},
      {"--accept-files", &RunOptions::accept_files, "accept_files", if_rejected, kOneSession, "",
       "in another working directory, continue although files that earlier steps left are "
       "different"},
      {"--restore-files", &RunOptions::restore_files, "", if_rejected, kOneSession, "",
       "restore the run's saved edits in this checkout; the default from edition 2 and in CI"},
      {"--accept-changes", &RunOptions::accept_changes, "accept_changes", if_rejected, kLasting, "",
       "continue although the run belongs to another commit, a later run has succeeded, or the "
       "recipe differs from that in the previous working directory"},
      {"--from", &RunOptions::from, "", if_rejected, kOneSession},
      {"--same", &RunOptions::as_same, "same", always},
      {"--new", &RunOptions::as_new, "new", always},
      {"--may-change", &RunOptions::may_change, "may_change", if_rejected},
      {"--except", &RunOptions::except, "except", if_rejected},
      {"--include-failed", &RunOptions::include_failed, "include_failed", always},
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
