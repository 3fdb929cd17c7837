// What events change in the store besides the journal.

#include "engine/journal/effects.h"

#include "engine/journal/journal.h"
#include "engine/journal/load.h"
#include "engine/store/memory_store.h"
#include "tests/engine/store/rows.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

constexpr const char* kOneRun = "7f3a-lucky-heron";

/// A loop and a store with one run in it.
struct StoredRun {
  StoredRun() { store->create_run(run_row(kOneRun)); }

  FakeClock clock;
  Loop loop{clock};
  std::unique_ptr<Store> store = make_memory_store();
};

TEST_CASE("The run's row follows its sessions", "[journal]") {
  StoredRun f;
  Journal journal(f.loop, *f.store, kOneRun, Journal::Writer::on_loop);
  const auto row_after = [&](Payload payload) {
    journal.append(std::move(payload));
    journal.flush();
    return *f.store->find_run(kOneRun);
  };
  CHECK(row_after(event::SessionStarted{}).state == static_cast<int>(RunPhase::running));
  const RunRow failed = row_after(event::SessionEnded{.state = RunPhase::failed, .exit = 1});
  CHECK(failed.state == static_cast<int>(RunPhase::failed));
  CHECK(failed.exit == 1);
  CHECK(row_after(event::SessionStarted{.resumed = true}).exit == -1);
  row_after(event::SessionEnded{.state = RunPhase::ok, .exit = 0});
  const RunRow finished = row_after(event::RunFinished{.state = RunPhase::ok});
  CHECK(finished.state == static_cast<int>(RunPhase::ok));
  CHECK(finished.exit == 0);
  CHECK(finished.updated == f.clock.now());
}

TEST_CASE("Intents that name a resource are listed from begin to end", "[journal]") {
  StoredRun f;
  Journal journal(f.loop, *f.store, kOneRun, Journal::Writer::on_loop);
  journal.append(event::StepStarted{}, "pay", 1);
  const Sequence call = journal.append(
      event::CallBegun{.primitive = "eth.send", .resource = "eth/1/0xaa", .intent = {{"nonce", 7}}},
      "pay", 1);
  journal.append(event::CallBegun{.primitive = "process.run"}, "pay", 1);
  journal.flush();
  REQUIRE(f.store->open_intents("").size() == 1);
  CHECK(f.store->open_intents("").front().call == call);
  CHECK(f.store->open_intents("").front().intent == R"({"nonce":7})");
  journal.append(event::CallAmended{.call = call, .intent = {{"nonce", 8}}}, "pay", 1);
  journal.flush();
  CHECK(f.store->open_intents("").front().intent == R"({"nonce":8})");
  journal.append(event::CallEnded{.call = call, .result = RawJson("1")}, "pay", 1);
  journal.flush();
  CHECK(f.store->open_intents("").empty());
}

TEST_CASE("A call that begins and ends in one commit leaves no intent behind", "[journal]") {
  StoredRun f;
  Journal journal(f.loop, *f.store, kOneRun, Journal::Writer::on_loop);
  journal.append(event::StepStarted{}, "pay", 1);
  const Sequence call =
      journal.append(event::CallBegun{.primitive = "eth.send", .resource = "eth"}, "pay", 1);
  journal.append(event::CallEnded{.call = call, .result = RawJson("1")}, "pay", 1);
  journal.close();
  CHECK(f.store->open_intents("").empty());
}

TEST_CASE("Project state is written with its event", "[journal]") {
  StoredRun f;
  Journal journal(f.loop, *f.store, kOneRun, Journal::Writer::on_loop);
  journal.append(event::StatePut{.key = "token", .value = "0x1"}, "deploy", 1);
  journal.flush();
  const auto entry = f.store->read_state("token");
  REQUIRE(entry);
  CHECK(entry->value == R"("0x1")");
  CHECK(entry->run == kOneRun);
  CHECK(entry->step == "deploy");
}

TEST_CASE("Events are appended to a run that nobody drives", "[journal]") {
  StoredRun f;
  {
    Journal journal(f.loop, *f.store, kOneRun, Journal::Writer::on_loop);
    journal.append(event::SessionStarted{});
    journal.append(event::StepStarted{}, "a", 1);
  }
  f.clock.advance(std::chrono::milliseconds(5));
  const std::vector<Event> events = {
      {.step = "a", .payload = event::StepMarked{.state = State::ok, .value = RawJson("1")}},
      {.payload = event::NoteAdded{.text = "by hand"}}};
  append_directly(*f.store, kOneRun, f.clock, events);
  const RunState state = read_run_state(*f.store, kOneRun);
  CHECK(state.last == 4);
  CHECK(state.find_step("a")->state == State::ok);
  CHECK(state.updated == f.clock.now());
  expect_error(Code::journal_corrupt, [&] {
    append_directly(*f.store, kOneRun, f.clock, {{.step = "a", .payload = event::StepFinished{}}});
  });
  CHECK(f.store->find_run(kOneRun)->head == 4);
}

}  // namespace
}  // namespace runbook
