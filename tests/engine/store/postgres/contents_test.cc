// The files, logs and signed transactions of a run, read from another checkout.
// contract_test.mjs runs these cases.

#include <filesystem>
#include <ios>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "engine/journal/events/event.h"
#include "engine/store/store.h"
#include "tests/engine/store/postgres/team.h"
#include "tests/engine/store/rows.h"
#include "tests/engine/store/test_database.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/program.h"

namespace runbook::team {
namespace {

namespace fs = std::filesystem;

/// Moves the run's lock, and returns the entries that did not travel.
std::vector<std::string> hand_over(Checkout& from, Checkout& to) {
  from.lock.reset();
  to.take();
  return to.shared().fetch_files(kRun);
}

/// Two checkouts, of which the first owns the run.
struct Pair {
  Pair() {
    first.take();
    first.shared().fetch_files(kRun);
  }
  TestDatabase database = new_database();
  Checkout first{database};
  Checkout second{database};
};

TEST_CASE("A run's files are committed with its events, encrypted", "[.postgres]") {
  Pair p;
  const std::string binary("\0\xff plan of the run", 18);
  p.first.write("secrets.json", "correct-horse");
  p.first.write("files/terraform/plan", binary);
  p.first.write("files/terraform/provider", "#!/bin/sh\n");
  p.first.write("files/terraform/empty file", "");
  fs::permissions(p.first.path("files/terraform/provider"), fs::perms::owner_all);
  fs::create_symlink("plan", p.first.path("files/terraform/link"));
  fs::create_directory(p.first.path("files/terraform/empty"));
  p.first.write("services/web.json", "local");
  p.first.commit();
  CHECK_THAT(TestDatabase::contents(), !ContainsSubstring("correct-horse"));
  CHECK_THAT(TestDatabase::contents(), !ContainsSubstring("plan of the run"));

  TestDatabase::expire_leases();  // the first checkout has no chance to upload more
  p.second.take();
  CHECK(p.second.shared().fetch_files(kRun).empty());
  CHECK(read_file(p.second.path("secrets.json")) == "correct-horse");
  CHECK(read_file(p.second.path("files/terraform/plan")) == binary);
  CHECK(read_file(p.second.path("files/terraform/empty file")).empty());
  CHECK(fs::status(p.second.path("files/terraform/provider")).permissions() ==
        fs::perms::owner_all);
  CHECK(fs::read_symlink(p.second.path("files/terraform/link")) == "plan");
  CHECK(fs::is_directory(p.second.path("files/terraform/empty")));
  CHECK_FALSE(fs::exists(p.second.path("services/web.json")));
}

TEST_CASE("Changed, appended and removed files replace an older checkout's", "[.postgres]") {
  Pair p;
  for (const char* name : {"files/m/changed", "files/m/shortened", "files/m/removed",
                           "files/gone/file", "files/m/retyped", "secrets.json.log"}) {
    p.first.write(name, "one\n");
  }
  p.first.commit();
  hand_over(p.first, p.second);
  p.second.write("files/m/changed", "two\n");
  p.second.write("files/m/shortened", "o");
  fs::remove(p.second.path("files/m/removed"));
  fs::remove_all(p.second.path("files/gone"));
  fs::remove(p.second.path("files/m/retyped"));
  p.second.write("files/m/retyped/file", "inside");
  for (const char* line : {"two\n", "three\n"}) {
    p.second.write("secrets.json.log", line, std::ios::app);
    p.second.commit();
  }

  Checkout fresh(p.database);
  Checkout& next = GENERATE(false, true) ? fresh : p.first;
  CHECK(hand_over(p.second, next).empty());
  CHECK(read_file(next.path("files/m/changed")) == "two\n");
  CHECK(read_file(next.path("files/m/shortened")) == "o");
  CHECK(read_file(next.path("files/m/retyped/file")) == "inside");
  CHECK(read_file(next.path("secrets.json.log")) == "one\ntwo\nthree\n");
  CHECK_FALSE(fs::exists(next.path("files/m/removed")));
  CHECK_FALSE(fs::exists(next.path("files/gone")));
}

TEST_CASE("A file that is rewritten with the same size between two commits travels",
          "[.postgres]") {
  Pair p;
  for (const char* content : {"one", "two", "six"}) {
    p.first.write("files/m/file", content);
    p.first.commit();
  }
  TestDatabase::expire_leases();
  p.second.take();
  p.second.shared().fetch_files(kRun);
  CHECK(read_file(p.second.path("files/m/file")) == "six");
}

TEST_CASE("An entry over the size limit stays behind, and is named elsewhere", "[.postgres]") {
  Pair p;
  p.first.write("files/small/file", "small");
  p.first.write("files/large/file", "");
  if (GENERATE(false, true)) {
    fs::resize_file(p.first.path("files/large/file"), (64U << 20U) + 1);
  } else {
    for (int number = 0; number < 2'000; ++number) {
      p.first.write("files/large/" + std::to_string(number), "");
    }
  }
  p.first.commit();
  p.first.lock.reset();
  p.first.take();
  CHECK(p.first.shared().fetch_files(kRun).empty());
  CHECK(hand_over(p.first, p.second) == std::vector<std::string>{"files/large"});
  CHECK(read_file(p.second.path("files/small/file")) == "small");
  CHECK_FALSE(fs::exists(p.second.path("files/large/file")));
}

TEST_CASE("Without the key, a file is neither stored nor fetched", "[.postgres]") {
  Pair p;
  Checkout keyless(p.database, kNoKey);
  hand_over(p.first, keyless);
  keyless.write("secrets.json", "correct-horse");
  expect_error(Code::state_key_missing, [&] { keyless.commit(); });
  CHECK(events_of(*keyless.store, kRun).empty());
  hand_over(keyless, p.first);
  CHECK_THAT(TestDatabase::contents(), !ContainsSubstring("correct-horse"));

  p.first.write("secrets.json", "battery-staple");
  p.first.commit();
  Checkout reader(p.database, kNoKey);
  expect_error(Code::state_key_missing, [&] { reader.shared().fetch_files(kRun); });
}

TEST_CASE("Logs can be followed without the lock or the key", "[.postgres]") {
  Pair p;
  p.first.commit();  // uploads begin with a session's first event
  const Checkout follower(p.database, kNoKey);
  const fs::path copy = follower.path("logs/1.log");
  std::string expected;
  for (const std::string& output : {std::string("first\n"), std::string("\0\xff\n", 3)}) {
    p.first.write("logs/1.log", output, std::ios::app);
    expected += output;
    CHECK(test::eventually([&] {
      follower.shared().fetch_logs(kRun);
      return fs::exists(copy) && read_file(copy) == expected;
    }));
  }

  // More than one upload holds, written just before the lock is released.
  const std::string large(3U << 20U, 'x');
  p.first.write("logs/1.log", large, std::ios::app);
  hand_over(p.first, p.second);
  p.second.shared().fetch_logs(kRun);
  p.second.commit();
  p.second.write("logs/1.log", "resumed\n", std::ios::app);
  p.second.lock.reset();
  follower.shared().fetch_logs(kRun);
  CHECK(sha256(read_file(copy)) == sha256(expected + large + "resumed\n"));
}

constexpr const char* kSignedIntent = R"({"alternatives":[{"hash":"0xab","raw":"0x02f8c0ffee"}]})";

Append payment_of(const Checkout& owner) {
  Append append = owner.next();
  StoredEvent& begun = append.events.at(0);
  begun.type = static_cast<int>(Payload(event::CallBegun{}).index()) + 1;
  begun.payload = std::string(R"({"primitive":"eth.send","intent":)") + kSignedIntent + "}";
  append.intent_hashes = {{begun.sequence, append.head_hash}};
  append.opened = {open_intent(kRun, begun.sequence, "eth/x", kSignedIntent)};
  append.nonces = {{.account = "eth/x", .run = kRun, .step = "pay", .intent = kSignedIntent}};
  return append;
}

TEST_CASE("Signed transactions can be read only with the key", "[.postgres]") {
  Pair p;
  const Append payment = payment_of(p.first);
  p.first.store->append(payment);
  CHECK_THAT(TestDatabase::contents(), !ContainsSubstring("c0ffee"));

  const Checkout rotated(p.database, std::string(64, 'e') + "," + kKey);
  for (Store* store : {p.second.store.get(), rotated.store.get()}) {
    CHECK(events_of(*store, kRun).at(0).payload == payment.events[0].payload);
    CHECK(store->open_intents("eth/").at(0).intent == kSignedIntent);
    CHECK(store->signed_nonces("eth/x", 0).at(0).intent == kSignedIntent);
    CHECK(store->payment_before("eth/x", 1).value().intent == kSignedIntent);
  }

  const Checkout keyless(p.database, kNoKey);
  const Json event = Json::parse(events_of(*keyless.store, kRun).at(0).payload);
  CHECK(event.at("chain") == to_hex(payment.head_hash));
  const Json& alternative = event.at("intent").at("alternatives").at(0);
  CHECK(alternative.at("hash") == "0xab");
  CHECK(alternative.at("raw").get<std::string>().starts_with("encrypted:"));
  CHECK_THAT(keyless.store->open_intents("eth/").at(0).intent, ContainsSubstring("encrypted:"));
}

TEST_CASE("Without the key, a signed transaction is not stored", "[.postgres]") {
  Checkout keyless(new_database(), kNoKey);
  keyless.take();
  expect_error(Code::state_key_missing, [&] { keyless.store->append(payment_of(keyless)); });
  CHECK(events_of(*keyless.store, kRun).empty());
  CHECK_THAT(TestDatabase::contents(), !ContainsSubstring("c0ffee"));
}

TEST_CASE("Projects share nonces, leases and run IDs, but not runs or state", "[.postgres]") {
  Pair p;
  Append payment = payment_of(p.first);
  payment.state = {{.key = "k", .value = "1", .run = kRun, .step = "", .time = 1}};
  p.first.store->append(payment);
  p.first.store->put_message("reply", "{}");
  REQUIRE(p.first.store->acquire_lease("eth/x", kRun, 0, 3'600'000));
  p.database.settings.project = "another";
  const Checkout other(p.database);
  CHECK(other.store->open_intents("eth/").size() == 1);
  CHECK(other.store->signed_nonces("eth/x", 0).size() == 1);
  CHECK_FALSE(other.store->acquire_lease("eth/x", "b", 0, 1'000));
  CHECK(other.store->is_id_taken(kRun));

  CHECK_FALSE(other.store->find_run(kRun));
  CHECK(other.store->list_runs().empty());
  CHECK(other.store->open_intents("").empty());
  CHECK(other.store->list_messages("reply").empty());
  CHECK_FALSE(other.store->read_state("k"));
}

}  // namespace
}  // namespace runbook::team
