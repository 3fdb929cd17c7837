#include "modules/helm/describe.h"

#include "modules/kubectl/describe.h"

namespace runbook::helm {

namespace {

kubectl::ShownCommand shown_helm(const Call& call) {
  kubectl::ShownCommand line(call, "helm");
  line.option("kubeconfig", "--kubeconfig=").option("context", "--kube-context=");
  return line.option("namespace", "--namespace=");
}

}  // namespace

std::string describe_upgrade(Call& call) {
  kubectl::ShownCommand line = shown_helm(call);
  line.word("upgrade").option("release").option("chart").word("--install");
  line.option("version", "--version=").option("repository", "--repo=");
  line.flag("reuse_values", "--reset-then-reuse-values").list("value_files", "--values=");
  if (call.has("values")) {
    line.word("--values=-");
  }
  line.flag("create_namespace", "--create-namespace").flag("take_ownership", "--take-ownership");
  line.flag("rollback_on_failure", "--rollback-on-failure");
  return line.flag("force_conflicts", "--force-conflicts").flags().text();
}

std::string describe_rollback(Call& call) {
  kubectl::ShownCommand line = shown_helm(call);
  line.word("rollback").option("release");
  if (call.options().value("revision", Json()).is_number()) {
    line.option("revision");
  }
  return line.flag("force_conflicts", "--force-conflicts").text();
}

std::string describe_uninstall(Call& call) {
  kubectl::ShownCommand line = shown_helm(call);
  return line.word("uninstall").option("release").flag("keep_history", "--keep-history").text();
}

std::string describe_run(Call& call) {
  return shown_helm(call).list("argv").text();
}

}  // namespace runbook::helm
