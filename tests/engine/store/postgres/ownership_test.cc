// Leases of runs, fencing, and the durability of commits. contract_test.mjs runs these cases.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/store/lost_session.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/values.h"
#include "engine/store/store.h"
#include "tests/engine/store/postgres/team.h"
#include "tests/engine/store/rows.h"
#include "tests/engine/store/test_database.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"
#include "tests/support/temporary_folder.h"

namespace runbook::team {
namespace {

using NamedWrite = std::pair<std::string, std::function<void()>>;

/// Returns every kind of write that the owner of kRun can make. Each changes a row.
std::vector<NamedWrite> prepare_writes(const Checkout& owner) {
  Store& store = *owner.store;
  store.put_message(kRun, "{}");
  const std::int64_t message = store.list_messages(kRun).at(0).id;
  const Lease lease = store.acquire_lease("held", kRun, 0, 3'600'000).value();
  TestDatabase::execute(
      "INSERT INTO runbook.lost_session VALUES ('a', 99, '', '', '', 1, 1, 1, now())");
  const SignedNonce nonce{.account = "eth/x", .run = kRun, .step = "pay", .intent = "{}"};
  Append blobs{.run = kRun};
  blobs.blobs = {"without events"};
  RunRow renamed = run_row(kRun);
  renamed.name = "renamed";
  return {
      {"append", [&owner] { owner.commit(); }},
      {"append without events", [&store, blobs] { store.append(blobs); }},
      {"append with a file",
       [&owner] {
         owner.write("files/plan", "content");
         owner.commit();
       }},
      {"admit_run", [&store, renamed] { store.admit_run(renamed, [] { return true; }); }},
      {"put_blob", [&store] { store.put_blob("content"); }},
      {"keep_nonce", [&store, nonce] { store.keep_nonce(nonce); }},
      {"put_message", [&store] { store.put_message("reply", "{}"); }},
      {"remove_message", [&store, message] { store.remove_message(message); }},
      {"acquire_lease", [&store] { store.acquire_lease("free", kRun, 0, 1'000); }},
      {"release_lease", [&store, lease] { store.release_lease(lease); }},
      {"forget_lost_session", [&owner] { owner.shared().forget_lost_session(kRun, 99); }},
  };
}

TEST_CASE("After a takeover, every kind of write by the old owner is rejected", "[.postgres]") {
  const bool has_successor_ended = GENERATE(false, true);
  for (std::size_t index = 0, count = 1; index < count; ++index) {
    const TestDatabase database = new_database();
    Checkout old_owner(database);
    old_owner.take();
    old_owner.shared().fetch_files(kRun);
    old_owner.commit();
    const std::vector<NamedWrite> writes = prepare_writes(old_owner);
    count = writes.size();
    INFO(writes[index].first);

    TestDatabase::expire_leases();
    Checkout successor(database);
    successor.take();
    if (has_successor_ended) {
      successor.lock.reset();
    }
    const std::string before = TestDatabase::contents();
    expect_error(Code::lease_lost, writes[index].second);
    CHECK(TestDatabase::contents() == before);
  }
}

TEST_CASE("An old owner neither uploads output nor releases its successor's lease", "[.postgres]") {
  const TestDatabase database = new_database();
  Checkout old_owner(database);
  old_owner.take();
  old_owner.shared().fetch_files(kRun);
  old_owner.commit();
  TestDatabase::expire_leases();
  Checkout successor(database);
  successor.take();
  old_owner.write("logs/1.log", "late output");
  old_owner.lock.reset();
  CHECK(TestDatabase::value("SELECT count(*) FROM runbook.log_part") == "0");
  successor.commit();
  CHECK(events_of(*successor.store, kRun).size() == 2);
}

TEST_CASE("A process without the lock cannot append to a run that has an owner", "[.postgres]") {
  const TestDatabase database = new_database();
  Checkout owner(database);
  owner.take();
  const Checkout other(database);
  expect_error(Code::lease_lost, [&] { other.commit(); });
  CHECK(events_of(*owner.store, kRun).empty());
}

TEST_CASE("An owner whose lease has expired continues if the run was not taken", "[.postgres]") {
  Checkout owner(new_database());
  owner.take();
  TestDatabase::expire_leases();
  owner.commit();
  CHECK(events_of(*owner.store, kRun).size() == 1);
}

TEST_CASE("Releasing a run releases its named leases, and no others", "[.postgres]") {
  constexpr std::int64_t kHour = 3'600'000;
  const TestDatabase database = new_database();
  Checkout owner(database);
  owner.take();
  const Checkout other(database);
  REQUIRE(owner.store->acquire_lease("own", kRun, 0, kHour).has_value());
  REQUIRE(other.store->acquire_lease("foreign", "b", 0, kHour).has_value());
  CHECK_FALSE(other.store->acquire_lease("own", "c", 0, kHour).has_value());
  owner.lock.reset();
  CHECK(other.store->acquire_lease("own", "c", 0, kHour).has_value());
  CHECK_FALSE(other.store->acquire_lease("foreign", "c", 0, kHour).has_value());
}

TEST_CASE("A lease that was taken over is a lost session until it is settled", "[.postgres]") {
  const TestDatabase database = new_database();
  Checkout first(database);
  first.take();
  first.commit();
  first.lock.reset();

  Checkout lost(database);
  lost.take();
  CHECK(lost.shared().lost_sessions(kRun).empty());
  lost.commit();
  lost.commit();
  TestDatabase::execute(
      "UPDATE runbook.run_lease SET expires = now(), stop_by = now() + '10 minutes'");
  const bool is_remote = GENERATE(false, true);
  if (is_remote) {
    TestDatabase::execute("UPDATE runbook.run_lease SET host = 'laptop', boot = 'another'");
  } else {  // no process has this pid
    TestDatabase::execute("UPDATE runbook.run_lease SET pid = 2147483647");
  }

  Checkout successor(database);
  successor.take();
  const std::vector<LostSession> sessions = successor.shared().lost_sessions(kRun);
  REQUIRE(sessions.size() == 1);
  CHECK(sessions[0].first == 2);
  CHECK(sessions[0].last == 3);
  CHECK((sessions[0].host == "laptop") == is_remote);
  CHECK(sessions[0].place ==
        (is_remote ? LostSession::Place::other_host : LostSession::Place::this_host));
  CHECK(sessions[0].remaining.count() > 500'000);
  CHECK(sessions[0].remaining.count() <= 600'000);

  if (is_remote) {
    successor.shared().forget_lost_session(kRun, sessions[0].token);
  } else {
    lost.lock.reset();  // a late release
  }
  CHECK(successor.shared().lost_sessions(kRun).empty());
}

TEST_CASE("A server that does not listen is reported as unreachable", "[.postgres]") {
  TestDatabase database = new_database();
  const TemporaryFolder sockets;
  database.settings.url = "postgres:///postgres?host=" + sockets.path().string();
  const Error error = expect_error(Code::store_unreachable, [&] { const Checkout none(database); });
  CHECK_THAT(error.message, ContainsSubstring(sockets.path().string()));
}

// A deferred trigger runs during the commit, and so sees the setting that the commit uses.
constexpr const char* kRecordCommits = R"sql(
CREATE SCHEMA commits;
CREATE TABLE commits.seen (setting text);
CREATE FUNCTION commits.record() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  INSERT INTO commits.seen VALUES (current_setting('synchronous_commit'));
  RETURN NULL;
END $$;
DO $$
DECLARE
  name text;
BEGIN
  FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'runbook' LOOP
    EXECUTE format('CREATE CONSTRAINT TRIGGER record AFTER INSERT OR UPDATE OR DELETE ON runbook.%I'
      ' INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION commits.record()', name);
  END LOOP;
END $$)sql";

TEST_CASE("Commits are synchronous even if the role turns that off", "[.postgres]") {
  const TestDatabase database = new_database();
  TestDatabase::execute(kRecordCommits);
  const auto check = [](const std::string& name, const std::function<void()>& write) {
    INFO(name);
    TestDatabase::execute("DELETE FROM commits.seen");
    write();
    CHECK(TestDatabase::value("SELECT string_agg(DISTINCT setting, ' ') FROM commits.seen") ==
          "on");
  };
  Checkout owner(database);
  check("lock_run and create_run", [&] { owner.take(); });
  owner.shared().fetch_files(kRun);
  for (const auto& [name, write] : prepare_writes(owner)) {
    check(name, write);
  }
  check("release", [&] { owner.lock.reset(); });
  TestDatabase::execute("DROP SCHEMA commits CASCADE");

  // The role's setting is in effect, and is unchanged in both connections of a pool.
  postgres::Connection member(database.settings);
  for (int connection = 0; connection < 2; ++connection) {
    postgres::Result setting = member.query("SELECT current_setting('synchronous_commit')");
    REQUIRE(setting.next());
    CHECK(setting.text(0) == "off");
  }
}

}  // namespace
}  // namespace runbook::team
