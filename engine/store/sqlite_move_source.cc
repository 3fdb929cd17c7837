#include "engine/store/sqlite_move_source.h"

#include <fmt/core.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/store_files.h"

namespace runbook {
namespace {

constexpr const char* kMoveLockHolder = "runbook store move";

FileLock take_move_lock(const std::filesystem::path& folder) {
  FileLock lock = FileLock::try_acquire(folder / "move.lock", kMoveLockHolder);
  if (!lock.held()) {
    refuse(Code::store_not_movable,
           fmt::format("another process is moving the store in {}", folder.string()),
           "wait for it to end");
  }
  return lock;
}

[[noreturn]] void refuse_busy_run(const std::string& run, std::string_view holder) {
  refuse(Code::store_not_movable, fmt::format("run {} is being executed by {}", run, holder),
         "wait until it has ended or stopped at a gate, then repeat the command");
}

/// Reads the columns number, id, recipe, created, updated, state, exit and once_for.
RunRow read_moved_run(const Rows& rows) {
  RunRow run;
  run.number = rows.integer(0);
  run.id = rows.text(1);
  run.recipe = rows.text(2);
  run.created = rows.integer(3);
  run.updated = rows.integer(4);
  run.state = static_cast<int>(rows.integer(5));
  run.exit = static_cast<int>(rows.integer(6));
  run.once_for = rows.text(7);
  if (run.id.empty() || run.id.starts_with('.') || run.id.find('/') != std::string::npos) {
    throw Error(Code::journal_corrupt, fmt::format("\"{}\" is not a run ID", one_line(run.id)));
  }
  return run;
}

}  // namespace

MoveSource::MoveSource(const std::filesystem::path& folder)
    : folder_(folder),
      move_lock_(take_move_lock(folder)),
      database_(database_file(folder).string(), Database::Access::read_write, nullptr) {
  database_.keep_wal();
  database_.execute("PRAGMA synchronous = FULL");
  mark_ = read_move_mark(database_);
}

void MoveSource::require_idle() const {
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(folder_ / "runs", failed), end;
       !failed && entry != end; entry.increment(failed)) {
    std::error_code unknown;
    if (!entry->is_directory(unknown) && !unknown) {
      continue;
    }
    const std::string run = entry->path().filename().string();
    if (const int driver = FileLock::holder_pid(entry->path() / "lock"); driver != 0) {
      refuse_busy_run(run, process_text(driver));
    }
    if (const int reaper = FileLock::holder_pid(entry->path() / "children.lock"); reaper != 0) {
      refuse(Code::store_not_movable,
             fmt::format("the commands of run {} are still exiting ({} is waiting for them)", run,
                         process_text(reaper)),
             "wait until they have ended, then repeat the command");
    }
  }
  if (failed && failed != std::errc::no_such_file_or_directory) {
    throw Error(Code::store_unreadable,
                fmt::format("cannot list {}: {}", (folder_ / "runs").string(), failed.message()));
  }
}

// The transaction already stops every session before it acts. The locks tell a resume at once why
// it cannot start. Each needs a descriptor, so their number is limited.
void MoveSource::lock_unfinished_runs() {
  Rows rows = database_.query(
      "SELECT id FROM run WHERE state NOT IN (6, 7, 8) ORDER BY number DESC LIMIT 200");
  while (rows.next()) {
    const std::string run(rows.text(0));
    std::error_code absent;
    if (!std::filesystem::is_directory(run_directory(run), absent)) {
      continue;
    }
    run_locks_.push_back(FileLock::try_acquire(run_directory(run) / "lock", kMoveLockHolder));
    if (!run_locks_.back().held()) {
      refuse_busy_run(run, run_locks_.back().holder());
    }
  }
}

void MoveSource::freeze() {
  require_idle();
  open_store(folder_, OpenMode::read_write);
  transaction_.emplace(database_);
  require_idle();
  lock_unfinished_runs();
}

void MoveSource::write_mark(const MoveMark& mark) {
  if (!transaction_) {
    transaction_.emplace(database_);
  }
  write_move_mark(database_, mark);
  transaction_->commit();
  transaction_.reset();
  mark_ = mark;
}

void MoveSource::remove_mark() {
  Transaction transaction(database_);
  remove_move_mark(database_);
  transaction.commit();
  mark_.reset();
}

