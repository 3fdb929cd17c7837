#include "engine/store/postgres/open_project.h"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <optional>
#include <thread>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/fs/file_lock.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/store/lock_holder.h"
#include "engine/store/postgres/run_directory.h"
#include "engine/store/postgres/schema.h"

namespace runbook::postgres {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kLeasePoll{100};
constexpr milliseconds kQuietWait{500};

/// Identifies the processes whose pids mean something here: this boot, and this pid namespace.
/// Empty if the system does not tell.
const std::string& machine_boot() {
  static const std::string id = [] {
    std::error_code absent;
    const std::filesystem::path space = std::filesystem::read_symlink("/proc/self/ns/pid", absent);
    std::string boot;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
    return boot.empty() || absent ? std::string() : boot + " " + space.string();
  }();
  return id;
}

/// A pid that has been reused counts as present, which errs on the safe side.
bool is_process_gone(std::int64_t pid) {
  return kill(static_cast<pid_t>(pid), 0) != 0 && errno == ESRCH;
}

/// A lease that has not expired or been released.
struct LiveLease {
  std::string name, host, boot, directory;
  int pid = 0;
  bool is_closing = false;
  std::int64_t expires = 0;  ///< by the database's clock
  milliseconds remaining{0};
};

std::optional<LiveLease> read_live_lease(Connection& connection, const std::string& run) {
  Result row = connection.query(
      "SELECT name, host, boot, directory, pid, is_closing,"
      " (extract(epoch FROM expires) * 1000)::bigint,"
      " (extract(epoch FROM expires - clock_timestamp()) * 1000)::bigint FROM runbook.run_lease"
      " WHERE run = $1 AND owner IS NOT NULL AND expires > clock_timestamp()",
      run);
  if (!row.next()) {
    return std::nullopt;
  }
  return LiveLease{.name = row.text(0),
                   .host = row.text(1),
                   .boot = row.text(2),
                   .directory = row.text(3),
                   .pid = static_cast<int>(row.integer(4)),
                   .is_closing = row.integer(5) != 0,
                   .expires = row.integer(6),
                   .remaining = milliseconds(row.integer(7))};
}

[[noreturn]] void reject_locked(const std::string& run, const std::string& holder) {
  throw advised_error(Code::run_locked, fmt::format("run {} is being executed by {}", run, holder),
                      format_advice("follow it: {}", CommandLine{"logs", run, {{"-f"}}}));
}

std::string waiting_text(const std::string& run, const LiveLease& lease) {
  if (lease.is_closing) {
    return fmt::format("Waiting for the commands of the previous session of run {} to end on {}.",
                       run, lease.host);
  }
  return fmt::format(
      "Run {} is locked by {}. Waiting up to {} to see whether that process is alive.", run,
      lease.name, format_duration(std::chrono::ceil<std::chrono::seconds>(lease.remaining)));
}

/// The lease is released before the file lock.
struct LeaseLock final : RunLock {
  LeaseLock(FileLock locked, std::shared_ptr<RunLease> taken)
      : file(std::move(locked)), lease(std::move(taken)) {}
  ~LeaseLock() override { lease->close(); }
  FileLock file;
  std::shared_ptr<RunLease> lease;
};

}  // namespace

bool is_plain_id(std::string_view text) {
  return std::ranges::all_of(text, [](char letter) { return letter >= ' ' && letter <= '~'; });
}

