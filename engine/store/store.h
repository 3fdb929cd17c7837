#pragma once
// A store keeps the runs of a project: their events, and what runs share. It also knows who drives
// a run. All else is computed from events, so that a store can be written in a day.
//
// Threads: one at a time (the journal's thread while a run is driven, else the caller's).
// Errors: every function may throw store_unreadable or journal_corrupt, and every one that writes
// journal_unwritable; then nothing of what it was to write is kept. A store that is busy is waited
// for, up to 60 s.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/numbers/hash.h"

namespace runbook {

using Sequence = std::uint64_t;  ///< 1, 2, 3 … within a run; 0 = before the first

/// An event as stored: the envelope is columns, only the payload is JSON, parsed when somebody
/// reads it. `type`, `state` and `kind` are frozen numbers of engine/journal/events/event.h.
struct StoredEvent {
  Sequence sequence = 0;
  Timestamp time = 0;
  int type = 0;
  int state = 0;  ///< step.finished, step.marked, session.ended, run.finished: the state
  int kind = 0;   ///< step.started: the kind of step
  std::uint32_t attempt = 0;
  std::int64_t body = 0;  ///< step.started: hash of the body's source lines, 0 if there is none
  std::int64_t link = 0;  ///< first 8 bytes of the chain hash after this event: names a damaged one
  std::string step;       ///< path, empty for events of the run
  std::string payload;    ///< JSON text, may be empty
};

/// A run's row. `head` is the sequence and chain hash of its last event, written in the same
/// transaction as the event.
struct RunRow {
  std::string id;
  std::string recipe;  ///< as name_of_file() names it: "recipes/deploy.lua"
  std::string name;    ///< recipe{ name = }, else the file name
  Timestamp created = 0;
  Timestamp updated = 0;
  int state = 0;  ///< frozen number of RunPhase, for lists; the events are the truth
  int exit = -1;  ///< of the last session; -1: it has not ended
  Sequence head = 0;
  Digest head_hash{};
  std::string lock;                        ///< recipe{ lock = }, empty if none
  std::vector<std::string> child_locks{};  ///< taken by recipes that it has called
  std::string once_for{};                  ///< --once-for, empty if none

