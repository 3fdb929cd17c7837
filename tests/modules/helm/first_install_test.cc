// Whether a failed first install is retried as an install or as an upgrade.
#include "modules/helm/first_install.h"

#include "engine/base/numbers/hash.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

Json job_hook(const char* name, const std::vector<std::string>& events, const char* phase) {
  return {{"kind", "Job"}, {"name", name}, {"events", events}, {"last_run", {{"phase", phase}}}};
}

FailedInstall with_hooks(const std::vector<Json>& hooks, bool was_interrupted = false) {
  return failed_install({{"hooks", hooks}}, was_interrupted);
}

}  // namespace

TEST_CASE("A failed install is upgraded if the chart treats both alike", "[helm]") {
  CHECK_FALSE(with_hooks({}).needs_install(false));
  CHECK_FALSE(with_hooks({job_hook("migrate", {"pre-install", "pre-upgrade"}, "Failed"),
                          job_hook("check", {"test"}, "")})
                  .needs_install(false));
}

TEST_CASE("A failed install is installed again if an upgrade would differ", "[helm]") {
  CHECK(with_hooks({job_hook("seed", {"post-install"}, "")}).needs_install(false));
  CHECK(with_hooks({job_hook("keys", {"pre-install"}, "Failed")}).needs_install(false));
  CHECK(with_hooks({job_hook("backup", {"pre-upgrade"}, "")}).needs_install(false));
  Json record;
  record["chart"]["templates"][0]["data"] = to_base64("{{ if .Release.IsInstall }}");
  CHECK(failed_install(record, false).needs_install(false));
}

TEST_CASE("A completed install hook is repeated only with permission", "[helm]") {
  const FailedInstall install = with_hooks(
      {job_hook("keys", {"pre-install"}, "Succeeded"), job_hook("seed", {"post-install"}, "")});
  CHECK(install.repeated == std::vector<std::string>{"Job/keys"});
  CHECK(install.skipped == std::vector<std::string>{"Job/seed"});
  CHECK_FALSE(install.needs_install(false));
  CHECK(install.needs_install(true));
}

TEST_CASE("An install hook that was running at an interruption may have completed", "[helm]") {
  const std::vector<Json> hooks{job_hook("keys", {"pre-install"}, "Unknown")};
  CHECK(with_hooks(hooks, false).needs_install(false));
  CHECK_FALSE(with_hooks(hooks, true).needs_install(false));
}
