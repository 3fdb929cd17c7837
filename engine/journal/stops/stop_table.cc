#include "engine/journal/stops/stop_table.h"

#include <algorithm>
#include <array>

namespace runbook {
namespace {

using When = StopRow::When;
using Policy = StopRow::Policy;

constexpr auto kStopTable = std::to_array<StopRow>({
    {.kind = "repeated_change",
     .on_replay = Policy::decides,
     .condition = "An idempotent change would be repeated after later, finished work of its step",
     .answers = "`--reuse`, `--repeat`, `--rerun`",
     .reuse = "skips the change, which the earlier attempt made",
     .repeat = "makes the change again",
     .advice = "Choose reuse, unless the change has been reverted or corrected since."},
    {.kind = "changed_read",
     .on_replay = Policy::decides,
     .condition = "A read has another result than the one on which its step has already acted",
     .answers = "`--reuse`, `--repeat`, `--rerun`",
     .reuse = "keeps the earlier result",
     .repeat = "reads again",
     .advice = "Choose reuse if the step needs the value from before its own changes, and repeat "
               "if the read checks something that must hold now.",
     .prevention = "move the read into its own step, whose result is always kept, or set on_replay "
                   "= 'reuse' or 'repeat' on this step"},
    {.kind = "caught_failure",
     .on_replay = Policy::decides,
     .condition =
         "A call would be retried, although its step caught the error and made another change",
     .answers = "`--reuse`, `--repeat`, `--rerun`",
     .reuse = "keeps the earlier error, and takes the same branch",
     .repeat = "tries the call again",
     .advice = "Choose reuse if a later call took the place of the failed one, and repeat if the "
               "step still needs it."},
    {.kind = "overwritten_export",
     .without_edition = When::always,
     .on_replay = Policy::decides,
     .condition = "A command would replace its `stdout_file` after later changes of its step. JSON "
                  "reports this as `repeated_change`",
     .answers = "`--reuse`, `--repeat`, `--rerun`"},
    {.kind = "changed_call",
     .code = Code::outcome_unknown,
     .without_edition = When::always,
     .condition = "A finished non-idempotent call now has other arguments",
     .answers = "`--reuse`, `--new`, `--rerun`",
     .reuse = "continues with the recorded call instead",
     .advice = "Choose reuse, unless both calls must take effect.",
     .prevention = "read or compute the call's arguments in an earlier step, whose result is "
                   "always kept. Put a call that you add in a new step"},
    {.kind = "deleted_job",
     .on_replay = Policy::decides,
     .condition = "A step would delete a running or completed Job that it has created",
     .answers = "`--reuse`, `--repeat`, `--rerun`",
     .reuse = "keeps the Job",
     .repeat = "deletes the Job, so that it runs again",
     .advice = "Choose reuse, unless the Job must run a second time.",
     .prevention = "start the Job with kubectl.run_job, which attaches to it on resume"},
    {.kind = "repeated_work",
     .on_replay = Policy::decides,
     .condition = "Retrying a job would run its successful pods or allocations again",
     .answers = "`--repeat`",
     .repeat = "runs the whole job again, including its completed work",
     .prevention = "make the job's tasks idempotent, and set on_replay = 'repeat' on this step"},
    {.kind = "partial_load",
     .on_replay = Policy::decides,
     .condition =
         "A failed command would load its `stdin_file` again, without `--single-transaction`",
     .answers = "`--repeat`",
     .repeat = "if nothing of the file is left applied: loads all of it",
     .prevention = "load the file in one transaction, and set on_replay = 'repeat' on this step"},
    {.kind = "rollback",
     .on_replay = Policy::waives,
     .condition = "A side effect after a failure may have rolled back a finished change",
     .answers = "`--reuse`, `--rerun`, `rewind`",
     .reuse = "if nothing was rolled back: continues without repeating the change",
     .advice = "Choose reuse if those calls only reported the failure. After a rollback, cancel "
               "the run, or start over from the first step that was rolled back.",
     .prevention = "end a rollback with fail { 'rolled back', final = true }. If the calls only "
                   "report the failure, write on_fail({ reverts = false }, fn), or set on_replay = "
                   "'reuse' or 'repeat'"},
    {.kind = "module_rollback",
     .without_edition = When::always,
     .condition = "The run has rolled back its own deployment with a module's function. JSON "
                  "reports this as `rollback`",
     .answers = "`--rerun`, `rewind`"},
    {.kind = "reverted_deployment",
     .on_replay = Policy::waives,
     .is_about_finished_work = true,
     .condition = "A Helm release, Nomad job or Kubernetes workload that the run has deployed is "
                  "gone, or is again as it was before",
     .answers = "`--reuse`, `--rerun`, `rewind`",
     .reuse = "continues without deploying it again",
     .advice = "Start over to deploy it again. Choose reuse only if the remaining steps do not "
               "need this deployment.",
     .prevention = "use the module's own function for a removal or rollback that is part of the "
                   "procedure, or set on_replay = 'reuse' on this step"},
    {.kind = "failed_command",
     .code = Code::command_unconfirmed,
     .condition = "A failed non-idempotent command would run again without consent, or although "
                  "its step's probe reports that it is done",
     .answers = "`resume`, `--repeat`, `mark call-done`, `mark not-done`"},
    {.kind = "other_commit",
     .code = Code::run_outdated,
     .without_edition = When::never,
     .condition = "`run --continue` or `--once-for` would resume the run of another Git commit",
     .answers = "`--accept-changes`"},
    {.kind = "newer_run",
     .code = Code::run_outdated,
     .without_edition = When::at_terminal,
     .condition = "A later run of the recipe has succeeded",
     .answers = "`--accept-changes`"},
    {.kind = "other_clone",
     .code = Code::target_changed,
     .without_edition = When::never,
     .condition = "Another clone with this state directory has an unfinished run of the recipe. "
                  "`run --continue` always stops for this",
     .answers = "`resume RUN`, `--fresh`"},
    {.kind = "missing_file",
     .code = Code::files_differ,
     .without_edition = When::always,
     .condition = "In another working directory, a path that a finished call names is different",
     .answers = "`--restore-files`, `--rerun`, `--accept-files`"},
    {.kind = "missing_edit",
     .code = Code::files_differ,
     .condition =
         "Another working directory lacks a commit, a tag or an edit of a tracked file that "
         "the run has made",
     .answers = "`--restore-files`, `--rerun`, `--accept-files`"},
    {.kind = "changed_input",
     .on_replay = Policy::waives,
     .is_about_finished_work = true,
     .condition = "A project file has changed between sessions or at a prompt, after a finished "
                  "step or non-idempotent call used it",
     .answers = "`rewind`, `--rerun`, `--reuse`",
     .reuse = "keeps all work, results and approvals; only a later read gets the new content",
     .advice = "Choose reuse only if the finished work does not need the change.",
     .prevention =
         "set on_replay = 'reuse' on a step whose result stays valid when its files change"},
    {.kind = "removed_item",
     .on_replay = Policy::waives_without_edition,
     .is_about_finished_work = true,
     .condition = "After a step has read its files again, a finished item has left a loop's list, "
                  "and another is about to start",
     .answers = "`--reuse`, after a `skip` of any renamed item",
     .reuse = "if no new item repeats that work: runs the remaining items",
     .advice = "If an item has only a new key, restore the old key in the file, or first use skip "
               "--allow-unknown-step for the new item.",
     .prevention = "give the loop a key that a correction does not change"},
    {.kind = "changed_variable",
     .code = Code::target_unconfirmed,
     .without_edition = When::at_terminal,
     .condition = "An environment variable that selects a system has changed",
     .answers = "`--may-change VARIABLE`"},
    {.kind = "other_state",
     .code = Code::target_unconfirmed,
     .without_edition = When::at_terminal,
     .condition = "A Terraform backend no longer has the state that the run has used",
     .answers = "`--may-change TARGET`"},
    {.kind = "ignored_setting",
     .code = Code::target_unconfirmed,
     .without_edition = When::at_terminal,
     .condition = "A tool's setting selects a target that the module would not use",
     .answers = "The option that the error names"},
    {.kind = "mistyped_limit",
     .code = Code::limit_unmatched,
     .condition = "An exclusion in `--limit` matches no item, but resembles one",
     .answers = "A corrected `--limit`"},
});

}  // namespace

std::span<const StopRow> stop_table() {
  return kStopTable;
}

const StopRow& stop_row(std::string_view kind) {
  const auto* found = std::ranges::find(kStopTable, kind, &StopRow::kind);
  return found == kStopTable.end() ? kStopTable.front() : *found;
}

bool must_stop(std::string_view kind, const StopContext& context, const StopCase& found) {
  const StopRow& row = stop_row(kind);
  const bool is_waived = found.on_replay == OnReplay::reuse || found.on_replay == OnReplay::repeat;
  const bool can_waive = row.on_replay == Policy::waives_without_edition
                             ? context.edition < row.edition
                             : row.on_replay != Policy::none;
  if (is_waived && can_waive) {
    return false;
  }
  if (context.edition >= row.edition ||
      (found.on_replay == OnReplay::ask && row.on_replay == Policy::decides)) {
    return true;
  }
  switch (row.without_edition) {
    case When::always:
      return true;
    case When::attended:
      return !found.is_retry &&
             (found.is_open_question || context.attendance != Attendance::unattended);
    case When::at_terminal:
      return context.attendance == Attendance::terminal;
    case When::never:
      break;
  }
  return false;
}

}  // namespace runbook
