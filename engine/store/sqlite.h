#pragma once
// SQLite behind two classes: a connection with its statements prepared once, and a result read row
// by row. One thread at a time. Failures are Errors: a damaged file is journal_corrupt, one that is
// no database or cannot be opened store_unreadable, a full disk or a missing right
// journal_unwritable; anything else is journal_unwritable inside a write transaction, and
// store_unreadable outside of one.

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>

#include "engine/base/numbers/hash.h"

struct sqlite3;
struct sqlite3_stmt;

namespace runbook {

/// Bound as a BLOB; must outlive the statement's run, as must every string_view bound as TEXT.
struct Bytes {
  std::string_view content;
};

/// A prepared statement with its values bound, read row by row. Resets the statement when it goes,
/// so that no read transaction stays open behind it.
class Rows {
 public:
  Rows(class Database& database, sqlite3_stmt* statement)
      : database_(database), statement_(statement) {}
  ~Rows();
  Rows(const Rows&) = delete;
  Rows& operator=(const Rows&) = delete;

  /// Goes to the next row, at first to the first. Returns false at the end: then call it no more.
  bool next();
  /// Returns a column of the row, counted from 0, as a number; 0 for NULL.
  std::int64_t integer(int column) const;
  std::string_view text(int column) const;  ///< empty for NULL; valid until next(), or this goes
  /// Returns whether the column is NULL.
  bool is_null(int column) const;

 private:
  Database& database_;
  sqlite3_stmt* statement_;
};

class Database {
 public:
  enum class Access { read_only, read_write };

  /// Opens an existing file; in a test's `vfs` (else null) also a new one. Throws store_unreadable.
  Database(std::string path, Access access, const char* vfs);
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  /// Returns the rows of a statement, which runs as they are read. REQUIRES: `sql` is a literal,
  /// since statements are cached by its address, and no other Rows of it is alive.
  template <typename... Values>
  Rows query(const char* sql, const Values&... values) {
    sqlite3_stmt* statement = prepared(sql);
    int index = 0;
    (bind(statement, ++index, values), ...);
    return Rows(*this, statement);
  }
  /// Runs a statement to its end, and drops its rows. REQUIRES: as query().
  template <typename... Values>
  void run(const char* sql, const Values&... values) {
    Rows rows = query(sql, values...);
    while (rows.next()) {
    }
  }
  /// Runs a statement that has the values of several rows, one row after the other. `values_of`
  /// returns those of a row as a tuple. REQUIRES: as query().
  template <typename Row, typename ValuesOf>
  void run_for(const char* sql, std::span<const Row> rows, ValuesOf values_of) {
    sqlite3_stmt* statement = prepared(sql);
    int index = 0;
    for (const Row& row : rows) {
      std::apply([&](const auto&... values) { (bind(statement, ++index, values), ...); },
                 values_of(row));
    }
    Rows(*this, statement).next();
  }
  /// Runs a statement without values, such as a pragma or the schema, and does not cache it.
  void execute(const char* sql);

  /// Returns the bytes of the database as a file has them.
  std::string serialize() const;

  std::int64_t changes() const;  ///< rows changed by the last statement
  const std::string& path() const { return path_; }
  /// Leaves the WAL in place at close, so that the store opens on a full disk later.
  void keep_wal();
  /// Rewrites the file without unused pages. Unless another connection is reading, the file shrinks
  /// at once and the next commit truncates the WAL. Throws Error(journal_unwritable).
  void vacuum();

  /// Throws the Error that a result code of SQLite stands for.
  [[noreturn]] void fail(int result);

 private:
  friend class Transaction;
  /// Copies the WAL's pages into the database while no other connection can write: checkpoints of
  /// SQLite before 3.51.3 can lose pages beside a commit, so its automatic ones are off. What
  /// cannot be copied now stays where it is.
  void checkpoint();
  void shorten_wal();  ///< checkpoint(), once for each thousand pages of the WAL
  /// Sleeps a moment while another connection keeps SQLite waiting; returns 0 to give up, else 1.
  static int wait(void* database, int waited);
  /// Throws Error(journal_unwritable) if the open file is no longer the one at its path, or has
  /// lost some of its end other than by vacuum(): SQLite would go on writing where nobody finds it.
  void check_place();
  sqlite3_stmt* prepared(const char* sql);  ///< from the cache, or made now
  void bind(sqlite3_stmt* statement, int index, std::int64_t value);
  void bind(sqlite3_stmt* statement, int index, int value) {
    bind(statement, index, std::int64_t{value});
  }
  void bind(sqlite3_stmt* statement, int index, std::uint32_t value) {
    bind(statement, index, std::int64_t{value});
  }
  void bind(sqlite3_stmt* statement, int index, std::uint64_t value) {
    bind(statement, index, static_cast<std::int64_t>(value));
  }
  void bind(sqlite3_stmt* statement, int index, std::string_view value);
  void bind(sqlite3_stmt* statement, int index, const Bytes& value);
  void bind(sqlite3_stmt* statement, int index, const Digest& value);
  void bind(sqlite3_stmt* statement, int index, const std::optional<int>& value);

  sqlite3* handle_ = nullptr;
  std::string path_;
  const char* vfs_;
  std::chrono::steady_clock::time_point waits_since_;
  std::chrono::milliseconds patience_{60'000};  ///< with other connections
  bool said_why_ = false;
  int wal_pages_ = 0;
  int wal_thousands_ = 0;  ///< of pages, at the last commit
  bool writing_ = false;
  std::int64_t size_ = 0;            ///< of the file, when it was looked at last
  std::uint32_t schema_cookie_ = 0;  ///< in the file's header when its size last changed
  std::unordered_map<const void*, sqlite3_stmt*> statements_;
};

/// BEGIN IMMEDIATE … COMMIT; rolled back unless commit() returned.
class Transaction {
 public:
  /// Waits until nobody else writes, 60 s at most. Throws Error(journal_unwritable), also if the
  /// file was deleted, replaced or cut short.
  explicit Transaction(Database& database);
  ~Transaction();
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  /// Makes all since the beginning durable. Throws Error(journal_unwritable); then nothing of it is
  /// kept.
  void commit();

 private:
  Database& database_;
  bool open_ = true;
};

}  // namespace runbook
