#include "engine/recipe/project_store.h"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <fstream>
#include <utility>

#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/project.h"

namespace runbook {
namespace {

std::string environment_text(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

/// Returns the query in lower case and without percent escapes.
std::string decoded_query(std::string_view query) {
  std::string decoded;
  for (std::size_t i = 0; i < query.size(); ++i) {
    char letter = query[i];
    if (letter == '%' && i + 2 < query.size() && is_hex_digit(query[i + 1]) &&
        is_hex_digit(query[i + 2])) {
      letter = from_hex(query.substr(i + 1, 2)).front();
      i += 2;
    }
    decoded += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  }
  return decoded;
}

// A password may contain an unescaped / or ?, so every @ counts but one in a parameter's value.
bool url_has_password(std::string_view url) {
  const std::string_view rest = url.substr(url.find("://") + 3);
  const std::size_t query = std::min(rest.find('?'), rest.size());
  const std::size_t at = rest.substr(0, rest.find('=', query)).rfind('@');
  return (at != std::string_view::npos && rest.find(':') < at) ||
         decoded_query(rest.substr(query)).find("password=") != std::string::npos;
}

void apply_store_environment(SharedStoreSettings& settings) {
  if (const std::string name = environment_text("RUNBOOK_PROJECT"); !name.empty()) {
    if (!is_project_name(name)) {
      refuse(Code::usage, fmt::format("RUNBOOK_PROJECT {}", kProjectNameRule),
             "correct the variable, or unset it to use project: in runbook.yaml");
    }
    settings.project = name;
  }
  for (const auto& [name, variable] :
       {std::pair{"duration", "RUNBOOK_LEASE_DURATION"},
        std::pair{"outage", "RUNBOOK_LEASE_OUTAGE"}, std::pair{"grace", "RUNBOOK_LEASE_GRACE"}}) {
    if (const std::string text = environment_text(variable); !text.empty()) {
      const std::optional<std::chrono::milliseconds> time = parse_lease_time(text);
      if (!time) {
        refuse(Code::usage, fmt::format("{} {}", variable, kLeaseTimeRule),
               "correct the variable, or unset it");
      }
      lease_time(settings.lease, name) = *time;
    }
  }
}

}  // namespace

bool is_state_url(std::string_view state) {
  return state.find("://") != std::string_view::npos;
}

void reject_address_without_scheme(const std::string& state, const std::filesystem::path& folder) {
  const std::string_view first = std::string_view(state).substr(0, state.find('/'));
  const std::size_t colon = first.rfind(':');
  const std::string_view port = colon == std::string_view::npos ? "" : first.substr(colon + 1);
  const bool has_port = first.size() < state.size() && !port.empty() &&
                        port.find_first_not_of("0123456789") == std::string_view::npos;
  const bool is_address = has_port || first.starts_with("postgres:") ||
                          first.starts_with("postgresql:") || first.starts_with("host=") ||
                          first.starts_with("dbname=");
  std::error_code absent;
  if (is_address && !std::filesystem::exists(folder, absent)) {
    refuse(Code::usage, "--state or RUNBOOK_STATE looks like a database address, but is not a URL",
           "write postgres://HOST:PORT/DATABASE; for a directory with such a name, start with ./");
  }
}

bool mentions_database(const std::filesystem::path& path) {
  std::error_code absent;
  if (!std::filesystem::is_regular_file(path, absent)) {
    return false;
  }
  std::ifstream file(path);
  bool has_state = false;
  bool is_ours = false;  // another tool's runbook.yaml may have a key "state", too
  for (std::string line; std::getline(file, line);) {
    line.erase(std::min(line.find('#'), line.size()));
    const bool is_top_level = !line.starts_with(' ') && !line.starts_with('-');
    std::erase_if(line,
                  [](char letter) { return letter == ' ' || letter == '"' || letter == '\''; });
    has_state = has_state || (is_top_level && line.find("state:") != std::string::npos);
    is_ours = is_ours || line == "version:1" || line.find("postgres") != std::string::npos;
  }
  return has_state && is_ours;
}

std::string database_url_problem(std::string_view url) {
  if (!url.starts_with("postgres://") && !url.starts_with("postgresql://")) {
    return "must be a URL that starts with postgres:// or postgresql://";
  }
  if (url_has_password(url)) {
    return "must not contain a password; put it into RUNBOOK_STATE_PASSWORD or ~/.pgpass";
  }
  if (url.ends_with(' ') || url.find_first_of("\t\r\n") != std::string_view::npos) {
    return "must not end with a space, or contain a tab or a newline";
  }
  return {};
}

bool is_project_name(std::string_view name) {
  const auto is_alphanumeric = [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0;
  };
  return !name.empty() && name.size() <= 100 && is_alphanumeric(name.front()) &&
         std::ranges::all_of(name, [&](char letter) {
           return is_alphanumeric(letter) ||
                  std::string_view("_-./").find(letter) != std::string_view::npos;
         });
}

std::optional<std::chrono::milliseconds> parse_lease_time(std::string_view text) {
  try {
    const std::chrono::milliseconds time = parse_duration(text);
    if (time >= std::chrono::milliseconds(500) && time <= std::chrono::hours(24)) {
      return time;
    }
  } catch (const Error&) {
    return std::nullopt;  // the caller names the setting and the rule
  }
  return std::nullopt;
}

std::chrono::milliseconds& lease_time(LeaseTimes& times, std::string_view name) {
  if (name == "duration") {
    return times.duration;
  }
  return name == "outage" ? times.outage : times.grace;
}

std::shared_ptr<const SharedStoreSettings> shared_store_settings(const std::filesystem::path& root,
                                                                 const std::string& url) {
  if (url.empty() && !mentions_database(root / kConfigurationFile)) {
    if (mentions_database(root / "runbook.yml")) {
      refuse(Code::configuration_invalid,
             fmt::format("runbook.yml names a database, but only {} is read", kConfigurationFile),
             fmt::format("rename {} to {}", (root / "runbook.yml").string(), kConfigurationFile));
    }
    return nullptr;
  }
  if (const std::string problem = url.empty() ? "" : database_url_problem(url); !problem.empty()) {
    refuse(Code::usage, "the address of the store " + problem,
           "for example: postgres://alice@db.example.com/ops?sslmode=verify-full");
  }
  const Configuration configuration = read_configuration(root);
  SharedStoreSettings settings = configuration.store;
  if (!url.empty()) {
    settings.url = url;
  } else if (!configuration.ignored.empty()) {  // a local store would repeat the team's work
    refuse(Code::configuration_invalid,
           fmt::format("{} names a database, but cannot be used: {}", kConfigurationFile,
                       configuration.ignored),
           fmt::format("correct {}, and run the command again", kConfigurationFile));
  } else if (settings.url.empty()) {
    return nullptr;
  }
  settings.root = root;
  apply_store_environment(settings);
  return std::make_shared<const SharedStoreSettings>(std::move(settings));
}

Project waiting_for_database(Project project, std::chrono::milliseconds limit) {
  if (project.shared) {
    auto settings = std::make_shared<SharedStoreSettings>(*project.shared);
    settings->startup_wait = std::min(limit, settings->lease.outage);
    project.shared = std::move(settings);
  }
  return project;
}

void require_project_name(const Project& project) {
  if (project.shared->project.empty()) {
    refuse(Code::configuration_invalid,
           "the project has no name, which a database needs because it can hold many projects",
           fmt::format(
               "add the lines \"version: 1\" and \"project: NAME\" to {}, or set RUNBOOK_PROJECT",
               (project.root / kConfigurationFile).string()));
  }
}

std::unique_ptr<Store> open_store(const Project& project, OpenMode mode) {
  if (!project.shared) {
    return open_store(project.state, mode);
  }
  require_project_name(project);
  return open_shared_store(*project.shared, project.state, mode);
}

bool has_store(const Project& project) {
  return project.shared != nullptr || has_store(project.state);
}

}  // namespace runbook
