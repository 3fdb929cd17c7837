#include "engine/store/postgres/postgres_store.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/store/postgres/event_batch.h"
#include "engine/store/postgres/shared_tables.h"
#include "engine/store/postgres/signed_transactions.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace postgres {
namespace {

constexpr std::size_t kEventsPerRead = 5'000;

/// $1 is the project, and $2 the caller's user name.
constexpr const char* kRunColumns =
    "id, recipe, name, created, updated, state, exit, head, head_hash, lock, child_locks, once_for,"
    " number, started_by || convert_to(' as ' || role, 'UTF8'),"
    " role = session_user AND os_user = $2";

/// Reads the batches after event $3, up to the one with event $4. A run without such batches yields
/// one row of NULL.
constexpr const char* kReadBatches = R"sql(
SELECT b.numbers, b.steps, b.payloads FROM runbook.run r LEFT JOIN LATERAL (
  SELECT * FROM runbook.event_batch WHERE run = r.number AND last_sequence > $3
    AND last_sequence <= coalesce((SELECT min(last_sequence) FROM runbook.event_batch
      WHERE run = r.number AND last_sequence >= $4), $4) OFFSET 0
) AS b ON true WHERE r.id = $2 AND r.project + 0 = $1 ORDER BY b.last_sequence)sql";

std::string_view hash_bytes(const Digest& hash) {
  return {reinterpret_cast<const char*>(hash.data()), hash.size()};
}

std::vector<RunRow> read_run_rows(Result rows) {
  std::vector<RunRow> runs;
  runs.reserve(rows.size());
  while (rows.next()) {
    RunRow run{.id = rows.text(0),
               .recipe = rows.text(1),
               .name = rows.text(2),
               .created = rows.integer(3),
               .updated = rows.integer(4),
               .state = static_cast<int>(rows.integer(5)),
               .exit = static_cast<int>(rows.integer(6)),
               .head = static_cast<Sequence>(rows.integer(7)),
               .lock = rows.text(9),
               .child_locks = rows.texts(10),
               .once_for = rows.text(11),
               .number = rows.integer(12),
               .started_by = rows.text(13),
               .is_own = rows.integer(14) != 0};
    const std::string_view hash = rows.view(8);
    if (hash.size() != run.head_hash.size()) {
      throw Error(Code::journal_corrupt,
                  fmt::format("run {} has a head hash of {} bytes", run.id, hash.size()));
    }
    std::ranges::copy(hash, run.head_hash.begin());
    runs.push_back(std::move(run));
  }
  return runs;
}

/// The conditions of a filter, without its cursor.
struct RunConditions {
  RunConditions(std::int64_t project, const std::string& user, const RunFilter& filter) {
    arguments.add(project);
    arguments.add(Bytea{user});
    if (!filter.with_empty) {
      sql += " AND head > 0";
    }
    if (filter.only_own) {
      sql += " AND role = session_user::text COLLATE \"default\" AND os_user = $2";
    }
    if (!filter.states.empty()) {
      Array states = Array::of_integers();
      for (const int state : filter.states) {
        states.add(state);
      }
      sql += fmt::format(" AND state = ANY ({}::integer[])", add(states));
    }
    if (!is_plain_id(filter.id_prefix)) {
      sql += " AND false";
    } else if (!filter.id_prefix.empty()) {
      sql += fmt::format(" AND id >= {0} AND id < {0} || chr(127)", add(filter.id_prefix));
    }
    if (!filter.file_name.empty()) {
      sql += " AND file_name = " + add(Bytea{filter.file_name});
    }
  }

  /// Returns the placeholder of the new argument.
  template <typename Value>
  std::string add(const Value& value) {
    arguments.add(value);
    return fmt::format("${}", arguments.values().size());
  }

  std::string sql = "project = $1";
  Arguments arguments;
};

class PostgresStore final : public SharedTables {
 public:
  using SharedTables::SharedTables;

  SharedStore* shared() override { return &project_; }

  std::unique_ptr<RunLock> lock_run(const std::string& run, const std::string& name) override {
    return project_.lock_run(run, name);
  }
  Driver driver_of(const std::string& run) override { return project_.driver_of(run); }

  void create_run(const RunRow& row) override {
    try {
      write_run(row, std::nullopt);
    } catch (const Error& error) {
      const bool was_repeated = error.code == Code::journal_conflict && database().has_retried();
      const std::optional<RunRow> found = was_repeated ? find_run(row.id) : std::nullopt;
      if (!found || found->created != row.created) {
        throw;
      }
    }
  }

