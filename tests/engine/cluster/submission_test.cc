// The rules of submissions in the journal, and the flags that each attempt of a job gets.
#include "engine/journal/submission.h"

#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/numbers/hash.h"
#include "engine/cluster/job_request.h"
#include "engine/cluster/schedule_tick.h"
#include "engine/journal/load.h"
#include "engine/journal/records/kinds.h"
#include "engine/store/memory_store.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"

using namespace runbook;

namespace {

class SubmittedRun {
 public:
  explicit SubmittedRun(const Json& flags = Json::object()) {
    request_.flags = to_base64(keys_.encrypt(flags.dump(), "job flags"));
    store_->create_run({.id = "run"});
    add(event::RunCreated{});
    submit(1, false);
  }

  void add(Payload payload, const std::string& step = "") {
    append_directly(
        *store_, "run", clock_,
        {{.step = step, .attempt = step.empty() ? 0U : 1U, .payload = std::move(payload)}});
  }
  void submit(int number, bool continues) {
    add(records::kSubmission.event(
        {{"number", number}, {"continues", continues}, {"request", request_.to_json()}}));
  }
  void start_job() { add(event::SessionStarted{.options = {{kSubmission, 1}}}); }

  bool is_open() const {
    const bool by_journal = is_submitted(read_run_state(*store_, "run"));
    CHECK(is_submitted(store_->find_run("run").value()) == by_journal);
    return by_journal;
  }
  RunOptions options() const {
    RunOptions result;
    apply_request(result, read_run_state(*store_, "run"), keys_, {});
    return result;
  }

 private:
  FakeClock clock_;
  std::unique_ptr<Store> store_ = make_memory_store();
  StateKeys keys_ = StateKeys::parse(to_hex(sha256("key")));
  JobRequest request_;
};

}  // namespace

TEST_CASE("A submission outlasts only a session that SIGTERM has ended", "[cluster]") {
  using enum RunPhase;
  for (const auto& [phase, exit, stays_open] : {std::tuple{interrupted, 143, true},
                                                {interrupted, 124, false},
                                                {interrupted, 0, false},
                                                {failed, 1, false},
                                                {waiting, 10, false},
                                                {unknown, 11, false},
                                                {cancelled, 143, false},
                                                {ok, 0, false}}) {
    SubmittedRun run;
    run.start_job();
    CHECK(run.is_open());
    run.add(event::SessionEnded{.state = phase, .exit = exit});
    CHECK(run.is_open() == stays_open);
  }
}

TEST_CASE("A submission stays open until its cancel has had a session", "[cluster]") {
  SubmittedRun run;
  run.start_job();
  run.add(event::CancelRequested{});
  run.add(event::SessionEnded{.state = RunPhase::failed, .exit = 1});
  CHECK(run.is_open());
  run.add(event::SessionStarted{.options = {{kSubmission, 1}, {"cancel", true}}});
  run.add(event::SessionEnded{.state = RunPhase::failed, .exit = 1});
  CHECK_FALSE(run.is_open());
}

TEST_CASE("An approval that arrives while the session stops causes one retry", "[cluster]") {
  SubmittedRun run;
  run.start_job();
  run.add(event::StepStarted{.kind = Kind::gate}, "go");
  run.add(event::GateOpened{}, "go");
  run.add(event::StepWaiting{}, "go");
  run.add(event::AnswerRecorded{.verdict = "approved"}, "go");
  run.add(event::SessionEnded{.state = RunPhase::waiting, .exit = 10});
  CHECK(run.is_open());
  run.start_job();
  run.add(event::SessionEnded{.state = RunPhase::waiting, .exit = 10});
  CHECK_FALSE(run.is_open());
}

TEST_CASE("A local session ends a submission, and numbers are never reused", "[cluster]") {
  SubmittedRun run;
  run.add(event::SessionStarted{});
  CHECK_FALSE(run.is_open());
  expect_error(Code::journal_corrupt, [&] { run.submit(1, false); });
}

TEST_CASE("A retried or replaced job does not repeat a rerun or a confirmation", "[cluster]") {
  SubmittedRun run(session_flags({.rerun = {"a", "b"}, .host_gone = true, .until = "c"}));
  CHECK(run.options().host_gone);
  run.start_job();
  run.add(event::RunRewound{.kind = "rerun", .to = "a"});
  run.submit(2, true);
  CHECK(run.options().rerun == std::vector<std::string>{"b"});
  CHECK_FALSE(run.options().host_gone);
  CHECK(run.options().until == "c");
  run.submit(3, false);
  CHECK(run.options().rerun.size() == 2);
}

TEST_CASE("A job rejects a flag that it does not know", "[cluster]") {
  expect_error(Code::store_too_new, [] { SubmittedRun(Json{{"future", true}}).options(); });
}

TEST_CASE("The scheduled time is read from the name of a job", "[cluster]") {
  CHECK(scheduled_time("nightly", "nightly-31557750") == "2030-01-01T02:30:00Z");
  CHECK(scheduled_time("nightly", "nightly/periodic-1893465000") == "2030-01-01T02:30:00Z");
  for (const char* manual : {"", "nightly-", "nightly-1", "test-31557750", "nightly-31557750x",
                             "nightly-1893465000", "nightly-99999999999999999999"}) {
    CHECK(scheduled_time("nightly", manual) == manual);
  }
}
