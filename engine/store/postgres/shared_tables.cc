#include "engine/store/postgres/shared_tables.h"

#include <fmt/core.h>

#include <utility>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/postgres/signed_transactions.h"

namespace runbook::postgres {
namespace {

constexpr std::chrono::milliseconds kEmptyInboxTime{100};

std::vector<SignedNonce> read_nonce_rows(Result rows, const StateKeys& keys) {
  std::vector<SignedNonce> nonces;
  while (rows.next()) {
    nonces.push_back({.account = rows.text(0),
                      .nonce = static_cast<std::uint64_t>(rows.integer(1)),
                      .state = static_cast<SignedNonce::State>(rows.integer(2)),
                      .run = rows.text(3),
                      .call = static_cast<Sequence>(rows.integer(4)),
                      .step = rows.text(5),
                      .intent = decrypt_intent(rows.view(6), keys)});
  }
  return nonces;
}

std::vector<StateEntry> read_state_rows(Result rows) {
  std::vector<StateEntry> entries;
  while (rows.next()) {
    entries.push_back({.key = rows.text(0),
                       .value = rows.text(1),
                       .run = rows.text(2),
                       .step = rows.text(3),
                       .time = rows.integer(4)});
  }
  return entries;
}

template <typename Row>
std::optional<Row> first_of(std::vector<Row> rows) {
  return rows.empty() ? std::nullopt : std::optional(std::move(rows.front()));
}

}  // namespace

std::vector<OpenIntent> SharedTables::open_intents(std::string_view resource_prefix) {
  Result rows = project_.connection().query(
      "SELECT run, call, step, primitive, resource, intent FROM runbook.intent"
      " WHERE substr(resource, 1, length($1)) = $1 AND ($1 <> '' OR project = $2) ORDER BY run, "
      "call",
      Bytea{resource_prefix}, project_.id());
  std::vector<OpenIntent> intents;
  while (rows.next()) {
    intents.push_back({.run = rows.text(0),
                       .call = static_cast<Sequence>(rows.integer(1)),
                       .step = rows.text(2),
                       .primitive = rows.text(3),
                       .resource = rows.text(4),
                       .intent = decrypt_intent(rows.view(5), project_.keys())});
  }
  return intents;
}

void SharedTables::keep_nonce(const SignedNonce& nonce) {
  Append append;
  append.nonces.push_back(nonce);
  Changes changes;
  changes.add_rows(append, project_.keys());
  project_.write(project_.fence(), changes);
}

std::vector<SignedNonce> SharedTables::signed_nonces(std::string_view account, std::uint64_t from) {
  return read_nonce_rows(
      project_.connection().query(
          "SELECT account, nonce, state, run, call, step, intent FROM runbook.nonce"
          " WHERE account = $1 AND nonce >= $2 ORDER BY nonce, run, call",
          Bytea{account}, from),
      project_.keys());
}

std::optional<SignedNonce> SharedTables::payment_before(std::string_view account,
                                                        std::uint64_t nonce) {
  return first_of(read_nonce_rows(
      project_.connection().query(
          "SELECT account, nonce, state, run, call, step, intent FROM runbook.nonce"
          " WHERE account = $1 AND nonce < $2 AND state = 2 ORDER BY nonce DESC LIMIT 1",
          Bytea{account}, nonce),
      project_.keys()));
}

std::string SharedTables::put_blob(std::string_view content) {
  std::string hash = to_hex(sha256(content));
  Changes changes;
  changes.add_record("blobs", {{"hash", hash}, {"content", changes.add_content(content)}});
  project_.write(project_.fence(), changes);
  return hash;
}

std::optional<std::string> SharedTables::get_blob(std::string_view hash) {
  Result row = project_.connection().query(
      "SELECT content FROM runbook.blob WHERE project = $1 AND hash = $2", project_.id(), hash);
  if (!row.next()) {
    return std::nullopt;
  }
  if (to_hex(sha256(row.view(0))) != hash) {
    throw Error(Code::journal_corrupt,
                fmt::format("the content of blob {} does not match its hash", hash));
  }
  return row.text(0);
}

void SharedTables::put_message(std::string_view inbox, std::string_view payload) {
  const Fence fence = project_.fence();
  project_.connection().query("SELECT runbook.put_message($1, $2, $3, $4, $5, $6)", project_.id(),
                              fence.run, fence.token, inbox, new_uuid(), Bytea{payload});
  empty_inbox_.clear();
}

bool SharedTables::is_inbox_check_due(const std::string& run) const {
  return run != empty_inbox_ ||
         std::chrono::steady_clock::now() - empty_since_ > kEmptyInboxTime / 10;
}

void SharedTables::note_empty_inbox(const std::string& run) {
  empty_inbox_ = run;
  empty_since_ = std::chrono::steady_clock::now();
}

std::vector<InboxMessage> SharedTables::list_messages(std::string_view inbox) {
  Connection& connection = project_.connection();
  std::vector<InboxMessage> messages;
  if (inbox == empty_inbox_ && std::chrono::steady_clock::now() - empty_since_ < kEmptyInboxTime) {
    return messages;
  }
  Result rows = connection.query(
      "SELECT id, payload, roles FROM runbook.message"
      " WHERE project = $1 AND inbox = $2 AND payload IS NOT NULL ORDER BY id",
      project_.id(), inbox);
  while (rows.next()) {
    messages.push_back({.id = rows.integer(0), .payload = rows.text(1), .roles = rows.texts(2)});
  }
  return messages;
}

void SharedTables::remove_message(std::int64_t id) {
  const Fence fence = project_.fence();
  project_.connection().query("SELECT runbook.remove_message($1, $2, $3, $4)", project_.id(),
                              fence.run, fence.token, id);
}

std::optional<StateEntry> SharedTables::read_state(std::string_view key) {
  return first_of(read_state_rows(
      project_.connection().query("SELECT key, value, run, step, time FROM runbook.state"
                                  " WHERE project = $1 AND substr(key, 1, 500) = substr($2, 1, 500)"
                                  " AND key = $2 ORDER BY id DESC LIMIT 1",
                                  project_.id(), Bytea{key})));
}

std::vector<StateEntry> SharedTables::list_state(std::string_view prefix) {
  return read_state_rows(project_.connection().query(
      "SELECT DISTINCT ON (key) key, value, run, step, time FROM runbook.state"
      " WHERE project = $1 AND substr(key, 1, 500) >= substr($2, 1, 500)"
      " AND substr(key, 1, length($2)) = $2 ORDER BY key, id DESC",
      project_.id(), Bytea{prefix}));
}

std::vector<StateEntry> SharedTables::state_history(std::string_view key) {
  return read_state_rows(
      project_.connection().query("SELECT key, value, run, step, time FROM runbook.state"
                                  " WHERE project = $1 AND substr(key, 1, 500) = substr($2, 1, 500)"
                                  " AND key = $2 ORDER BY id DESC",
                                  project_.id(), Bytea{key}));
}

// The database's clock decides. `now` only translates the expiry to the caller's clock.
std::optional<Lease> SharedTables::acquire_lease(std::string_view name, std::string_view holder,
                                                 Timestamp now, std::int64_t milliseconds) {
  const Fence fence = project_.fence();
  Result row =
      project_.connection().query("SELECT runbook.take_lease($1, $2, $3, $4, $5)", fence.run,
                                  fence.token, Bytea{name}, holder, milliseconds);
  row.next();
  if (row.is_null(0)) {
    return std::nullopt;
  }
  return Lease{.name = std::string(name),
               .holder = std::string(holder),
               .token = static_cast<std::uint64_t>(row.integer(0)),
               .expires = now + milliseconds};
}

std::optional<Lease> SharedTables::find_lease(std::string_view name) {
  Result row = project_.connection().query(
      "SELECT holder, token, (extract(epoch FROM expires - clock_timestamp()) * 1000)::bigint"
      " FROM runbook.lease WHERE name = $1 AND holder <> ''",
      Bytea{name});
  if (!row.next()) {
    return std::nullopt;
  }
  return Lease{.name = std::string(name),
               .holder = row.text(0),
               .token = static_cast<std::uint64_t>(row.integer(1)),
               .expires = SystemClock().now() + row.integer(2)};
}

void SharedTables::release_lease(const Lease& lease) {
  const Fence fence = project_.fence();
  project_.connection().query("SELECT runbook.release_lease($1, $2, $3, $4, $5)", fence.run,
                              fence.token, Bytea{lease.name}, lease.holder, lease.token);
}

}  // namespace runbook::postgres
