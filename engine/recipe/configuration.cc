// parse_yaml() validates the text and gives typed values. yaml-cpp's tree adds line numbers and the
// spelling of scalars.
#include "engine/recipe/configuration.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/algorithm/string/erase.hpp>
#include <yaml-cpp/yaml.h>

#include "engine/base/error.h"
#include "engine/base/formats/yaml_question_marks.h"
#include "engine/base/formats/yaml_reader.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/url.h"
#include "engine/recipe/project_store.h"
#include "engine/recipe/setting.h"

namespace runbook {
namespace {

/// All but the last are the default of `on`.
constexpr std::array<std::string_view, 8> kNotifiedEvents = {
    "failed", "waiting", "unknown", "timed_out", "not_started", "blocked", "crashed", "succeeded"};

Json scalars_as_written(const YAML::Node& node) {
  if (node.IsScalar()) {
    return node.Scalar();
  }
  if (!node.IsSequence()) {
    return node.IsMap() ? Json::object() : Json();  // only JSON parameters take maps, with types
  }
  Json list = Json::array();
  for (const YAML::Node& item : node) {
    list.push_back(scalars_as_written(item));
  }
  return list;
}

std::vector<std::string> read_command_setting(const Setting& setting) {
  std::vector<std::string> command;
  for (const Setting& argument :
       setting.items("a list of arguments, such as [pass, show, db]; for shell syntax, write "
                     "[sh, -c, '…']")) {
    command.push_back(argument.text());
  }
  if (command.empty() || command.front().empty()) {
    setting.reject("must start with the name of a program");
  }
  return command;
}

ValueSource read_source_setting(const Setting& setting) {
  const auto fields = setting.fields(
      {"env", "file", "command", "timeout"},
      "{ env: NAME }, { file: PATH } or { command: [PROGRAM, …] }, because the value "
      "is a secret and does not belong in this file");
  if (fields.size() - fields.count("timeout") != 1) {
    setting.reject("must have exactly one of env, file and command");
  }
  ValueSource source;
  if (fields.contains("env")) {
    source.env = fields.at("env").text();
    if (!is_made_of(source.env, "_")) {
      fields.at("env").reject("must be the name of an environment variable, without $");
    }
  } else if (fields.contains("file")) {
    source.file = fields.at("file").text();
    if (source.file.empty()) {
      fields.at("file").reject("must be a path");
    }
  } else {
    source.command = read_command_setting(fields.at("command"));
  }
  if (fields.contains("timeout")) {
    if (source.command.empty()) {
      fields.at("timeout").reject("applies only to a command");
    }
    source.timeout = read_timeout_setting(fields.at("timeout"));
  }
  return source;
}

std::vector<std::string> read_events_setting(const Setting& setting) {
  const std::vector<std::string_view> known(kNotifiedEvents.begin(), kNotifiedEvents.end());
  if (setting.node().IsScalar()) {
    return {setting.one_of(known)};
  }
  std::vector<std::string> events;
  for (const Setting& item : setting.items("a list of events")) {
    events.push_back(item.one_of(known));
  }
  if (events.empty()) {
    setting.reject("must name at least one event; remove it to use the default events");
  }
  return events;
}

NotificationTarget read_target_setting(const Setting& setting) {
  const auto fields =
      setting.fields({"webhook", "command", "format", "on"}, "a map with webhook or command");
  if (fields.contains("webhook") == fields.contains("command")) {
    setting.reject("must have either webhook or command");
  }
  NotificationTarget target;
  if (fields.contains("webhook")) {
    target.webhook = read_source_setting(fields.at("webhook"));
  } else {
    target.command = read_command_setting(fields.at("command"));
  }
  if (fields.contains("format")) {
    if (!target.webhook) {
      fields.at("format").reject("applies only to a webhook");
    }
    target.format = fields.at("format").one_of({"json", "slack", "teams"});
  }
  if (fields.contains("on")) {
    target.on = read_events_setting(fields.at("on"));
  } else {
    target.on.assign(kNotifiedEvents.begin(), kNotifiedEvents.end() - 1);
  }
  return target;
}

/// `typed` is the same map from parse_yaml().
void read_params_setting(const Setting& setting, const Json& typed, Profile& profile) {
  for (const Setting& entry : setting.entries("a map of names to values")) {
    if (entry.node().IsNull()) {
      entry.reject("has no value; for an empty string, write \"\"");
    }
    if (entry.key().find('/') != std::string::npos) {
      entry.reject("is not a parameter name; a called recipe gets its parameters from run_recipe");
    }
    if (profile.secrets.contains(entry.key())) {
      entry.reject("is also under secrets; remove one of them");
    }
    profile.parameters[entry.key()] = typed.at(entry.key());
    profile.parameter_texts[entry.key()] = scalars_as_written(entry.node());
  }
}

Profile read_profile_setting(const Setting& setting, const Json& typed) {
  if (!is_made_of(setting.key(), "_-.") || setting.key().starts_with('-')) {
    setting.reject(
        "is not a valid profile name: use letters, digits, _, - and ., and do not start with -");
  }
  const auto fields = setting.fields({"params", "secrets", "notify", "web_continue"});
  Profile profile;
  profile.name = setting.key();
  profile.web_continue = fields.contains("web_continue") &&
                         fields.at("web_continue").one_of({"true", "false"}) == "true";
  if (fields.contains("secrets")) {
    for (const Setting& entry : fields.at("secrets").entries("a map of names to sources")) {
      profile.secrets.emplace(entry.key(), read_source_setting(entry));
    }
  }
  if (fields.contains("params")) {
    read_params_setting(fields.at("params"), typed.at("params"), profile);
  }
  if (fields.contains("notify")) {
    for (const Setting& item : fields.at("notify").items("a list: start each target with \"- \"")) {
      profile.notify.push_back(read_target_setting(item));
    }
  }
  return profile;
}

std::chrono::milliseconds read_lease_time(const Setting& setting) {
  const std::optional<std::chrono::milliseconds> time = parse_lease_time(setting.text());
  if (!time) {
    setting.reject(kLeaseTimeRule);
  }
  return *time;
}

SharedStoreSettings read_store_settings(const std::map<std::string, Setting>& fields) {
  SharedStoreSettings store;
  if (fields.contains("state")) {
    store.url = fields.at("state").text();
    if (const std::string problem = database_url_problem(store.url); !problem.empty()) {
      fields.at("state").reject(problem);
    }
  }
  if (fields.contains("project")) {
    store.project = fields.at("project").text();
    if (!is_project_name(store.project)) {
      fields.at("project").reject(kProjectNameRule);
    }
  }
  if (fields.contains("lease")) {
    for (const auto& [name, setting] : fields.at("lease").fields({"duration", "outage", "grace"})) {
      lease_time(store.lease, name) = read_lease_time(setting);
    }
  }
  return store;
}

std::string checked_web_url(const Setting& setting, const std::string& url) {
  const UrlParts parts = split_url(url);
  if ((parts.scheme != "http" && parts.scheme != "https") || parts.host.empty() ||
      !is_made_of(url, ":/.-_~[]%")) {
    setting.reject("needs a url such as https://runbook.example.com, without a token or query");
  }
  return url.ends_with('/') ? url : url + "/";
}

void read_web_settings(const Setting& setting, Configuration& configuration) {
  const auto fields = setting.fields({"url", "recipes"});
  if (fields.contains("url")) {
    configuration.web_url = checked_web_url(setting, fields.at("url").text());
  }
  if (fields.contains("recipes")) {
    configuration.web_recipes.clear();
    for (const Setting& item : fields.at("recipes").items("a list such as [deploy.lua, 'db/*']")) {
      configuration.web_recipes.push_back(item.text());
    }
  }
}

/// Tells a broken file of ours from another tool's file, which must not get in the way.
bool has_version_line(const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line.erase(std::min(line.find('#'), line.size()));
    std::erase_if(line, [](char letter) {
      return std::string_view(" \t\"'").find(letter) != std::string_view::npos;
    });
    if (line == "version:1") {
      return true;
    }
  }
  return false;
}

std::string missing_version_reason(const std::string& text) {
  const bool has_wrong_space =
      !has_version_line(text) && has_version_line(boost::erase_all_copy(text, "\xC2\xA0"));
  return has_wrong_space ? "its \"version\" line has a non-breaking space; use a regular space"
                         : "it does not have \"version: 1\"";
}

/// The parser's own message may quote a secret, so only its line and safe reason are used.
std::string syntax_problem(const Error& error) {
  const Json detail = error.detail.is_object() ? error.detail : Json::object();
  if (!detail.contains("line")) {
    return fmt::format("{} must contain a single YAML document", kConfigurationFile);
  }
  return fmt::format(
      "{}:{}: invalid YAML: {}", kConfigurationFile, detail.at("line").dump(),
      detail.value("reason",
                   "check the indentation, quotes and aliases, and look for duplicate keys"));
}

bool is_own_configuration(const Json& data) {
  const Json version = data.is_object() ? data.value("version", Json()) : Json();
  // The key `edition` is accepted and ignored. A file that has nothing else needs no version.
  return version == 1 || version == "1" || (data.size() == 1 && data.contains("edition"));
}

/// Invalid YAML is an error if the file is ours and `is_needed`. Otherwise it gives null.
Json parse_configuration(const std::string& text, bool is_needed) {
  try {
    return parse_yaml(text, kConfigurationFile);
  } catch (const Error& error) {
    if (is_needed && has_version_line(text)) {
      refuse(Code::configuration_invalid, syntax_problem(error),
             fmt::format("correct {}, and run the command again", kConfigurationFile));
    }
    return nullptr;
  }
}

/// Returns an empty string if the file is missing or unreadable, and notes that in `configuration`.
std::string configuration_text(const std::filesystem::path& root, Configuration& configuration) {
  const std::filesystem::path path = root / kConfigurationFile;
  std::error_code absent;
  configuration.exists = std::filesystem::exists(std::filesystem::symlink_status(path, absent));
  try {
    return configuration.exists ? clean_text(read_file(path), kConfigurationFile) : "";
  } catch (const Error& error) {
    configuration.ignored = error.message;
    return {};
  }
}

}  // namespace

