#include "engine/store/postgres/run_lease.h"

#include <fmt/core.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/lock_holder.h"
#include "engine/store/postgres/run_directory.h"

namespace runbook {
namespace postgres {
namespace {

using std::chrono::milliseconds;

constexpr int kRenewalsPerLease = 6;
constexpr milliseconds kLogInterval{250};
constexpr int kRestPerLogScan = 20;  // a run with many logs is scanned less often
constexpr milliseconds kValidityPoll{20};
constexpr milliseconds kClosingTime{3'000};  // of retries, when the lease is released

}  // namespace

// Paths need not be valid UTF-8.
std::string LeaseGrant::to_text() const {
  return dump_json(Json::array({to_hex(url), project, run, token, to_hex(folder.string()),
                                times.duration.count(), times.outage.count(), times.grace.count(),
                                to_hex(root.string())}));
}

LeaseGrant LeaseGrant::from_text(const std::string& text) {
  const Json values = parse_json(text, "the lease");
  const auto time = [&values](std::size_t index) {
    return milliseconds(values.at(index).get<std::int64_t>());
  };
  return {.url = from_hex(values.at(0).get<std::string>()),
          .project = values.at(1).get<std::int64_t>(),
          .run = values.at(2).get<std::string>(),
          .token = values.at(3).get<std::uint64_t>(),
          .folder = from_hex(values.at(4).get<std::string>()),
          .times = {.duration = time(5), .outage = time(6), .grace = time(7)},
          .root = from_hex(values.at(8).get<std::string>())};
}

RunLease::RunLease(LeaseGrant grant, milliseconds requested,
                   std::shared_ptr<Connection> store_connection)
    : grant_(std::move(grant)),
      shared_(std::make_shared<SharedLease>(grant_.to_text(),
                                            requested + grant_.times.duration + grant_.times.outage,
                                            grant_.times.grace)),
      store_connection_(std::move(store_connection)),
      valid_until_(requested + grant_.times.duration) {
  start();
}

RunLease::RunLease(std::shared_ptr<SharedLease> shared)
    : grant_(LeaseGrant::from_text(shared->description())),
      shared_(std::move(shared)),
      uploads_logs_(true) {
  start();
}

RunLease::~RunLease() {
  close();
}

void RunLease::start() {
  connection_.policy.timeout = std::max(grant_.times.duration / 3, milliseconds(1'000));
  connection_.policy.should_retry = [](const Failure& /*failure*/, milliseconds elapsed) {
    return elapsed < kValidityPoll;  // a pooler may have closed the idle connection
  };
  thread_ = std::thread([this] {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    work();
  });
}

bool RunLease::is_valid() const {
  return time_since_boot() < valid_until_.load() && !shared_->is_overdue();
}

std::string RunLease::last_failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

void RunLease::require() const {
  if (!shared_->is_overdue()) {
    return;
  }
  if (is_taken_over_) {
    throw advised_error(
        Code::lease_lost, fmt::format("another process has taken over run {}", grant_.run),
        format_advice("see how the run is doing: {}", CommandLine{"status", grant_.run}));
  }
  const std::lock_guard lock(mutex_);
  const std::string cause =
      failure_.empty() ? grant_.url + " was unreachable, or this process was suspended" : failure_;
  throw advised_error(
      Code::lease_lost,
      fmt::format("the lease on run {} was not renewed in time: {}", grant_.run, cause),
      {.answers = {{"check the connection", {CommandLine{"doctor"}}},
                   {"then continue", {CommandLine{"resume", grant_.run}}}}});
}

void RunLease::wait_until_valid() const {
  while (!is_valid()) {
    require();
    std::this_thread::sleep_for(kValidityPoll);
  }
}

void RunLease::mark_taken_over() {
  is_taken_over_ = true;
  shared_->revoke();
}

void RunLease::work() {
  const milliseconds interval = grant_.times.duration / kRenewalsPerLease;
  const milliseconds tick = std::min(interval, kLogInterval);
  milliseconds next_upload{0};
  while (!is_closing_ && !shared_->is_overdue()) {
    try {
      if (time_since_boot() >= valid_until_.load() - grant_.times.duration + interval) {
        renew();
      }
      if (const milliseconds begun = time_since_boot(); begun >= next_upload) {
        upload_logs(connection_);
        next_upload = begun + std::min((time_since_boot() - begun) * kRestPerLogScan, interval);
      }
    } catch (const Error& error) {
      if (error.code == Code::lease_lost) {
        mark_taken_over();
      } else {
        log_debug("lease: " + error.message);  // retried; the session reports an outage
        const std::lock_guard lock(mutex_);
        failure_ = error.message;
      }
    }
    if (has_more_logs_ && unsent_logs_.empty() && is_valid()) {
      next_upload = {};
    } else {
      std::unique_lock lock(mutex_);
      closing_.wait_for(lock, tick, [this] { return is_closing_.load(); });
    }
  }
}

void RunLease::renew() {
  const LeaseTimes& times = grant_.times;
  const milliseconds grace = std::max(times.grace, shared_->wanted_grace());
  const milliseconds requested = time_since_boot();
  connection_.query("SELECT runbook.renew_run($1, $2, $3, $4, $5)", grant_.run, grant_.token,
                    times.duration.count(), (times.duration + times.outage + grace).count(),
                    store_connection_ == nullptr);
  if (shared_->extend(requested + times.duration + times.outage, grace)) {
    valid_until_ = requested + times.duration;
    const std::lock_guard lock(mutex_);
    failure_.clear();
  }
}

void RunLease::write(Connection& connection, const Changes& changes) const {
  if (!changes.empty()) {
    connection.query("SELECT runbook.write_changes($1, $2, $3, $4, $5)", grant_.project, grant_.run,
                     grant_.token, changes.text(), changes.contents());
  }
}

// A retry sends the same parts again, so that their offsets never overlap.
void RunLease::upload_logs(Connection& connection) {
  std::error_code absent;
  if (!uploads_logs_ || !std::filesystem::exists(grant_.folder / "logs", absent)) {
    return;
  }
  if (!logs_) {
    LogUpload logs(grant_.folder);
    logs.load(connection, grant_.run);
    logs_ = std::move(logs);
  }
  const bool is_retry = !unsent_logs_.empty();
  has_more_logs_ = is_retry || logs_->collect(unsent_logs_);
  write(connection, unsent_logs_);
  unsent_logs_ = {};
}

std::vector<std::string> RunLease::fetch_files(Connection& connection) {
  if (files_) {
    return {};
  }
  std::uint64_t token = current_token(grant_.folder);
  if (token > grant_.token) {  // the database has been restored from a backup
    token = 0;
  }
  RunFiles files(grant_.folder, grant_.run, keys_);
  files.load(connection);
  std::vector<std::string> missing = files.download(connection, token, true);
  files_.emplace(std::move(files));
  return missing;
}

// The directory counts as current only once it writes: a session may still be refused before that.
void RunLease::collect_files(Connection& connection, Changes& changes) {
  if (!files_) {
    return;
  }
  if (!has_marker(grant_.folder)) {  // deleted, as by git clean: the stored files are still needed
    mark_shared_directory(grant_.folder);
    files_->download(connection, grant_.token, true);
    has_recorded_token_ = false;
    seen_file_.reset();
  }
  if (!has_recorded_token_) {
    set_current_token(grant_.folder, grant_.token);
    has_recorded_token_ = true;
    uploads_logs_ = true;
  }
  files_->collect(changes);
}

void RunLease::open_seen_record(const SeenEvents& seen) {
  if (!has_opened_seen_record_) {
    seen_record_ = seen.open(grant_.run);
    has_opened_seen_record_ = true;
  }
}

void RunLease::note_commit(const SeenEvents& seen, const StoredEvent& last) {
  // A directory that has just been deleted is created again by the next commit.
  if (seen_record_ && !seen.advance(*seen_record_, seen_file_, last.sequence, last.link) &&
      has_marker(grant_.folder)) {
    seen_record_.reset();
    say_on_stderr(
        fmt::format("warning: cannot write to {}, so a restore of the database may go unnoticed",
                    grant_.folder.string()));
  }
}

void RunLease::upload_rest(Connection& connection) {
  if (store_connection_ == nullptr && current_token(grant_.folder) == grant_.token) {
    files_.emplace(grant_.folder, grant_.run, keys_).load(connection);
    has_recorded_token_ = true;
  }
  if (files_ && has_recorded_token_ && has_marker(grant_.folder)) {
    Changes changes;
    files_->collect(changes);
    write(connection, changes);
  }
  do {
    upload_logs(connection);
  } while (has_more_logs_ && !shared_->is_overdue());
}

void RunLease::release(Connection& connection) {
  const bool was_lost = shared_->is_overdue();
  try {
    if (!was_lost) {
      upload_rest(connection);
    }
  } catch (const std::exception& error) {
    say_on_stderr(fmt::format("warning: the last logs and files of the run were not uploaded: {}",
                              error.what()));
  }
  try {
    connection.query("SELECT runbook.release_run($1, $2)", grant_.run, grant_.token);
  } catch (const std::exception& error) {
    if (!was_lost) {
      say_on_stderr(
          fmt::format("warning: the lease on run {} was not released, and expires within {}: {}",
                      grant_.run, format_duration(grant_.times.duration), error.what()));
    }
  }
}

void RunLease::close() try {
  if (!thread_.joinable()) {
    return;
  }
  {
    const std::lock_guard lock(mutex_);
    is_closing_ = true;
  }
  closing_.notify_one();
  thread_.join();
  if (!is_settled_) {
    shared_->leave();  // before the count is read: either this process or the reaper sees both
    if (shared_->reapers() > 0) {
      return;
    }
  }
  // The store's connection saves a second login, but would retry for too long.
  Connection& connection = store_connection_ ? *store_connection_ : connection_;
  const RetryPolicy closing{.timeout = connection_.policy.timeout,
                            .should_retry = [](const Failure& /*failure*/, milliseconds elapsed) {
                              return elapsed < kClosingTime;
                            }};
  RetryPolicy usual = std::exchange(connection.policy, closing);
  release(connection);
  connection.policy = std::move(usual);
  shared_->set_released();
  shared_->leave();
} catch (...) {  // destructors call this
  say_on_stderr("warning: the lease on the run was not released, and expires by itself");
}

}  // namespace postgres

std::unique_ptr<RunLock> adopt_lease(std::shared_ptr<SharedLease> lease) {
  struct AdoptedLease final : RunLock {
    explicit AdoptedLease(std::shared_ptr<SharedLease> shared) : held(std::move(shared)) {}
    postgres::RunLease held;
  };
  return std::make_unique<AdoptedLease>(std::move(lease));
}

}  // namespace runbook
