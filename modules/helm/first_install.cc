#include "modules/helm/first_install.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/numbers/hash.h"
#include "modules/helm/record.h"
#include "modules/kubectl/workload.h"

namespace runbook::helm {

namespace {

/// The record contains the templates of the top-level chart only.
bool templates_test_for_install(const Json& record) {
  return std::ranges::any_of(kubectl::at_path(record, "/chart/templates"), [](const Json& file) {
    const std::string text = from_base64(kubectl::text_at(file, "/data"));
    return text.find("Release.IsInstall") != std::string::npos ||
           text.find("Release.IsUpgrade") != std::string::npos;
  });
}

}  // namespace

FailedInstall failed_install(const Json& record, bool was_interrupted) {
  FailedInstall install;
  install.has_other_differences = templates_test_for_install(record);
  for (const Json& hook : kubectl::at_path(record, "/hooks")) {
    const bool on_install = runs_on(hook, "pre-install") || runs_on(hook, "post-install");
    const bool on_upgrade = runs_on(hook, "pre-upgrade") || runs_on(hook, "post-upgrade");
    install.has_other_differences |= on_upgrade && !on_install;
    if (!on_install || on_upgrade) {
      continue;
    }
    const std::string phase = kubectl::text_at(hook, "/last_run/phase");
    const bool was_running = phase == "Running" || phase == "Unknown";
    if (phase == "Succeeded" || (was_running && was_interrupted)) {
      install.repeated.push_back(hook_name(hook));
    }
    if (phase != "Succeeded") {
      install.skipped.push_back(hook_name(hook));
    }
  }
  return install;
}

Error install_conflict(Code code, const FailedInstall& install, const std::string& release,
                       const std::string& kubectl, const std::string& secret) {
  return Error(code,
               fmt::format("the first install of {} failed partway: installing again would repeat "
                           "the hook {}, and upgrading would skip the hook {}",
                           release, fmt::join(install.repeated, ", "),
                           fmt::join(install.skipped, ", ")),
               fmt::format("to install again with all hooks and keep the existing objects, run: {} "
                           "delete secret {}; then runbook resume",
                           kubectl, secret))
      .with_effect(EffectDone::none);
}

}  // namespace runbook::helm
