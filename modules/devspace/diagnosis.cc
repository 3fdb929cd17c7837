#include "modules/devspace/diagnosis.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/devspace/output.h"
#include "modules/kubectl/diagnosis.h"

namespace runbook::devspace {

namespace {

using tool::Prospect;
using tool::Row;

constexpr std::size_t kMostOfWords = 400;

struct Reading {
  Code code;
  std::string message;
  std::string hint{};
  Prospect prospect = Prospect::stays;
};

/// kubectl has more words for a cluster that did not answer. Here a registry may have said them, or
/// the command had acted before.
constexpr std::array<std::string_view, 6> kSilent{"connection refused",
                                                  " was refused - did you specify",
                                                  "Unable to connect to the server",
                                                  "no such host",
                                                  "i/o timeout",
                                                  "x509: "};

/// What kubectl's table says of a failure of the cluster, whichever tool was told it; nullopt if it
/// is none, though kubectl may have the words for something else.
std::optional<Reading> of_cluster(const tool::Failure& failure, const std::string& said) {
  constexpr std::array kOfCluster{Code::kubernetes_context, Code::kubernetes_unauthorized,
                                  Code::kubernetes_forbidden, Code::kubernetes_unreachable};
  const Error error =
      kubectl::diagnose({.command = failure.command, .out = {}, .err = said, .exit = failure.exit});
  const bool is_silent = std::ranges::any_of(
      kSilent, [&](std::string_view words) { return said.find(words) != std::string::npos; });
  if (std::ranges::find(kOfCluster, error.code) == kOfCluster.end() ||
      (error.code == Code::kubernetes_unreachable && !is_silent)) {
    return std::nullopt;
  }
  return Reading{error.code, error.message, error.hint,
                 error.transient ? Prospect::passes : Prospect::stays};
}

constexpr std::string_view kNoFlag = "the command or its pipeline does not define this flag";
constexpr std::string_view kFlags =
    "check the pipeline's `flags` section in devspace.yaml, or run: devspace COMMAND --help";

/// Words of devspace 6 itself, and of the helm in it. The message is ours; what devspace said
/// stands behind it.
constexpr std::array kOwnRows{
    Row{"Cannot find a devspace.yaml", Code::devspace_config, "devspace.yaml was not found",
        "set the cwd option to the directory that contains devspace.yaml"},
    Row{"Unrecognized config version", Code::devspace_config,
        "the config version of devspace.yaml is not supported",
        "correct the version in devspace.yaml, or install a devspace release that supports it"},
    Row{"couldn't find command", Code::devspace_unknown, "devspace.yaml has no such command",
        "to list the available commands, run: devspace list commands"},
    Row{"couldn't find pipeline", Code::devspace_unknown, "devspace.yaml has no such pipeline",
        "see the `pipelines` section in devspace.yaml"},
    Row{"Couldn't find profile", Code::devspace_unknown, "devspace.yaml has no such profile",
        "to list the available profiles, run: devspace list profiles"},
    Row{"unknown command", Code::devspace_unknown, "devspace has no such command",
        "for a command defined in devspace.yaml, use project:run { … }; to list the built-in "
        "commands, run: devspace --help"},
    Row{"unknown flag", Code::devspace_unknown, kNoFlag, kFlags},
    Row{"unknown shorthand flag", Code::devspace_unknown, kNoFlag, kFlags},
    Row{"couldn't find environment variable", Code::devspace_variable,
        "an environment variable that devspace.yaml requires is not set", "env = { NAME = … }"},
    Row{"cannot ask question", Code::devspace_variable,
        "a variable that devspace.yaml requires is not set, and devspace cannot prompt for it",
        "vars = { NAME = … }"},
    Row{"parse variables", Code::devspace_config, "devspace.yaml cannot be parsed",
        "correct the reported error in devspace.yaml"},
    Row{"there is another DevSpace session for the project", Code::devspace_failed,
        "another devspace session is using this project in the namespace",
        "wait for that session to finish, then runbook resume", Prospect::passes},
    Row{"Error loading kube config", Code::kubernetes_context,
        "the kubeconfig has no such context"},
    Row{"kube config is invalid", Code::kubernetes_context, "the kubeconfig is invalid"},
    Row{"asked for the client to provide credentials", Code::kubernetes_unauthorized,
        "the cluster rejected the credentials"},
    Row{"Kubernetes cluster unreachable",
        Code::kubernetes_unreachable,
        "the cluster did not respond",
        {},
        Prospect::passes}};

std::optional<Reading> of_devspace(const std::string& said) {
  if (said.find("fork/exec ") != std::string::npos &&
      said.find("/helm: no such file or directory") != std::string::npos) {
    return Reading{Code::devspace_failed,
                   "devspace found no helm 3 and could not download it: " +
                       tool::without_middle(said, kMostOfWords),
                   "put helm 3 first in PATH (devspace 6 ignores helm 4), then runbook resume"};
  }
  const Row* row = tool::row_of(kOwnRows, said);
  if (row == nullptr) {
    return std::nullopt;
  }
  return Reading{row->code,
                 fmt::format("{}: {}", row->sentence, tool::without_middle(said, kMostOfWords)),
                 std::string(row->hint), row->prospect};
}

std::optional<Reading> of_cluster_or_devspace(const tool::Failure& failure,
                                              const std::string& said) {
  const std::optional<Reading> cluster = of_cluster(failure, said);
  return cluster ? cluster : of_devspace(said);
}

/// Why helm did not take a deployment.
Reading of_helm(const tool::Failure& failure, const FailedDeployment& failed,
                const TypedTarget& place) {
  const std::string said = fmt::format("{} was not deployed: {}", failed.name, failed.reason);
  const std::string kubectl = fmt::format("{} -n {}", place.kubectl, shell_word(place.space));
  const auto has = [&](std::string_view words) {
    return failed.reason.find(words) != std::string::npos;
  };
  if (has("another operation (install/upgrade/rollback) is in progress")) {
    return {Code::devspace_pending,
            fmt::format("{}: another helm upgrade of the release is in progress or was interrupted",
                        said),
            fmt::format("see: {} get secrets -l owner=helm,status!=superseded --show-labels; then "
                        "runbook resume",
                        kubectl),
            Prospect::passes};
  }
  if (has("context deadline exceeded") || has("timed out waiting for the condition")) {
    return {Code::devspace_failed, said + " (its pods were not ready before helm's timeout)",
            fmt::format("see: {} get pods; {} get events; then runbook resume", kubectl, kubectl)};
  }
  if (failed.reason.starts_with("path ") && has("not found")) {
    return {Code::devspace_config, said, "correct the chart's path in devspace.yaml"};
  }
  if (has("cannot unmarshal") || has("cannot be handled as a")) {
    return {Code::devspace_failed, said,
            "a value has the wrong type, possibly because a variable is not set; to check, run: "
            "devspace print"};
  }
  return of_cluster_or_devspace(failure, failed.reason)
      .value_or(Reading{Code::devspace_failed, said});
}

/// A program of the pipeline that speaks to the cluster, not one that has an Unauthorized of its
/// own.
bool is_of_kubectl(std::string_view line) {
  return line.starts_with("Error from server") || line.starts_with("Error in configuration: ") ||
         line.starts_with("error: You must be logged in") ||
         line.starts_with("Unable to connect to the server") ||
         line.starts_with("The connection to the server");
}

/// What a program of the pipeline said last: devspace itself only says "exit status 1" then.
Reading of_program(const tool::Failure& failure) {
  std::string said = tool::last_line(before_fatal(failure.err));
  if (said.empty()) {
    said = tool::last_line(without_greeting(failure.out));
  }
  std::optional<Reading> cluster;
  if (is_fatal(failure.err) && is_of_kubectl(said)) {
    cluster = of_cluster(failure, said);
  }
  return cluster.value_or(
      Reading{Code::devspace_failed, fmt::format("{} exited with status {}{}{}", failure.command,
                                                 failure.exit, said.empty() ? "" : ": ", said)});
}

Reading reading_of(const tool::Failure& failure, const TypedTarget& place) {
  if (const std::string client = client_warning(failure.err); !client.empty()) {
    return of_cluster_or_devspace(failure, client)
        .value_or(Reading{Code::kubernetes_context, "the kubeconfig cannot be used: " + client});
  }
  if (const std::optional<FailedDeployment> failed = failed_deployment(failure.out)) {
    return of_helm(failure, *failed, place);
  }
  const std::string fatal = fatal_text(failure.err);
  if (fatal.empty() || fatal.starts_with("exit status ")) {
    return of_program(failure);
  }
  if (const std::optional<Reading> own = of_devspace(fatal)) {
    return *own;
  }
  return of_cluster(failure, fatal)
      .value_or(Reading{Code::devspace_failed,
                        fmt::format("{} exited with status {}: {}", failure.command, failure.exit,
                                    tool::without_middle(fatal, kMostOfWords))});
}

Error error_of(Reading reading, const tool::Failure& failure) {
  Json detail{{"command", failure.command}, {"exit", failure.exit}};
  return tool::with_prospect(
      Error(reading.code, std::move(reading.message), std::move(reading.hint), std::move(detail)),
      reading.prospect);
}

}  // namespace

bool is_fatal(const std::string& err) {
  return !fatal_text(err).empty() || !client_warning(err).empty();
}

Error diagnose(const tool::Failure& failure, const TypedTarget& place) {
  return error_of(reading_of(failure, place), failure);
}

}  // namespace runbook::devspace
