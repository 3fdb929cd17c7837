#pragma once
// Who and where we are, as the journal records it.

#include <string>
#include <vector>

namespace runbook {

/// Returns the name of this process's account; for root under sudo, of the one that called sudo. No
/// variable but SUDO_USER counts, since the name decides who may answer a gate. If the account has
/// no name, it is "uid 1000".
std::string user_name();
/// Returns the name of this machine.
std::string host_name();
/// Returns "user@host": how events name a person.
std::string actor_name();
/// Returns the names of the groups of user_name()'s account; without one, of this process's groups.
std::vector<std::string> group_names();

/// Makes this process act for a user whom the proxy of `runbook serve` has authenticated. The
/// functions above then describe that user, and actor_name() returns "USER@web". Child processes
/// are not affected. REQUIRES: no other thread is running.
void act_for_web_user(std::string name, std::vector<std::string> groups);
bool acts_for_web_user();

}  // namespace runbook
