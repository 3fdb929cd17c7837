// What every store promises, run on each of them. contract_fixture.h lists the stores.

#include <unistd.h>

#include "tests/engine/store/contract_fixture.h"
#include "tests/engine/store/rows.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

using Fixture = ContractFixture;

TEST_CASE("A run is found by its id with all that was written", "[store]") {
  Fixture f;
  RunRow row = run_row("7f3a-lucky-heron");
  row.lock = "crib/dev";
  f.store->create_run(row);
  const auto found = f.store->find_run("7f3a-lucky-heron");
  REQUIRE(found);
  CHECK(found->recipe == row.recipe);
  CHECK(found->name == row.name);
  CHECK(found->created == row.created);
  CHECK(found->state == row.state);
  CHECK(found->exit == -1);
  CHECK(found->head == 0);
  CHECK(found->head_hash == Digest{});
  CHECK(found->lock == "crib/dev");
  CHECK_FALSE(f.store->find_run("7f3a"));
}

TEST_CASE("An id is given to one run only", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  expect_error(Code::journal_conflict, [&] { f.store->create_run(run_row("a")); });
}

TEST_CASE("One driver at a time has the lock of a run, and it says who", "[store]") {
  Fixture f;
  CHECK(f.store->driver_of("a").pid == 0);
  {
    const std::unique_ptr<RunLock> lock = f.store->lock_run("a", "the first");
    CHECK(f.store->driver_of("a").pid == ::getpid());
    CHECK(f.store->driver_of("a").name == "the first");
    CHECK(f.store->driver_of("b").pid == 0);
    const Error error = expect_error(Code::run_locked, [&] { f.store->lock_run("a", "second"); });
    CHECK_THAT(error.message, ContainsSubstring("the first"));
    CHECK(f.store->lock_run("b", "another run"));
  }
  CHECK(f.store->driver_of("a").pid == 0);
  CHECK(f.store->lock_run("a", "the next"));
}

TEST_CASE("Runs are listed newest first, and the later of two made at once before the other",
          "[store]") {
  Fixture f;
  const auto begin = [&](const std::string& id, Timestamp created) {
    f.store->create_run(run_row(id, created));
    f.store->append(append_of(id, 0, {stored_event(1)}));
  };
  begin("old", 100);
  begin("new", 300);
  begin("middle", 200);
  begin("middle again", 200);
  f.store->create_run(run_row("has no event yet", 400));
  std::vector<std::string> ids;
  for (const RunRow& row : f.store->list_runs()) {
    ids.push_back(row.id);
  }
  CHECK(ids == std::vector<std::string>{"new", "middle again", "middle", "old"});
}

using Ids = std::vector<std::string>;

Ids selected_ids(Store& store, const RunFilter& filter) {
  Ids ids;
  for (const RunRow& row : store.select_runs(filter)) {
    ids.push_back(row.id);
  }
  return ids;
}

/// Adds a run that has one event.
void add_run(Store& store, const std::string& id, Timestamp created, const std::string& recipe,
             int state) {
  RunRow row = run_row(id, created);
  row.recipe = recipe;
  store.create_run(row);
  Append first = append_of(id, 0, {stored_event(1)});
  first.run_state = state;
  store.append(first);
}

TEST_CASE("Runs are selected and counted by state, ID prefix and file name", "[store]") {
  Fixture f;
  add_run(*f.store, "ab-1", 100, "deploy.lua", 7);
  add_run(*f.store, "ab-2", 200, "d\xC3\xA9p/deploy.lua", 4);
  add_run(*f.store, "ac-3", 300, "/deploy.lua/redeploy.lua", 3);
  f.store->create_run(run_row("ab-empty", 400));
  const auto check = [&](const RunFilter& filter, const Ids& expected) {
    CHECK(selected_ids(*f.store, filter) == expected);
    CHECK(f.store->count_runs(filter) == expected.size());
  };
  check({.states = {3, 7}}, {"ac-3", "ab-1"});
  check({.id_prefix = "ab"}, {"ab-2", "ab-1"});
  check({.id_prefix = "ab-1"}, {"ab-1"});
  check({.id_prefix = "ab", .with_empty = true}, {"ab-empty", "ab-2", "ab-1"});
  for (const char* prefix : {"a_", "a%", "a*", "AB", "b", "\xFF"}) {
    check({.id_prefix = prefix}, {});
  }
  check({.file_name = "deploy.lua"}, {"ab-2", "ab-1"});
  check({.states = {4}, .file_name = "deploy.lua"}, {"ab-2"});
  check({.only_own = true}, {"ac-3", "ab-2", "ab-1"});
  CHECK(f.store->is_id_taken("ab-empty"));
  CHECK_FALSE(f.store->is_id_taken("ab"));
}

