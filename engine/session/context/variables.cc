#include "engine/session/context/variables.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>

#include <boost/algorithm/string/erase.hpp>
#include <boost/algorithm/string/replace.hpp>

#include "engine/base/text/valid_text.h"
#include "engine/base/url.h"

namespace runbook {
namespace {

// docs/recovery.md lists these.
constexpr std::array kSystemVariables{"ARM_SUBSCRIPTION_ID",
                                      "AWS_DEFAULT_PROFILE",
                                      "AWS_DEFAULT_REGION",
                                      "AWS_ENDPOINT_URL",
                                      "AWS_PROFILE",
                                      "AWS_REGION",
                                      "AWS_ROLE_ARN",
                                      "CLOUDSDK_ACTIVE_CONFIG_NAME",
                                      "CLOUDSDK_CORE_PROJECT",
                                      "COMPOSE_FILE",
                                      "COMPOSE_PROJECT_NAME",
                                      "CONSUL_HTTP_ADDR",
                                      kDatabaseUrl,
                                      "DOCKER_CONTEXT",
                                      "DOCKER_HOST",
                                      "GOOGLE_CLOUD_PROJECT",
                                      "GOOGLE_PROJECT",
                                      "HARDHAT_NETWORK",
                                      "HELM_KUBECONTEXT",
                                      "HELM_NAMESPACE",
                                      "KUBECONFIG",
                                      "NOMAD_ADDR",
                                      "NOMAD_NAMESPACE",
                                      "NOMAD_REGION",
                                      "PGDATABASE",
                                      "PGHOST",
                                      "PGHOSTADDR",
                                      "PGPORT",
                                      "PGSERVICE",
                                      "TF_WORKSPACE",
                                      "VAULT_ADDR",
                                      "VAULT_NAMESPACE"};

/// Keeps only the fields of a query that select a database. `query` starts with its "?".
std::string mask_query_fields(std::string_view query) {
  constexpr std::array<std::string_view, 11> kSelecting{
      "host=",   "hostaddr=", "port=",   "dbname=",      "service=",      "options=",
      "socket=", "database=", "schema=", "search_path=", "currentSchema="};
  std::string masked;
  while (!query.empty()) {
    masked += query.front();
    query.remove_prefix(1);
    const std::string_view field = take_until(query, "&");
    const bool selects = std::ranges::any_of(
        kSelecting, [field](std::string_view name) { return field.starts_with(name); });
    masked += selects ? field : "***";
  }
  return masked;
}

/// A setting such as sslmode selects no database, so it may be added or removed.
std::string without_masked_fields(std::string url) {
  boost::erase_all(url, "&***");
  boost::replace_first(url, "?***&", "?");
  boost::erase_first(url, "?***");
  return url;
}

std::string with_relative_entries(std::string_view list, const std::string& root) {
  std::string relative;
  while (true) {
    const std::string_view entry = take_until(list, ":");
    relative += entry.substr(entry.starts_with(root) ? root.size() : 0);
    if (list.empty()) {
      return relative;
    }
    relative += ':';
    list.remove_prefix(1);
  }
}

}  // namespace

std::string mask_credentials(std::string_view text) {
  constexpr std::size_t kAbsent = std::string_view::npos;
  const std::size_t scheme = text.find("://");
  if (const std::size_t key = text.find("password");
      key < scheme && text.find('=', key) != kAbsent) {
    return std::string(text.substr(0, key)) + "password=***";
  }
  std::string masked(text.substr(0, scheme == kAbsent ? 0 : scheme + 3));
  text.remove_prefix(masked.size());
  // Without a scheme or a password, "admin@prod" is a name.
  if (const std::size_t at = text.rfind('@');
      at != kAbsent && (scheme != kAbsent || text.find(':') < at)) {
    masked += "***";
    // After a "?", the "@" may end a password or be a part of one.
    text.remove_prefix(text.find('?') < at ? text.size() : at);
  }
  masked += take_until(text, "?");
  return masked + mask_query_fields(text);
}

bool is_system_variable(std::string_view name) {
  return std::ranges::count(kSystemVariables, name) > 0;
}

SessionContext::Values system_variables(
    const std::filesystem::path& root, const VariableValues& from_files,
    const std::function<bool(const std::string& name, std::string_view value)>& is_secret) {
  SessionContext::Values variables;
  for (const char* name : kSystemVariables) {
    const char* text = std::getenv(name);
    if (const auto fallback = from_files.find(name);
        text == nullptr && fallback != from_files.end()) {
      text = fallback->second.c_str();
    }
    if (text == nullptr || *text == '\0') {
      continue;
    }
    // CI systems often put a whole kubeconfig, with its keys, into KUBECONFIG.
    const std::string_view value = text;
    const bool is_document =
        value.size() > 500 || value.find_first_of("\n{") != std::string_view::npos;
    // Connection strings have many other forms, in which a password cannot be found reliably.
    const bool is_opaque = std::string_view(name) == kDatabaseUrl &&
                           (value.find("://") == std::string_view::npos ||
                            value.find_first_of("; ") != std::string_view::npos);
    variables[name] =
        is_document || is_opaque || is_secret(name, value)
            ? SessionContext::kSecret
            : valid_text(mask_credentials(with_relative_entries(value, root.string() + "/")));
    if (std::string_view(name) == kDatabaseUrl) {
      variables[name] = without_masked_fields(variables[name]);
    }
  }
  for (const auto& [name, value] : from_files) {
    const char* exported = std::getenv(name.c_str());
    if (exported != nullptr && exported != value && !is_system_variable(name)) {
      variables[name] = kOverridesEnvFile;
    }
  }
  return variables;
}

}  // namespace runbook
