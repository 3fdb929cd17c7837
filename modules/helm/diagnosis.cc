#include "modules/helm/diagnosis.h"

#include <fmt/core.h>

#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/words.h"

namespace runbook::helm {

namespace {

using tool::Prospect;
using tool::Row;

constexpr std::size_t kMostOfReason = 600;

/// In a hint HELM, KUBECTL and RELEASE stand for what a person types.
constexpr std::string_view kHistory = "see: HELM history RELEASE";
constexpr std::string_view kNoAccess = "the kubeconfig has no such context";
constexpr std::string_view kUpdate =
    "to refresh the index, run: helm repo update; to list the repositories, run: helm repo list";

constexpr Row hook_failed(std::string_view words) {
  return {words, Code::helm_hook, "a chart hook failed"};
}
constexpr Row conflict(std::string_view words) {
  return {
      words, Code::kubernetes_conflict, "another field manager owns a field that the chart sets",
      "remove the field from the chart's values, or set force_conflicts = true to take ownership"};
}
constexpr Row not_ready(std::string_view words) {
  return {words,
          Code::kubernetes_not_ready,
          "some resources were not ready before the timeout",
          {},
          Prospect::passes};
}

constexpr std::array kReasons{
    Row{"another operation (install/upgrade/rollback) is in progress", Code::helm_pending,
        "another operation on the release is in progress or was interrupted", kHistory,
        Prospect::passes},
    Row{"name that is still in use", Code::helm_pending,
        "another install of the release is in progress", kHistory, Prospect::passes},
    Row{"has no deployed releases", Code::helm_pending,
        "an uninstall of the release was interrupted",
        "finish the uninstall: HELM uninstall RELEASE; then runbook resume"},
    // The kubeconfig
    Row{"\" does not exist", Code::kubernetes_context, kNoAccess},
    Row{"no context exists with the name", Code::kubernetes_context, kNoAccess},
    Row{"asked for the client to provide credentials", Code::kubernetes_unauthorized,
        "the cluster rejected the credentials"},
    // The chart
    Row{"Error: path \"", Code::helm_chart, "there is no chart at this path",
        "paths are relative to the project root"},
    Row{"non-absolute URLs should be in form of repo_name/path_to_chart", Code::helm_chart,
        "the chart directory does not exist",
        "paths are relative to the project root; for a chart in a repository, use the form "
        "repository/chart, such as \"bitnami/nginx\""},
    Row{"Chart.yaml file is missing", Code::helm_chart, "the directory does not contain a chart"},
    Row{"missing in charts/ directory", Code::helm_chart, "chart dependencies are missing",
        "helm dependency build CHART"},
    Row{"no cached repo found", Code::helm_chart, "the repository index is not cached", kUpdate},
    Row{"try 'helm repo update'", Code::helm_chart, "the repository has no such chart", kUpdate},
    Row{"Error: repo ", Code::helm_chart, "no directory or repository has this name",
        "paths are relative to the project root. To add a repository, run: helm repo add NAME URL; "
        "or set repository = \"URL\" and omit the repository name from the chart option"},
    Row{" not found in ", Code::helm_chart, "the repository has no such chart",
        "helm search repo CHART --versions"},
    Row{"is not a valid chart repository", Code::helm_chart,
        "the URL is not a valid chart repository",
        "check the repository option or the repository's URL"},
    Row{"/v2/", Code::helm_chart, "the chart cannot be pulled from the registry",
        "check the chart's address and version; to authenticate, set login = { username = …, "
        "password = … } or run helm registry login HOST"},
    Row{"failed to fetch ", Code::helm_chart, "the chart cannot be fetched",
        "check the chart's URL"},
    Row{"chart requires kubeVersion", Code::helm_chart,
        "the chart does not support this Kubernetes version",
        "set version to a compatible chart version"},
    // The values
    Row{"meet the specifications of the schema", Code::helm_values,
        "a value does not match the chart's schema"},
    Row{"execution error at (", Code::helm_values, "the chart rejected the values"},
    Row{"nil pointer evaluating", Code::helm_values, "a value that the chart requires is missing"},
    Row{" executing \"", Code::helm_values,
        "a chart template cannot be rendered with these values"},
    Row{"failed to parse", Code::helm_values, "a values file cannot be parsed"},
    Row{": no such file or directory", Code::helm_values, "a file is missing",
        "paths are relative to the project root"},
    // What is in the cluster
    Row{"release: not found", Code::helm_not_found, "there is no such release",
        "to list the releases in the namespace, run: HELM list --deployed --failed --pending "
        "--uninstalling --uninstalled"},
    Row{"release has no ", Code::helm_not_found, "there is no such revision", kHistory},
    hook_failed("hooks failed"), hook_failed("failed pre-"), hook_failed("failed post-"),
    conflict("conflict occurred while applying object"), conflict("Apply failed with"),
    Row{"failed to create: namespaces \"", Code::kubernetes_not_found, "there is no such namespace",
        "set create_namespace = true to create the namespace"},
    Row{"field not declared in schema", Code::kubernetes_invalid, kUndeclaredField,
        kUndeclaredFieldHint},
    Row{"failed to create typed patch object", Code::kubernetes_invalid,
        "a field in the chart does not have the type that the cluster expects"},
    Row{"removed kubernetes api(s)", Code::helm_failed,
        "the last revision uses an API that the cluster has removed",
        "update the release record with the helm-mapkubeapis plugin"},
    Row{"data: Too long", Code::helm_failed, "the release exceeds the 1 MiB size limit of a Secret",
        "remove files from the chart, or add them to its .helmignore"},
    not_ready("context deadline exceeded"), not_ready("timed out waiting for the condition"),
    not_ready("not ready. status:"),
    Row{"still exists. status:", Code::helm_failed, "objects of the release still exist",
        "check the remaining objects and their finalizers: KUBECTL get all"},
    Row{"unknown flag", Code::tool_version, "this version of helm does not support the flag",
        "correct flags = { … } in the recipe, or install a different version of helm (to see the "
        "installed version, run: helm version)"}};

/// What stands between the two; empty if one of them is missing.
std::string_view between(std::string_view text, std::string_view begin, std::string_view end) {
  const std::size_t at = text.find(begin);
  if (at == std::string_view::npos) {
    return {};
  }
  text.remove_prefix(at + begin.size());
  const std::size_t length = text.find(end);
  return length == std::string_view::npos ? std::string_view() : text.substr(0, length);
}

/// From "Error: " on, without helm 4's log and what is repeated of objects.
std::string reason_in(const std::string& err) {
  std::string reason;
  for (const std::string& line : kubectl::telling_lines(err)) {
    const bool is_log = line.starts_with("level=") || line.starts_with("time=");
    if (line.starts_with("Error: ")) {
      reason = line;
    } else if (!is_log) {
      reason += (reason.empty() ? "" : "; ") + line;
    }
  }
  return reason;
}

std::string_view without_titles(std::string_view reason) {
  for (const std::string_view title :
       {"Error: ", "UPGRADE FAILED: ", "INSTALLATION FAILED: ", "execution error at "}) {
    reason.remove_prefix(reason.starts_with(title) ? title.size() : 0);
  }
  return reason;
}

std::string typed_hint(std::string_view hint, const TypedCommands& typed) {
  std::string all(hint);
  for (const auto& [word, command] :
       {std::pair{"HELM", &typed.helm}, std::pair{"KUBECTL", &typed.kubectl},
        std::pair{"RELEASE", &typed.release}}) {
    if (const std::size_t at = all.find(word); at != std::string::npos) {
      all.replace(at, std::string_view(word).size(), *command);
    }
  }
  return all;
}

/// "ConfigMap "web" in namespace "x" exists and cannot be imported into the current release".
std::optional<Row> owned(std::string_view reason, std::string& hint) {
  const std::size_t end = reason.find("\" in namespace \"");
  if (reason.find(" exists and cannot be imported into") == std::string_view::npos ||
      end == std::string_view::npos) {
    return std::nullopt;
  }
  const std::string_view object = reason.substr(0, end);  // … ConfigMap "web
  const std::size_t quote = object.rfind('"');
  const std::string_view kind = object.substr(0, quote - 1);
  hint = fmt::format(
      "find its owner: KUBECTL get {}/{} --output=yaml; to adopt the object, set take_ownership = "
      "true",
      kind.substr(kind.rfind(' ') + 1), object.substr(quote + 1));
  return Row{{},
             Code::helm_owned,
             "an object in the chart already exists and does not belong to the release"};
}

/// Of an object whose field cannot be changed, the way to make it anew.
std::optional<Row> unchangeable(std::string_view reason, std::string& hint) {
  if (reason.find("field is immutable") == std::string_view::npos &&
      reason.find("updates to statefulset spec for fields other than") == std::string_view::npos) {
    return std::nullopt;
  }
  std::string_view name = between(reason, "cannot patch \"", "\" with kind ");
  std::string_view kind = between(reason, "\" with kind ", ": ");
  if (name.empty()) {  // helm 4: "… for object web/web apps/v1, Kind=Deployment: …"
    const std::string_view object = between(reason, "failed for object ", " ");
    name = object.substr(object.find('/') + 1);
    kind = between(reason, "Kind=", ": ");
  }
  constexpr std::string_view kAgain = "To recreate the object afterwards, run: runbook resume";
  if (kind == "PersistentVolumeClaim") {
    hint =
        "revert the change to the field: recreating the PersistentVolumeClaim would lose its data";
  } else if (!name.empty()) {
    hint = fmt::format("delete the object: KUBECTL delete {}/{}{}. {}", kind, name,
                       kind == "StatefulSet" ? " --cascade=orphan" : "", kAgain);
  }
  return Row{{}, Code::kubernetes_invalid, "a field is immutable"};
}

}  // namespace

Error diagnose(const tool::Failure& failure, const TypedCommands& typed) {
  const std::string reason = reason_in(failure.err.empty() ? failure.out : failure.err);
  std::string hint;
  std::optional<Row> row = owned(reason, hint);
  if (!row) {
    row = unchangeable(reason, hint);
  }
  if (const Row* known = row ? nullptr : tool::row_of(kReasons, reason)) {
    row = *known;
    hint = known->hint;
  }
  const std::string shown = tool::without_middle(without_titles(reason), kMostOfReason);
  if (!row) {
    Error error = kubectl::diagnose({failure.command, {}, reason, failure.exit});
    if (error.code != Code::tool_failed) {
      return error;
    }
    row = Row{{}, Code::helm_failed, "the operation failed"};
    hint = kHistory;
  }
  return tool::with_prospect(
      Error(row->code, fmt::format("{}: {}: {}", failure.command, row->sentence, shown),
            typed_hint(hint, typed), {{"exit", failure.exit}}),
      row->prospect);
}

}  // namespace runbook::helm
