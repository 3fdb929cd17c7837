#include "engine/cli/shared/notifier.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <exception>
#include <filesystem>
#include <functional>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include "engine/advice/decision.h"
#include "engine/advice/next_commands.h"
#include "engine/advice/run_warnings.h"
#include "engine/base/ci_job.h"
#include "engine/base/id.h"
#include "engine/base/identity.h"
#include "engine/base/library_error.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/profile.h"
#include "engine/cli/shared/send_once.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/stops/open_conflicts.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/notify/delivery.h"
#include "engine/step/loops/item_limit.h"
#include "engine/store/memory_store.h"
#include "engine/view/errors/stop_reason.h"

namespace runbook {
namespace {

constexpr int kExitOfCtrlC = 130;
constexpr int kExitOfTimeout = 124;
constexpr int kExitOfSigterm = 143;

/// Returns the event that the end of a session is; empty if it is none. REQUIRES: it has begun.
std::string event_of_end(const RunReport& report) {
  switch (report.phase) {
    case RunPhase::ok:
      return "succeeded";
    case RunPhase::waiting:
      return "waiting";
    case RunPhase::unknown:
      return "unknown";
    case RunPhase::failed:
      return "failed";
    case RunPhase::interrupted:
      if (report.exit == kExitOfTimeout) {
        return "timed_out";
      }
      return report.exit == 0 ? "" : "failed";
    case RunPhase::cancelled:  // with an error if its own failure has cancelled it
      return report.error && report.exit != 0 && report.exit != kExitOfSigterm ? "failed" : "";
    case RunPhase::running:
    case RunPhase::undone:
      break;
  }
  return {};
}

/// Returns the run that is in the way, if the error is about one. `own` is the session's run.
std::string blocking_run(const Error& error, const std::string& own) {
  constexpr std::array kBlocking{Code::run_locked,     Code::unfinished_run,  Code::lock_held,
                                 Code::once_for_ended, Code::outcome_unknown, Code::replay_conflict,
                                 Code::input_needed,   Code::run_suspended,   Code::run_outdated};
  if (error.code == Code::run_locked && !error.detail.contains("run")) {
    return own;
  }
  return std::ranges::count(kBlocking, error.code) > 0 ? string_field(error.detail, "run") : "";
}

/// Returns the innermost step that has not finished, the latest first; empty if there is none.
std::string unfinished_step(const RunState& state) {
  if (!state.open_calls.empty()) {
    return state.calls[state.open_calls.back()].step;
  }
  for (auto step = state.steps.rbegin(); step != state.steps.rend(); ++step) {
    if (step->state == State::running || step->state == State::interrupted ||
        step->state == State::waiting) {
      return step->path;
    }
  }
  return {};
}

std::vector<std::string> hint_lines(const Error& error) {
  std::istringstream hint(error.hint.empty() ? code_info(error.code).hint : error.hint);
  std::vector<std::string> lines;
  for (std::string line; std::getline(hint, line);) {
    lines.push_back(line);
  }
  return lines;
}

}  // namespace

void Notifier::choose_profile_for(Store& store, RunOptions& options) {
  const bool is_named = context_.arguments.has("profile");
  if (options.run.empty() && is_named && profile_ != nullptr) {
    options.profile = profile_;
  }
  choose_profile(context_, store, options);
  if (options.profile != nullptr && profile_ != nullptr &&
      options.profile->name == profile_->name && options.profile->root == profile_->root) {
    options.profile = profile_;  // it has the secrets that were already read
  }
  if (options.profile != nullptr || !is_named) {
    profile_ = options.profile;
  }
  run_ = options.run;
}

bool Notifier::is_active() const {
  const bool stops = context_.arguments.has("until") && context_.arguments.text("until") != "/";
  return profile_ != nullptr && !profile_->notify.empty() && !stops;
}

std::string Notifier::masked(std::string text) const {
  for (const auto& redactor : redactors_) {
    text = redactor->redact(text);
  }
  return text;
}

void Notifier::warn_of_errors(const std::function<void()>& send) {
  if (!is_active()) {
    return;
  }
  try {
    send();
  } catch (const std::exception& error) {
    context_.warn("unsent_notification",
                  "could not send a notification: " + one_line(error.what()));
  }
}

Notification Notifier::new_notification(std::string event) const {
  const Arguments& arguments = context_.arguments;
  Notification notification;
  notification.event = std::move(event);
  notification.id = fmt::format("{}-{}", context_.clock.now(), new_run_id());
  notification.time = format_timestamp(context_.clock.now());
  notification.host = host_name();
  notification.ci = current_ci_job();
  std::error_code removed;  // then the message has no directory
  notification.directory = cluster_.empty() ? std::filesystem::current_path(removed).string() : "";
  notification.cluster = cluster_;
  notification.profile = profile_->name;
  notification.recipe =
      recipe_.empty() && arguments.has("recipe") ? arguments.text("recipe") : recipe_;
  notification.once_for = arguments.has("once-for") ? arguments.text("once-for") : "";
  notification.limit = fmt::format("{}", fmt::join(arguments.all("limit"), ","));
  return notification;
}

void Notifier::add_error(Notification& notification, Error error) const {
  error.message = masked(error.message);
  notification.code = code_text(error.code);
  if (notification.cause.empty()) {
    notification.cause = notified_cause(error, *redactors_.back());
  }
  if (!error.path.empty()) {
    notification.step = error.path;
  }
}

void Notifier::add_run(Notification& notification, Store& store, const std::string& run) const {
  notification.run = run;
  const bool is_driven = notification.event != "crashed" && store.driver_of(run).pid != 0;
  const std::optional<RunRow> row = store.find_run(run);
  const std::optional<RunState> state =
      row && row->head > 0 ? read_intact_run_state(store, run) : std::nullopt;
  if (!state) {  // starting, pruned or damaged
    return;
  }
  const RunPhase phase = phase_now(*state, is_driven);
  notification.state = phase_name(phase);
  if (runs_on_cluster(*state)) {
    notification.directory.clear();  // a job's directory is gone when the message is read
  }
  notification.conflict = conflict_label(*state);
  for (const std::string& warning : warning_lines(*state)) {
    notification.warnings.push_back(masked(warning));
  }
  if (notification.recipe.empty()) {
    notification.recipe = row->recipe;
  }
  if (notification.event != "blocked") {  // which is about the start that did not happen
    notification.once_for = row->once_for;
    notification.limit = recorded_limit(*state);
    notification.ci = notification.ci ? notification.ci : recorded_ci_job(state->session.options);
  }
  if (phase != RunPhase::ok) {
    const std::string failed = state->session_open ? "" : string_field(state->error, "path");
    notification.step = failed.empty() ? unfinished_step(*state) : failed;
  }
  if (const auto question = state->questions.find(notification.step);
      notification.event == "waiting" && question != state->questions.end()) {
    const std::string& text = question->second.asked.text;
    notification.cause = text.empty() ? "the step needs an answer" : one_line(masked(text), 500);
  }
  const Decision decision = decision_of(
      *state, {.run = run, .phase = phase, .now = context_.clock.now(), .is_for_scripts = true});
  notification.must_choose = decision.is_choice;
  notification.next.clear();
  for (const CommandLine& command : safe_commands(decision)) {
    notification.next.push_back(context_.state_option.line(command));
  }
  if (is_driven || notification.next.empty()) {
    notification.next = {context_.state_option.line(is_driven ? CommandLine{"logs", run, {{"-f"}}}
                                                              : CommandLine{"status", run})};
  }
}

Notification Notifier::refusal(Store* store, const Error& error) const {
  const std::string blocker = blocking_run(error, run_);
  Notification notification = new_notification(blocker.empty() ? "not_started" : "blocked");
  const std::string& run = blocker.empty() ? run_ : blocker;
  notification.run = run;
  if (store != nullptr && !run.empty()) {
    add_run(notification, *store, run);
  }
  if (blocker.empty() || notification.next.empty() || error.code == Code::once_for_ended ||
      error.code == Code::run_outdated) {
    notification.next = hint_lines(context_.state_option.completed(error));
  }
  add_error(notification, error);
  return notification;
}

/// Returns whether all targets were reached.
bool Notifier::send(Notification notification) {
  if (notification.code == code_text(Code::run_changed)) {
    return true;  // someone else was faster, and that session reports its own end
  }
  if (!profile_->web_url.empty() && !notification.run.empty()) {
    notification.url = profile_->web_url + "?run=" + notification.run;
  }
  for (std::string* text :
       {&notification.recipe, &notification.once_for, &notification.limit, &notification.step}) {
    *text = masked(*text);
  }
  for (std::string& command : notification.next) {
    command = masked(command);
  }
  const std::vector<std::string> warnings = deliver_notification(
      context_.clock, *profile_, notification, std::chrono::seconds(is_terminating_ ? 5 : 60));
  for (const std::string& warning : warnings) {
    context_.warn("unsent_notification", warning);
  }
  return warnings.empty();
}

void Notifier::check_webhooks() {
  if (is_active() && !std::exchange(has_checked_webhooks_, true)) {
    for (const std::string& warning : missing_webhook_warnings(*profile_)) {
      context_.warn("unsent_notification", warning);
    }
  }
}

void Notifier::report_crash(Store& store, const std::string& run, bool is_held) {
  warn_of_errors([&] {
    if (!is_held && store.driver_of(run).pid != 0) {
      return;
    }
    const std::optional<RunState> state = read_intact_run_state(store, run);
    if (!state || !state->session_open || (!is_held && store.driver_of(run).pid != 0)) {
      return;
    }
    if (state->created.profile.is_string() && state->created.profile != Json(profile_->name)) {
      return;  // the targets of its own profile are told
    }
    if (!crashes_.insert(run).second) {
      return;
    }
    Notification notification = new_notification("crashed");
    const std::string key = fmt::format("crash-{}", state->sessions);
    notification.id = run + "-" + key;
    add_run(notification, store, run);
    notification.cause = why_not_moving(*state, RunPhase::interrupted, 0, context_.clock.now());
    notification.next = {context_.state_option.line({"status", run})};  // it may be repaired now
    send_once(context_, store, run, key, [&] { return send(std::move(notification)); });
  });
}

void Notifier::report_end(Store& store, const RunReport& report) {
  is_terminating_ = report.exit == kExitOfSigterm;
  warn_of_errors([&] {
    if (report.is_remote || (report.exit == kExitOfCtrlC && report.phase != RunPhase::failed)) {
      return;
    }
    if (report.phase == RunPhase::running && report.error) {
      send(refusal(&store, *report.error));
      return;
    }
    Notification notification = new_notification(event_of_end(report));
    if (notification.event.empty()) {
      return;
    }
    if (!report.run.empty()) {
      add_run(notification, store, report.run);
    }
    if (report.error) {
      add_error(notification, *report.error);
    } else if (report.phase == RunPhase::interrupted) {
      notification.cause = "the run was stopped by a signal";
    }
    if (report.phase == RunPhase::waiting) {
      send_waiting(store, std::move(notification));
    } else {
      send(std::move(notification));
    }
  });
}

/// The checks of a suspended wait do not repeat the message.
void Notifier::send_waiting(Store& store, Notification notification) {
  const RunState state = read_intact_run_state(store, notification.run).value_or(RunState());
  const std::vector<SuspendedWait> waits = suspended_waits(state);
  if (waits.empty()) {
    send(std::move(notification));
    return;
  }
  const bool has_question = state.questions.contains(notification.step);
  notification.cause =
      (has_question ? notification.cause + "; " : "") + masked(waits_summary(waits));
  for (const std::string& line : stalled_step_lines(state)) {
    notification.warnings.push_back(masked(line));
  }
  const std::string key = "wait-" + suspension_key(state);
  notification.id = notification.run + "-" + key;
  send_once(context_, store, notification.run, key, [&] { return send(notification); });
}

void Notifier::report_blocked(Store& store, const RunReport& earlier) {
  is_terminating_ = earlier.exit == kExitOfSigterm;
  warn_of_errors([&] {
    if (earlier.exit == kExitOfCtrlC && earlier.phase != RunPhase::failed) {
      return;
    }
    Notification notification = new_notification("blocked");
    notification.also = event_of_end(earlier);
    add_run(notification, store, earlier.run.empty() ? run_ : earlier.run);
    if (earlier.error) {
      add_error(notification, *earlier.error);
    }
    send(std::move(notification));
  });
}

void Notifier::report_refusal(const Error& error) {
  if (error.code == Code::unfinished_run && can_ask(context_.arguments)) {
    return;  // a person has declined at the prompt
  }
  warn_of_errors([&] {
    std::unique_ptr<Store> store;
    if (!blocking_run(error, run_).empty()) {  // else the store may be what has failed
      store = open_store(project_of(context_.arguments), OpenMode::read_only);
    }
    send(refusal(store.get(), error));
  });
}

int with_notifier(Context& context, int (*command)(Context&, Notifier&)) {
  Notifier notifier(context);
  if (context.arguments.has("dry-run")) {
    return command(context, notifier);
  }
  // `cancel --force` must work without runbook.yaml.
  if (context.arguments.has("profile") && !context.arguments.has("force")) {
    const Project project = project_of(context.arguments);
    RunOptions options;
    options.root = project.root;
    options.state_folder = project.state;
    notifier.choose_profile_for(*make_memory_store(), options);
  }
  try {
    return command(context, notifier);
  } catch (const Error& error) {
    notifier.report_refusal(error);
    throw;
  } catch (const std::exception& error) {
    notifier.report_refusal(error_of(error));
    throw;
  }
}

}  // namespace runbook
