#include "engine/store/postgres/staging.h"

#include <fmt/core.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/store/postgres/event_batch.h"
#include "engine/store/postgres/merged_runs.h"
#include "engine/store/postgres/run_files.h"
#include "engine/store/postgres/run_logs.h"
#include "engine/store/postgres/signed_transactions.h"

namespace runbook::postgres {

Staging::Staging(Connection& connection, MoveSource& source, const SharedStoreSettings& target,
                 ChainFunction chain)
    : connection_(connection),
      source_(source),
      target_(target),
      chain_(chain),
      runs_(source.runs()),
      pruned_(source.pruned_records()),
      name_(fmt::format(".moving:{}:{}", target.project, new_uuid())) {
  open_calls_.add_rows(source.calls(), keys_);
  Array run_ids = Array::of_texts();
  for (const RunRow& run : runs_) {
    run_ids.add(run.id);
  }
  for (const PrunedRecord& record : pruned_) {
    run_ids.add(record.run.id);
  }
  Array key_ids = Array::of_texts();
  for (const std::string& id : keys_.ids()) {
    key_ids.add(id);
  }
  Result begun = connection_.query("SELECT runbook.begin_staging($1, $2, $3, $4)", target.project,
                                   name_, run_ids, key_ids);
  begun.next();
  id_ = begun.integer(0);
}

void Staging::send(const std::string& run) {
  if (!pending_.empty()) {
    connection_.query("SELECT runbook.stage_rows($1, $2, $3, $4, $5)", id_, ++calls_sent_, run,
                      pending_.text(), pending_.contents());
  }
  pending_ = {};
  pending_records_ = 0;
}

void Staging::send_if_full(const std::string& run) {
  constexpr std::size_t kMostRecords = 1000;
  constexpr std::size_t kMostBytes = std::size_t{4} << 20U;
  if (++pending_records_ >= kMostRecords || pending_.bytes() >= kMostBytes) {
    send(run);
  }
}

int Staging::add(std::string_view content) {
  return pending_.add_content(content);
}

void Staging::add_run_row(const RunRow& run) {
  Json child_locks = Json::array();
  for (const std::string& lock : run.child_locks) {
    child_locks.push_back(add(lock));
  }
  pending_.add_record("runs",
                      {{"recipe", add(run.recipe)},
                       {"file_name", add(std::filesystem::path(run.recipe).filename().string())},
                       {"name", add(run.name)},
                       {"created", run.created},
                       {"updated", run.updated},
                       {"state", run.state},
                       {"exit", run.exit},
                       {"head", run.head},
                       {"head_hash", add(std::string(run.head_hash.begin(), run.head_hash.end()))},
                       {"lock", add(run.lock)},
                       {"child_locks", std::move(child_locks)},
                       {"once_for", add(run.once_for)},
                       {"os_user", add(user_name())},
                       {"started_by", add(user_name() + "@" + host_name())}});
}

/// Returns whether the events match the run's head hash.
bool Staging::copy_events(const RunRow& run) {
  Digest& hash = hashes_[run.id];
  source_.read_events(run, [&](StoredEvent& event) {
    hash = chain_(hash, event);
    encrypt_event(event, hash, keys_);
    pending_.add_record("events", {{"numbers", event_numbers(event)},
                                   {"step", add(event.step)},
                                   {"payload", add(event.payload)}});
    send_if_full(run.id);
  });
  return hash == run.head_hash;
}

void Staging::copy_directory(const RunRow& run, MoveOutcome& outcome) {
  const std::filesystem::path directory = source_.run_directory(run.id);
  RunFiles files(directory, run.id, keys_);
  files.collect(pending_);
  for (const std::string& entry : files.oversized()) {
    outcome.left_behind.push_back(directory / entry);
  }
  LogUpload logs(directory);
  while (logs.collect(pending_)) {
    send(run.id);
  }
}

void Staging::copy_project_rows() {
  for (const PrunedRecord& record : pruned_) {
    const RunRow& run = record.run;
    pending_.add_record("pruned", {{"id", run.id},
                                   {"number", run.number},
                                   {"recipe", add(run.recipe)},
                                   {"created", run.created},
                                   {"updated", run.updated},
                                   {"state", run.state},
                                   {"exit", run.exit},
                                   {"once_for", add(run.once_for)},
                                   {"origin", add(record.origin)},
                                   {"time", record.time},
                                   {"stage", record.stage}});
    send_if_full("");
  }
  source_.read_state([this](StateEntry entry) {
    Append row;
    row.state.push_back(std::move(entry));
    pending_.add_rows(row, keys_);
    send_if_full("");
  });
  source_.read_blobs([this](std::string_view hash, std::string_view content) {
    pending_.add_record("blobs", {{"hash", hash}, {"content", add(content)}});
    send_if_full("");
  });
  send("");
}

/// Reads the journals as a session will, which includes decrypting them.
void Staging::verify() {
  const std::unique_ptr<Store> staged = open_shared_store({.url = target_.url, .project = name_},
                                                          source_.folder(), OpenMode::read_only);
  for (const RunRow& run : runs_) {
    const std::optional<RunRow> row = staged->find_run(run.id);
    Digest hash{};
    if (row) {
      staged->read_events(run.id, 0, [&](StoredEvent& event) { hash = chain_(hash, event); });
    }
    if (!row || row->head != run.head || row->head_hash != run.head_hash ||
        hash != hashes_.at(run.id)) {
      refuse(Code::store_not_movable,
             fmt::format("the copy of run {} in the database differs from the original", run.id),
             "make sure that no other move is under way, then repeat the command");
    }
  }
}

/// Returns the target's admission counter from before the check.
std::int64_t Staging::check_runs() {
  Result admissions =
      connection_.query("SELECT admissions FROM runbook.project WHERE name = $1", target_.project);
  if (!admissions.next()) {
    return 0;
  }
  check_merged_runs(runs_, pruned_,
                    *open_shared_store(target_, source_.folder(), OpenMode::read_only),
                    target_.project);
  return admissions.integer(0);
}

void Staging::copy(MoveOutcome& outcome) {
  for (const RunRow& run : runs_) {
    add_run_row(run);
    if (!copy_events(run)) {
      outcome.damaged_runs.push_back(run.id);
    }
    copy_directory(run, outcome);
    send(run.id);
  }
  copy_project_rows();
  verify();
  check_runs();
  connection_.query("SELECT runbook.check_merge($1, $2)", id_, target_.project);
}

void Staging::publish(const std::string& move_id) {
  for (bool is_published = false; !is_published;) {
    Result result = connection_.query("SELECT runbook.publish_if_unchanged($1, $2, $3, $4, $5, $6)",
                                      move_id, id_, target_.project, open_calls_.text(),
                                      open_calls_.contents(), check_runs());
    is_published = result.next() && result.integer(0) != 0;
  }
}

void Staging::discard() {
  connection_.query("SELECT runbook.discard_staging($1)", id_);
}

}  // namespace runbook::postgres
