#include "engine/cli/doctor/doctor_job.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdlib>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/state_keys.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/version_range.h"
#include "engine/cluster/job_request.h"
#include "engine/recipe/project_store.h"

namespace runbook {
namespace {

using Is = Finding::State;

constexpr std::chrono::seconds kProxyStartTime{10};
constexpr std::size_t kLongestReportedText = 600;  // see send_check_report()

Finding job_version_finding(const JobExpectations& expected) {
  const std::string own = JobRequest::program_version();
  if (version_numbers(own) < version_numbers(expected.version)) {
    return {
        Is::wrong, "image",
        fmt::format("the job has runbook {}, but you have {}", own, expected.version),
        fmt::format("build an image with your version, and set clusters.{}.image to it; without "
                    "an image, upgrade runbook on the Nomad clients",
                    expected.cluster)};
  }
  return {Is::ok, "image", "runbook " + own, ""};
}

Finding job_secrets_finding(const JobExpectations& expected) {
  std::vector<std::string> missing;
  for (const auto& [name, source] : expected.secrets) {
    if (const char* value = std::getenv(name.c_str()); value == nullptr || *value == 0) {
      missing.push_back(fmt::format("{} ({})", name, source));
    }
  }
  if (missing.empty()) {
    return {Is::ok, "secrets", fmt::format("{0} of {0} are set", expected.secrets.size()), ""};
  }
  return {Is::wrong, "secrets", fmt::format("missing or empty: {}", fmt::join(missing, ", ")),
          fmt::format("store each in the job's namespace, or correct clusters.{}.secrets",
                      expected.cluster)};
}

/// The usual hints assume that the reader can change this machine. `has` searches libpq's message.
void adapt_connection_hint(Finding& finding, const std::string& cluster) {
  const auto has = [&finding](const char* text) {
    return finding.text.find(text) != std::string::npos;
  };
  if (finding.cause == "password_command") {
    finding.hint = fmt::format(
        "correct RUNBOOK_STATE_PASSWORD_COMMAND in clusters.{}.env; the image must have its "
        "program, and the job its credentials",
        cluster);
  } else if (has("password authentication failed")) {
    finding.hint = fmt::format(
        "check that this role exists, and that the job has its current password; see "
        "clusters.{0}.env and clusters.{0}.secrets",
        cluster);
  } else if (finding.cause == "login") {
    finding.hint = fmt::format(
        "set RUNBOOK_STATE_USER in clusters.{}.env and RUNBOOK_STATE_PASSWORD in its secrets, and "
        "allow that role to connect from the cluster",
        cluster);
  } else if (has("certificate") || has("SSL")) {
    finding.what = "tls";
    finding.hint = fmt::format(
        "the job's URL (clusters.{}.state, or state) needs a host that the server's certificate "
        "names, and sslrootcert=FILE with the relative path of its CA in the project",
        cluster);
  } else if (finding.cause == "connection") {
    finding.hint = fmt::format(
        "set clusters.{}.state to the URL at which jobs reach the database, and check firewalls "
        "and network policies",
        cluster);
  } else if (finding.cause == "library") {
    finding.hint = fmt::format("install libpq5 in clusters.{}.image", cluster);
  }
}

/// Each side must be able to read what the other encrypts. Throws Error(state_key_missing).
std::string compare_team_keys(const std::vector<std::string>& yours) {
  const std::vector<std::string> own = StateKeys::from_environment().ids();
  if (own.empty()) {
    throw Error(Code::state_key_missing, "the job has no RUNBOOK_STATE_KEY");
  }
  if (!yours.empty() && (std::ranges::count(own, yours.front()) == 0 ||
                         std::ranges::count(yours, own.front()) == 0)) {
    throw Error(Code::state_key_missing, fmt::format("the job has key {}, but you have key {}",
                                                     fmt::join(own, ", "), fmt::join(yours, ", ")));
  }
  return fmt::format("key {} encrypts", own.front());
}

/// Completes the database's verdict, which is absent if the database is unreachable.
void check_job_key(const JobExpectations& expected, std::vector<Finding>& findings) {
  const auto is_key = [](const Finding& finding) { return finding.what == "key"; };
  try {
    const std::string text = compare_team_keys(expected.keys);
    if (std::ranges::none_of(findings, is_key)) {
      findings.push_back({Is::ok, "key", text, ""});
    }
  } catch (const Error& error) {
    std::erase_if(findings, is_key);
    findings.push_back(wrong("key", error));
  }
}

}  // namespace

std::vector<Finding> check_inside_job(const Project& project, const JobExpectations& expected) {
  const char* workspace = std::getenv("RUNBOOK_WORKSPACE");
  if (workspace == nullptr || !project.shared) {
    refuse_with_advice(
        Code::usage, "--in-job is for cluster jobs",
        format_advice("{}", CommandLine{.command = "doctor", .options = {{"--on CLUSTER"}}}));
  }
  const std::string& cluster = expected.cluster;
  std::vector<Finding> findings{job_version_finding(expected), job_secrets_finding(expected)};
  if (access(workspace, W_OK) != 0) {
    findings.push_back(
        {Is::wrong, "volume", fmt::format("user {} cannot write to {}", getuid(), workspace),
         fmt::format("check the storage class, and the user in clusters.{}.patch", cluster)});
  }
  if (look_at_database(waiting_for_database(project, kProxyStartTime), findings) &&
      !expected.run.empty() && !open_store(project, OpenMode::read_only)->find_run(expected.run)) {
    findings.push_back({Is::wrong, "database",
                        "the job's database is not yours: it has no run " + expected.run,
                        fmt::format("correct clusters.{}.state", cluster)});
  }
  check_job_key(expected, findings);
  for (Finding& finding : findings) {
    if (finding.state == Is::wrong && finding.what == "database") {
      adapt_connection_hint(finding, cluster);
    } else if (finding.state == Is::wrong && finding.what == "key") {
      finding.hint = fmt::format(
          "use the team's current keys both on your machine and in the secret that "
          "clusters.{}.secrets.RUNBOOK_STATE_KEY names",
          cluster);
    }
    finding.text = one_line(finding.text, kLongestReportedText);
  }
  return findings;
}

}  // namespace runbook
