#pragma once
// Decides which notifications a command sends: one message for each event. Without a profile that
// has `notify`, it reads and sends nothing.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/secrets/redactor.h"
#include "engine/cli/shared/command.h"
#include "engine/journal/run_observer.h"
#include "engine/notify/notification.h"
#include "engine/session/run_options.h"

namespace runbook {

/// A message that cannot be sent is a warning on stderr: no function here throws because of it.
class Notifier {
 public:
  /// `profile` gets the messages until choose_profile_for() has succeeded.
  explicit Notifier(Context& context, std::shared_ptr<Profile> profile = nullptr)
      : context_(context), profile_(std::move(profile)) {}

  /// Chooses the profile of a session, whose targets get all later messages. Throws as
  /// choose_profile() does.
  void choose_profile_for(Store& store, RunOptions& options);
  /// Masks the secrets of a session in all later messages.
  void mask_with(std::shared_ptr<const Redactor> redactor) {
    redactors_.push_back(std::move(redactor));
  }
  /// Names the recipe that is to be started, as RunRow::recipe does.
  void set_recipe(std::string recipe) { recipe_ = std::move(recipe); }
  /// In a job: names its cluster instead of its host and directory.
  void set_cluster(std::string cluster) { cluster_ = std::move(cluster); }
  /// Warns, once, about webhooks that this process has no URL for.
  void check_webhooks();
  /// Sends `crashed` if the last session of the run has died, unless that was already sent.
  /// With `is_held`, this command has the lock of the run.
  void report_crash(Store& store, const std::string& run, bool is_held = false);
  /// Sends the event that the end of a session is, if any.
  void report_end(Store& store, const RunReport& report);
  /// Sends `blocked`: the session of an earlier run has ended, and the new run still cannot start.
  void report_blocked(Store& store, const RunReport& earlier);
  /// Sends `blocked` or `not_started` for an error that ends the command outside a session.
  void report_refusal(const Error& error);

 private:
  bool is_active() const;
  std::string masked(std::string text) const;
  void warn_of_errors(const std::function<void()>& send);
  Notification new_notification(std::string event) const;
  void add_error(Notification& notification, Error error) const;
  void add_run(Notification& notification, Store& store, const std::string& run) const;
  Notification refusal(Store* store, const Error& error) const;
  bool send(Notification notification);
  void send_waiting(Store& store, Notification notification);

  Context& context_;
  std::shared_ptr<Profile> profile_;
  std::vector<std::shared_ptr<const Redactor>> redactors_{std::make_shared<Redactor>()};
  std::set<std::string> crashes_;  ///< runs whose crash this command has tried to send
  bool has_checked_webhooks_ = false;
  bool is_terminating_ = false;  ///< after SIGTERM, the process may soon be killed
  std::string recipe_;
  std::string cluster_;
  std::string run_;  ///< of the latest session; empty for a new run
};

/// Runs a command that drives sessions, and returns its exit code. An error that it throws is
/// notified and rethrown.
int with_notifier(Context& context, int (*command)(Context&, Notifier&));

}  // namespace runbook
