#pragma once
// Opens a connection with the store's own credentials and certificates, and explains a failure.

#include <chrono>
#include <filesystem>
#include <string>

#include "engine/base/error.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/libpq.h"

namespace runbook::postgres {

/// Returns an empty string if the store has no password of its own. Throws Failure if the password
/// command fails, and Error(usage) for invalid variables.
std::string read_store_password(const std::filesystem::path& root);
/// Connects. The caller checks and frees the result.
PGconn* log_in(const SharedStoreSettings& settings, const std::string& password,
               std::chrono::milliseconds timeout);

/// Returns whether the server is down, starting or full, as opposed to a mistake in the settings.
bool is_unavailable(const Failure& failure);
/// Returns the Error(store_unreachable) for a transient failure.
Error connection_error(const Failure& failure, const std::string& url);

/// Returns the value that the URL gives to a keyword of libpq; empty if it has none or is invalid.
std::string url_option(const std::string& url, const std::string& keyword);

}  // namespace runbook::postgres