  bool admit_run(const RunRow& row, const std::function<bool()>& is_admitted) override {
    for (;;) {
      Result project =
          database().query("SELECT admissions FROM runbook.project WHERE id = $1", project_.id());
      if (!project.next()) {
        throw Error(Code::run_not_found, "the project does not exist in the database");
      }
      if (!is_admitted()) {
        return false;
      }
      if (write_run(row, project.integer(0))) {
        return true;
      }
    }
  }

  std::optional<RunRow> find_run(std::string_view id) override {
    static const std::string sql =
        fmt::format("SELECT {} FROM runbook.run WHERE id = $3 AND project + 0 = $1", kRunColumns);
    if (!is_plain_id(id)) {
      return std::nullopt;
    }
    std::vector<RunRow> runs =
        read_run_rows(database().query(sql.c_str(), project_.id(), Bytea{user_}, id));
    return runs.empty() ? std::nullopt : std::optional(std::move(runs.front()));
  }

  bool is_id_taken(std::string_view id) override {
    return database()
        .query(
            "SELECT FROM runbook.run WHERE id = $1 UNION ALL SELECT FROM runbook.pruned WHERE id = "
            "$1"
            " UNION ALL SELECT FROM runbook.run_lease WHERE run = $1",
            id)
        .next();
  }

  std::vector<RunRow> select_runs(const RunFilter& filter) override {
    RunConditions where(project_.id(), user_, filter);
    if (filter.after) {
      const std::string created = where.add(filter.after->first);
      where.sql += fmt::format(" AND (created, number) < ({}, {})", created,
                               where.add(filter.after->second));
    }
    const std::string sql = fmt::format(
        "SELECT {} FROM runbook.run WHERE {} ORDER BY created DESC, number DESC LIMIT {}",
        kRunColumns, where.sql, filter.limit == 0 ? "ALL" : std::to_string(filter.limit));
    return read_run_rows(database().execute(sql.c_str(), where.arguments));
  }

  std::size_t count_runs(const RunFilter& filter) override {
    const RunConditions where(project_.id(), user_, filter);
    const std::string sql = "SELECT count(*) FROM runbook.run WHERE " + where.sql;
    Result count = database().execute(sql.c_str(), where.arguments);
    count.next();
    return static_cast<std::size_t>(count.integer(0));
  }

  std::vector<RunRow> runs_once_for(std::string_view value) override {
    static const std::string sql = fmt::format(
        "SELECT {} FROM runbook.run WHERE project = $1 AND once_for = $3 AND once_for <> ''"
        " UNION ALL SELECT id, recipe, '', created, updated, state, exit, 0, $4, '', '{{}}',"
        " once_for, number, '', true FROM runbook.pruned"
        " WHERE project = $1 AND once_for = $3 AND once_for <> '' ORDER BY created DESC, number "
        "DESC",
        kRunColumns);
    return read_run_rows(database().query(sql.c_str(), project_.id(), Bytea{user_}, Bytea{value},
                                          Bytea{hash_bytes({})}));
  }

  void append(const Append& append) override {
    const std::shared_ptr<RunLease> lease = project_.held_lease(append.run);
    try {
      Changes changes;
      changes.add_rows(append, project_.keys());
      if (lease) {
        lease->collect_files(database(), changes);
      }
      if (lease && append.run_exit == -1) {
        lease->set_settled(false);
      }
      if (append.events.empty()) {
        project_.write(project_.fence(append.run), changes);
      } else if (lease) {
        lease->open_seen_record(project_.seen_events());
        append_events(append, changes);
        lease->note_commit(project_.seen_events(), append.events.back());
      } else {
        append_events(append, changes);
      }
    } catch (const Error& error) {
      if (lease) {
        lease->stop_collecting();
      }
      if (lease && error.code == Code::lease_lost && !lease->shared()->is_overdue()) {
        lease->mark_taken_over();
        lease->require();
      }
      if (error.code == Code::file_unreadable || error.code == Code::file_unwritable ||
          error.code == Code::file_too_large) {
        throw Error(Code::journal_unwritable, error.message);
      }
      throw;
    }
    if (lease && append.run_exit.value_or(-1) >= 0) {
      lease->set_settled(true);
    }
  }

