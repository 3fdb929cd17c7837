#pragma once
// Reads what devspace prints. All texts are without the codes of a terminal.

#include <optional>
#include <vector>

#include "engine/base/json.h"

namespace runbook::devspace {

/// Returns what stands behind `fatal` on stderr: why devspace itself gave up. Empty if it did not.
std::string fatal_text(std::string_view err);
/// Returns what stands before that, the words of the programs that it ran: all of it if devspace
/// did not give up.
std::string before_fatal(std::string_view err);
/// Returns the warning that devspace has no client for the cluster; it then goes on without one.
/// Empty if it has one.
std::string client_warning(std::string_view err);

/// A deployment that failed.
struct FailedDeployment {
  std::string name;    ///< of devspace.yaml
  std::string reason;  ///< helm's, in one line
};
/// Returns the first deployment that failed, or nullopt if none did. devspace tells it on
/// stdout; stderr has only "exit status 1".
std::optional<FailedDeployment> failed_deployment(std::string_view out);

/// Returns what the lines "deploy:app …" say, {} without any: { app = { outcome = "deployed" or
/// "skipped", with = "helm" or "kubectl", revision } }. What no line says is absent.
Json deployments_told(std::string_view out);
/// Returns the names in the lines "purge:app Successfully deleted …".
std::vector<std::string> purged_told(std::string_view out);

/// Returns the output of a command without what devspace said before it ran the command.
std::string without_greeting(std::string_view out);

/// Returns the rows of the first table in `out`: { name = …, status = … }, keys in lower case.
/// Throws Error(Code::tool_output), which names `command`, if there is no table.
Json table_rows(std::string_view out, std::string_view command);

/// Returns the values of the variables in the output of `devspace print` whose names look like
/// secrets. A value that devspace has wrapped is also returned line by line.
std::vector<std::string> printed_secrets(std::string_view out);

/// Returns { path, config } of what `devspace print` says. Throws Error(Code::tool_output) if it
/// does not have both, and Error(Code::yaml_invalid).
Json printed_config(std::string_view out);

/// Returns whether `devspace print` lists the variable with another value. Only the first word is
/// compared, because the table wraps long values.
bool prints_other_value(std::string_view out, std::string_view name, std::string_view value);

}  // namespace runbook::devspace
