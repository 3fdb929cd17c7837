// What kubectl and helm's own record tell of revisions.
#include "modules/helm/history.h"

#include "engine/base/fs/file.h"
#include "modules/helm/record.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

std::string recorded(const std::string& name) {
  return read_file(std::string(SOURCE_FOLDER) + "/tests/modules/devspace/recorded/" + name);
}

Json record_with_hook(const std::string& deployed, const std::string& begun) {
  const Json hook{{"kind", "Job"}, {"name", "migrate"}, {"last_run", {{"started_at", begun}}}};
  return {{"info", {{"last_deployed", deployed}}}, {"hooks", Json::array({hook})}};
}

}  // namespace

TEST_CASE("Revisions are told in order, with the marks of our calls", "[helm]") {
  const auto releases = releases_told(
      "app\t10\tpending-upgrade\tuid-10\tmark\t\napp\t9\tsuperseded\tuid-9\nweb\t2\tdeployed\n\n",
      "crib-a");
  REQUIRE(releases.size() == 3);
  CHECK(releases[0].revision == 9);
  CHECK(releases[0].uid == "uid-9");
  CHECK(releases[1].is_pending());
  CHECK(releases[1].upgrade_mark == "mark");
  CHECK(releases[1].secret() == "sh.helm.release.v1.app.v10");
  const auto newest = newest_of(releases);
  REQUIRE(newest.size() == 2);
  CHECK(newest[0].revision == 10);
  CHECK_FALSE(newest[1].is_pending());
  CHECK(releases_told("", "crib-a").empty());
}

TEST_CASE("A release is explained by helm's record", "[helm]") {
  CHECK(description_of(record_in(recorded("record-deadline.out"))) ==
        "Release \"app\" failed: context deadline exceeded");
  for (const char* strange : {"bm8gZ3ppcA==", "%%%", ""}) {
    CHECK(record_in(strange).is_null());
  }
  CHECK(description_of(nullptr).empty());
}

TEST_CASE("A hook has begun if helm says so since the revision was made", "[helm]") {
  const std::string deployed = "2026-11-20T17:36:04.200133604+01:00";
  CHECK(begun_hook(record_with_hook(deployed, "2026-11-20T16:36:05.1Z"), "last_deployed") ==
        "Job/migrate, started at 2026-11-20T16:36:05.100Z");
  for (const char* before :
       {"2026-11-20T17:36:05+02:00", "2026-11-20T17:36:04.1+01:00", "0001-01-01T00:00:00Z", ""}) {
    INFO(before);
    CHECK(begun_hook(record_with_hook(deployed, before), "last_deployed").empty());
  }
}
