#pragma once
// Finds out what a terraform that was killed may have made without any state knowing of it.

#include <vector>

#include "engine/base/json.h"

namespace runbook::terraform {

/// Returns, by address, the id that a state has of each changed resource: "" if it has none, null
/// if terraform knows that it is unfinished and makes it anew. What the state lacks is absent.
/// `state` is as read_state() returns it, null too; `changes` are those that `plan` returns.
Json ids_in(const Json& state, const Json& changes);

/// Returns, as text for people, those `changes` of a plan that may exist twice if they are made
/// again: "aws_eip.front (its id is eip-1)". Only what is created or replaced can. `ids` are those
/// of the state as it is now. `intent` has what is known of the apply:
/// - `made`: what terraform was seen to begin, with the ids that it got; absent if runbook was
///   killed as well
/// - `asked`: the `ids` when a person was first asked. If one is new or another since, that person
///   has imported the resource, and it is in doubt no more
std::vector<std::string> in_doubt(const Json& changes, const Json& ids, const Json& intent);

/// Returns the addresses of the planned `actions` that may have run. No state records an action, so
/// all are in doubt unless `intent` has `action_started: false`.
std::vector<std::string> actions_in_doubt(const Json& actions, const Json& intent);

/// Returns the question for the operator. `program` is the result of typed().
std::string doubt_message(const std::vector<std::string>& resources,
                          const std::vector<std::string>& actions, const std::string& program);

}  // namespace runbook::terraform