std::string ignored_configuration_reason(const std::filesystem::path& root) {
  Configuration configuration;
  const std::string text = configuration_text(root, configuration);
  if (!configuration.exists || !configuration.ignored.empty()) {
    return configuration.ignored;
  }
  const Json data = parse_configuration(text, false);
  if (data.is_null() ? has_version_line(text) : is_own_configuration(data)) {
    return {};
  }
  return missing_version_reason(text);
}

Configuration read_configuration(const std::filesystem::path& root) {
  Configuration configuration;
  const std::string text = configuration_text(root, configuration);
  if (!configuration.exists || !configuration.ignored.empty()) {
    return configuration;
  }
  const Json data = parse_configuration(text, true);
  if (!is_own_configuration(data)) {
    configuration.ignored = missing_version_reason(text);
    return configuration;
  }
  const Setting file(load_yaml_tree(text), "", "", 1);
  const auto fields = file.fields(
      {"version", "edition", "profiles", "state", "project", "lease", "clusters", "web"});
  configuration.store = read_store_settings(fields);
  if (fields.contains("web")) {
    read_web_settings(fields.at("web"), configuration);
  }
  if (fields.contains("profiles")) {
    for (const Setting& entry : fields.at("profiles").entries("a map of names to profiles")) {
      Profile profile = read_profile_setting(entry, data.at("profiles").at(entry.key()));
      profile.root = root;
      profile.web_url = configuration.web_url;
      configuration.profiles.emplace(entry.key(), std::move(profile));
    }
  }
  if (fields.contains("clusters")) {
    for (const Setting& entry : fields.at("clusters").entries("a map of names to clusters")) {
      configuration.clusters.emplace(
          entry.key(), read_cluster_setting(entry, data.at("clusters").at(entry.key())));
    }
  }
  return configuration;
}

}  // namespace runbook
