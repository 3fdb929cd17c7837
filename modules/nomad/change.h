#pragma once
// What run_job and revert have in common: each makes a new version of a job, once. A change is
// bound to the version before it, so it can only have made the one that follows. After an
// interruption that version is looked at, whatever came later.
//
// An intent has `id`, `namespace`, `type`, `before` (index of the version before; 0: none),
// `version` (number of the one that it makes), `mark` (of this very call), `begun`, `text`, and
// - `digest` of the job that the new version must be; if absent, the mark stands in its submission
// - `sends`: whether there is a request to send; if not, a call that was cut off has done nothing
// - `index`, once it is known that Nomad has taken the change
// - `content` of the version that the call waits for, once it is known, and its `exact` digest if
//   it differs only in counts from the version before
// - `cut_off`, if the call ended while it waited: the next attempt waits on

#include "modules/nomad/rollout.h"

namespace runbook::nomad {

/// Returns the intent of a change of `versions.front()`, or of a new job if there is none. Its text
/// begins with `verb`. The caller adds `sends`, `digest`, and a new job's `type`. Only in prepare.
Json intent_for(Call& call, const Agent& agent, const std::string& id, const Json& versions,
                const std::string& verb);

/// Returns the intent of this very call if it was cut off while it waited; the new attempt then
/// only waits. Otherwise returns nullopt. Only in prepare.
std::optional<Intent> cut_off_intent(const Call& call);
/// Prepares a change. Returns cut_off_intent() if there is one, and otherwise the intent that
/// `begin` makes.
template <Task<Json> (*begin)(Call& call, Agent& agent)>
Task<Intent> prepare_change(Call& call) {
  if (std::optional<Intent> cut_off = cut_off_intent(call)) {
    co_return std::move(*cut_off);
  }
  Agent agent(call);
  Json intent = co_await begin(call, agent);
  co_return Intent{std::move(intent), {}};
}

/// The request that makes a version. Without a path there is nothing to send.
struct ChangeRequest {
  std::string method, path;
  Json body;
};
/// Returns the request that makes a new version of the same stored job, and notes it in the intent.
/// Nomad ignores the registration of an unchanged job, even if that has failed.
ChangeRequest another_try(const Json& job, Json& intent);
/// Returns whether another_try() replaces a service's failed allocations. It does not in a group
/// with reschedule { attempts = 0 }.
bool is_restartable_service(const Json& job);

/// Sends the request, if it has a path, and follows the version that the call's intent makes.
/// Returns the fields of rollout_fields() but `next_launch`. Throws as follow() and Agent::send().
Task<Json> carry_out(Call& call, Agent& agent, ChangeRequest request);

/// Finds out what became of a change that was cut off. One that has happened is left to the next
/// attempt, as by leave_to_next_attempt(). Throws as Agent::get().
Task<Outcome> probe_change(Call& call);

/// Notes in the intent, which has its `index`, that a change has happened although the wait for it
/// was cut off. Returns a failed outcome: the next attempt only waits.
Task<Outcome> leave_to_next_attempt(Call& call, Json intent);

/// Returns whether the submission of the intent's `version` has its `mark`, or nullopt if this
/// Nomad keeps no submissions. Throws as Agent::get().
Task<std::optional<bool>> has_mark(Agent& agent, Json intent);

/// Returns what makes two calls on an existing job the same call.
Json change_identity(Call& call);

/// Returns a digest that stays the same however often the job is registered.
std::string digest_of(Json job);

}  // namespace runbook::nomad
