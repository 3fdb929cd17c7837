// The rows of the table of stops. stop_table.cc decides with them.

#include <algorithm>
#include <array>
#include <cstddef>

#include "engine/journal/stops/stop_table.h"

namespace runbook {
namespace {

using Policy = StopRow::Policy;
using Remedy = StopRemedy::Type;
using Answers = decltype(StopRow::answers);

constexpr Answers kChangeAnswers{
    {{Remedy::reuse, "if it is still in place: skips the change, which the earlier attempt made"},
     {Remedy::repeat, "if it has been reverted or corrected since: makes the change again"},
     {Remedy::start_over}}};
constexpr Answers kInputAnswers{{{Remedy::update_inputs}, {Remedy::cancel}}};
constexpr std::string_view kInputPrevention =
    "set on_change on the step, or on_replay = 'reuse' if it reads live data that Git does not "
    "track";
constexpr Answers kFileAnswers{{{Remedy::other, "`--rerun`"}, {Remedy::other, "`--accept-files`"}}};

constexpr auto kStopTable = std::to_array<StopRow>({
    {.kind = StopKind::repeated_change,
     .name = "repeated_change",
     .on_replay = Policy::decides,
     .condition = "An idempotent change would be repeated after later, finished work of its step",
     .answers = kChangeAnswers},
    {.kind = StopKind::changed_read,
     .name = "changed_read",
     .on_replay = Policy::decides,
     .condition = "A read has another result than the one on which its step has already acted",
     .answers =
         {{{Remedy::reuse,
            "if the step needs the value from before its own changes: keeps the earlier result"},
           {Remedy::repeat, "if the read checks something that must hold now: reads again"},
           {Remedy::start_over}}},
     .prevention = "move the read into its own step, whose result is always kept, or set on_replay "
                   "= 'reuse' or 'repeat' on this step"},
    {.kind = StopKind::caught_failure,
     .name = "caught_failure",
     .on_replay = Policy::decides,
     .condition =
         "A call would be retried, although its step caught the error and made another change",
     .answers = {{{Remedy::reuse,
                   "if a later call took the place of the failed one: keeps the earlier error, and "
                   "takes the same branch"},
                  {Remedy::repeat, "if the step still needs it: tries the call again"},
                  {Remedy::start_over}}}},
    {.kind = StopKind::overwritten_export,
     .name = "overwritten_export",
     .on_replay = Policy::decides,
     .condition = "A command would replace its `stdout_file` after later changes of its step. JSON "
                  "reports this as `repeated_change`",
     .answers = kChangeAnswers},
    {.kind = StopKind::overwritten_edit,
     .name = "overwritten_edit",
     .on_replay = Policy::decides,
     .condition = "A repeated `fs.write` or `fs.copy` would overwrite an edit from outside its "
                  "step. JSON reports this as `repeated_change`",
     .answers = kChangeAnswers},
    {.kind = StopKind::outdated_answer,
     .name = "outdated_answer",
     .on_replay = Policy::decides,
     .condition = "An earlier `--repeat` would decide a conflict, although the step has finished "
                  "more work since. JSON reports the kind of that conflict",
     .answers = kChangeAnswers},
    {.kind = StopKind::changed_call,
     .name = "changed_call",
     .code = Code::outcome_unknown,
     .condition = "A finished non-idempotent call now has other arguments",
     .answers =
         {{{Remedy::reuse,
            "if only one of the calls may take effect: continues with the recorded call instead"},
           {Remedy::new_call, "if both must take effect: makes the new call as well"},
           {Remedy::start_over}}},
     .prevention = "read or compute the call's arguments in an earlier step, whose result is "
                   "always kept. Put a call that you add in a new step"},
    {.kind = StopKind::deleted_job,
     .name = "deleted_job",
     .on_replay = Policy::decides,
     .condition = "A step would delete a running or completed Job that it has created",
     .answers = {{{Remedy::reuse, "if the Job must run only once: keeps the Job"},
                  {Remedy::repeat,
                   "if it must run a second time: deletes the Job, so that it runs again"},
                  {Remedy::start_over}}},
     .prevention = "start the Job with kubectl.run_job, which attaches to it on resume"},
    {.kind = StopKind::repeated_work,
     .name = "repeated_work",
     .on_replay = Policy::decides,
     .condition = "Retrying a job would run its successful pods or allocations again",
     .answers = {{{Remedy::repeat,
                   "if its tasks are safe to repeat: runs the whole job again, including its "
                   "completed work"},
                  {Remedy::cancel}}},
     .prevention = "make the job's tasks idempotent, and set on_replay = 'repeat' on this step"},
    {.kind = StopKind::partial_load,
     .name = "partial_load",
     .on_replay = Policy::decides,
     .condition =
         "A failed command would load its `stdin_file` again, without `--single-transaction`",
     .answers = {{{Remedy::repeat, "if nothing of the file is left applied: loads all of it"},
                  {Remedy::cancel}}},
     .prevention = "load the file in one transaction, and set on_replay = 'repeat' on this step"},
    {.kind = StopKind::rollback,
     .name = "rollback",
     .condition = "A side effect after a failure may have rolled back a finished change",
     .answers = {{{Remedy::cancel, "if the change was rolled back: "},
                  {Remedy::reuse,
                   "if nothing was rolled back: continues without repeating the change"},
                  {Remedy::start_over, "to make the change again: "}}},
     .prevention = "end a rollback with fail { 'rolled back', final = true }. If the calls only "
                   "report the failure, write on_fail({ reverts = false }, fn)"},
    {.kind = StopKind::module_rollback,
     .name = "module_rollback",
     .condition = "The run has rolled back its own deployment with a module's function. JSON "
                  "reports this as `rollback`",
     .answers = {{{Remedy::cancel}, {Remedy::start_over}}}},
    {.kind = StopKind::reverted_deployment,
     .name = "reverted_deployment",
     .is_about_finished_work = true,
     .condition = "A Helm release, Nomad job or Kubernetes workload that the run has deployed is "
                  "gone, or has another version",
     .answers = {{{Remedy::reuse,
                   "if the remaining steps do not need it: continues without deploying it again"},
                  {Remedy::start_over, "to deploy it again: "}}},
     .prevention = "use the module's own function for a change, removal or rollback that is part "
                   "of the procedure"},
    {.kind = StopKind::failed_command,
     .name = "failed_command",
     .code = Code::command_unconfirmed,
     .condition =
         "A failed non-idempotent command would run again without consent. A plain `resume` "
         "does not count as consent if the script has finished a command, or the step's probe "
         "reports that it is done",
     .answers = {{{Remedy::other, "`resume`"},
                  {Remedy::other, "`--repeat`"},
                  {Remedy::other, "`mark call-done`"},
                  {Remedy::other, "`mark not-done`"}}}},
    {.kind = StopKind::other_commit,
     .name = "other_commit",
     .code = Code::run_outdated,
     .condition = "`run --continue` or `--once-for` would resume the run of another Git commit",
     .answers = {{{Remedy::other, "`run --restart`"},
                  {Remedy::cancel},
                  {Remedy::other, "`--accept-changes`"}}}},
    {.kind = StopKind::changed_commit,
     .name = "changed_commit",
     .code = Code::run_outdated,
     .condition = "The checkout is on another branch, or another working directory is not at the "
                  "commit that the last session left, or has uncommitted changes of other tracked "
                  "files",
     .answers = {{{Remedy::other, "`git switch` or `git stash`"},
                  {Remedy::other, "`--accept-changes`"}}}},
    {.kind = StopKind::other_container,
     .name = "other_container",
     .code = Code::run_outdated,
     .condition = "A new container has the run's directory at another commit, after a gate was "
                  "approved",
     .answers = {{{Remedy::other, "`git switch`"}, {Remedy::other, "`--accept-changes`"}}}},
    {.kind = StopKind::untracked_files,
     .name = "untracked_files",
     .code = Code::run_outdated,
     .only_at_terminal = true,
     .condition = "Another working directory has untracked files, or "
                  "uncommitted changes that a killed session may have made",
     .answers = {{{Remedy::other, "`git stash`"}, {Remedy::other, "`--accept-changes`"}}}},
    {.kind = StopKind::old_commit,
     .name = "old_commit",
     .condition = "HEAD has moved, and a finished step has run Git in the checkout, or has the old "
                  "commit in its result",
     .answers = {{{Remedy::update_inputs}}}},
    {.kind = StopKind::newer_run,
     .name = "newer_run",
     .code = Code::run_outdated,
     .condition = "A later run of the recipe has succeeded",
     .answers = {{{Remedy::cancel}, {Remedy::other, "`--accept-changes`"}}}},
    {.kind = StopKind::later_run,
     .name = "later_run",
     .code = Code::run_outdated,
     .condition = "`undo` could revert the side effects of a later run of the recipe",
     .answers = {{{Remedy::other, "`undo --despite RUN`"}}}},
    {.kind = StopKind::other_run,
     .name = "other_run",
     .code = Code::unfinished_run,
     .condition = "`resume` without a run would take another one than `status` shows",
     .answers = {{{Remedy::other, "`resume RUN`"}}}},
    {.kind = StopKind::other_clone,
     .name = "other_clone",
     .code = Code::target_changed,
     .condition = "Another clone with this state directory has an unfinished run of the recipe",
     .answers = {{{Remedy::other, "`resume RUN`"}, {Remedy::other, "`--fresh`"}}}},
    {.kind = StopKind::stopped_run,
     .name = "stopped_run",
     .code = Code::unfinished_run,
     .condition = "`run --continue` or `--once-for` would resume a run after `runbook stop`",
     .answers = {{{Remedy::other, "`resume RUN`"}, {Remedy::cancel}}}},
    {.kind = StopKind::missing_file,
     .name = "missing_file",
     .code = Code::files_differ,
     .condition = "In another working directory, a path that a finished call names is different",
     .answers = kFileAnswers},
    {.kind = StopKind::missing_edit,
     .name = "missing_edit",
     .code = Code::files_differ,
     .condition =
         "Another working directory lacks a commit, a tag or an edit of a tracked file that "
         "the run has made",
     .answers = kFileAnswers},
    {.kind = StopKind::unsaved_work,
     .name = "unsaved_work",
     .code = Code::files_differ,
     .condition = "Another working directory lacks the run's branch, its staged changes, its edits "
                  "in a new submodule, or a deleted file that a rewind needs",
     .answers = {{{Remedy::other, "`git switch` or `git add`"},
                  {Remedy::other, "`--rerun`"},
                  {Remedy::other, "`--accept-files`"}}}},
    {.kind = StopKind::changed_input,
     .name = "changed_input",
     .on_replay = Policy::accepts_untracked,
     .is_about_finished_work = true,
     .condition = "A file has changed after a finished step passed it to a module, or after a "
                  "finished non-idempotent call of an unfinished step used it. Or such a call now "
                  "follows an inserted step",
     .answers = kInputAnswers,
     .prevention = kInputPrevention},
    {.kind = StopKind::changed_command_input,
     .name = "changed_command_input",
     .on_replay = Policy::accepts_untracked,
     .is_about_finished_work = true,
     .condition =
         "A file has changed that a finished step's command or `setup` has read, or that "
         "an approval covers. Or a finished step's output is gone, or its code has changed",
     .answers = kInputAnswers,
     .prevention = kInputPrevention},
    {.kind = StopKind::edited_value,
     .name = "edited_value",
     .condition = "A finished step has used a value, helper or result that has changed, or now "
                  "follows an inserted step. JSON reports this as `changed_command_input`",
     .answers = kInputAnswers},
    {.kind = StopKind::removed_item,
     .name = "removed_item",
     .is_about_finished_work = true,
     .condition = "After a step has read its files again, a finished item has left a loop's list, "
                  "and another is about to start",
     .answers =
         {{{Remedy::cancel},
           {Remedy::reuse,
            "if no new item repeats that work: runs the remaining items. If an item has only a new "
            "key, restore the old key, or first use skip --allow-unknown-step for the new item"}}},
     .prevention = "give the loop a key that a correction does not change"},
    {.kind = StopKind::changed_secret,
     .name = "changed_secret",
     .code = Code::secret_changed,
     .condition = "A secret parameter without `may_change` has changed after a non-idempotent call "
                  "received it, or a step returned it",
     .answers = {{{Remedy::other, "`--may-change NAME`"}, {Remedy::cancel}}}},
    {.kind = StopKind::stored_secret,
     .name = "stored_secret",
     .code = Code::secret_changed,
     .condition = "A secret without `may_change` has changed after a finished step with side "
                  "effects used it",
     .answers = {{{Remedy::update_inputs}, {Remedy::other, "`--may-change NAME`"}}}},
    {.kind = StopKind::read_of_store,
     .name = "read_of_store",
     .code = Code::store_was_read,
     .condition = "A command has read the state directory, in which a run has stored secrets",
     .answers = {{{Remedy::other, "`--rerun`"}, {Remedy::other, "`--reuse`"}}}},
    {.kind = StopKind::changed_variable,
     .name = "changed_variable",
     .code = Code::target_unconfirmed,
     .condition = "An environment variable that selects a system has changed, or the context of "
                  "the default kubeconfig",
     .answers = {{{Remedy::other, "`--may-change VARIABLE`"}}}},
    {.kind = StopKind::other_state,
     .name = "other_state",
     .code = Code::target_unconfirmed,
     .condition = "A Terraform backend no longer has the state that the run has used, or the run's "
                  "edit of the backend is gone",
     .answers = {{{Remedy::other, "`--may-change TARGET`"}}}},
    {.kind = StopKind::ignored_setting,
     .name = "ignored_setting",
     .code = Code::target_unconfirmed,
     .condition = "A tool would follow a setting that its module ignores",
     .answers = {{{Remedy::other, "The option that the error names"}}}},
    {.kind = StopKind::mistyped_limit,
     .name = "mistyped_limit",
     .code = Code::limit_unmatched,
     .condition = "An exclusion in `--limit` matches no item, and has no brackets",
     .answers = {{{Remedy::other, "A corrected `--limit`"}}}},
    {.kind = StopKind::ambiguous_root,
     .name = "ambiguous_root",
     .code = Code::ambiguous_root,
     .condition = "A new run starts in a checkout below another project's root",
     .answers = {{{Remedy::other, "`--state OUTER/.runbook`"},
                  {Remedy::other, "`mkdir .runbook`"}}}},
});
static_assert(std::ranges::is_sorted(kStopTable, {}, &StopRow::kind) &&
              static_cast<std::size_t>(kStopTable.back().kind) + 1 == kStopTable.size());

}  // namespace

std::span<const StopRow> stop_table() {
  return kStopTable;
}

}  // namespace runbook
