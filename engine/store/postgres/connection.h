#pragma once
// A connection to PostgreSQL that reconnects. Each statement is one round trip and one transaction,
// and needs no session state, so that a pooler in transaction mode can be in between.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "engine/store/postgres/values.h"
#include "engine/store/shared_store.h"

namespace runbook::postgres {

/// The server has rejected a statement, or the connection has failed.
struct Failure {
  std::string state;  ///< SQLSTATE; empty if the connection failed
  std::string message;
  std::string hint{};
  bool lacks_password = false;  ///< the password command has failed
};

/// Returns whether a retry may succeed: the connection failed, or the server is restarting.
bool is_transient(const Failure& failure);

struct RetryPolicy {
  /// A statement fails if the server is silent for this time.
  std::chrono::milliseconds timeout{20'000};
  /// Decides whether to retry after a transient failure, and may throw instead. If it is empty or
  /// returns nullopt, the first connection is retried for SharedStoreSettings::startup_wait, and
  /// later failures for 60 s, with a warning.
  std::function<std::optional<bool>(const Failure& failure, std::chrono::milliseconds elapsed)>
      should_retry{};
  /// Polled while the server is silent. If it returns true, the attempt fails at once.
  std::function<bool()> is_abandoned{};
};

class Connection {
 public:
  /// Connects when the first statement is executed.
  explicit Connection(SharedStoreSettings settings);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// Executes one statement, with the arguments as $1, $2 and so on. Repeats it after a transient
  /// failure, so it must be idempotent. Throws Error: a function of the schema raises the error
  /// RBnnnn as SQLSTATE 'Rnnnn', with its hint.
  template <typename... Values>
  Result query(const char* sql, const Values&... values) {
    Arguments arguments;
    (arguments.add(values), ...);
    return execute(sql, arguments);
  }
  /// Like query(), but prepares the statement after many executions, unless there is a pooler.
  /// REQUIRES: all calls pass the same statement and argument types.
  template <typename... Values>
  Result query_frequent(const char* sql, const Values&... values) {
    Arguments arguments;
    (arguments.add(values), ...);
    return execute(sql, arguments, true);
  }
  /// Like query() or query_frequent(), with arguments that have been collected.
  Result execute(const char* sql, const Arguments& arguments, bool is_frequent = false);
  /// Executes several statements as one transaction. Throws as query() does.
  void execute_script(const std::string& sql);

  /// Returns whether the last statement was repeated. Its first attempt may have been committed.
  bool has_retried() const { return has_retried_; }
  /// Returns whether the connection uses TLS. REQUIRES: a statement has been executed.
  bool is_encrypted() const;
  /// Returns the host name, address or socket directory. REQUIRES: a statement has been executed.
  std::string host() const;
  const std::string& url() const { return settings_.url; }

  RetryPolicy policy;

 private:
  struct Socket;
  void connect();
  Result with_retries(const std::function<Result()>& attempt);
  std::chrono::milliseconds timeout() const {
    return settings_.fail_after.value_or(policy.timeout);
  }
  bool may_retry(const Failure& failure, std::chrono::milliseconds elapsed);

  std::mutex mutex_;  ///< held while a statement executes
  const SharedStoreSettings settings_;
  std::unique_ptr<Socket> socket_;
  std::optional<std::string> unused_password_;  ///< read, but the server was unavailable
  bool has_connected_ = false;
  bool has_retried_ = false;
  bool has_warned_ = false;  ///< about the retries of the current statement
};

}  // namespace runbook::postgres