TEST_CASE("A list of runs continues after a row, also within one millisecond", "[store]") {
  Fixture f;
  add_run(*f.store, "a", 300, "a.lua", 7);
  add_run(*f.store, "b", 200, "a.lua", 7);
  add_run(*f.store, "c", 200, "a.lua", 7);
  add_run(*f.store, "d", 100, "a.lua", 7);
  CHECK(selected_ids(*f.store, {.limit = 2}) == Ids{"a", "c"});
  const RunRow last = f.store->find_run("c").value();
  const RunFilter rest{.limit = 3, .after = std::pair(last.created, last.number)};
  CHECK(selected_ids(*f.store, rest) == Ids{"b", "d"});
  CHECK(f.store->count_runs(rest) == 4);
}

TEST_CASE("A run that is not admitted leaves no trace", "[store]") {
  Fixture f;
  RunRow row = run_row("a");
  row.lock = "token";
  CHECK_FALSE(f.store->admit_run(row, [] { return false; }));
  expect_error(Code::unfinished_run, [&] {
    f.store->admit_run(row, []() -> bool { throw Error(Code::unfinished_run, "refused"); });
  });
  CHECK_FALSE(f.store->find_run("a"));
  CHECK(f.store->admit_run(row, [] { return true; }));
  CHECK(f.store->find_run("a")->lock == "token");
}

TEST_CASE("A run that is let in again gets another name and lock, and keeps the rest", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  f.store->append(append_of("a", 0, {stored_event(1)}));
  RunRow row = run_row("a");
  row.name = "token/deploy";
  row.lock = "token";
  CHECK(f.store->admit_run(row, [] { return true; }));
  const std::optional<RunRow> found = f.store->find_run("a");
  CHECK(found->name == "token/deploy");
  CHECK(found->lock == "token");
  CHECK(found->head == 1);
}

TEST_CASE("The function that admits a run may read the other runs", "[store]") {
  Fixture f;
  f.store->create_run(run_row("old", 100));
  f.store->append(append_of("old", 0, {stored_event(1)}));
  f.store->create_run(run_row("has no event yet", 200));
  std::vector<std::string> asked;
  f.store->admit_run(run_row("a", 50), [&] {
    asked.clear();
    for (const RunRow& other : f.store->select_runs({.with_empty = true})) {
      asked.push_back(other.id + " " + std::to_string(events_of(*f.store, other.id).size()));
    }
    return true;
  });
  CHECK(asked == std::vector<std::string>{"has no event yet 0", "old 1"});
}

TEST_CASE("Events come back in order, with every column, after the sequence asked for", "[store]") {
  Fixture f;
  f.store->create_run(run_row("other"));
  f.store->create_run(run_row("a"));
  StoredEvent rich = stored_event(1);
  rich.time = 1'700'000'000'123;
  rich.type = 6;
  rich.state = 2;
  rich.kind = 3;
  rich.attempt = 4'000'000'000U;
  rich.body = 0x7fff'ffff'ffff'ffff;
  rich.link = -5;
  rich.step = "fund/0xAbc \xE2\x82\xAC";
  rich.payload = std::string("{\"a\":\"\0\"}", 9);
  f.store->append(append_of("a", 0, {rich, stored_event(2), stored_event(3)}));
  f.store->append(append_of("other", 0, {stored_event(1)}));

  const std::vector<StoredEvent> all = events_of(*f.store, "a");
  REQUIRE(all.size() == 3);
  CHECK(all[0].sequence == 1);
  CHECK(all[0].time == rich.time);
  CHECK(all[0].type == 6);
  CHECK(all[0].state == 2);
  CHECK(all[0].kind == 3);
  CHECK(all[0].attempt == rich.attempt);
  CHECK(all[0].body == rich.body);
  CHECK(all[0].link == -5);
  CHECK(all[0].step == rich.step);
  CHECK(all[0].payload == rich.payload);
  CHECK(events_of(*f.store, "a", 1).front().sequence == 2);
  CHECK(events_of(*f.store, "a", 3).empty());
}

