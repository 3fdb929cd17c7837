#include "engine/session/takeover.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "engine/base/advice_text.h"
#include "engine/base/duration.h"
#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/io/process/process_table.h"
#include "engine/journal/lost_work.h"
#include "engine/session/repeated_command.h"
#include "engine/store/saved_files.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

constexpr std::chrono::milliseconds kLostSessionPoll{500};

/// A command outlives its deadline if its reaper has been killed together with the engine.
bool has_command_on_this_host(const std::string& run) {
  return std::ranges::any_of(list_processes(), [&run](const ProcessEntry& process) {
    return process.is_alive() && environment_of(process.pid, "RUNBOOK_RUN_ID") == run;
  });
}

/// Forgets the lost sessions that cannot act any more, and returns the others. The commands of this
/// directory have already been waited for.
std::vector<LostSession> remaining_sessions(Store& store, const std::string& run,
                                            const RunOptions& options) {
  std::vector<LostSession> remaining;
  for (LostSession& lost : store.shared()->lost_sessions(run)) {
    const bool is_over = options.host_gone || lost.place == LostSession::Place::this_directory ||
                         (lost.place == LostSession::Place::this_host &&
                          lost.remaining.count() == 0 && !has_command_on_this_host(run));
    if (is_over || has_job_stopped(store, run, lost) || steps_under_way(store, run, lost).empty()) {
      store.shared()->forget_lost_session(run, lost.token);
    } else {
      remaining.push_back(std::move(lost));
    }
  }
  return remaining;
}

CommandLine host_gone_command(const RunOptions& options, const std::string& run) {
  if (options.purpose == Purpose::run) {
    return repeated_command(options, run, {{"--host-gone"}});
  }
  // An undo has recorded its exceptions by now.
  return {options.purpose == Purpose::cancel ? "cancel" : "undo", run,
          options.force ? CommandLine::Options{{"--force"}, {"--host-gone"}}
                        : CommandLine::Options{{"--host-gone"}}};
}

Sentence takeover_notice(const EngineParts& parts, const RunOptions& options,
                         const LostSession& lost) {
  std::string waiting = fmt::format(
      "waiting {} for the commands of the previous session on {} to end: its lease expired while a "
      "step was running",
      format_duration(std::chrono::ceil<std::chrono::seconds>(lost.remaining)), lost.host);
  if (options.submission != 0) {
    return waiting;
  }
  return format_sentence("{}. If you know that they have ended, press Ctrl-C and run: {}", waiting,
                         host_gone_command(options, parts.run_id));
}

/// A job updates the copies of earlier jobs in the run's directory. No other session needs them.
void fetch_saved_files(SharedStore& store, const RunOptions& options, const std::string& run) {
  const std::filesystem::path folder = options.state_folder / "runs" / run;
  for (const auto& [name, content] : store.read_stored_files(run, kSavedFilePrefix)) {
    make_private_directory((folder / name).parent_path());
    write_new_file(folder / name, content);
  }
}

}  // namespace

std::vector<std::string> fetch_run_directory(Store& store, const RunOptions& options,
                                             const std::string& run) {
  SharedStore* shared = store.shared();
  if (shared == nullptr) {
    return {};
  }
  shared->fetch_logs(run);
  if (options.force) {
    return {};  // a run can be ended without its key
  }
  std::vector<std::string> missing;
  try {
    missing = shared->fetch_files(run);
    if (options.submission != 0) {
      fetch_saved_files(*shared, options, run);
    }
  } catch (Error& error) {
    if (error.code == Code::state_key_missing && options.purpose == Purpose::cancel) {
      add_answer(error, {"or, if the key is lost, skip the run's finally steps",
                         {CommandLine{"cancel", run, {{"--force"}}}}});
    }
    throw;
  }
  if (missing.empty()) {
    return {};
  }
  const std::string problem = fmt::format(
      "these files in the directory of run {} were too large or unreadable, and stayed on the host "
      "that wrote them: {}",
      run, fmt::join(missing, ", "));
  if (options.accept_files || options.purpose == Purpose::cancel) {
    return {problem};
  }
  throw answered_error(
      Code::files_differ, problem,
      {{"continue in the directory of the last session, which this command names",
        CommandLine{"status", run}},
       {"or continue without them", {repeated_command(options, run, {{"--accept-files"}})}}})
      .with_effect(EffectDone::none);
}

Task<void> wait_for_lost_sessions(EngineParts& parts, const RunOptions& options) {
  if (parts.journal.shared_store() == nullptr) {
    co_return;
  }
  std::vector<LostSession>& sessions = parts.session.lost_sessions;
  std::function<void(Store&)> read = [&](Store& store) {
    sessions = remaining_sessions(store, parts.run_id, options);
  };
  for (bool has_waited = false;; has_waited = true) {
    co_await parts.journal.on_store(read);
    const auto latest = std::ranges::max_element(sessions, {}, &LostSession::remaining);
    if (latest == sessions.end() || latest->remaining.count() == 0) {
      co_return;
    }
    if (!has_waited) {
      parts.session.notice(takeover_notice(parts, options, *latest));
    }
    co_await parts.loop.sleep(std::min(latest->remaining, kLostSessionPoll),
                              parts.session.root.cancel);
  }
}

}  // namespace runbook