  // Set by the store.
  std::int64_t number = 0;   ///< grows with each run: orders runs created in one millisecond
  std::string started_by{};  ///< in a shared store: "user@host as ROLE"; otherwise empty
  bool is_own = true;        ///< false for a run that another user of a shared store started
};

/// Selects runs. A member that has its default value selects all.
struct RunFilter {
  std::vector<int> states{};  ///< values of RunRow::state
  std::string id_prefix{};
  std::string file_name{};  ///< last component of RunRow::recipe: "deploy.lua"
  bool only_own = false;    ///< see RunRow::is_own
  bool with_empty = false;  ///< also selects runs without an event
  std::size_t limit = 0;
  /// Continues a list after the run with this `created` and `number`.
  std::optional<std::pair<Timestamp, std::int64_t>> after{};
};

/// A call that began and has no recorded end, indexed by the resource its intent names.
struct OpenIntent {
  std::string run;
  Sequence call = 0;  ///< sequence of call.begun
  std::string step;
  std::string primitive;
  std::string resource;
  std::string intent;  ///< JSON text of the newest intent
};

/// What one call has signed with one nonce of an account, kept after the call's end; or the empty
/// transfer that voids such a nonce (call 0).
struct SignedNonce {
  /// Frozen numbers of the store.
  enum class State : int {
    paid = 2,      ///< its call is done: sent again whenever the nonce is free
    unwanted = 3,  ///< nobody wants it any more, and it may still happen
    left = 4,      ///< a person said that its call is done, and no receipt did
    empty = 5,     ///< a transfer of nothing, in the place of what nobody wants
    replaced = 6,  ///< as unwanted: a new run of the recipe makes it in its place
  };
  std::string account;  ///< resource of the call's intent
  std::uint64_t nonce = 0;
  State state = State::paid;
  std::string run;
  Sequence call = 0;
  std::string step;
  std::string intent;  ///< JSON text: all that was signed
};

struct Lease {
  std::string name;
  std::string holder;       ///< run id
  std::uint64_t token = 0;  ///< fencing token: grows with each acquisition, not with a renewal
  Timestamp expires = 0;
};

struct StateEntry {
  std::string key;
  std::string value;  ///< JSON text
  std::string run;
  std::string step;
  Timestamp time = 0;
};

struct InboxMessage {
  std::int64_t id = 0;
  std::string payload;  ///< JSON text
  /// In a shared store: the sender's authenticated role, then the roles that it is a member of.
  std::vector<std::string> roles{};
};

/// What one commit changes. All of it or nothing.
struct Append {
  std::string run;
  Sequence expected_head = 0;       ///< Error(Code::journal_conflict) if the run's head is another
  std::vector<StoredEvent> events;  ///< sequence = expected_head + 1, …
  Digest head_hash{};               ///< chain hash after the last of them
  std::optional<int> run_state;     ///< new RunRow::state
  std::optional<int> run_exit;
  std::vector<OpenIntent> opened;   ///< intents to list (same call again: replaces it)
  std::vector<Sequence> closed;     ///< calls no longer open
  std::vector<SignedNonce> nonces;  ///< as keep_nonce() would, in the same commit
  std::vector<StateEntry> state;    ///< project state written by these events
  std::vector<std::string> blobs;   ///< contents to keep, as put_blob() would, in the same commit
  /// The chain hash after each event that holds an intent. A store that encrypts part of such an
  /// event keeps the hash, so that a reader without the key can verify the other events.
  std::vector<std::pair<Sequence, Digest>> intent_hashes{};
};

/// The right of this process to drive a run, and to append to it. Given back when this goes, also
/// when the process dies.
class RunLock {
 public:
  RunLock() = default;
  virtual ~RunLock() = default;
  RunLock(const RunLock&) = delete;
  RunLock& operator=(const RunLock&) = delete;
};

/// The process that has the lock of a run.
struct Driver {
  int pid = 0;         ///< as process_text() takes it; 0: nobody drives the run
  std::string name;    ///< what it called itself when it took the lock
  std::string host{};  ///< set if `pid` is kRemoteProcess
};

class SharedStore;

class Store {
 public:
  virtual ~Store() = default;

  /// Returns the functions of a store that several machines share; null for a local store.
  virtual SharedStore* shared() { return nullptr; }

  /// Takes the lock of a run, which need not exist yet. `name` tells others who has it. Throws
  /// Error(run_locked), which names who has it already. On any thread.
  virtual std::unique_ptr<RunLock> lock_run(const std::string& run, const std::string& name) = 0;
  /// Returns who has the lock of a run; pid 0 if nobody does. On any thread.
  virtual Driver driver_of(const std::string& run) = 0;

  /// Adds a run without events. Throws Error(journal_conflict) if there is one with this id.
  virtual void create_run(const RunRow& row) = 0;
  /// Returns the row of a run; nullopt if there is no such run.
  virtual std::optional<RunRow> find_run(std::string_view id) = 0;
  /// Returns whether a new run needs another ID. In a shared store, IDs are unique across projects.
  virtual bool is_id_taken(std::string_view id) { return find_run(id).has_value(); }
  /// Returns the selected runs, the newest first.
  virtual std::vector<RunRow> select_runs(const RunFilter& filter) = 0;
  /// Returns the number of selected runs. `limit` and `after` are ignored.
  virtual std::size_t count_runs(const RunFilter& filter) = 0;
  /// Returns all runs that have an event, the newest first.
  std::vector<RunRow> list_runs() { return select_runs({}); }
  /// Returns the runs of all recipes with this RunRow::once_for, the newest first. Runs without an
  /// event are included. So are pruned runs, which find_run() does not find: they have only id,
  /// recipe, created, updated, state, exit and once_for, and read_events() visits one event for
  /// them: a run.created that has only root, profile, item_limit and mocked.
  virtual std::vector<RunRow> runs_once_for(std::string_view value) = 0;
  /// Creates the run, or gives its name and locks to the existing one, and returns true. Returns
  /// false and changes nothing unless `is_admitted` returns true. That function may read the store,
  /// and may be called several times; no other run is admitted between its last call and this one.
  virtual bool admit_run(const RunRow& row, const std::function<bool()>& is_admitted) = 0;

