#include "modules/helm/wait_options.h"

#include "modules/declaration.h"
#include "modules/helm/connection.h"
#include "modules/kubectl/connection.h"
#include "modules/kubectl/pod_watch.h"

namespace runbook::helm {

void add_wait_options(std::vector<Option>& options) {
  options.push_back(
      with_fallback({"wait",
                     Type::string,
                     Required::no,
                     "wait strategy: \"ready\" waits for all resources; \"legacy\" waits as helm 3 "
                     "does, even with helm 4; \"no\" waits only for hooks",
                     {"ready", "legacy", "no"}},
                    "ready"));
  options.push_back(
      {"wait_for_jobs", Type::boolean, Required::no, "also wait for the chart's Jobs to complete"});
  options.push_back({"force_conflicts", Type::boolean, Required::no,
                     "take ownership of fields that another field manager owns (helm 4)"});
  options.push_back({"repeat_hooks", Type::boolean, Required::no,
                     "allow chart hooks to run again after an interruption, without asking"});
  options.push_back(kTimeoutOption);
  kubectl::add_limits(options);
}

void add_wait(const Call& call, int version, std::vector<std::string>& words) {
  const std::string wait = call.text("wait");
  if (version > 3) {
    words.emplace_back(wait == "ready"    ? "--wait=watcher"
                       : wait == "legacy" ? "--wait=legacy"
                                          : "--wait=hookOnly");
  } else if (wait != "no") {
    words.emplace_back("--wait");
  }
  if (call.flag("wait_for_jobs")) {
    words.emplace_back("--wait-for-jobs");
  }
  if (call.flag("force_conflicts") && version > 3) {
    words.emplace_back("--server-side=true");
    words.emplace_back("--force-conflicts");
  }
  words.push_back("--timeout=" + kubectl::go_duration(call.duration_or("timeout", {})));
}

}  // namespace runbook::helm
