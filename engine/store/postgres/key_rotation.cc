// Implements KeyRotation. See sql/keys.sql.

#include "engine/store/key_rotation.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/run_files.h"
#include "engine/store/postgres/schema.h"
#include "engine/store/postgres/signed_transactions.h"

namespace runbook {
namespace {

// `header` is the start of a ciphertext, which has the key's ID. A nonce outlives its run, and
// after `store move` even the record of the pruned run can be missing.
constexpr const char* kRekeyableRows = R"sql(
WITH executing AS (
  SELECT r.id FROM runbook.run r JOIN runbook.run_lease l ON l.run = r.id
  WHERE r.project = $1 AND l.owner IS NOT NULL AND greatest(l.expires, l.stop_by) > clock_timestamp()
), rekeyable (run, name, number, intent, header) AS (
  SELECT run, p.name, p.start, NULL::bytea, substr(p.data, 1, 5)
    FROM runbook.file f JOIN runbook.file_part p USING (run, name) JOIN runbook.run r ON r.id = run
    WHERE r.project = $1 AND f.is_encrypted
  UNION ALL
  SELECT signed.*, decode(found[1], 'base64') FROM (
    SELECT run, resource, call, intent FROM runbook.intent WHERE project = $1
    UNION ALL
    SELECT run, account, nonce, intent FROM runbook.nonce
      LEFT JOIN runbook.run r ON r.id = run LEFT JOIN runbook.pruned p ON p.id = run
      WHERE coalesce(r.project, p.project, $1) = $1
  ) signed, regexp_matches(encode(intent, 'escape'), '"raw":"encrypted:([A-Za-z0-9+/]{8})', 'g') found
))sql";

constexpr const char* kRowsWithKeys = R"sql(
SELECT DISTINCT run, name, number, intent FROM rekeyable
WHERE encode(substr(header, 2, 4), 'hex') = ANY ($2) AND run NOT IN (SELECT id FROM executing)
ORDER BY 1, 2, 3)sql";

// Finished runs have state 6, 7 or 8. Events of type 12 and 13 hold intents, and 15 job requests.
constexpr const char* kKeysOfRuns = R"sql(
, unfinished AS (
  SELECT id, number FROM runbook.run WHERE project = $1 AND (state NOT IN (6, 7, 8) OR recipe = $2)
), events AS (
  SELECT r.id, e.type, e.payload FROM unfinished r JOIN runbook.event e ON e.run = r.number
  WHERE e.type IN (12, 13, 15)
), texts (run, what, content, prefix) AS (
  SELECT id, 'signed transactions', payload, '"raw":"encrypted:' FROM events WHERE type <> 15
  UNION ALL
  SELECT id, 'job options', payload, '"flags":"' FROM events WHERE type = 15
  UNION ALL
  SELECT r.id, 'unread input', payload, '"typed":"' FROM unfinished r JOIN runbook.message ON inbox = r.id
  UNION ALL
  SELECT run, 'recorded calls', string_agg(data, '' ORDER BY start), '^'
    FROM unfinished r JOIN runbook.file_part ON run = r.id WHERE name LIKE 'attempts/shared-%' GROUP BY run, name
)
SELECT DISTINCT run, encode(substr(header, 2, 4), 'hex'), what FROM (
  SELECT run, header, NULL AS what FROM rekeyable
  UNION ALL
  SELECT run, decode(found[1], 'base64'), what
    FROM texts, regexp_matches(encode(content, 'escape'), prefix || '([A-Za-z0-9+/]{8})', 'gn') found
  UNION ALL
  SELECT id, substr(content, 1, 5), 'project files'
    FROM events, regexp_matches(encode(payload, 'escape'), '"files":"([0-9a-f]{64})"', 'g') found, runbook.blob
    WHERE type = 15 AND project = $1 AND hash = found[1]
  UNION ALL
  SELECT id, NULL, NULL FROM executing
) used ORDER BY 1)sql";

class PostgresKeyRotation final : public KeyRotation {
 public:
  explicit PostgresKeyRotation(const SharedStoreSettings& settings) : connection_(settings) {
    postgres::require_schema(connection_);
    project_ =
        first_row("SELECT runbook.open_project($1, false, '{}')", settings.project).integer(0);
    connection_.policy.timeout = std::chrono::minutes(10);  // queries read the whole project
  }

