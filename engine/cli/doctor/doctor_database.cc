// The database of a shared store: connection, TLS, schema, privileges and key. Also the local store
// that it has replaced.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/cli/doctor/doctor.h"
#include "engine/cli/doctor/doctor_keys.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/state_warnings.h"
#include "engine/store/database_health.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

using Is = Finding::State;

Finding tls_finding(const DatabaseHealth& health) {
  const std::string& host = health.host;
  if (health.is_encrypted) {
    return {Is::ok, "tls", "the connection is encrypted", ""};
  }
  const bool is_loopback =
      host == "localhost" || host == "::1" ||
      (host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos);
  if (is_loopback || host.starts_with('/') || host.starts_with('@')) {
    return {Is::ok, "tls", "not used; the connection does not leave this machine", ""};
  }
  return {Is::remark, "tls",
          fmt::format("the connection to {} is not encrypted: others on the network can read and "
                      "change journals and logs",
                      host),
          "enable TLS on the server, and add ?sslmode=verify-full to the URL"};
}

Finding privileges_finding(const DatabaseHealth& health) {
  if (health.is_read_only) {
    return {Is::wrong, "privileges", "the database is read-only, or a replica",
            "connect to the primary server"};
  }
  if (health.denied.empty()) {
    return {Is::ok, "privileges", fmt::format("role {} can read and write", health.role), ""};
  }
  const std::size_t others = health.denied.size() - 1;
  return with_hint({Is::wrong, "privileges",
                    fmt::format("role {} may not use {}{}", health.role, health.denied.front(),
                                others == 0 ? "" : fmt::format(" and {} more", others))},
                   format_sentence("as the owner of the schema, renew the grants: {}",
                                   CommandLine{"store init"}));
}

Finding project_finding(const std::vector<std::string>& projects, const std::string& name) {
  if (std::ranges::find(projects, name) != projects.end()) {
    return {Is::ok, "project", name, ""};
  }
  if (projects.empty()) {
    return {Is::ok, "project", name + "; the first run creates it", ""};
  }
  return with_hint(
      {Is::remark, "project",
       fmt::format("the database has no project {}, so a run would be rejected. It has: {}", name,
                   fmt::join(projects, ", "))},
      format_sentence("correct project: in runbook.yaml, or RUNBOOK_PROJECT. If the project is "
                      "new, create it: {}",
                      CommandLine{"store init"}));
}

void look_at_replaced_store(const Project& project, std::vector<Finding>& findings) {
  std::error_code absent;
  if (!std::filesystem::exists(database_file(project.state), absent)) {
    return;
  }
  try {
    const std::vector<RunRow> runs = open_store(project.state, OpenMode::read_only)->list_runs();
    const auto unfinished = std::ranges::count_if(runs, is_unfinished);
    if (!runs.empty()) {
      findings.push_back(with_hint(
          {unfinished > 0 ? Is::wrong : Is::remark, "local",
           fmt::format("{} has not been moved: the database may lack its runs ({} finished, "
                       "{} unfinished), project state and nonces",
                       database_file(project.state).string(), std::ssize(runs) - unfinished,
                       unfinished)},
          format_sentence("{}; or, if it is obsolete or a copy of a moved store: {}",
                          CommandLine{"store move"}, set_aside_command(project))));
    }
  } catch (const Error& error) {
    if (error.code != Code::store_moved || !error.detail.value("finished", false)) {
      findings.push_back(wrong("local", error));
    }
  }
}

bool look_at_server(const SharedStoreSettings& settings, std::vector<Finding>& findings) {
  const DatabaseHealth health = inspect_database(settings);
  findings.push_back(
      {Is::ok, "database",
       fmt::format("{} on {} as {}; PostgreSQL {}, libpq {}", health.database, health.host,
                   health.role, health.server_version, health.client_version),
       ""});
  findings.push_back(tls_finding(health));
  if (!health.has_fsync) {
    findings.push_back({Is::remark, "fsync",
                        "the server has fsync off: if its machine crashes, recorded steps can be "
                        "lost and run again",
                        "set fsync = on in postgresql.conf"});
  }
  if (health.schema_error) {
    findings.push_back(wrong("schema", *health.schema_error));
    return false;
  }
  findings.push_back({Is::ok, "schema", fmt::format("format {}", health.format), ""});
  findings.push_back(privileges_finding(health));
  if (findings.back().state == Is::wrong) {
    return false;
  }
  if (!settings.project.empty()) {
    findings.push_back(project_finding(health.projects, settings.project));
  }
  findings.push_back(key_finding(settings));
  return true;
}

}  // namespace

bool look_at_database(const Project& project, std::vector<Finding>& findings) {
  bool is_usable = false;
  try {
    is_usable = look_at_server(*project.shared, findings);
  } catch (const Error& error) {
    findings.push_back(wrong(error.code == Code::state_key_missing ? "key" : "database", error));
  }
  look_at_replaced_store(project, findings);
  return is_usable;
}

}  // namespace runbook