TEST_CASE("An append moves the run's row with the events", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  Append append = append_of("a", 0, {stored_event(1), stored_event(2)});
  append.head_hash.fill(7);
  append.run_state = 4;
  append.run_exit = 1;
  f.store->append(append);
  const auto row = f.store->find_run("a");
  CHECK(row->head == 2);
  CHECK(row->head_hash == append.head_hash);
  CHECK(row->state == 4);
  CHECK(row->exit == 1);
  CHECK(row->updated == stored_event(2).time);

  f.store->append(append_of("a", 2, {stored_event(3)}));
  CHECK(f.store->find_run("a")->state == 4);
}

TEST_CASE("An append at another head than the run's is refused as a whole", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  f.store->append(append_of("a", 0, {stored_event(1)}));
  Append stale = append_of("a", 0, {stored_event(1)});
  stale.opened.push_back(open_intent("a", 1, "eth/1"));
  stale.state.push_back({.key = "k", .value = "1", .run = "a", .step = "", .time = 1});
  stale.blobs.push_back("content");
  expect_error(Code::journal_conflict, [&] { f.store->append(stale); });
  CHECK(events_of(*f.store, "a").size() == 1);
  CHECK(f.store->open_intents("").empty());
  CHECK_FALSE(f.store->read_state("k"));
  CHECK_FALSE(f.store->get_blob(to_hex(sha256("content"))));
}

TEST_CASE("Events of a run that does not exist are an error, not an empty list", "[store]") {
  Fixture f;
  expect_error(Code::run_not_found, [&] { events_of(*f.store, "nobody"); });
  expect_error(Code::run_not_found,
               [&] { f.store->append(append_of("nobody", 0, {stored_event(1)})); });
}

TEST_CASE("Open intents of a resource are found over all runs until their calls end", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  f.store->create_run(run_row("b"));
  Append first = append_of("a", 0, {stored_event(1)});
  first.opened = {open_intent("a", 1, "eth/1/0xaa")};
  f.store->append(first);
  Append second = append_of("b", 0, {stored_event(1), stored_event(2)});
  second.opened = {open_intent("b", 1, "eth/1/0xbb"), open_intent("b", 2, "nomad/x")};
  f.store->append(second);

  CHECK(f.store->open_intents("eth/1/").size() == 2);
  CHECK(f.store->open_intents("eth/1/0xaa").front().run == "a");
  CHECK(f.store->open_intents("eth/1/0xaa").front().call == 1);
  CHECK(f.store->open_intents("eth/%").empty());
  CHECK(f.store->open_intents("").size() == 3);

  Append amended = append_of("a", 1, {stored_event(2)});
  amended.opened = {open_intent("a", 1, "eth/1/0xaa", R"({"nonce":8})")};
  f.store->append(amended);
  CHECK(f.store->open_intents("eth/1/0xaa").front().intent == R"({"nonce":8})");

  Append ended = append_of("a", 2, {stored_event(3)});
  ended.closed = {1};
  f.store->append(ended);
  CHECK(f.store->open_intents("eth/1/0xaa").empty());
  CHECK(f.store->open_intents("eth/1/0xbb").size() == 1);
}

