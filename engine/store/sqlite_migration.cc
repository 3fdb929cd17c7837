#include "engine/store/sqlite_migration.h"

#include <fmt/core.h>

#include <map>
#include <string>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/store/sqlite_run_query.h"

namespace runbook {
namespace {

// Frozen numbers of events and of phases (journal/events/event.h), and of SignedNonce::State.
constexpr int kCallBegun = 12;
constexpr int kCallAmended = 13;
constexpr int kRunShift = 40;
constexpr int kPaid = 2;
constexpr int kUnwanted = 3;

/// A call of a run that is read, whose end is not read yet.
struct Begun {
  std::string account;
  std::string step;
  Json intent;
};

/// Reads what the store has written. Throws Error(journal_corrupt), which has `what`.
Json read_json(std::string_view text, const std::string& what) {
  try {
    return parse_json(text, what);
  } catch (const Error& error) {
    throw Error(Code::journal_corrupt, error.message);
  }
}

/// Reads an event of a call. Throws Error(journal_corrupt), also for a field of another type.
Json read_fields(const Rows& event) {
  const std::string what = fmt::format("row {} of the event table", event.integer(0));
  Json fields = read_json(event.text(3), what);
  if (!fields.is_object() || !fields.value("resource", Json("")).is_string() ||
      !fields.value("call", Json(0)).is_number_integer()) {
    throw Error(Code::journal_corrupt, what + " is not a valid call event");
  }
  return fields;
}

/// Nothing if the call used up no nonce.
void keep(Database& database, std::int64_t run, std::int64_t sequence, const Begun& call,
          int state) {
  const Json nonce = call.intent.is_object() ? call.intent.value("nonce", Json()) : Json();
  if (call.account.empty() || !nonce.is_number_unsigned() ||
      !call.intent.contains("alternatives")) {
    return;
  }
  database.run(
      "INSERT INTO nonce (account, nonce, run, call, state, step, intent)"
      " SELECT ?1, ?2, id, ?3, ?4, ?5, ?6 FROM run WHERE number = ?7",
      call.account, nonce.get<std::uint64_t>(), sequence, state, call.step, dump_json(call.intent),
      run);
}

/// What runs had under way that were cancelled or undone: nobody wants it any more.
void give_up_intents(Database& database) {
  {
    Rows intents = database.query(
        "SELECT run.number, intent.call, intent.resource, intent.step, intent.intent"
        " FROM intent JOIN run ON run.id = intent.run WHERE run.state IN (6, 8)");
    while (intents.next()) {
      const Begun call{.account = std::string(intents.text(2)),
                       .step = std::string(intents.text(3)),
                       .intent = read_json(intents.text(4), "an open call")};
      keep(database, intents.integer(0), intents.integer(1), call, kUnwanted);
    }
  }
  database.run(
      "DELETE FROM intent WHERE EXISTS"
      " (SELECT 1 FROM nonce WHERE nonce.run = intent.run AND nonce.call = intent.call)");
}

/// Takes the calls that used up a nonce out of the events, in their order.
class FinishedCalls {
 public:
  explicit FinishedCalls(Database& database) : database_(database) {}

  void take(const Rows& event) {
    const std::int64_t run = event.integer(0) >> kRunShift;
    if (run != run_) {
      run_ = run;
      begun_.clear();
    }
    const std::string_view payload = event.text(3);
    const auto type = event.integer(1);
    if (type == kCallBegun && payload.find("\"alternatives\"") == std::string_view::npos) {
      return;
    }
    if (type != kCallBegun && begun_.empty()) {
      return;
    }
    const Json fields = read_fields(event);
    if (type == kCallBegun) {
      const std::int64_t sequence = event.integer(0) & ((std::int64_t{1} << kRunShift) - 1);
      begun_[sequence] = {.account = fields.value("resource", ""),
                          .step = std::string(event.text(2)),
                          .intent = fields.value("intent", Json())};
      return;
    }
    const auto call = begun_.find(fields.value("call", std::int64_t{0}));
    if (call == begun_.end()) {
      return;
    }
    if (type == kCallAmended) {
      call->second.intent = fields.value("intent", Json());
      return;
    }
    if (!fields.contains("error")) {
      keep(database_, run_, call->first, call->second, kPaid);
    }
    begun_.erase(call);
  }

 private:
  Database& database_;
  std::int64_t run_ = 0;
  std::map<std::int64_t, Begun> begun_;
};

constexpr const char* kNonceTable = R"sql(
CREATE TABLE nonce (
  id INTEGER PRIMARY KEY, account TEXT NOT NULL, nonce INTEGER NOT NULL, run TEXT NOT NULL,
  call INTEGER NOT NULL, state INTEGER NOT NULL, step TEXT NOT NULL, intent TEXT NOT NULL);
CREATE UNIQUE INDEX nonce_by_account ON nonce (account, nonce, run, call);
)sql";

constexpr const char* kToFormat3 = R"sql(
ALTER TABLE run ADD COLUMN child_locks TEXT NOT NULL DEFAULT '[]';
ALTER TABLE run ADD COLUMN once_for TEXT NOT NULL DEFAULT '';
CREATE TABLE pruned (
  number INTEGER PRIMARY KEY, id TEXT NOT NULL, recipe TEXT NOT NULL, created INTEGER NOT NULL,
  updated INTEGER NOT NULL, state INTEGER NOT NULL, exit INTEGER NOT NULL, once_for TEXT NOT NULL,
  origin TEXT NOT NULL, time INTEGER NOT NULL, stage INTEGER NOT NULL);
CREATE INDEX pruned_by_id ON pruned (id);
PRAGMA user_version = 3;
)sql";

}  // namespace

std::int64_t read_format(Database& database) {
  Rows rows = database.query("PRAGMA user_version");
  rows.next();
  return rows.integer(0);
}

// The steps only add to the schema, so an earlier version can finish the session that it is
// executing.
void migrate_schema(Database& database) {
  if (read_format(database) == 1) {
    database.execute(kNonceTable);
    {
      FinishedCalls calls(database);
      Rows events = database.query(
          "SELECT id, type, step, payload FROM event WHERE type BETWEEN 12 AND 14 ORDER BY id");
      while (events.next()) {
        calls.take(events);
      }
    }
    give_up_intents(database);
    database.execute("PRAGMA user_version = 2");
  }
  if (read_format(database) == 2) {
    database.execute(kToFormat3);
  }
  if (read_format(database) == 3) {
    create_run_indexes(database);
    database.execute("PRAGMA user_version = 4");
  }
}

}  // namespace runbook
