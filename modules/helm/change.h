#pragma once
// What an upgrade and a rollback have in common. Each gives a release a new revision, which carries
// a mark, so that it can be found again after an interruption.

#include "modules/helm/history.h"
#include "modules/helm/workloads.h"
#include "modules/tool.h"

namespace runbook::helm {

/// A field of an intent: runbook stopped helm because a pod exceeded a limit. That is a failure,
/// not an interruption.
inline constexpr const char* kGaveUp = "gave_up";

/// The field of an intent that identifies its call in every attempt.
inline constexpr const char* kCall = "call";

/// Returns the intent of a change that begins now, to which the caller adds `result` and `text`.
/// `label` is kUpgradeLabel or kRollbackLabel. Throws Error(Code::helm_pending), transient, if the
/// release is half-way, but for two cases. A rollback may take back what an upgrade of this run has
/// left so. And if an earlier attempt of this step did that, run_change() first deletes the record
/// of that revision, but none of its objects: the next helm knows them as its own. Only in prepare.
Json begin_change(Call& call, const std::vector<Revision>& history, const char* label);

/// Changes the intent so that run_change() first deletes the records of the release's failed
/// revisions, which makes the upgrade an install. See reinstall.h.
void make_reinstall(const Call& call, Json& intent);

/// Returns the state without the revisions whose records run_change() deletes for this intent.
ReleaseState without_deleted_revisions(ReleaseState state, const Json& intent);

/// Returns the intent of this very call if it was cut off while it waited for what it had deployed;
/// the new attempt then only waits. Otherwise returns nullopt. Only in prepare.
std::optional<Intent> cut_off_intent(Call& call, const std::vector<Revision>& history);
/// Returns whether the call has such an intent, so that only wait_on() is left to do.
bool waits_on(const Call& call);

/// Returns whether a call of this run has left the newest revision half-way, and its helm has
/// ended.
bool is_left_by_run(Call& call, const std::vector<Revision>& history);
/// Runs helm, and says all the time why it waits. Returns the fields of revision_fields() if helm's
/// records say that it is deployed, whatever helm said. Otherwise throws what helm said, with the
/// effect by the records. Throws Error(Code::kubernetes_conflict) if another operation has replaced
/// the revision, and the errors of history_of() and wait_until_ready().
Task<Json> run_change(Call& call, tool::Command command);
/// Waits for a change whose helm has ended in an earlier attempt. Returns and throws as
/// run_change().
Task<Json> wait_on(Call& call);

/// Returns what became of a change that was cut off, as at_work() and settle() say. If it is
/// deployed and not ready yet, notes that in the intent and returns a failed outcome: the next
/// attempt only waits. Throws as history_of(), settle() and unready_of().
Task<Outcome> probe_change(Call& call);

/// Returns what makes two calls the same call: the options without times, limits, `login` and
/// `repeat_hooks`, with digests of the files of values that are there. Throws as read_file().
Json change_identity(Call& call);

}  // namespace runbook::helm