OpenProject::OpenProject(std::shared_ptr<Connection> connection, SharedStoreSettings settings,
                         std::filesystem::path state_folder, OpenMode mode)
    : settings_(std::move(settings)),
      state_folder_(std::move(state_folder)),
      mode_(mode),
      connection_(std::move(connection)) {
  require_schema(*connection_);
  if (mode != OpenMode::read_only) {
    for (const std::string& key : keys_.ids()) {
      key_ids_.add(key);
    }
  }
  Result row =
      connection_->query(mode == OpenMode::create
                             ? "SELECT runbook.open_project($1, runbook.may_create_project($1), "
                               "$2), runbook.caller_roles()"
                             : "SELECT runbook.open_project($1, false, $2), runbook.caller_roles()",
                         settings_.project, key_ids_);
  row.next();
  id_ = row.integer(0);
  roles_ = row.texts(1);
  seen_events_ = std::make_unique<SeenEvents>(*connection_, id_, settings_, state_folder_);
  connection_->policy.timeout = std::max(settings_.lease.duration, milliseconds(2'000));
  connection_->policy.should_retry = [this](const Failure& /*failure*/, milliseconds /*elapsed*/) {
    const std::shared_ptr<RunLease> lease = newest_lease();
    if (!lease) {
      return std::optional<bool>();
    }
    lease->require();
    return std::optional(true);
  };
  connection_->policy.is_abandoned = [this] {
    const std::shared_ptr<RunLease> lease = newest_lease();
    return lease && lease->shared()->is_overdue();
  };
}

// A lock may outlive the store, and keeps the connection.
OpenProject::~OpenProject() {
  connection_->policy = {};
}

std::filesystem::path OpenProject::folder_of(const std::string& run) const {
  return state_folder_ / "runs" / run;
}

Connection& OpenProject::connection() {
  if (const std::shared_ptr<RunLease> lease = newest_lease()) {
    lease->require();
  }
  return *connection_;
}

std::shared_ptr<RunLease> OpenProject::newest_lease() const {
  const std::lock_guard lock(mutex_);
  for (auto entry = leases_.rbegin(); entry != leases_.rend(); ++entry) {
    if (std::shared_ptr<RunLease> lease = entry->lock()) {
      return lease;
    }
  }
  return nullptr;
}

std::shared_ptr<RunLease> OpenProject::held_lease(const std::string& run) const {
  const std::lock_guard lock(mutex_);
  for (const std::weak_ptr<RunLease>& entry : leases_) {
    if (std::shared_ptr<RunLease> lease = entry.lock(); lease && lease->grant().run == run) {
      return lease;
    }
  }
  return nullptr;
}

Fence OpenProject::fence(const std::string& run) const {
  if (mode_ == OpenMode::read_only) {
    throw Error(Code::journal_unwritable, "the store is open for reading only");
  }
  if (const std::shared_ptr<RunLease> lease = run.empty() ? newest_lease() : held_lease(run)) {
    return {lease->grant().run, lease->grant().token};
  }
  return {run, 0};
}

void OpenProject::write(const Fence& fence, const Changes& changes) {
  connection().query("SELECT runbook.write_changes($1, $2, $3, $4, $5)", id_, fence.run,
                     fence.token, changes.text(), changes.contents());
}

std::unique_ptr<RunLock> OpenProject::lock_run(const std::string& run, const std::string& name) {
  try {
    mark_shared_directory(folder_of(run));
    FileLock file = FileLock::try_acquire(folder_of(run) / "lock", name);
    if (!file.held()) {
      reject_locked(run, file.holder());
    }
    outdate_if_restored(run);
    std::shared_ptr<RunLease> lease = take_lease(run, name);
    const std::lock_guard lock(mutex_);
    std::erase_if(leases_, [](const std::weak_ptr<RunLease>& entry) { return entry.expired(); });
    leases_.push_back(lease);
    return std::make_unique<LeaseLock>(std::move(file), std::move(lease));
  } catch (const Error& error) {
    if (error.code != Code::file_unwritable) {
      throw;
    }
    throw Error(Code::journal_unwritable, error.message);
  }
}

// An owner that has just crashed looks alive, so only a renewal proves that it is.
std::shared_ptr<RunLease> OpenProject::take_lease(const std::string& run, const std::string& name) {
  const LeaseTimes& times = settings_.lease;
  const std::string owner = new_uuid();
  const std::string directory = run_directory_id(folder_of(run));
  const milliseconds start = time_since_boot();
  std::optional<std::int64_t> first_expiry;
  for (std::string shown;;) {
    const milliseconds requested = time_since_boot();
    // The key may have been retired since the store was opened.
    Result taken = connection_->query(
        "SELECT runbook.take_run($1, $2, $3, $4, $5, $6, $7, $8, $9, $10),"
        " runbook.open_project($11, false, $12)",
        run, owner, Bytea{name}, Bytea{host_name()}, machine_boot(), directory, getpid(),
        times.duration.count(), (times.duration + times.outage + times.grace).count(),
        kSchemaFormat, settings_.project, key_ids_);
    taken.next();
    const auto token = static_cast<std::uint64_t>(taken.integer(0));
    if (token != 0 && time_since_boot() < requested + times.duration) {
      return std::make_shared<RunLease>(
          LeaseGrant{settings_.url, id_, run, token, folder_of(run), times, settings_.root},
          requested, connection_);
    }
    const std::optional<LiveLease> other =
        token == 0 ? read_live_lease(*connection_, run) : std::nullopt;
    if (!other) {
      continue;
    }
    if (!other->is_closing && other->expires != first_expiry.value_or(other->expires)) {
      reject_locked(run, other->name);
    }
    first_expiry = other->expires;
    const std::string state = other->is_closing ? "closing" : "silent";
    if (time_since_boot() - start > kQuietWait && std::exchange(shown, state) != state) {
      say_on_stderr(waiting_text(run, *other));
    }
    std::this_thread::sleep_for(kLeasePoll);
  }
}

Driver OpenProject::driver_of(const std::string& run) {
  FileLock::Holder local = FileLock::find_holder(folder_of(run) / "lock");
  const std::optional<LiveLease> lease = read_live_lease(*connection_, run);
  if (!lease || lease->is_closing) {
    return {local.pid, std::move(local.text)};
  }
  if (lease->host != host_name() || lease->boot != machine_boot()) {
    return {kRemoteProcess, lease->name, lease->host};
  }
  if (lease->directory != run_directory_id(folder_of(run))) {
    return {lease->pid, lease->name};
  }
  local = FileLock::find_holder(folder_of(run) / "lock");  // it may have been taken meanwhile
  return {local.pid, std::move(local.text)};
}

void OpenProject::fetch_logs(const std::string& run) {
  std::int64_t& last = fetched_logs_[run];
  last = download_logs(connection(), folder_of(run), run, last);
}

std::vector<std::string> OpenProject::fetch_files(const std::string& run) {
  if (const std::shared_ptr<RunLease> lease = held_lease(run)) {
    return lease->fetch_files(connection());
  }
  if (FileLock::holder_pid(folder_of(run) / "lock") != 0) {
    return {};  // the process that has the lock keeps this directory up to date
  }
  mark_shared_directory(folder_of(run));
  outdate_if_restored(run);
  RunFiles files(folder_of(run), run, keys_);
  files.load(connection());
  return files.download(connection(), current_token(folder_of(run)), false);
}

std::optional<std::string> OpenProject::read_stored_file(const std::string& run,
                                                         const std::string& name) {
  RunFiles files(folder_of(run), run, keys_);
  files.load(connection());
  return files.read(connection(), name);
}

std::map<std::string, std::string> OpenProject::read_stored_files(const std::string& run,
                                                                  std::string_view prefix) {
  RunFiles files(folder_of(run), run, keys_);
  files.load(connection());
  return files.read_all(connection(), prefix);
}

void OpenProject::write_stored_files(
    const std::string& run, const std::map<std::string, std::optional<std::string>>& contents) {
  RunFiles files(folder_of(run), run, keys_);
  Changes changes;
  for (const auto& [name, content] : contents) {
    files.replace(
        changes, name,
        {.kind = content ? FileKind::regular : FileKind::removed, .mode = content ? 0600 : 0},
        content);
  }
  write(fence(run), changes);
}

void OpenProject::outdate_if_restored(const std::string& run) {
  if (const std::optional<LostEvents> lost = find_lost_events(run)) {
    outdate_directory(folder_of(run), lost->seen);
  }
}

void OpenProject::accept_lost_events(const std::string& run) {
  const FileLock file = FileLock::try_acquire(folder_of(run) / "lock", actor_name());
  if (!file.held()) {
    reject_locked(run, file.holder());
  }
  outdate_if_restored(run);
  seen_events_->forget(run);
}

bool OpenProject::is_lease_valid(const std::string& run) const {
  const std::shared_ptr<RunLease> lease = held_lease(run);
  return !lease || lease->is_valid();
}

void OpenProject::wait_for_lease(const std::string& run) {
  if (const std::shared_ptr<RunLease> lease = held_lease(run)) {
    lease->wait_until_valid();
  }
}

std::shared_ptr<SharedLease> OpenProject::lease_of(const std::string& run) const {
  const std::shared_ptr<RunLease> lease = held_lease(run);
  return lease ? lease->shared() : nullptr;
}

std::vector<LostSession> OpenProject::lost_sessions(const std::string& run) {
  Result rows = connection().query(
      "SELECT token, host, boot, directory, first_event, last_event,"
      " ceil(extract(epoch FROM stop_by - clock_timestamp()) * 1000)::bigint, pid FROM ("
      " SELECT token, host, boot, directory, first_event, last_event, stop_by, pid"
      "  FROM runbook.lost_session WHERE run = $1"
      " UNION ALL SELECT l.token, host, boot, directory, first_event, head, stop_by, pid"
      "  FROM runbook.run_lease l JOIN runbook.run r ON r.id = l.run WHERE l.run = $1"
      "  AND owner IS NOT NULL AND expires <= clock_timestamp()"
      ") AS lost ORDER BY token",
      run);
  const std::shared_ptr<RunLease> own = held_lease(run);
  std::vector<LostSession> sessions;
  while (rows.next()) {
    LostSession lost{.token = static_cast<std::uint64_t>(rows.integer(0)),
                     .host = rows.text(1),
                     .first = static_cast<Sequence>(rows.integer(4)),
                     .last = static_cast<Sequence>(rows.integer(5)),
                     .remaining = milliseconds(std::max<std::int64_t>(rows.integer(6), 0))};
    if (rows.view(3) == run_directory_id(folder_of(run))) {
      lost.place = LostSession::Place::this_directory;
    } else if (lost.host == host_name() && !machine_boot().empty() &&
               rows.view(2) == machine_boot() && is_process_gone(rows.integer(7))) {
      lost.place = LostSession::Place::this_host;
    }
    if (!own || own->grant().token != lost.token) {
      sessions.push_back(std::move(lost));
    }
  }
  return sessions;
}

void OpenProject::forget_lost_session(const std::string& run, std::uint64_t token) {
  connection().query("SELECT runbook.forget_session($1, $2, $3)", run, fence(run).token, token);
}

}  // namespace runbook::postgres
