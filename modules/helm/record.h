#pragma once
// Reads the record that helm keeps of each revision: JSON, compressed, in base64, and in a Secret
// once more in base64.

#include "engine/base/json.h"

namespace runbook::helm {

/// Returns the record in `data.release` of the Secret, with all values and manifests, or null if it
/// cannot be read.
Json record_in(const std::string& data);

/// The length in bytes to which a description is shortened.
inline constexpr std::size_t kDescriptionLimit = 600;

/// Returns why the revision has its status, on one line: "Upgrade "app" failed: context deadline
/// exceeded". Empty if the record does not say.
std::string description_of(const Json& record);

/// Returns whether helm has noted that it could not make the revision.
bool has_failed(const Json& record);

/// Returns whether an install has created the revision, also after `uninstall --keep-history`.
bool is_install_record(const Json& record);

/// Returns whether a rollback has created the revision, and has failed or not finished.
bool is_failed_rollback(const Json& record);

/// Returns whether the release was uninstalled at this revision, even if a later one exists.
bool was_uninstalled(const Json& record);

/// Returns whether a description or an error message says that a signal stopped helm.
bool is_cancellation(const std::string& message);

/// Returns the name of an entry of the record's `hooks`: "Job/migrate".
std::string hook_name(const Json& hook);
/// Returns the name of a Kubernetes object: "Deployment/web".
std::string object_name(const Json& object);
/// Returns whether an entry of the record's `hooks` runs on this event, such as "post-install".
bool runs_on(const Json& hook, const char* event);
/// Returns whether the object is a Job or a Pod that has not completed successfully.
bool is_unfinished_job(const Json& object);

/// Returns the hook that has begun since `moment` of the record ("last_deployed" or "deleted"), for
/// people: "Job/migrate, begun at 2026-11-20T17:09:20Z". Empty if none has. Helm notes a hook
/// before it begins; a rollback copies the notes of old ones. Throws Error(Code::time_invalid) for
/// a time that cannot be read.
std::string begun_hook(const Json& record, const char* moment);

/// Returns the hook that failed, "Job/migrate", or an empty string.
std::string failed_hook(const Json& record);

/// Returns the Jobs and Pods of failed or unfinished hooks that helm will not delete before it runs
/// the hook again, because of their hook-delete-policy: "job/migrate".
std::vector<std::string> leftover_hooks(const Json& record);

/// Returns the chart with its version: "web-1.2.0"; "-" if the record does not say.
std::string chart_of(const Json& record);
/// Returns the version of the application in the chart, or an empty string.
std::string app_version_of(const Json& record);

}  // namespace runbook::helm
