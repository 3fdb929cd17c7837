#include "engine/store/sqlite.h"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <mutex>
#include <thread>

#include <sqlite3.h>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/store/lock_holder.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kSilence{2'000};
constexpr int kLongWal = 1'000;  ///< pages, as SQLite's own checkpoints have it

/// By default SQLite preallocates 20 pages for each connection, IN list and sort, and locks a mutex
/// to count each allocation. Without effect if a test has already initialized SQLite.
void configure_sqlite() {
  sqlite3_config(SQLITE_CONFIG_PAGECACHE, nullptr, 0, 0);
  sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

// Which number a failure has: damage is damage wherever it is found.
Code code_of(int result, bool writing) {
  switch (result & 0xff) {
    case SQLITE_CORRUPT:
      return Code::journal_corrupt;
    case SQLITE_NOTADB:
    case SQLITE_CANTOPEN:
      return Code::store_unreadable;
    case SQLITE_FULL:
    case SQLITE_READONLY:
      return Code::journal_unwritable;
    default:
      return writing ? Code::journal_unwritable : Code::store_unreadable;
  }
}

/// A database in WAL mode has an index beside it as long as anybody uses it. Where there is none,
/// and none can be made, nothing changes: if all is in the database itself, SQLite may read that
/// alone.
std::string readable_name(const std::string& path) {
  std::error_code absent;  // as good as empty
  const std::uintmax_t wal = std::filesystem::file_size(path + "-wal", absent);
  const std::string folder = std::filesystem::path(path).parent_path();
  const bool has_index = ::access((path + "-shm").c_str(), F_OK) == 0;
  if (has_index || ::access(folder.c_str(), W_OK) == 0 || (!absent && wal > 0)) {
    return path;
  }
  std::string name = "file:";
  for (const char c : path) {
    name += c == '%' || c == '?' || c == '#' ? fmt::format("%{:02X}", static_cast<int>(c))
                                             : std::string(1, c);
  }
  return name + "?immutable=1";
}

struct DatabaseHeader {
  std::int64_t size = 0;            ///< in bytes
  std::uint32_t schema_cookie = 0;  ///< changed by every VACUUM
};

/// Reads the header in the file itself, not the one in the WAL; nullopt if it is incomplete.
std::optional<DatabaseHeader> read_database_header(sqlite3_file* file) {
  std::array<std::uint8_t, 44> bytes{};
  if (file->pMethods->xRead(file, bytes.data(), static_cast<int>(bytes.size()), 0) != SQLITE_OK) {
    return std::nullopt;
  }
  const auto big_endian = [&bytes](std::size_t offset, std::size_t count) {
    std::uint32_t value = 0;
    for (std::size_t index = offset; index < offset + count; ++index) {
      value = value << 8U | bytes.at(index);
    }
    return value;
  };
  const std::int64_t page_size = big_endian(16, 2) == 1 ? 65'536 : big_endian(16, 2);
  return DatabaseHeader{page_size * big_endian(28, 4), big_endian(40, 4)};
}

}  // namespace

Rows::~Rows() {
  sqlite3_reset(statement_);
}

bool Rows::next() {
  const int result = sqlite3_step(statement_);
  if (result == SQLITE_ROW) {
    return true;
  }
  if (result != SQLITE_DONE) {
    database_.fail(result);
  }
  return false;
}

std::int64_t Rows::integer(int column) const {
  return sqlite3_column_int64(statement_, column);
}

std::string_view Rows::text(int column) const {
  // As a blob: the bytes as they are, without a conversion and for TEXT and BLOB alike.
  const void* bytes = sqlite3_column_blob(statement_, column);
  const int size = sqlite3_column_bytes(statement_, column);
  return {static_cast<const char*>(bytes), static_cast<std::size_t>(size)};
}

