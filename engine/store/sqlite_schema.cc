// state.db, format 4 (PRAGMA user_version). Column names and meanings are frozen; a later format
// adds its step to sqlite_migration.cc, and keeps reading the older ones.
//
//   run      one row a run; head and head_hash: sequence and chain hash of its last event
//            child_locks: a JSON array of names. Its indexes are in sqlite_run_query.cc
//   pruned   runs that were removed, at `time`; kept for 30 days, or permanently if they have a
//            once_for. origin: then the part of run.created that says whose value it is.
//            stage: 0 rows deleted, 1 unused blobs deleted, 2 file compacted
//   event    id = run.number * 2^40 + sequence, so that an append goes to the end of one B-tree
//            without an index of its own; type, state, kind: frozen numbers of
//            journal/events/event.h
//   intent   calls without a recorded end whose intent names a resource
//   nonce    what calls signed with the nonces of an account, after their end too; state: frozen
//            numbers of SignedNonce::State
//   blob     content by its sha256 in hex
//   message  what other processes put into a run's inbox
//   state    every value a project state key ever had; the newest counts
//   lease    named leases; a released one stays, since its token must keep growing
//   journal  (view) events for people with sqlite3

#include "engine/store/sqlite_schema.h"

#include <fmt/core.h>

#include <optional>

#include "engine/base/error.h"
#include "engine/store/sqlite_migration.h"
#include "engine/store/sqlite_move_mark.h"
#include "engine/store/store_formats.h"

namespace runbook {
namespace {

constexpr std::int64_t kApplication = 0x726e626b;  // "rnbk", tells file(1) and us whose it is

// A new store starts with format 1, and is migrated like an old one.
constexpr const char* kFormat1 = R"sql(
CREATE TABLE run (
  number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, recipe TEXT NOT NULL, name TEXT NOT NULL,
  created INTEGER NOT NULL, updated INTEGER NOT NULL, state INTEGER NOT NULL,
  exit INTEGER NOT NULL, head INTEGER NOT NULL, head_hash BLOB NOT NULL, lock TEXT NOT NULL);
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
CREATE TABLE intent (
  run TEXT NOT NULL, call INTEGER NOT NULL, step TEXT NOT NULL, primitive TEXT NOT NULL,
  resource TEXT NOT NULL, intent TEXT NOT NULL, PRIMARY KEY (run, call)) WITHOUT ROWID;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
CREATE TABLE message (
  id INTEGER PRIMARY KEY AUTOINCREMENT, run TEXT NOT NULL, payload TEXT NOT NULL);
CREATE TABLE state (
  id INTEGER PRIMARY KEY, key TEXT NOT NULL, value TEXT NOT NULL, run TEXT NOT NULL,
  step TEXT NOT NULL, time INTEGER NOT NULL);
CREATE INDEX state_by_key ON state (key, id);
CREATE TABLE lease (
  name TEXT PRIMARY KEY, holder TEXT NOT NULL, token INTEGER NOT NULL,
  expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE VIEW journal AS
  SELECT run.id AS run, event.id & 0xffffffffff AS sequence, time, type, event.state AS state, kind,
         attempt, body, link, step, payload
  FROM event JOIN run ON run.number = event.id >> 40;
PRAGMA application_id = 0x726e626b;
PRAGMA user_version = 1;
)sql";

std::int64_t number(Database& database, const char* sql) {
  Rows rows = database.query(sql);
  rows.next();
  return rows.integer(0);
}

}  // namespace

std::int64_t check_schema(Database& database) {
  const std::int64_t format = read_format(database);
  const std::int64_t application = number(database, "PRAGMA application_id");
  if (format >= 1 && format <= kSqliteFormat && application == kApplication) {
    return format;
  }
  if (format > kSqliteFormat && application == kApplication) {
    if (const std::optional<MoveMark> mark = read_move_mark(database)) {
      throw moved_store_error(database.path(), *mark);
    }
    throw Error(Code::store_too_new,
                fmt::format("{} has format {}; this version of runbook reads formats up to {}",
                            database.path(), format, kSqliteFormat));
  }
  if (format != 0 || application != 0 ||
      number(database, "SELECT count(*) FROM sqlite_schema") != 0) {
    throw Error(Code::store_unreadable,
                fmt::format("{} is not a runbook database", database.path()));
  }
  return 0;
}

void create_schema(Database& database) {
  // The mode is a property of the file, and cannot change inside a transaction.
  database.execute("PRAGMA journal_mode = WAL");
  Transaction transaction(database);
  if (read_format(database) == 0) {
    database.execute(kFormat1);
  }
  migrate_schema(database);
  transaction.commit();
}

std::string empty_database() {
  Database database(":memory:", Database::Access::read_write, nullptr);
  database.execute(kFormat1);
  migrate_schema(database);
  std::string bytes = database.serialize();
  // The format's "file format write version" and "read version": 2 stands for WAL.
  constexpr std::size_t kWriteVersion = 18;
  constexpr std::size_t kReadVersion = 19;
  bytes.at(kWriteVersion) = 2;
  bytes.at(kReadVersion) = 2;
  return bytes;
}

}  // namespace runbook
