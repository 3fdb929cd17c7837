#include "engine/store/sqlite_pruner.h"

#include <string_view>

#include "engine/store/sqlite.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

using BlobHashes = std::set<std::string, std::less<>>;

/// Erases every hash that appears in the text. Searching the text rather than known fields also
/// covers damaged events, and kinds of references that are added later.
void erase_named_blobs(std::string_view text, BlobHashes& hashes) {
  constexpr std::size_t kHashLength = 64;
  std::size_t digits = 0;
  for (std::size_t end = 1; end <= text.size(); ++end) {
    const char c = text[end - 1];
    digits = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') ? digits + 1 : 0;
    if (digits == kHashLength) {
      const auto found = hashes.find(text.substr(end - kHashLength, kHashLength));
      if (found != hashes.end()) {
        hashes.erase(found);
      }
    }
  }
}

class SqlitePruner final : public LocalPruner {
 public:
  explicit SqlitePruner(const std::filesystem::path& folder)
      : database_(database_file(folder).string(), Database::Access::read_write, nullptr) {
    database_.keep_wal();
    // Zeroing freed pages would need as much free disk as is deleted; compact() drops them instead.
    database_.execute(
        "PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 67108864;"
        " PRAGMA secure_delete = FAST");
  }

  void remove_runs(std::span<const std::string> runs, Timestamp now) override {
    Transaction transaction(database_);
    for (const std::string& run : runs) {
      database_.run(
          "INSERT INTO pruned SELECT number, id, recipe, created, updated, state, exit, once_for,"
          " ?2, ?3, 0 FROM run WHERE id = ?1",
          run, origin_of(run), now);
      database_.run(
          "DELETE FROM event WHERE id >= (SELECT number << 40 FROM run WHERE id = ?1)"
          " AND id < (SELECT (number + 1) << 40 FROM run WHERE id = ?1)",
          run);
      database_.run("DELETE FROM message WHERE run = ?1", run);
      database_.run("DELETE FROM run WHERE id = ?1", run);
    }
    transaction.commit();
  }

  std::set<std::string> pruned_runs() override {
    std::set<std::string> runs;
    Rows rows = database_.query("SELECT id FROM pruned WHERE id NOT IN (SELECT id FROM run)");
    while (rows.next()) {
      runs.emplace(rows.text(0));
    }
    return runs;
  }

  void forget_pruned(Timestamp time) override {
    Transaction transaction(database_);
    database_.run("DELETE FROM pruned WHERE time < ?1 AND once_for = '' AND stage = 2", time);
    transaction.commit();
  }

  bool needs_compaction() override {
    return database_.query("SELECT 1 FROM pruned WHERE stage < 2").next();
  }

  bool compact(const std::function<bool()>& is_idle) override {
    {
      Transaction transaction(database_);
      if (!is_idle()) {
        return false;
      }
      for (const std::string& hash : unused_blobs()) {
        database_.run("DELETE FROM blob WHERE hash = ?1", hash);
      }
      database_.run("UPDATE pruned SET stage = 1 WHERE stage = 0");
      transaction.commit();
    }
    database_.vacuum();
    Transaction transaction(database_);
    database_.run("UPDATE pruned SET stage = 2 WHERE stage = 1");
    transaction.commit();
    return true;
  }

  std::uintmax_t size() override {
    Rows rows =
        database_.query("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
    rows.next();
    return static_cast<std::uintmax_t>(rows.integer(0));
  }

 private:
  std::string origin_of(const std::string& run) {
    Rows rows = database_.query(
        "SELECT payload FROM event"
        " WHERE id = (SELECT (number << 40) + 1 FROM run WHERE id = ?1 AND once_for <> '')",
        run);
    return once_for_origin(rows.next() ? rows.text(0) : "");
  }

  BlobHashes unused_blobs() {
    BlobHashes hashes;
    Rows blobs = database_.query("SELECT hash FROM blob");
    while (blobs.next()) {
      hashes.emplace(blobs.text(0));
    }
    Rows events = database_.query("SELECT payload FROM event");
    while (!hashes.empty() && events.next()) {
      erase_named_blobs(events.text(0), hashes);
    }
    return hashes;
  }

  Database database_;
};

}  // namespace

std::unique_ptr<LocalPruner> open_sqlite_pruner(const std::filesystem::path& folder) {
  return std::make_unique<SqlitePruner>(folder);
}

bool has_pruned_once_for(const std::filesystem::path& folder) {
  Database database(database_file(folder).string(), Database::Access::read_only, nullptr);
  return database.query("SELECT 1 FROM sqlite_schema WHERE name = 'pruned'").next() &&
         database.query("SELECT 1 FROM pruned WHERE once_for <> ''").next();
}

}  // namespace runbook