bool Rows::is_null(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

Database::Database(std::string path, Access access, const char* vfs)
    : path_(std::move(path)), vfs_(vfs) {
  static std::once_flag configured;
  std::call_once(configured, configure_sqlite);
  // One connection is used by one thread at a time, so SQLite need not lock. A file is created by
  // the store itself, with the right mode; only a test's VFS has none yet.
  int flags = SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE |
              (access == Access::read_only ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE);
  if (vfs != nullptr) {
    flags |= SQLITE_OPEN_CREATE;
  }
  const std::string name =
      vfs == nullptr && access == Access::read_only ? readable_name(path_) : path_;
  flags |= name == path_ ? 0 : SQLITE_OPEN_URI;
  const int result = sqlite3_open_v2(name.c_str(), &handle_, flags, vfs);
  if (result != SQLITE_OK) {
    const std::string reason = sqlite3_errstr(result);
    sqlite3_close_v2(handle_);
    throw Error(Code::store_unreadable, fmt::format("cannot open {}: {}", path_, reason));
  }
  sqlite3_busy_handler(handle_, &Database::wait, this);
  sqlite3_wal_hook(
      handle_,
      [](void* pages, sqlite3*, const char*, int count) {
        *static_cast<int*>(pages) = count;
        return SQLITE_OK;
      },
      &wal_pages_);
}

int Database::wait(void* database, int waited) {
  Database& self = *static_cast<Database*>(database);
  const auto now = std::chrono::steady_clock::now();
  if (waited == 0) {
    self.waits_since_ = now;
    self.said_why_ = false;
  }
  if (now - self.waits_since_ > self.patience_) {
    return 0;
  }
  if (!self.said_why_ && now - self.waits_since_ > kSilence) {
    self.said_why_ = true;
    say_on_stderr(fmt::format("waiting: {} is using {}", lock_holder(self.path_), self.path_));
  }
  std::this_thread::sleep_for(std::chrono::milliseconds(std::min(1 + 2 * waited, 50)));
  return 1;
}

// Once for every thousand pages: while somebody reads old ones, a WAL cannot become shorter.
void Database::shorten_wal() {
  const int thousands = wal_pages_ / kLongWal;
  if (thousands > wal_thousands_) {
    checkpoint();
  }
  wal_thousands_ = thousands;
}

void Database::checkpoint() {
  try {
    Database keeper(path_, Access::read_write, vfs_);
    keeper.patience_ = std::chrono::milliseconds(100);
    const Transaction nobody_writes(keeper);
    sqlite3_wal_checkpoint_v2(handle_, nullptr, SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  } catch (const Error&) {  // nothing is lost: the pages stay in the WAL
  }
}

Database::~Database() {
  for (const auto& [sql, statement] : statements_) {
    sqlite3_finalize(statement);
  }
  sqlite3_close_v2(handle_);
}

void Database::execute(const char* sql) {
  const int result = sqlite3_exec(handle_, sql, nullptr, nullptr, nullptr);
  if (result != SQLITE_OK) {
    fail(result);
  }
}

std::string Database::serialize() const {
  sqlite3_int64 size = 0;
  unsigned char* bytes = sqlite3_serialize(handle_, "main", &size, 0);
  RB_CHECK(bytes != nullptr);
  std::string copy(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  sqlite3_free(bytes);
  return copy;
}

std::int64_t Database::changes() const {
  return sqlite3_changes64(handle_);
}

void Database::keep_wal() {
  int on = 1;
  sqlite3_file_control(handle_, "main", SQLITE_FCNTL_PERSIST_WAL, &on);
}

void Database::check_place() {
  int moved = 0;
  if (sqlite3_file_control(handle_, "main", SQLITE_FCNTL_HAS_MOVED, &moved) != SQLITE_OK) {
    return;  // a VFS of a test, which has no paths
  }
  sqlite3_file* file = nullptr;
  sqlite3_int64 size = 0;
  sqlite3_file_control(handle_, "main", SQLITE_FCNTL_FILE_POINTER, &file);
  const int result = file->pMethods->xFileSize(file, &size);
  if (result != SQLITE_OK) {
    fail(result);
  }
  if (moved == 0 && size == size_) {
    return;
  }
  const std::optional<DatabaseHeader> header = read_database_header(file);
  const bool was_vacuumed = header && header->schema_cookie != schema_cookie_;
  if (moved != 0 || (size < size_ && !was_vacuumed)) {
    throw Error(Code::journal_unwritable,
                fmt::format("{} was {} while it was in use", path_,
                            moved != 0 ? "deleted or replaced" : "truncated"),
                "the record of this run is lost; check what the run has already done before you "
                "start the recipe again");
  }
  // A checkpoint writes the new header first, and truncates the file last.
  size_ = header ? std::min<std::int64_t>(size, header->size) : size;
  schema_cookie_ = header ? header->schema_cookie : 0;
}

void Database::vacuum() {
  check_place();
  writing_ = true;
  try {
    execute("VACUUM");
  } catch (const Error&) {
    writing_ = false;
    throw;
  }
  writing_ = false;
  checkpoint();
  execute("PRAGMA journal_size_limit = 0");
}

void Database::fail(int result) {
  if ((result & 0xff) == SQLITE_CORRUPT) {
    check_place();  // a read may notice before the next commit that the file was cut short
  }
  const Code code = code_of(result, writing_);
  const char* verb = code == Code::journal_unwritable ? "write" : "read";
  std::string reason = sqlite3_errmsg(handle_);
  std::string hint;
  if ((result & 0xff) == SQLITE_BUSY) {
    reason =
        fmt::format("{} has kept it locked for {}", lock_holder(path_), format_duration(patience_));
    hint = "stop that process, then run the same command again";
  } else if ((result & 0xff) == SQLITE_READONLY) {
    hint = "make the file and its directory writable by your user";
  } else if ((result & 0xff) == SQLITE_NOTADB) {
    hint = "restore it from a backup, then run the same command again";
  }
  throw Error(code, fmt::format("cannot {} {}: {}", verb, path_, reason), std::move(hint),
              Json{{"sqlite", result}});
}

sqlite3_stmt* Database::prepared(const char* sql) {
  sqlite3_stmt*& statement = statements_[sql];
  if (statement == nullptr) {
    const int result =
        sqlite3_prepare_v3(handle_, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
    if (result != SQLITE_OK) {
      fail(result);
    }
  }
  return statement;
}

void Database::bind(sqlite3_stmt* statement, int index, std::int64_t value) {
  sqlite3_bind_int64(statement, index, value);
}

// An empty view may have a null pointer, which SQLite would bind as NULL.
void Database::bind(sqlite3_stmt* statement, int index, std::string_view value) {
  sqlite3_bind_text64(statement, index, value.empty() ? "" : value.data(), value.size(),
                      SQLITE_STATIC, SQLITE_UTF8);
}

void Database::bind(sqlite3_stmt* statement, int index, const Bytes& value) {
  sqlite3_bind_blob64(statement, index, value.content.empty() ? "" : value.content.data(),
                      value.content.size(), SQLITE_STATIC);
}

void Database::bind(sqlite3_stmt* statement, int index, const Digest& value) {
  sqlite3_bind_blob64(statement, index, value.data(), value.size(), SQLITE_STATIC);
}

void Database::bind(sqlite3_stmt* statement, int index, const std::optional<int>& value) {
  if (value) {
    sqlite3_bind_int(statement, index, *value);
  } else {
    sqlite3_bind_null(statement, index);
  }
}

Transaction::Transaction(Database& database) : database_(database) {
  database_.check_place();
  database_.writing_ = true;
  try {
    database_.run("BEGIN IMMEDIATE");
  } catch (const Error&) {
    database_.writing_ = false;
    throw;
  }
}

Transaction::~Transaction() {
  database_.writing_ = false;
  // A full disk makes SQLite roll back by itself; otherwise its failure changes nothing here, since
  // what was not committed is gone with the connection at the latest.
  if (open_ && sqlite3_get_autocommit(database_.handle_) == 0) {
    sqlite3_exec(database_.handle_, "ROLLBACK", nullptr, nullptr, nullptr);
  }
}

void Transaction::commit() {
  database_.run("COMMIT");
  open_ = false;
  database_.shorten_wal();
}

}  // namespace runbook