TEST_CASE("A blob is kept once under the hash of its content", "[store]") {
  Fixture f;
  const std::string content = std::string("\0binary\xff", 8) + std::string(100'000, 'x');
  const std::string hash = f.store->put_blob(content);
  CHECK(hash == to_hex(sha256(content)));
  CHECK(f.store->put_blob(content) == hash);
  CHECK(f.store->get_blob(hash) == content);
  CHECK(f.store->get_blob(f.store->put_blob("")) == std::string());
  CHECK_FALSE(f.store->get_blob(std::string(64, '0')));
}

TEST_CASE("An append may bring blobs, with events or without", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  Append append = append_of("a", 0, {stored_event(1)});
  append.blobs = {"one"};
  f.store->append(append);
  Append alone{.run = "a"};
  alone.blobs = {"two"};
  f.store->append(alone);
  CHECK(f.store->get_blob(to_hex(sha256("one"))) == "one");
  CHECK(f.store->get_blob(to_hex(sha256("two"))) == "two");
  CHECK(f.store->find_run("a")->head == 1);
}

TEST_CASE("Messages of an inbox stay in order until they are removed", "[store]") {
  Fixture f;
  f.store->put_message("a", "1");
  f.store->put_message("b", "2");
  f.store->put_message("a", "3");
  const auto listed = f.store->list_messages("a");
  REQUIRE(listed.size() == 2);
  CHECK(listed[0].payload == "1");
  CHECK(listed[1].payload == "3");
  CHECK(listed[0].id < listed[1].id);
  f.store->remove_message(listed[0].id);
  REQUIRE(f.store->list_messages("a").size() == 1);
  CHECK(f.store->list_messages("a").front().payload == "3");
  CHECK(f.store->list_messages("b").size() == 1);
}

TEST_CASE("Project state keeps every value and shows the newest", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  Append append = append_of("a", 0, {stored_event(1)});
  append.state = {{.key = "token", .value = "1", .run = "a", .step = "deploy", .time = 10},
                  {.key = "other", .value = "5", .run = "a", .step = "", .time = 11},
                  {.key = "token", .value = "2", .run = "a", .step = "again", .time = 12}};
  f.store->append(append);
  REQUIRE(f.store->read_state("token"));
  CHECK(f.store->read_state("token")->value == "2");
  CHECK(f.store->read_state("token")->step == "again");
  CHECK_FALSE(f.store->read_state("tok"));

  const auto listed = f.store->list_state("");
  REQUIRE(listed.size() == 2);
  CHECK(listed[0].key == "other");
  CHECK(listed[1].value == "2");
  CHECK(f.store->list_state("tok").size() == 1);
  CHECK(f.store->list_state("t_k").empty());

  const auto history = f.store->state_history("token");
  REQUIRE(history.size() == 2);
  CHECK(history[0].value == "2");
  CHECK(history[1].value == "1");
  CHECK(history[1].time == 10);
}

TEST_CASE("What was signed with a nonce is kept beyond the end of its call", "[store]") {
  Fixture f;
  using State = SignedNonce::State;
  f.store->create_run(run_row("a"));
  const auto signed_with = [](std::uint64_t nonce, Sequence call, State state) {
    return SignedNonce{.account = "eth/x",
                       .nonce = nonce,
                       .state = state,
                       .run = "a",
                       .call = call,
                       .step = "pay",
                       .intent = "{}"};
  };
  Append append = append_of("a", 0, {stored_event(1)});
  append.opened = {open_intent("a", 1, "eth/x")};
  f.store->append(append);
  append = append_of("a", 1, {stored_event(2)});
  append.nonces = {signed_with(7, 1, State::paid)};
  f.store->append(append);
  CHECK(f.store->open_intents("eth/").empty());
  f.store->keep_nonce(signed_with(9, 5, State::unwanted));
  f.store->keep_nonce(signed_with(8, 3, State::paid));
  f.store->keep_nonce(signed_with(9, 5, State::replaced));
  const std::vector<SignedNonce> found = f.store->signed_nonces("eth/x", 8);
  REQUIRE(found.size() == 2);
  CHECK(found[0].nonce == 8);
  CHECK(found[1].state == State::replaced);
  CHECK(f.store->signed_nonces("eth/y", 0).empty());
  CHECK(f.store->payment_before("eth/x", 9)->nonce == 8);
  CHECK(f.store->payment_before("eth/x", 8)->call == 1);
  CHECK_FALSE(f.store->payment_before("eth/x", 7));
}

TEST_CASE("A commit of any length keeps each event in its place", "[store]") {
  Fixture f;
  f.store->create_run(run_row("a"));
  const auto count = GENERATE(as<Sequence>(), 31, 32, 33, 20'000);
  std::vector<StoredEvent> events;
  for (Sequence sequence = 1; sequence <= count; ++sequence) {
    events.push_back(stored_event(sequence, std::to_string(sequence)));
  }
  f.store->append(append_of("a", 0, events));
  CHECK(std::ranges::equal(events_of(*f.store, "a"), events, {}, &StoredEvent::step,
                           &StoredEvent::step));
}

}  // namespace
}  // namespace runbook
