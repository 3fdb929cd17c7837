#include "engine/store/postgres/login.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/duration.h"
#include "engine/base/fs/memory_file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/store_variables.h"
#include "engine/store/postgres/password_command.h"

namespace runbook::postgres {
namespace {

/// A cluster's secret that was created from a file often ends with a newline.
std::string login_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : without_line_end(value);
}

std::chrono::milliseconds password_timeout() {
  const std::string text = login_variable(kStatePasswordTimeoutVariable);
  try {
    return parse_duration(text.empty() ? "30s" : text);
  } catch (const Error&) {
    refuse(Code::usage,
           fmt::format("{} must be a duration, such as 30s", kStatePasswordTimeoutVariable),
           "correct the variable, or unset it");
  }
}

/// Any other value is left to libpq: "system", or a file in the current directory.
std::string prefer_project_file(const std::filesystem::path& root, const std::string& value) {
  std::error_code absent;
  return std::filesystem::is_regular_file(root / value, absent) ? (root / value).string() : value;
}

/// libpq gives no SQLSTATE for a failed connection.
bool failure_mentions(const Failure& failure, std::initializer_list<const char*> phrases) {
  return std::ranges::any_of(phrases, [&failure](const char* phrase) {
    return failure.message.find(phrase) != std::string::npos;
  });
}

bool is_server_full(const Failure& failure) {
  return failure_mentions(failure, {"too many c", "connection slots", "no more connections"});
}

bool is_rejected_login(const Failure& failure) {
  return failure_mentions(
      failure, {"authentication failed", "no password supplied", "FATAL: role \"", "pg_hba.conf"});
}

}  // namespace

std::string read_store_password(const std::filesystem::path& root) {
  std::string password = login_variable(kStatePasswordVariable);
  const std::string command = login_variable(kStatePasswordCommandVariable);
  if (command.empty()) {
    return password;
  }
  if (!password.empty()) {
    refuse(Code::usage,
           fmt::format("both {} and {} are set", kStatePasswordVariable,
                       kStatePasswordCommandVariable),
           "unset one of them");
  }
  const std::chrono::milliseconds timeout = password_timeout();
  try {
    return run_password_command(command, root, timeout);
  } catch (const Error& error) {
    throw Failure{.state = "", .message = error.message, .lacks_password = true};
  }
}

PGconn* log_in(const SharedStoreSettings& settings, const std::string& password,
               std::chrono::milliseconds timeout) {
  const std::int64_t seconds = std::clamp<std::int64_t>(timeout.count() / 1'000, 2, 10);
  // An empty value is ignored. Later ones override earlier ones, including those of the URL.
  std::vector<std::pair<const char*, std::string>> options{
      {"connect_timeout",
       std::getenv("PGCONNECT_TIMEOUT") != nullptr ? "" : std::to_string(seconds)},
      {"fallback_application_name", "runbook"},
      {"user", login_variable(kStateUserVariable)},
      {"password", password},
      {"dbname", settings.url},
      {"client_encoding", "UTF8"}};
  for (const char* keyword : {"sslrootcert", "sslcert", "sslkey", "sslcrl", "passfile"}) {
    options.emplace_back(keyword,
                         prefer_project_file(settings.root, url_option(settings.url, keyword)));
  }
  const std::string ca = login_variable(kStateCaVariable);
  const FileDescriptor ca_file =
      ca.find("-----BEGIN") == std::string::npos ? FileDescriptor() : memory_file(ca);
  options.emplace_back("sslrootcert", ca_file.valid() ? descriptor_path(ca_file)
                                                      : prefer_project_file(settings.root, ca));

  std::vector<const char*> keywords;
  std::vector<const char*> values;
  for (const auto& [keyword, value] : options) {
    keywords.push_back(keyword);
    values.push_back(value.c_str());
  }
  keywords.push_back(nullptr);
  values.push_back(nullptr);
  return libpq().PQconnectdbParams(keywords.data(), values.data(), 1);
}

// With several hosts, the message lists the failure of each.
bool is_unavailable(const Failure& failure) {
  return !is_rejected_login(failure) &&
         (is_server_full(failure) ||
          failure_mentions(
              failure, {"Is the server running", "timeout expired", "the database system is",
                        "server closed the connection", "SSL SYSCALL", "Connection reset",
                        "could not translate host name", "login has been failing", "is read-only",
                        "hot standby mode"}));
}

Error connection_error(const Failure& failure, const std::string& url) {
  if (failure.lacks_password) {
    return {Code::store_unreachable,
            fmt::format("cannot get the password for {}: {}", url, failure.message),
            "the command's output is hidden because it may contain the password. To see it, run: "
            "sh -c \"$RUNBOOK_STATE_PASSWORD_COMMAND\"",
            Json{{"cause", "password_command"}}};
  }
  if (is_rejected_login(failure)) {
    return {Code::store_unreachable, fmt::format("{} rejected the login: {}", url, failure.message),
            "set RUNBOOK_STATE_USER, and RUNBOOK_STATE_PASSWORD or RUNBOOK_STATE_PASSWORD_COMMAND; "
            "without them, PGUSER, PGPASSWORD and ~/.pgpass apply",
            Json{{"cause", "login"}}};
  }
  std::string hint;
  if (is_server_full(failure)) {
    hint = "an executing run needs two connections: raise the limit, or connect through PgBouncer";
  } else if (failure_mentions(failure, {"does not match host name"})) {
    hint = "in the URL, use a host name that the server's certificate lists";
  } else if (failure_mentions(failure, {"root certificate", "certificate verify failed"})) {
    hint =
        "save the certificate of the server's CA in the project, and add sslrootcert=FILE to the "
        "URL, relative to the project root. RUNBOOK_STATE_CA overrides that file";
  }
  return {Code::store_unreachable, fmt::format("cannot reach {}: {}", url, failure.message), hint,
          Json{{"cause", "connection"}}};
}

std::string url_option(const std::string& url, const std::string& keyword) {
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> options(
      libpq().PQconninfoParse(url.c_str(), nullptr), libpq().PQconninfoFree);
  for (const auto* option = options.get(); option != nullptr && option->keyword != nullptr;
       ++option) {
    if (option->keyword == keyword && option->val != nullptr) {
      return option->val;
    }
  }
  return {};
}

}  // namespace runbook::postgres
