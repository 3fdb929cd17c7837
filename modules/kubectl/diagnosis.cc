#include "modules/kubectl/diagnosis.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/text/utf8.h"
#include "modules/kubectl/words.h"

namespace runbook::kubectl {

namespace {

constexpr std::size_t kMostOfMessage = 600;

using tool::Prospect;
using tool::Row;

constexpr std::string_view kNoAnswer = "the cluster did not respond";
constexpr std::string_view kBusy = "the cluster is temporarily unable to handle the request";

constexpr Row busy(std::string_view words) {
  return {words, Code::kubernetes_unreachable, kBusy, {}, Prospect::passes};
}

/// A request that was sent and has no answer may have been carried out.
constexpr Row lost(std::string_view words, std::string_view sentence = kNoAnswer) {
  return {words, Code::kubernetes_unreachable, sentence, {}, Prospect::unclear};
}

constexpr Row unsent(std::string_view words) {
  return {words, Code::kubernetes_unreachable, kNoAnswer, {}, Prospect::passes};
}

constexpr Row starting(std::string_view words) {
  return {words, Code::kubernetes_not_ready, "the container is not running yet",
          "wait for the pod with kubectl.wait, or set retry = 5 on the step", Prospect::passes};
}

constexpr std::array kRows{
    // The kubeconfig
    Row{"context was not found for specified context", Code::kubernetes_context,
        "the kubeconfig has no such context"},
    Row{"no context exists with the name", Code::kubernetes_context,
        "the kubeconfig has no such context"},
    Row{"cannot locate context", Code::kubernetes_context, "the kubeconfig has no such context"},
    Row{"error: context \"", Code::kubernetes_context, "the kubeconfig has no such context"},
    Row{"current-context is not set", Code::kubernetes_context,
        "the kubeconfig has no current context", "kubectl config use-context NAME"},
    Row{"must exist in order to minify", Code::kubernetes_context,
        "the kubeconfig has no current context", "kubectl config use-context NAME"},
    Row{"error loading config file", Code::kubernetes_context, "the kubeconfig cannot be read"},
    Row{"invalid configuration", Code::kubernetes_context, "the kubeconfig is invalid"},
    // Who asks
    Row{"getting credentials", Code::kubernetes_unauthorized,
        "the credential plugin in the kubeconfig failed"},
    Row{"You must be logged in to the server", Code::kubernetes_unauthorized,
        "the cluster rejected the credentials"},
    Row{"Unauthorized", Code::kubernetes_unauthorized, "the cluster rejected the credentials"},
    // A namespace that goes away
    Row{"because it is being terminated", Code::kubernetes_terminating,
        "the namespace is being deleted"},
    Row{"object is being deleted", Code::kubernetes_terminating, "the object is being deleted"},
    // Right after an apply
    starting("is waiting to start"), starting("does not have a host assigned"),
    starting("container not found ("), starting("pod is not running. Current status=Pending"),
    // What another try may mend
    busy("Too Many Requests"), busy("too many requests"), busy("(TooManyRequests)"),
    busy("(ServiceUnavailable)"), busy("currently unable to handle the request"),
    lost("etcdserver:", kBusy), lost("failed calling webhook", kBusy), lost("(Timeout)", kBusy),
    lost("(ServerTimeout)", kBusy), lost("(InternalError)", kBusy),
    // The way there
    Row{"x509:", Code::kubernetes_unreachable, "the cluster's certificate is not trusted",
        "correct the cluster's certificate-authority or server address in the kubeconfig"},
    unsent("connection refused"), unsent("was refused"), unsent("no such host"),
    unsent("network is unreachable"), unsent("no route to host"), unsent("TLS handshake timeout"),
    lost("i/o timeout"), lost("deadline exceeded"), lost("Client.Timeout"),
    lost("connection reset by peer"), lost("connection lost"), lost("unexpected EOF"),
    lost("Unable to connect to the server"), lost("net/http:"), lost(": EOF"),
    // What was asked for
    Row{"terminated with exit code", Code::kubernetes_exec_failed,
        "the command in the container failed"},
    Row{"doesn't have a resource type", Code::kubernetes_type_unknown,
        "the cluster has no such resource type"},
    Row{"no matches for kind", Code::kubernetes_type_unknown,
        "the cluster has no such resource type",
        "apply the CustomResourceDefinition first, or correct apiVersion and kind"},
    Row{"timed out waiting for the condition",
        Code::kubernetes_not_ready,
        "the wait timed out",
        {},
        Prospect::passes},
    Row{"already exists", Code::kubernetes_exists, "the object already exists"},
    Row{"the object has been modified", Code::kubernetes_conflict,
        "the object was modified concurrently", "try again: runbook resume", Prospect::passes},
    Row{"Apply failed with", Code::kubernetes_conflict, "another field manager owns the field",
        "to find the owner, run: kubectl get … --show-managed-fields; to take ownership, set "
        "force_conflicts = true"},
    Row{"already has a value", Code::kubernetes_conflict, "the key already has a different value",
        "set overwrite = true to replace the value"},
    Row{"(Conflict)",
        Code::kubernetes_conflict,
        "the object was modified concurrently",
        {},
        Prospect::passes},
    Row{"does not match the namespace", Code::kubernetes_invalid,
        "a manifest specifies a different namespace",
        "use cluster:in_namespace(\"…\"), or set all_namespaces = true to use the namespace in "
        "each manifest"},
    Row{"by name across all namespaces", Code::option_invalid, "the object is namespaced",
        "specify the namespace instead of all_namespaces = true"},
    Row{"does not exist", Code::file_not_found, "a file is missing",
        "paths are relative to the project root"},
    Row{"metadata.annotations: Too long", Code::kubernetes_invalid,
        "the manifest is too large for the last-applied-configuration annotation",
        "set server_side = true, which does not write that annotation"},
    Row{"cannot unmarshal string into", Code::kubernetes_invalid,
        "a field is a string, but the cluster expects a number or a boolean",
        "write the value without quotes. yaml.decode reads 0400 and yes as strings; to have "
        "kubectl parse the YAML instead, use kubectl.apply { text = … }"},
    Row{"is invalid", Code::kubernetes_invalid, "the cluster rejected a field"},
    Row{"(Invalid)", Code::kubernetes_invalid, "the cluster rejected a field"},
    Row{"(BadRequest)", Code::kubernetes_invalid, "the cluster cannot parse the request"},
    Row{"error parsing", Code::kubernetes_invalid, "the manifest cannot be parsed"},
    Row{"error validating", Code::kubernetes_invalid, "the manifest is invalid"},
    Row{"cannot be handled as", Code::kubernetes_invalid, "the cluster cannot parse the request"},
    Row{"no objects passed to", Code::kubernetes_invalid, "the input contains no manifest"},
    Row{"unable to find specified revision", Code::kubernetes_not_found,
        "the revision does not exist", "to list the revisions, run: kubectl rollout history"},
    Row{"no rollout history found", Code::kubernetes_not_found, "there is no earlier revision"},
    // Admission controllers also respond with Forbidden
    Row{"only dynamically provisioned pvc can be resized", Code::kubernetes_forbidden,
        "the volume cannot be expanded",
        "restore the claim's size, or set allowVolumeExpansion on its StorageClass; then runbook "
        "resume"},
    Row{"exceeded quota:", Code::kubernetes_forbidden, "the quota does not allow it",
        "free resources or raise the ResourceQuota named in the message, then runbook resume"},
    Row{"violates PodSecurity", Code::kubernetes_forbidden, "the pod was rejected",
        "correct the pod's fields named in the message, then runbook resume"},
    // After all the others, whose words may stand in the same line
    Row{"(Forbidden)", Code::kubernetes_forbidden, "permission denied"},
    Row{"is forbidden", Code::kubernetes_forbidden, "permission denied"},
    Row{"(NotFound)", Code::kubernetes_not_found, "not found in the cluster"},
    Row{"not found", Code::kubernetes_not_found, "not found in the cluster"},
    Row{"unknown flag", Code::tool_version, "this version of kubectl does not support the flag"},
    Row{"unknown command", Code::tool_version,
        "this version of kubectl does not support the command"}};

/// "Error from server (NotFound): deployments.apps …" → "deployments.apps …".
std::string_view without_prefix(std::string_view line) {
  constexpr std::string_view kServer = "Error from server";
  for (const std::string_view prefix : {std::string_view("Error in configuration: "),
                                        std::string_view("error: "), std::string_view("Error: ")}) {
    if (line.starts_with(prefix)) {
      return line.substr(prefix.size());
    }
  }
  const std::size_t colon = line.find(": ");
  return line.starts_with(kServer) && colon != std::string_view::npos ? line.substr(colon + 2)
                                                                      : line;
}

/// The line with the points of the list that follows it.
std::string words_at(const std::vector<std::string>& lines, std::size_t at) {
  std::string words(trimmed(without_prefix(lines[at])));
  for (std::size_t i = at + 1; i < lines.size() && lines[i].starts_with("* "); ++i) {
    words += (i == at + 1 ? " " : "; ") + lines[i].substr(2);
  }
  return tool::without_middle(words, kMostOfMessage);
}

/// What the kubeconfig runs for the login prints before kubectl says that it failed.
std::size_t begin_of_own(const std::vector<std::string>& lines) {
  const auto own = std::ranges::find_if(lines, [](const std::string& line) {
    return line.find("getting credentials: exec:") != std::string::npos;
  });
  return own == lines.end() ? 0 : static_cast<std::size_t>(own - lines.begin());
}

/// `The Job "migrate" is invalid: spec.template: Invalid value: …: field is immutable`, where the
/// value fills a screen.
std::optional<Error> unchangeable(const tool::Failure& failure, std::string_view line) {
  constexpr std::string_view kThe = "The ", kInvalid = "\" is invalid: ";
  const std::size_t name = line.find(" \""), end = line.find(kInvalid);
  if (!line.starts_with(kThe) || !line.ends_with(": field is immutable") || name >= end ||
      end == std::string_view::npos) {
    return std::nullopt;
  }
  const std::string_view kind = line.substr(kThe.size(), name - kThe.size());
  const std::string_view called = line.substr(name + 2, end - name - 2);
  const std::string_view rest = line.substr(end + kInvalid.size());
  return Error(
      Code::kubernetes_invalid,
      fmt::format("{}: {} of the {} {} is immutable", failure.command,
                  rest.substr(0, rest.find(": ")), kind, called),
      fmt::format("delete the object first: call cluster:delete \"{}/{}\" in an earlier step", kind,
                  called),
      {{"exit", failure.exit}});
}

Error error_of(const Row& row, const tool::Failure& failure, const std::vector<std::string>& lines,
               std::size_t at) {
  Json shown = Json::array();
  for (const std::string& line : lines) {
    shown.push_back(tool::without_middle(line, kMostOfMessage));
  }
  return {row.code,
          fmt::format("{}: {}: {}", failure.command, row.sentence, words_at(lines, at)),
          std::string(row.hint),
          {{"exit", failure.exit}, {"lines", std::move(shown)}}};
}

}  // namespace

Error diagnose(const tool::Failure& failure) {
  const std::vector<std::string> lines =
      telling_lines(failure.err.empty() ? failure.out : failure.err);
  for (std::size_t i = begin_of_own(lines); i < lines.size(); ++i) {
    if (std::optional<Error> error = unchangeable(failure, lines[i])) {
      return tool::with_prospect(std::move(*error), Prospect::stays);
    }
    if (const Row* row = tool::row_of(kRows, lines[i])) {
      return tool::with_prospect(error_of(*row, failure, lines, i), row->prospect);
    }
  }
  return tool::unclassified(failure);
}

}  // namespace runbook::kubectl
