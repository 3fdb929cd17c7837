#pragma once
// A profile of runbook.yaml: parameters, sources of secrets, and notifications.

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/json.h"

namespace runbook {

/// Where a secret comes from. Exactly one of env, file and command is set.
struct ValueSource {
  std::string env;
  std::string file;                           ///< relative to the project root
  std::vector<std::string> command;           ///< runs in the project root, without a shell
  std::chrono::milliseconds timeout{30'000};  ///< of the command
};

/// One entry of `notify`. It has either a webhook or a command.
struct NotificationTarget {
  std::optional<ValueSource> webhook;  ///< of the URL, which is a secret
  std::string format = "json";         ///< json, slack or teams
  std::vector<std::string> command;
  std::vector<std::string> on;  ///< names of events; the defaults if runbook.yaml lists none
};

class Profile {
 public:
  std::string name;
  std::filesystem::path root;  ///< of the project
  Json parameters = Json::object();
  std::map<std::string, ValueSource> secrets;
  std::vector<NotificationTarget> notify;
  std::string web_url;  ///< Configuration::web_url
  /// Whether the web UI continues runs that it did not start, after an answer.
  bool web_continue = false;
  /// `parameters` with every scalar as it is written, so that 1.10 can be a string.
  Json parameter_texts = Json::object();
  /// Returns whether any known recipe declares a parameter of this name. May be empty.
  std::function<bool(const std::string& parameter)> is_declared;

  /// Returns the value of a secret; nullopt if the profile has no source for this name. Reads the
  /// source when it is first asked, and blocks meanwhile. Throws as read_source() does.
  std::optional<std::string> secret(const std::string& secret_name);
  /// Reads a source. Throws Error(secret_source_failed), which names `what` and has no value in it.
  std::string read_source(const ValueSource& source, const std::string& what) const;

 private:
  std::map<std::string, std::string> values_;
  std::map<std::string, Error> failures_;
};

}  // namespace runbook
