// Every row of the table that tells what has become of a cut-off change.
#include "modules/helm/settle.h"

#include "modules/modules.h"
#include "tests/modules/recorded_call.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::helm;

namespace {

using enum Outcome::Kind;

struct Settled : CallFixture {
  Settled() : CallFixture(helm_module()) {}

  /// Of a call whose mark is "own", after revision `before`.
  Outcome outcome(const std::string& history, const std::string& description = "",
                  std::int64_t before = 1, bool hook = false) {
    Json options{{"release", "web"}, {"chart", "web"}, {"context", "x"}, {"namespace", "prod"}};
    options["repeat_hooks"] = repeat_hooks;
    options["rollback_on_failure"] = rolls_back;
    const RecordedCall call = make("upgrade", std::move(options));
    const std::string begun = hook ? "2026-11-20T17:00:01Z" : "";
    const Json one{{"kind", "Job"}, {"name", "migrate"}, {"last_run", {{"started_at", begun}}}};
    const Json record{
        {"info", {{"description", description}, {"last_deployed", "2026-11-20T17:00:00Z"}}},
        {"chart", {{"metadata", {{"name", "web"}, {"version", "1.2.0"}, {"appVersion", "7"}}}}},
        {"hooks", Json::array({one})}};
    const Json intent{
        {"label", label}, {"mark", "own"}, {"before", before}, {"result", {{"installed", false}}}};
    return settle(call, releases_told(history, "prod"), intent, record);
  }
  /// "web\tN\tSTATUS" with the mark of the call, as helm and kubectl write it.
  std::string own(int revision, const std::string& status) const {
    return "web\t" + std::to_string(revision) + "\t" + status + "\tuid\t" +
           (label == kUpgradeLabel ? "own\t\n" : "\town\n");
  }

  std::string label = kUpgradeLabel;
  bool repeat_hooks = false, rolls_back = false;
};

const std::string kOld = "web\t1\tdeployed\tuid-1\n";
const std::string kSuperseded = "web\t1\tsuperseded\tuid-1\n";

std::string message_of(const Outcome& outcome) {
  return outcome.error.value("message", "");
}

}  // namespace

TEST_CASE("An upgrade that helm has deployed is done, whatever came after it", "[helm]") {
  Settled call;
  const Outcome done = call.outcome(kSuperseded + call.own(2, "deployed"));
  REQUIRE(done.kind == Outcome::Kind::done);
  CHECK(done.value == Json{{"release", "web"},
                           {"namespace", "prod"},
                           {"revision", 2},
                           {"status", "deployed"},
                           {"chart", "web-1.2.0"},
                           {"app_version", "7"},
                           {"installed", false}});
  // A later revision inherits the mark.
  const Outcome later =
      call.outcome(kSuperseded + call.own(2, "superseded") + call.own(3, "deployed"));
  REQUIRE(later.kind == Outcome::Kind::done);
  CHECK(later.value.at("revision") == 2);
  CHECK(later.value.at("newest") == 3);
}

TEST_CASE("An upgrade that left no revision did not begin", "[helm]") {
  Settled call;
  CHECK(call.outcome("", "", 0).kind == not_done);
  CHECK(call.outcome(kOld).kind == not_done);
  CHECK(call.outcome(kSuperseded + "web\t2\tdeployed\tuid-2\tother\n").kind == not_done);
  call.label = kRollbackLabel;
  CHECK(call.outcome(kOld).kind == not_done);
  // To go back now would undo somebody else's work.
  CHECK(call.outcome(kSuperseded + "web\t2\tdeployed\tuid-2\tother\n").kind == cannot_tell);
}

TEST_CASE("A failed upgrade fails with helm's reason", "[helm]") {
  Settled call;
  const std::string why = "Upgrade \"web\" failed: context deadline exceeded";
  const Outcome failed = call.outcome(kOld + call.own(2, "failed"), why);
  REQUIRE(failed.kind == Outcome::Kind::failed);
  CHECK(failed.error.at("code") == "RB3109");
  CHECK_THAT(message_of(failed), ContainsSubstring("context deadline exceeded"));
  // helm has gone back since; a rollback that failed supersedes it, too.
  for (const char* status : {"failed", "superseded"}) {
    const Outcome undone =
        call.outcome(kSuperseded + call.own(2, status) + "web\t3\tdeployed\tuid-3\n", why);
    REQUIRE(undone.kind == Outcome::Kind::failed);
    CHECK_THAT(message_of(undone), ContainsSubstring("the newer revision 3 is deployed"));
  }
  const Outcome stuck =
      call.outcome(kOld + call.own(2, "failed") + "web\t3\tpending-rollback\tuid-3\n", why);
  REQUIRE(stuck.kind == Outcome::Kind::failed);
  CHECK(stuck.error.at("code") == "RB3303");
}

TEST_CASE("An upgrade that was cut off is made again, unless a hook has begun", "[helm]") {
  Settled call;
  const std::string cancelled = "Upgrade \"web\" failed: context canceled";
  for (const auto& [status, description] :
       {std::pair<std::string, std::string>{"failed", cancelled},
        {"pending-upgrade", "Preparing upgrade"}}) {
    INFO(status);
    const std::string history = kOld + call.own(2, status);
    CHECK(call.outcome(history, description).kind == not_done);
    const Outcome asked = call.outcome(history, description, 1, true);
    CHECK(asked.kind == cannot_tell);
    CHECK_THAT(asked.text, ContainsSubstring("Job/migrate, started at 2026-11-20T17:00:01") &&
                               ContainsSubstring("kubectl --context x -n prod get Job/migrate"));
    call.repeat_hooks = true;
    CHECK(call.outcome(history, description, 1, true).kind == not_done);
    call.repeat_hooks = false;
  }
}

TEST_CASE("A first install that helm was taking back is made again", "[helm]") {
  Settled call;
  const std::string history = call.own(1, "uninstalling");
  CHECK(call.outcome(history, "", 0).kind == cannot_tell);
  call.rolls_back = true;
  CHECK(call.outcome(history, "", 0).kind == not_done);
  CHECK(call.outcome(kSuperseded + call.own(2, "uninstalling")).kind == cannot_tell);
}

TEST_CASE("Where somebody has gone on since, a person is asked", "[helm]") {
  Settled call;
  CHECK_THAT(call.outcome("").text, ContainsSubstring("has since been uninstalled"));
  CHECK_THAT(call.outcome(kOld + call.own(2, "uninstalled")).text,
             ContainsSubstring("another operation has uninstalled the release"));
  CHECK_THAT(call.outcome(kOld + call.own(2, "pending-upgrade") + "web\t3\tdeployed\tuid-3\n").text,
             ContainsSubstring("another operation has since created revision 3"));
}

TEST_CASE("A helm that handles a signal during a hook leaves the outcome unknown", "[helm]") {
  const Error cancelled(Code::helm_failed, "helm upgrade: the operation failed: context canceled");
  CHECK(settled(cancelled, for_person("a hook began")).effect == EffectDone::unknown);
  CHECK(settled(cancelled, Outcome::not_done()).effect == EffectDone::none);
}
