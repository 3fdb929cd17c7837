#include "engine/cli/shared/cluster_session.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/identity.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/schedule_creation.h"
#include "engine/cli/shared/session.h"
#include "engine/cli/shared/terminal.h"
#include "engine/cluster/follower.h"
#include "engine/cluster/submission_record.h"
#include "engine/cluster/submit.h"
#include "engine/cluster/volumes.h"
#include "engine/journal/events/event_line.h"
#include "engine/journal/load.h"
#include "engine/journal/notices/notice_kinds.h"
#include "engine/journal/submission.h"
#include "engine/journal/undo_order.h"
#include "engine/resume/run_rewind.h"
#include "engine/session/answer_obstacles.h"
#include "engine/session/opened_run.h"
#include "engine/session/repeated_command.h"

namespace runbook {
namespace {

void reject_local_options(const Arguments& arguments) {
  for (const char* option : {"step", "mocks"}) {
    if (arguments.has(option)) {
      throw Error(Code::usage, fmt::format("--{} cannot be used for a job on a cluster", option),
                  arguments.has("on") ? "remove --on to execute the run on this machine"
                                      : "add --here to execute the run on this machine");
    }
  }
}

void reject_remote_options(const Arguments& arguments) {
  for (const char* option : {"detach", "update"}) {
    if (arguments.has(option)) {
      throw Error(Code::usage, fmt::format("--{} applies only to a run on a cluster", option),
                  fmt::format("remove --{}, or add --on CLUSTER", option));
    }
  }
}

FollowedRun submit_or_attach(const ClusterContext& cluster, const ClusterLauncher& launcher,
                             const RunOptions& options, bool updates_files) {
  try {
    return submit_again(cluster, launcher, options,
                        updates_files ? Resubmission::update : Resubmission::resume);
  } catch (Error& error) {
    if (run_without_job(error).empty()) {
      complete_rejection(error, options);
    }
    const bool asks_for_change = updates_files || !options.from.empty() ||
                                 options.purpose == Purpose::undo ||
                                 !session_flags(options).empty() || !options.parameters.empty() ||
                                 !options.parameter_files.empty();
    if (error.code != Code::run_locked || asks_for_change) {
      throw;
    }
    const RunState state = read_run_state(cluster.store, options.run);
    if (!is_submitted(state) || state.submission->cluster != launcher.settings().name) {
      throw;
    }
    cluster.print(fmt::format("Following job {}, which is already executing the run.",
                              state.submission->job));
    return {options.run, state.submission->sequence - 1};
  }
}

void print_detached_run(Context& context, Store& store, const FollowedRun& followed) {
  if (output_format(context.arguments, true) != OutputFormat::json) {
    context.out.write(followed.run + "\n");
    return;
  }
  store.read_events(followed.run, followed.after, [&](StoredEvent& event) {
    context.out.write(json_line(to_json_line(decode(std::move(event)), followed.run)));
  });
}

}  // namespace

ClusterContext cluster_context(const Context& context, const Project& project, Store& store) {
  const bool is_quiet =
      context.arguments.has("output") && context.arguments.text("output") == "quiet";
  return {context.clock,
          context.modules,
          project,
          store,
          [&context, is_quiet](const Notice& notice) {
            if (!is_quiet || notice_kind(notice.kind).is_in_quiet_output) {
              context.err.write(
                  plain_text(notice.label() + context.state_option.text(notice.text)) + "\n");
            }
          },
          {},
          [&context](const Sentence& sentence) { return context.state_option.text(sentence); }};
}

SessionPlacement::SessionPlacement(Context& context, const Project& project, Store& store,
                                   const RunOptions& options)
    : context_(context),
      project_(project),
      store_(store),
      is_undo_(options.purpose == Purpose::undo) {
  const Arguments& arguments = context.arguments;
  if (store.shared() != nullptr && !options.run.empty() && !options.force) {
    const RunState state = read_run_state(store, options.run);
    const bool has_nothing_to_cancel = options.purpose == Purpose::cancel && state.sessions == 0;
    is_remote_ = runs_on_cluster(state) && !arguments.has("here") && !has_nothing_to_cancel;
    is_cancel_recorded_ = options.purpose == Purpose::cancel && state.cancel;
    previous_ = state.submission;
    cluster_ = previous_ ? previous_->cluster : "";
  }
  // `run --on` does not move an earlier run only to cancel it.
  is_chosen_ = arguments.has("on") && (options.purpose == Purpose::run || !options.own_parameters);
  if (is_chosen_) {
    cluster_ = arguments.text("on");
    is_remote_ = true;
  }
  if (is_remote_) {
    reject_local_options(arguments);
  } else if (options.purpose == Purpose::run) {
    reject_remote_options(arguments);
  }
}

RunReport SessionPlacement::submit(RunOptions options, RunObserver& view) {
  const Arguments& arguments = context_.arguments;
  ClusterContext cluster = cluster_context(context_, project_, store_);
  if (can_ask(arguments)) {
    cluster.confirm = [this](const std::string& question) { return ask_yes(context_, question); };
  }
  const bool updates_files =
      arguments.has("update") || (options.purpose != Purpose::run && options.accept_changes);
  if (is_cancel_recorded_) {
    options.reason.clear();  // without flags, the submission needs no team key
  }
  try {
    const ClusterLauncher launcher = is_chosen_ ? ClusterLauncher(cluster, cluster_)
                                                : ClusterLauncher(cluster, previous_.value());
    const FollowedRun followed = options.run.empty()
                                     ? submit_new_run(cluster, launcher, options)
                                     : submit_or_attach(cluster, launcher, options, updates_files);
    if (options.run.empty()) {
      delete_unneeded_volumes(cluster, cluster_);
    }
    // With own_parameters, `run` is ending an earlier run, and then starts the one that was asked.
    if (arguments.has("detach") && !options.own_parameters) {
      print_detached_run(context_, store_, followed);
      return {.run = followed.run, .is_remote = true};
    }
    return follow_run(cluster, followed, launcher.settings().start_timeout, view);
  } catch (const Error& error) {
    // A new run exists if only its job could not be created.
    const std::string run = options.run.empty() ? run_without_job(error) : options.run;
    const int exit = code_info(error.code).exit;
    return {.exit = exit == 1 && run.empty() ? 3 : exit,
            .error = run.empty() ? error : with_run_in_hint(error, run, options.purpose),
            .run = run};
  }
}

bool SessionPlacement::is_detached(const RunReport& report) const {
  return is_remote_ && report.phase == RunPhase::running && !report.error;
}

void SessionPlacement::finish(const RunReport& report) {
  if (cluster_.empty()) {
    return;
  }
  const ClusterContext cluster = cluster_context(context_, project_, store_);
  if (is_detached(report)) {
    cluster.print(format_sentence(
        "Run {} continues on {}.\nCheck it:   {}\nFollow it:  {}\nStop it:    {}\nCancel it:  {}",
        report.run, cluster_, CommandLine{"status", report.run},
        CommandLine{"logs", report.run, {{"-f"}}}, CommandLine{"stop", report.run},
        CommandLine{"cancel", report.run}));
  }
  if (!is_remote_ && previous_->is_open && report.phase != RunPhase::running) {
    remove_job(cluster, *previous_);
  }
  if (is_remote_ && report.phase == RunPhase::failed) {
    cluster.print(format_sentence("The job uses the recorded files. After an edit:  {}",
                                  is_undo_ ? CommandLine{"undo", report.run, {{"--accept-changes"}}}
                                           : CommandLine{"resume", report.run, {{"--update"}}}));
  }
  if (is_for_good(report.phase)) {
    delete_unneeded_volumes(cluster, cluster_);
  }
}

bool has_pending_rerun(Store& store, const std::string& run) {
  const RunState state = store.shared() == nullptr ? RunState() : read_run_state(store, run);
  return has_unfinished_request(state) &&
         JobRequest::from_json(state.submission->request).purpose == Purpose::run;
}

bool cancel_job_of_finished_run(const Context& context, const Project& project, Store& store,
                                const RunRow& row) {
  if (store.shared() == nullptr || !is_for_good(static_cast<RunPhase>(row.state))) {
    return false;
  }
  const std::unique_ptr<RunLock> lock = store.lock_run(row.id, actor_name());
  const RunState state = read_run_state(store, row.id);
  if (!state.finished || !is_submitted(state)) {
    return false;
  }
  const ClusterContext cluster = cluster_context(context, project, store);
  end_submission(
      cluster, row.id,
      {Code::cancelled, "the job was cancelled by " + actor_name(), "the run is unchanged"});
  remove_job(cluster, *state.submission);
  cluster.print(
      fmt::format("Cancelled job {}. Run {} is unchanged.", state.submission->job, row.id));
  return true;
}

void continue_on_cluster(const Context& context, const Project& project, Store& store,
                         const RunRow& row, const RunState& state, const std::string& step) {
  const ClusterContext cluster = cluster_context(context, project, store);
  const Submission& submission = state.submission.value();
  if (submission.is_open && !inspect_job(cluster, submission).is_over()) {
    cluster.print(
        format_sentence("Job {} is already submitted, and continues the run.\nCheck it:  {}",
                        submission.job, CommandLine{"status", row.id}));
    return;
  }
  try {
    RunOptions options;
    options.is_attended = context.arguments.has(kFromWebArgument);
    options.consented_sessions = 0;
    go_on_with(options, project, store, row);
    if (is_being_undone(state)) {
      options.purpose = Purpose::undo;
    }
    submit_again(cluster, ClusterLauncher(cluster, submission), options, Resubmission::after_input,
                 step);
    cluster.print(format_sentence("Follow it:  {}", CommandLine{"logs", row.id, {{"-f"}}}));
  } catch (const Error& error) {
    if (error.code == Code::run_locked || error.code == Code::run_finished) {
      cluster.print("Another process has already continued the run.");
      return;
    }
    cluster.print(format_sentence("Your input is recorded, but no job was submitted: {}\n{}  {}",
                                  one_line(error.message, 2000), resume_request(state),
                                  continuation(state, row.id)));
  }
}

void create_schedule(Context& context, const Project& project, Store& store,
                     const RunOptions& options) {
  reject_local_options(context.arguments);
  apply_schedule(context, cluster_context(context, project, store), options);
}

}  // namespace runbook