  /// Writes all of it or nothing, durably. Throws Error(run_not_found), and Error(journal_conflict)
  /// if the run's last event is not the expected one; without events it does not look at the run.
  virtual void append(const Append& append) = 0;
  /// Calls `visit` for each event with a greater sequence than `after`, in order. `visit` may take
  /// the event, but not read events itself. Throws Error(run_not_found), and what `visit` throws.
  virtual void read_events(std::string_view run, Sequence after,
                           const std::function<void(StoredEvent&)>& visit) = 0;

  /// Returns the open calls whose resource has this prefix, by run and sequence. A shared store
  /// returns those of all its projects, unless the prefix is empty.
  virtual std::vector<OpenIntent> open_intents(std::string_view resource_prefix) = 0;

  /// Adds it, or replaces the one of the same account, nonce, run and call. The intent of that call
  /// is then no longer listed as open.
  virtual void keep_nonce(const SignedNonce& nonce) = 0;
  /// Returns what keep_nonce() has kept of the account from this nonce on, in the order of nonces.
  /// Calls that are open, and that nobody has given up, are in open_intents() instead.
  virtual std::vector<SignedNonce> signed_nonces(std::string_view account, std::uint64_t from) = 0;
  /// Returns what is State::paid with the highest nonce of the account below this one; nullopt if
  /// there is none.
  virtual std::optional<SignedNonce> payment_before(std::string_view account,
                                                    std::uint64_t nonce) = 0;

  /// Keeps the content and returns its sha256 in hex; it is durable when this returns.
  virtual std::string put_blob(std::string_view content) = 0;
  /// Returns the content with this sha256 in hex; nullopt if it was never kept.
  virtual std::optional<std::string> get_blob(std::string_view hash) = 0;

  /// Adds a message to an inbox: a run's id, or "reply" for the answers to the senders of its
  /// messages.
  virtual void put_message(std::string_view inbox, std::string_view payload) = 0;
  /// Returns the messages of an inbox, the oldest first.
  virtual std::vector<InboxMessage> list_messages(std::string_view inbox) = 0;
  /// Removes a message. Does nothing if it is gone.
  virtual void remove_message(std::int64_t id) = 0;

  /// Returns the newest value of a key of the project's state; nullopt if it has none.
  virtual std::optional<StateEntry> read_state(std::string_view key) = 0;
  /// Returns the newest value of each key that begins so, in the order of the keys.
  virtual std::vector<StateEntry> list_state(std::string_view prefix) = 0;
  /// Returns all values that the key ever had, the newest first.
  virtual std::vector<StateEntry> state_history(std::string_view key) = 0;

  /// Takes the lease until `now` + `milliseconds`, or renews it if `holder` has it, and returns it;
  /// nullopt if another holder has it, and it has not run out.
  virtual std::optional<Lease> acquire_lease(std::string_view name, std::string_view holder,
                                             Timestamp now, std::int64_t milliseconds) = 0;
  /// Returns the lease as it was taken last, also if it has run out; nullopt if it was given back,
  /// or never taken.
  virtual std::optional<Lease> find_lease(std::string_view name) = 0;
  /// Gives the lease back. Does nothing if another holder has it by now.
  virtual void release_lease(const Lease& lease) = 0;
};

enum class OpenMode { read_write, read_only, create };

/// Opens the store of a project, which lies in its state folder (.runbook); OpenMode::create makes
/// what is missing. Throws Error(store_unreadable), also if another mode finds no store,
/// Error(store_too_new | store_on_network), and Error(journal_corrupt) if the folders of runs are
/// there and their journal is not.
std::unique_ptr<Store> open_store(const std::filesystem::path& state_folder, OpenMode mode);
/// Returns whether there is a store, or folders of runs that have lost theirs. Throws
/// Error(store_unreadable) if the folder cannot be looked into.
bool has_store(const std::filesystem::path& state_folder);
/// Makes the state folder, private and ignored by git, for what is written there before the first
/// run. Throws Error(store_unreadable).
void make_state_folder(const std::filesystem::path& state_folder);

}  // namespace runbook
