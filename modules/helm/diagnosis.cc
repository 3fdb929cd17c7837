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
constexpr std::string_view kUpdate = "helm repo update; helm repo list shows the repositories";

constexpr Row hook_failed(std::string_view words) {
  return {words, Code::helm_hook, "a hook of the chart failed"};
}
constexpr Row conflict(std::string_view words) {
  return {words, Code::kubernetes_conflict, "somebody else has set a field that the chart sets too",
          "leave the field out of the chart's values, or force_conflicts = true takes it over"};
}
constexpr Row not_ready(std::string_view words) {
  return {
      words, Code::kubernetes_not_ready, "not all of it was ready in time", {}, Prospect::passes};
}

constexpr std::array kReasons{
    Row{"another operation (install/upgrade/rollback) is in progress", Code::helm_pending,
        "somebody else is at work on the release, or was cut off", kHistory, Prospect::passes},
    Row{"name that is still in use", Code::helm_pending, "somebody else is installing it", kHistory,
        Prospect::passes},
    Row{"has no deployed releases", Code::helm_pending, "an uninstall of it was cut off",
        "HELM uninstall RELEASE ends it; then runbook resume"},
    // The kubeconfig
    Row{"\" does not exist", Code::kubernetes_context, kNoAccess},
    Row{"no context exists with the name", Code::kubernetes_context, kNoAccess},
    Row{"asked for the client to provide credentials", Code::kubernetes_unauthorized,
        "the cluster does not accept the login"},
    // The chart
    Row{"Error: path \"", Code::helm_chart, "there is no chart at this path",
        "a path is relative to the project root"},
    Row{"non-absolute URLs should be in form of repo_name/path_to_chart", Code::helm_chart,
        "there is no folder of this name",
        "a path is relative to the project root; a repository is named before the chart: "
        "\"bitnami/nginx\""},
    Row{"Chart.yaml file is missing", Code::helm_chart, "the folder has no chart"},
    Row{"missing in charts/ directory", Code::helm_chart, "charts that it needs are not there",
        "helm dependency build CHART"},
    Row{"no cached repo found", Code::helm_chart, "the list of the repository is not there",
        kUpdate},
    Row{"try 'helm repo update'", Code::helm_chart, "the repository has no such chart", kUpdate},
    Row{"Error: repo ", Code::helm_chart, "there is neither such a folder nor such a repository",
        "a path is relative to the project root; helm repo add NAME URL adds a repository, or "
        "repository = \"URL\" and the chart without the repository's name"},
    Row{" not found in ", Code::helm_chart, "the repository has no such chart",
        "helm search repo CHART --versions"},
    Row{"is not a valid chart repository", Code::helm_chart,
        "the repository does not answer as one does", "correct repository =, or look at the URL"},
    Row{"/v2/", Code::helm_chart, "the registry does not give the chart",
        "look at its address and version =; login = { username = …, password = … }, or helm "
        "registry login HOST"},
    Row{"failed to fetch ", Code::helm_chart, "the chart cannot be fetched", "look at its URL"},
    Row{"chart requires kubeVersion", Code::helm_chart, "it is for other versions of Kubernetes",
        "another version = of the chart"},
    // The values
    Row{"meet the specifications of the schema", Code::helm_values, "the chart refuses a value"},
    Row{"execution error at (", Code::helm_values, "the chart refuses the values"},
    Row{"nil pointer evaluating", Code::helm_values, "the chart needs a value that is not there"},
    Row{" executing \"", Code::helm_values, "a template of the chart cannot take a value"},
    Row{"failed to parse", Code::helm_values, "a file of values cannot be read"},
    Row{": no such file or directory", Code::helm_values, "a file is missing",
        "its path is relative to the project root"},
    // What is in the cluster
    Row{"release: not found", Code::helm_not_found, "there is no such release",
        "HELM list --deployed --failed --pending --uninstalling --uninstalled shows the releases "
        "of the namespace"},
    Row{"release has no ", Code::helm_not_found, "there is no such revision", kHistory},
    hook_failed("hooks failed"), hook_failed("failed pre-"), hook_failed("failed post-"),
    conflict("conflict occurred while applying object"), conflict("Apply failed with"),
    Row{"failed to create: namespaces \"", Code::kubernetes_not_found, "there is no such namespace",
        "create_namespace = true makes it"},
    Row{"field not declared in schema", Code::kubernetes_invalid,
        "the chart is not made for server-side apply", "flags = { [\"server-side\"] = \"false\" }"},
    Row{"failed to create typed patch object", Code::kubernetes_invalid,
        "a value of the chart has another type than the cluster wants"},
    Row{"removed kubernetes api(s)", Code::helm_failed,
        "the last revision names an API that the cluster has no more",
        "the plug-in helm-mapkubeapis rewrites it"},
    Row{"data: Too long", Code::helm_failed, "the release does not fit into a Secret, 1 MiB",
        "take files out of the chart, or list them in its .helmignore"},
    not_ready("context deadline exceeded"), not_ready("timed out waiting for the condition"),
    not_ready("not ready. status:"),
    Row{"still exists. status:", Code::helm_failed, "objects of the release are left",
        "see what holds them: KUBECTL get all, and their finalizers"},
    Row{"unknown flag", Code::tool_version, "this helm has no such flag",
        "helm version; correct flags =, or install another helm"}};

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
      "whose it is: KUBECTL get {}/{} --output=yaml; take_ownership = true takes it over",
      kind.substr(kind.rfind(' ') + 1), object.substr(quote + 1));
  return Row{{}, Code::helm_owned, "an object of the chart is there already, and is not its own"};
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
  constexpr std::string_view kAgain = "Then runbook resume makes it anew";
  if (kind == "PersistentVolumeClaim") {
    hint = "leave the field as it was: to make the claim anew would lose its data";
  } else if (!name.empty()) {
    hint = fmt::format("KUBECTL delete {}/{}{}. {}", kind, name,
                       kind == "StatefulSet" ? " --cascade=orphan" : "", kAgain);
  }
  return Row{{}, Code::kubernetes_invalid, "a field cannot be changed"};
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
    row = Row{{}, Code::helm_failed, "it could not finish"};
    hint = kHistory;
  }
  return tool::with_prospect(
      Error(row->code, fmt::format("{}: {}: {}", failure.command, row->sentence, shown),
            typed_hint(hint, typed), {{"exit", failure.exit}}),
      row->prospect);
}

}  // namespace runbook::helm