  std::vector<ProjectKey> keys() override {
    std::vector<ProjectKey> found;
    const auto add = [&](const char* sql, bool is_retired) {
      for (postgres::Result rows = connection_.query(sql, project_); rows.next();) {
        found.push_back({.id = rows.text(0), .is_retired = is_retired});
      }
    };
    // `store init --replace-key` can bring a retired key back.
    add("SELECT k.id FROM runbook.retired_key k JOIN runbook.project p ON p.id = k.project"
        " WHERE p.id = $1 AND k.id <> ALL (p.key_ids) ORDER BY 1",
        true);
    add("SELECT unnest(key_ids) FROM runbook.project WHERE id = $1", false);
    return found;
  }

  KeyInventory inventory(std::string_view schedule_recipe) override {
    KeyInventory found{.keys = keys()};
    postgres::Result rows = connection_.query((std::string(kRekeyableRows) + kKeysOfRuns).c_str(),
                                              project_, postgres::Bytea{schedule_recipe});
    while (rows.next()) {
      const auto key = std::ranges::find(found.keys, rows.text(1), &ProjectKey::id);
      if (rows.is_null(1)) {
        found.executing_runs.push_back(rows.text(0));
      } else if (key != found.keys.end() && rows.is_null(2)) {
        key->rekeyable_runs.insert(rows.text(0));
      } else if (key != found.keys.end()) {
        key->fixed_data[rows.text(0)].insert(rows.text(2));
      }
    }
    return found;
  }

  ReencryptedData reencrypt() override {
    connection_.query("SELECT runbook.begin_rekey($1, $2)", project_, new_key());
    postgres::Array old_keys = postgres::Array::of_texts();
    for (const std::string& id : keys_.ids()) {
      if (id != new_key()) {
        old_keys.add(id);
      }
    }
    ReencryptedData done;
    std::set<std::pair<std::string, std::string>> files;
    postgres::Result rows = connection_.query((std::string(kRekeyableRows) + kRowsWithKeys).c_str(),
                                              project_, old_keys);
    while (rows.next()) {
      try {
        if (rows.is_null(3)) {
          reencrypt_part(rows.text(0), rows.text(1), static_cast<std::uint64_t>(rows.integer(2)));
          files.emplace(rows.text(0), rows.text(1));
        } else {
          connection_.query("SELECT runbook.rekey_intent($1, $2, $3, $4, $5, $6, $7)", project_,
                            new_key(), rows.view(0), postgres::Bytea{rows.view(1)}, rows.integer(2),
                            postgres::Bytea{rows.view(3)},
                            postgres::Bytea{postgres::encrypt_intent(
                                postgres::decrypt_intent(rows.view(3), keys_), keys_)});
          ++done.transactions;
        }
      } catch (const Error& error) {
        if (error.code != Code::journal_corrupt) {
          throw;
        }
        done.damaged_runs.insert(rows.text(0));
      }
    }
    done.files = files.size();
    stamp_ = first_row("SELECT runbook.write_stamp($1)", project_).text(0);
    return done;
  }

  bool retire(const std::string& key_id) override {
    return first_row("SELECT runbook.retire_key($1, $2, $3, $4)", project_, new_key(), key_id,
                     stamp_)
               .integer(0) != 0;
  }

 private:
  template <typename... Values>
  postgres::Result first_row(const char* sql, const Values&... values) {
    postgres::Result result = connection_.query(sql, values...);
    result.next();
    return result;
  }

  std::string new_key() const { return keys_.ids().front(); }

  /// A session may have removed or replaced the part since it was listed.
  void reencrypt_part(const std::string& run, const std::string& name, std::uint64_t start) {
    postgres::Result part = connection_.query(
        "SELECT data FROM runbook.file_part WHERE run = $1 AND name = $2 AND start = $3", run,
        postgres::Bytea{name}, start);
    const std::string context = postgres::file_part_context(run, name, start);
    const std::optional<std::string> plain =
        part.next() ? keys_.decrypt(part.view(0), context) : std::nullopt;
    if (plain) {
      connection_.query("SELECT runbook.rekey_file_part($1, $2, $3, $4, $5, $6, $7)", project_,
                        new_key(), run, postgres::Bytea{name}, start, to_hex(sha256(part.view(0))),
                        postgres::Bytea{keys_.encrypt(*plain, context)});
    }
  }

  const StateKeys keys_ = StateKeys::from_environment();
  postgres::Connection connection_;
  std::int64_t project_ = 0;
  std::string stamp_;
};

}  // namespace

std::unique_ptr<KeyRotation> open_key_rotation(const SharedStoreSettings& settings) {
  return std::make_unique<PostgresKeyRotation>(settings);
}

}  // namespace runbook