  void read_events(std::string_view run, Sequence after,
                   const std::function<void(StoredEvent&)>& visit) override {
    std::optional<std::int64_t> last_link;
    for (bool has_more = true; has_more;) {
      const Sequence enough = after + kEventsPerRead;
      Result rows = database().query(kReadBatches, project_.id(), run, after, enough);
      if (rows.size() == 0) {
        read_pruned(run, after, visit);
      }
      while (rows.next() && !rows.is_null(0)) {
        for (StoredEvent& event : read_event_batch(rows)) {
          if (event.sequence > after) {
            after = event.sequence;
            last_link = event.link;
            decrypt_event(event, project_.keys());
            visit(event);
          }
        }
      }
      has_more = after >= enough;
    }
    if (last_link) {
      project_.seen_events().note_read(std::string(run), after, *last_link);
    }
  }

 private:
  Connection& database() { return project_.connection(); }

  bool write_run(const RunRow& row, std::optional<std::int64_t> seen_admissions) {
    Array child_locks = Array::of_bytes();
    for (const std::string& lock : row.child_locks) {
      child_locks.add(lock);
    }
    Result admitted = database().query(
        "SELECT runbook.admit_run($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15,"
        " $16, $17, $18)",
        project_.id(), row.id, project_.fence(row.id).token, seen_admissions, Bytea{row.recipe},
        Bytea{std::filesystem::path(row.recipe).filename().string()}, Bytea{row.name}, row.created,
        row.updated, row.state, row.exit, row.head, Bytea{hash_bytes(row.head_hash)},
        Bytea{row.lock}, child_locks, Bytea{row.once_for}, Bytea{user_}, Bytea{actor_name()});
    admitted.next();
    return admitted.integer(0) != 0;
  }

  void append_events(const Append& append, const Changes& changes) {
    const EventBatch batch(append, project_.keys());
    const std::uint64_t token = project_.fence(append.run).token;
    try {
      const bool checks_inbox = token != 0 && is_inbox_check_due(append.run);
      Result is_inbox_empty = database().query_frequent(
          "SELECT runbook.append($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)",
          project_.id(), append.run, token, append.expected_head,
          Bytea{hash_bytes(append.head_hash)}, append.run_state, append.run_exit, batch.numbers,
          batch.steps, batch.payloads, changes.text(), changes.contents(), checks_inbox);
      if (is_inbox_empty.next() && is_inbox_empty.integer(0) != 0) {
        note_empty_inbox(append.run);
      }
    } catch (const Error& error) {
      // The first attempt may have been committed although its acknowledgement was lost.
      const bool was_repeated = error.code == Code::journal_conflict && database().has_retried();
      const std::optional<RunRow> row = was_repeated ? find_run(append.run) : std::nullopt;
      if (!row || row->head != append.events.back().sequence ||
          row->head_hash != append.head_hash) {
        throw;
      }
    }
  }

  void read_pruned(std::string_view run, Sequence after,
                   const std::function<void(StoredEvent&)>& visit) {
    Result row = database().query(
        "SELECT origin FROM runbook.pruned WHERE id = $2 AND project = $1 AND once_for <> ''",
        project_.id(), run);
    if (!row.next()) {
      throw Error(Code::run_not_found, fmt::format("there is no run {}", run));
    }
    if (after == 0) {
      StoredEvent event{.sequence = 1, .type = 1, .step = {}, .payload = row.text(0)};
      visit(event);
    }
  }

  const std::string user_ = user_name();
};

}  // namespace

std::unique_ptr<Store> open_store_on(std::shared_ptr<Connection> connection,
                                     const SharedStoreSettings& settings,
                                     const std::filesystem::path& state_folder, OpenMode mode) {
  return std::make_unique<PostgresStore>(std::move(connection), settings, state_folder, mode);
}

}  // namespace postgres

std::unique_ptr<Store> open_shared_store(const SharedStoreSettings& settings,
                                         const std::filesystem::path& state_folder, OpenMode mode) {
  return postgres::open_store_on(std::make_shared<postgres::Connection>(settings), settings,
                                 state_folder, mode);
}

void require_state_key(const SharedStore* store, std::string_view subject) {
  if (store != nullptr && store->keys().empty()) {
    refuse(
        Code::state_key_missing,
        fmt::format("{} must be encrypted in the database, but {} is not set", subject,
                    kStateKeyVariable),
        fmt::format("set {} to the key of your team, then resume or start the run. To create the "
                    "first key of a project: openssl rand -hex 32",
                    kStateKeyVariable));
  }
}

}  // namespace runbook
