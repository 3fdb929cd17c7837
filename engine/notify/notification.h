#pragma once
// One message about a run, and the forms in which it is sent.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/ci_job.h"
#include "engine/base/error.h"

namespace runbook {

class Redactor;

/// A field that does not apply is empty. Secrets are already masked in all fields.
struct Notification {
  std::string event;  ///< a name of NotificationTarget::on
  /// For `blocked`: the event with which the blocking run has just ended. A target that wants
  /// either of the two events gets the message once.
  std::string also;
  std::string id;  ///< the same in all attempts to deliver this event
  std::string time, host, directory;
  std::string cluster;  ///< of the job that sends it
  std::string recipe, profile, once_for, limit;
  std::string run, state, step;  ///< for `blocked`, those of the blocking run
  std::optional<CiJob> ci{};
  std::string code, cause;
  std::string url;                ///< of the run's page
  std::vector<std::string> next;  ///< commands, the best first
  std::vector<std::string> warnings{};
  bool must_choose = false;  ///< none of `next` is recommended
  std::string conflict{};    ///< conflict_label() of the run
};

/// Returns the JSON document for a target with this NotificationTarget::format. The fields of the
/// format `json` are only ever added to. The chat formats show mentions and markup as plain text.
std::string notification_body(const Notification& notification, const std::string& format);

/// Returns why something failed on one line, without secrets and without the output of a step,
/// which messages quote from commands, tools and servers.
std::string notified_cause(const Error& error, const Redactor& redactor);

}  // namespace runbook
