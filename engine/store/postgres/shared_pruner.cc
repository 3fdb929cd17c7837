// Implements SharedPruner. See sql/prune.sql.

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/run_directory.h"
#include "engine/store/postgres/schema.h"
#include "engine/store/pruner.h"
#include "engine/store/saved_files.h"

namespace runbook {
namespace {

// A file that has been removed keeps its row, but has no parts.
constexpr const char* kDescribeRuns = R"sql(
SELECT r.id,
  EXISTS (SELECT FROM runbook.run_lease l WHERE l.run = r.id AND l.owner IS NOT NULL
    AND greatest(l.expires, l.stop_by) > clock_timestamp()),
  EXISTS (SELECT FROM runbook.file_part f WHERE f.run = r.id AND f.name IN ('secrets.json', 'secrets.json.log')),
  (SELECT coalesce(sum(size), 0) FROM runbook.file f WHERE f.run = r.id)::bigint
    + (SELECT coalesce(sum(octet_length(data)), 0) FROM runbook.log_part l WHERE l.run = r.id),
  EXISTS (SELECT FROM runbook.file_part f WHERE f.run = r.id AND position($2::bytea IN f.name) = 1)
FROM runbook.run r WHERE r.project = $1)sql";

// Searches the text of the events, as the SQLite pruner does. The first two alternatives skip the
// escape sequences that encode() has added.
constexpr const char* kUnusedBlobs = R"sql(
SELECT runbook.idle_stamp($1), ARRAY(
  SELECT hash FROM runbook.blob WHERE project = $1
  EXCEPT
  SELECT left(found[1], 64) FROM runbook.run r JOIN runbook.event_batch b ON b.run = r.number,
    unnest(b.payloads) AS e (payload), regexp_matches(encode(e.payload, 'escape'), E'\\\\\\\\|\\\\[0-7]{3}|[0-9a-f]{64,}', 'g') found
  WHERE r.project = $1 AND octet_length(e.payload) >= 64))sql";

class PostgresPruner final : public SharedPruner {
 public:
  explicit PostgresPruner(const SharedStoreSettings& settings) : connection_(settings) {
    postgres::require_schema(connection_);
    project_ = number("SELECT runbook.open_project($1, false, '{}')", settings.project);
    connection_.policy.timeout =
        std::chrono::minutes(10);  // some statements read the whole project
  }

  std::map<std::string, StoredRunFacts> describe_runs() override {
    std::map<std::string, StoredRunFacts> facts;
    postgres::Result rows =
        connection_.query(kDescribeRuns, project_, postgres::Bytea{kKeyMarkerPrefix});
    while (rows.next()) {
      facts[rows.text(0)] = {rows.integer(1) != 0, rows.integer(2) != 0,
                             static_cast<std::uintmax_t>(rows.integer(3)), rows.integer(4) != 0};
    }
    return facts;
  }

  std::set<std::string> remove_idle_runs(std::span<const RunRow> runs, Timestamp now) override {
    postgres::Array ids = postgres::Array::of_texts();
    postgres::Array heads = postgres::Array::of_integers();
    for (const RunRow& run : runs) {
      ids.add(run.id);
      heads.add(static_cast<std::int64_t>(run.head));
    }
    std::map<std::string, std::string> created = first_payloads(ids);
    postgres::Array origins = postgres::Array::of_bytes();
    for (const RunRow& run : runs) {
      origins.add(once_for_origin(created[run.id]));
    }
    postgres::Result pruned =
        connection_.query("SELECT unnest(runbook.prune_runs($1, $2, $3, $4, $5))", project_, ids,
                          heads, origins, now);
    return first_column(pruned);
  }

  bool owns_directory(const std::filesystem::path& directory) const override {
    return !postgres::run_directory_id(directory).empty();
  }

  std::set<std::string> pruned_runs() override {
    postgres::Result rows =
        connection_.query("SELECT id FROM runbook.pruned WHERE project = $1", project_);
    return first_column(rows);
  }

  void forget_pruned(Timestamp /*time*/) override {}

  bool needs_compaction() override {
    return number("SELECT EXISTS (SELECT FROM runbook.pruned WHERE project = $1 AND stage < 2)",
                  project_) != 0;
  }

  /// The database confirms that no run is executing on any host.
  bool compact(const std::function<bool()>& /*is_idle*/) override {
    connection_.query("SELECT runbook.delete_pruned_leases($1)", project_);
    if (number("SELECT runbook.idle_stamp($1) IS NULL", project_) != 0) {
      return false;
    }
    postgres::Result unused = connection_.query(kUnusedBlobs, project_);
    if (!unused.next() || unused.is_null(0)) {
      return false;
    }
    postgres::Array hashes = postgres::Array::of_texts();
    for (const std::string& hash : unused.texts(1)) {
      hashes.add(hash);
    }
    return number("SELECT runbook.delete_blobs($1, $2, $3)", project_, unused.view(0), hashes) != 0;
  }

  /// Counts only blobs, which are all that compact() deletes.
  std::uintmax_t size() override {
    return static_cast<std::uintmax_t>(
        number("SELECT sum(octet_length(content)) FROM runbook.blob WHERE project = $1", project_));
  }

 private:
  template <typename... Values>
  std::int64_t number(const char* sql, const Values&... values) {
    postgres::Result result = connection_.query(sql, values...);
    result.next();
    return result.integer(0);
  }

  static std::set<std::string> first_column(postgres::Result& rows) {
    std::set<std::string> texts;
    while (rows.next()) {
      texts.insert(rows.text(0));
    }
    return texts;
  }

  /// Returns the run.created payload of those runs that have a --once-for value.
  std::map<std::string, std::string> first_payloads(const postgres::Array& ids) {
    std::map<std::string, std::string> payloads;
    postgres::Result rows = connection_.query(
        "SELECT r.id, (SELECT payloads[1] FROM runbook.event_batch WHERE run = r.number"
        " ORDER BY last_sequence LIMIT 1) FROM runbook.run r"
        " WHERE r.id = ANY ($1) AND r.once_for <> ''",
        ids);
    while (rows.next()) {
      payloads[rows.text(0)] = rows.text(1);
    }
    return payloads;
  }

  postgres::Connection connection_;
  std::int64_t project_ = 0;
};

}  // namespace

std::unique_ptr<SharedPruner> open_shared_pruner(const SharedStoreSettings& settings) {
  return std::make_unique<PostgresPruner>(settings);
}

}  // namespace runbook
