#pragma once
// Selects a project's store from --state, the environment and runbook.yaml, in that order.

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engine/store/shared_store.h"

namespace runbook {

/// Returns whether the value of --state or RUNBOOK_STATE is a URL rather than a directory.
bool is_state_url(std::string_view state);
/// Throws Error(usage) if the value looks like "host:5432/database", unless `folder`, the directory
/// that it would name, exists.
void reject_address_without_scheme(const std::string& state, const std::filesystem::path& folder);
/// Returns whether the configuration file at `path` may name a database. Does not parse it,
/// so that other mistakes in the file do not disturb projects with a local store.
bool mentions_database(const std::filesystem::path& path);

/// Returns the settings for the database at `url`, or for the one in runbook.yaml if `url` is
/// empty; null if there is none. The project may be empty. Throws Error(usage |
/// configuration_invalid), which never quotes the URL.
std::shared_ptr<const SharedStoreSettings> shared_store_settings(const std::filesystem::path& root,
                                                                 const std::string& url);

struct Project;
/// For an unattended start: returns the project with settings that wait for an unavailable
/// database, for `limit` or lease.outage, whichever is shorter.
Project waiting_for_database(Project project,
                             std::chrono::milliseconds limit = std::chrono::minutes(1));
/// Throws Error(configuration_invalid) if the project has no name. REQUIRES: its store is shared.
void require_project_name(const Project& project);

// The rules for settings. Each text continues a sentence that starts with the setting's name.

/// Returns an empty string for a valid URL.
std::string database_url_problem(std::string_view url);
inline constexpr const char* kProjectNameRule =
    "must have 1 to 100 letters, digits, _, -, . and /, and start with a letter or digit";
bool is_project_name(std::string_view name);
inline constexpr const char* kLeaseTimeRule =
    "must be a duration from 500ms to 1d, such as 30s or 2m";
std::optional<std::chrono::milliseconds> parse_lease_time(std::string_view text);
/// Returns the member "duration", "outage" or "grace".
std::chrono::milliseconds& lease_time(LeaseTimes& times, std::string_view name);

}  // namespace runbook
