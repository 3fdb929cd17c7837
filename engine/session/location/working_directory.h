#pragma once
// The ID of the working directory: one copy of the project on one machine.

#include "engine/base/json.h"
#include "engine/journal/run_state.h"
#include "engine/session/run_options.h"

namespace runbook {

/// The option of `session.started` with the full name of the checked-out branch.
inline constexpr const char* kSessionBranch = "branch";

/// Returns the IDs of `options.root`. "directory" is a hash of the random file
/// .runbook/working-directory, of the inodes and birth times of that file and of the root, and of
/// the machine's ID and host name. It therefore survives a rename within a file system, but not a
/// copy, a restore from a cache or a cloned machine. Creates the file unless the session is a dry
/// run or a test. Without the file, as in a read-only checkout, the ID depends on the root and the
/// machine alone. On the volume of a cluster job, the machine does not count. "boot_directory" is
/// boot_directory_id(), and "directory_seed" hashes the file and the path.
Json working_directory_ids(const RunOptions& options);

/// Returns whether `options.root` has the "directory" or the "boot_directory" of `ids`.
bool is_recorded_directory(const RunOptions& options, const Json& ids);
bool is_directory_of(const RunOptions& options, const event::SessionStarted& session);
/// Returns whether the random file and the path are the session's, as in a new container after a
/// reboot. In CI, they come from a cache instead.
bool may_be_directory_of(const RunOptions& options, const event::SessionStarted& session);
/// Returns whether a session in this directory saw it through another container's mount.
bool is_other_container(const RunOptions& options, const event::SessionStarted& session);

}  // namespace runbook
