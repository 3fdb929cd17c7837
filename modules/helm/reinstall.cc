#include "modules/helm/reinstall.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "modules/helm/change.h"
#include "modules/helm/chart.h"
#include "modules/helm/connection.h"
#include "modules/helm/first_install.h"
#include "modules/helm/record.h"
#include "modules/helm/settle.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {
namespace {

/// Returns whether the upgrade would take a value from this revision that the call does not pass.
bool depends_on_recorded_values(const Call& call, const Json& record) {
  Json merged = kubectl::at_path(record, "/config");
  const Json given = call.options().value("values", Json::object());
  if (merged.empty() || !(reuses_values(call) || flag_is(call, "reuse-values", true))) {
    return false;
  }
  if (given.is_object()) {
    merged.update(given, true);
  }
  return merged != given;
}

/// Returns what an install would lose or repeat, or an empty string.
Task<std::string> reinstall_obstacle(Call& call, std::vector<Revision> history,
                                     FailedInstall install, bool is_own) {
  if (history.front().status != "failed") {
    co_return "discard the release's history";
  }
  if (!install.repeated.empty() && !call.flag("repeat_hooks")) {
    co_return fmt::format("repeat the hook {}", fmt::join(install.repeated, ", "));
  }
  if (!is_own && call.flag("rollback_on_failure")) {
    co_return "let rollback_on_failure uninstall it";
  }
  const Json newest = co_await record_of(call, history.back());
  co_return !is_own && depends_on_recorded_values(call, newest) ? "discard its values" : "";
}

}  // namespace

Task<bool> needs_reinstall(Call& call, std::vector<Revision> history) {
  auto first = history.end();
  while (first != history.begin() && (first - 1)->status == "failed") {
    --first;
  }
  if (first == history.end() || deployed_revision(history)) {
    co_return false;
  }
  const Json record = co_await record_of(call, *first);
  if (!is_install_record(record)) {
    co_return false;
  }
  bool is_own = false;
  bool gave_up = false;
  for (const Json& earlier : call.failed_intents()) {
    if (own_revision({*first}, earlier)) {
      is_own = true;
      gave_up |= earlier.value(kGaveUp, false);
    }
  }
  const bool was_interrupted = !gave_up && is_cancellation(description_of(record));
  const FailedInstall install = failed_install(record, was_interrupted);
  // After its own interruption, settle() has already decided that the hooks may run again.
  if (is_own && history.size() == 1 &&
      (was_interrupted || install.needs_install(call.flag("repeat_hooks")))) {
    co_return true;
  }
  // Another run's release may be serving, so only a skipped hook justifies an install.
  if (install.skipped.empty() || flag_is(call, "no-hooks", true)) {
    co_return false;
  }
  const std::string obstacle = co_await reinstall_obstacle(call, history, install, is_own);
  if (!obstacle.empty()) {
    refuse(Code::helm_hook,
           fmt::format("the install of {} failed partway: installing again would {}, and upgrading "
                       "would skip the hook {}",
                       first->name, obstacle, fmt::join(install.skipped, ", ")),
           fmt::format("to install again with all hooks and keep the existing objects, run: {} "
                       "delete secrets --selector owner=helm,name={}; then runbook resume. To "
                       "upgrade without hooks, set flags = {{ [\"no-hooks\"] = true }}",
                       typed_kubectl(call, first->space), first->name));
  }
  co_return true;
}

}  // namespace runbook::helm