std::vector<RunRow> MoveSource::runs() {
  std::vector<RunRow> runs;
  Rows rows = database_.query(
      "SELECT number, id, recipe, created, updated, state, exit, once_for, name, head, head_hash,"
      " lock, child_locks FROM run ORDER BY number");
  while (rows.next()) {
    RunRow& run = runs.emplace_back(read_moved_run(rows));
    run.name = rows.text(8);
    run.head = static_cast<Sequence>(rows.integer(9));
    run.lock = rows.text(11);
    const std::string_view hash = rows.text(10);
    const Json locks = Json::parse(rows.text(12), nullptr, false);
    if (hash.size() != run.head_hash.size() || !locks.is_array() ||
        !std::all_of(locks.begin(), locks.end(), [](const Json& one) { return one.is_string(); })) {
      throw Error(Code::journal_corrupt, fmt::format("the row of run {} is damaged", run.id));
    }
    std::ranges::copy(hash, run.head_hash.begin());
    run.child_locks = locks.get<std::vector<std::string>>();
  }
  return runs;
}

std::vector<PrunedRecord> MoveSource::pruned_records() {
  std::vector<PrunedRecord> records;
  Rows rows = database_.query(
      "SELECT max(number), id, recipe, created, updated, state, exit, once_for, origin, time, stage"
      " FROM pruned WHERE id NOT IN (SELECT id FROM run) GROUP BY id ORDER BY 1");
  while (rows.next()) {
    records.push_back({read_moved_run(rows), std::string(rows.text(8)), rows.integer(9),
                       static_cast<int>(rows.integer(10))});
  }
  return records;
}

Append MoveSource::calls() {
  Append calls;
  Rows open = database_.query("SELECT run, call, step, primitive, resource, intent FROM intent");
  while (open.next()) {
    calls.opened.push_back({.run = std::string(open.text(0)),
                            .call = static_cast<Sequence>(open.integer(1)),
                            .step = std::string(open.text(2)),
                            .primitive = std::string(open.text(3)),
                            .resource = std::string(open.text(4)),
                            .intent = std::string(open.text(5))});
  }
  Rows used = database_.query(
      "SELECT account, nonce, state, run, call, step, intent FROM nonce ORDER BY id");
  while (used.next()) {
    calls.nonces.push_back({.account = std::string(used.text(0)),
                            .nonce = static_cast<std::uint64_t>(used.integer(1)),
                            .state = static_cast<SignedNonce::State>(used.integer(2)),
                            .run = std::string(used.text(3)),
                            .call = static_cast<Sequence>(used.integer(4)),
                            .step = std::string(used.text(5)),
                            .intent = std::string(used.text(6))});
  }
  return calls;
}

void MoveSource::read_events(const RunRow& run, const std::function<void(StoredEvent&)>& visit) {
  Rows rows = database_.query(
      "SELECT id & 0xffffffffff, time, type, state, kind, attempt, body, link, step, payload"
      " FROM event WHERE id > (?1 << 40) AND id < ((?1 + 1) << 40) ORDER BY id",
      run.number);
  while (rows.next()) {
    StoredEvent event{.sequence = static_cast<Sequence>(rows.integer(0)),
                      .time = rows.integer(1),
                      .type = static_cast<int>(rows.integer(2)),
                      .state = static_cast<int>(rows.integer(3)),
                      .kind = static_cast<int>(rows.integer(4)),
                      .attempt = static_cast<std::uint32_t>(rows.integer(5)),
                      .body = rows.integer(6),
                      .link = rows.integer(7),
                      .step = std::string(rows.text(8)),
                      .payload = std::string(rows.text(9))};
    visit(event);
  }
}

void MoveSource::read_state(const std::function<void(StateEntry)>& visit) {
  Rows rows = database_.query("SELECT key, value, run, step, time FROM state ORDER BY id");
  while (rows.next()) {
    visit({std::string(rows.text(0)), std::string(rows.text(1)), std::string(rows.text(2)),
           std::string(rows.text(3)), rows.integer(4)});
  }
}

void MoveSource::read_blobs(
    const std::function<void(std::string_view hash, std::string_view content)>& visit) {
  Rows rows = database_.query("SELECT hash, content FROM blob");
  while (rows.next()) {
    visit(rows.text(0), rows.text(1));
  }
}

}  // namespace runbook
