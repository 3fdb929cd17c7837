#pragma once
// A profile of runbook.yaml: parameters, sources of secrets, and notifications.

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/json.h"

namespace runbook {

/// Where a secret comes from. Exactly one member is set.
struct ValueSource {
  std::string env;
  std::string file;                  ///< relative to the project root
  std::vector<std::string> command;  ///< runs in the project root, without a shell
};

/// One entry of `notify`. It has either a webhook or a command.
struct NotificationTarget {
  std::optional<ValueSource> webhook;  ///< of the URL, which is a secret
  bool is_slack = false;               ///< format: slack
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

  /// Returns the value of a secret; nullopt if the profile has no source for this name. Reads the
  /// source when it is first asked, and blocks meanwhile. Throws as read_source() does.
  std::optional<std::string> secret(const std::string& secret_name);
  /// Reads a source. Throws Error(secret_source_failed), which names `what` and has no value in it.
  std::string read_source(const ValueSource& source, const std::string& what) const;

 private:
  std::map<std::string, std::string> values_;
};

}  // namespace runbook
