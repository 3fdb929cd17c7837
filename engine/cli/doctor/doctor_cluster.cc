#include "engine/cli/doctor/doctor_cluster.h"

#include <fmt/core.h>

#include <memory>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/state_keys.h"
#include "engine/cli/doctor/doctor_job.h"
#include "engine/cli/shared/cluster_session.h"
#include "engine/cluster/check_job.h"
#include "engine/cluster/job_request.h"
#include "engine/cluster/launcher.h"
#include "engine/recipe/configuration.h"
#include "engine/store/memory_store.h"

namespace runbook {
namespace {

using Is = Finding::State;

const Project& with_shared_store(const Project& project) {
  if (!project.shared) {
    refuse(Code::cluster_invalid, "a cluster needs a PostgreSQL store, but the store is local",
           "set state: and project: in runbook.yaml");
  }
  return project;
}

/// A launcher never uses the store, so this works while the database does not.
struct ExaminedCluster {
  ExaminedCluster(const Context& command, const Project& project, const std::string& name)
      : context(cluster_context(command, with_shared_store(project), *store)),
        launcher(context, name) {}

  std::unique_ptr<Store> store = make_memory_store();
  ClusterContext context;
  ClusterLauncher launcher;
};

Finding cluster_entry_finding(const Context& context, const Project& project,
                              const ClusterSettings& entry) {
  try {
    const ExaminedCluster cluster(context, project, entry.name);
    if (!cluster.launcher.warning().empty()) {
      return {Is::remark, "cluster", cluster.launcher.warning(), ""};
    }
    return {Is::ok, "cluster",
            fmt::format("{0}: {1}; to test it: runbook doctor --on {0}", entry.name,
                        cluster.launcher.place()),
            ""};
  } catch (const Error& error) {
    if (error.code == Code::cancelled) {
      throw;
    }
    Finding finding = wrong("cluster", error);
    // Someone who submits no jobs needs neither RUNBOOK_STATE nor NOMAD_ADDR.
    if (!project.shared || string_field(error.detail, "code") == "no_address") {
      finding.state = Is::remark;
    }
    return finding;
  }
}

/// Also adds the problems that would keep this machine from submitting a run.
JobExpectations expectations_of_job(const Project& project, const ClusterSettings& cluster,
                                    std::vector<Finding>& findings) {
  JobExpectations expected{.cluster = cluster.name,
                           .version = JobRequest::program_version(),
                           .keys = StateKeys::from_environment().ids(),
                           .secrets = cluster.secrets};
  std::vector<Finding> local;
  if (look_at_database(project, local)) {
    for (const RunRow& row : open_store(project, OpenMode::read_only)->select_runs({.limit = 1})) {
      expected.run = row.id;
    }
  }
  for (Finding& finding : local) {
    if (finding.state == Is::wrong || (finding.what == "key" && expected.keys.empty())) {
      finding.text.insert(0, "on this machine: ");
      findings.push_back(finding);
    }
  }
  return expected;
}

CommandLine permissions_command(const ClusterSettings& cluster) {
  return {.command = "doctor", .options = {{"--on " + cluster.name}, {"--print"}}};
}

Finding failed_request_finding(const ClusterSettings& cluster, const Error& error) {
  Finding finding = wrong("cluster", error);
  if (error.code == Code::kubernetes_forbidden || error.code == Code::nomad_forbidden) {
    finding =
        with_hint(finding, format_sentence("ask an administrator for the permissions from: {}",
                                           permissions_command(cluster)));
  } else if (error.code == Code::kubernetes_unreachable &&
             finding.hint == code_info(error.code).hint) {  // that hint is for a recipe
    finding.hint =
        fmt::format("check clusters.{} in runbook.yaml, your login to the cluster, and the network",
                    cluster.name);
  } else {  // there is no run to resume
    finding = with_hint(finding, shown_sentence(finding.hint_sentence(),
                                                {.continuation = Continuation::repeat_command}));
  }
  return finding;
}

Finding failed_job_finding(const ClusterSettings& cluster, const CheckJobResult& result) {
  const JobStatus& status = result.status;

  if (result.remedy.is_object()) {
    return {Is::wrong, string_field(result.remedy, "check"), status.reason,
            string_field(result.remedy, "fix")};
  }
  if (status.is_over() || !status.output.empty()) {
    return with_hint(
        {Is::wrong, "job", fmt::format("no report ({}) {}", status.text(), status.output)},
        format_sentence("check that runbook starts in clusters.{}.image, and that you have the "
                        "permissions from: {}",
                        cluster.name, permissions_command(cluster)));
  }
  return {Is::wrong, "job",
          fmt::format("no report within {} ({})", format_duration(cluster.start_timeout),
                      status.text()),
          fmt::format("check clusters.{}.patch and the cluster's nodes, or raise start_timeout",
                      cluster.name)};
}

}  // namespace

void check_cluster_entries(const Context& context, const Project& project,
                           std::vector<Finding>& findings) {
  Configuration configuration;
  try {
    configuration = read_configuration(project.root);
  } catch (const Error& error) {
    findings.push_back(wrong("settings", error));
  }
  for (const auto& entry : configuration.clusters) {
    findings.push_back(cluster_entry_finding(context, project, entry.second));
  }
}

std::vector<Finding> check_cluster(const Context& context, const Project& project) {
  const ExaminedCluster cluster(context, project, context.arguments.text("on"));
  const ClusterSettings& settings = cluster.launcher.settings();
  std::vector<Finding> findings;
  const Json request = expectations_of_job(project, settings, findings);
  CheckJobResult result;
  try {
    result = run_check_job(cluster.context, cluster.launcher, request);
  } catch (const Error& error) {
    if (error.code == Code::cancelled) {
      throw advised_error(error.code, error.message,
                          format_advice("{}", CommandLine{.command = "doctor",
                                                          .options = {{"--on " + settings.name}}}));
    }
    findings.push_back(failed_request_finding(settings, error));
    return findings;
  }
  findings.push_back({Is::ok, "cluster", cluster.launcher.place(), ""});
  for (const Json& finding : result.report) {
    findings.push_back(finding.get<Finding>());
  }
  if (result.report.is_null() || result.remedy.is_object()) {
    findings.push_back(failed_job_finding(settings, result));
  }
  if (result.report.is_null()) {
    findings.push_back({Is::remark, "job", "its database, TLS and key were not checked", ""});
  }
  return findings;
}

std::string cluster_policy(const Context& context, const Project& project) {
  const Arguments& arguments = context.arguments;
  const ExaminedCluster cluster(context, project, arguments.text("on"));
  const std::string holder = arguments.has("for") ? arguments.text("for") : "operators";
  return cluster.launcher.call("policy", {{"holder", holder}}).at("text");
}

}  // namespace runbook
