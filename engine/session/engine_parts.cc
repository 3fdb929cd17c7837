#include "engine/session/engine_parts.h"

#include <utility>

#include "engine/advice/conflict_answers.h"
#include "engine/base/ci_variable.h"
#include "engine/base/fs/network_filesystem.h"
#include "engine/base/secrets/protected_values.h"
#include "engine/base/secrets/secret_file.h"
#include "engine/journal/submission.h"
#include "engine/journal/waits/suspended_waits.h"
#include "engine/lua/calls/output_feed.h"
#include "engine/lua/source.h"
#include "engine/module/run_defaults.h"
#include "engine/recipe/profile.h"
#include "engine/session/conflict_report.h"
#include "engine/session/location/moved_results.h"
#include "engine/session/store_secrets.h"
#include "engine/step/dry_run.h"
#include "engine/store/shared_store.h"

namespace runbook {
namespace {

/// The environment variables that every command of the run gets. The start time is in milliseconds
/// since 1970, and is the same in every session.
std::vector<std::pair<std::string, std::string>> command_environment(
    Store& store, const std::string& run_id, const std::string& process_owner) {
  std::vector<std::pair<std::string, std::string>> variables{{"RUNBOOK_RUN_ID", process_owner}};
  if (const std::optional<RunRow> row = store.find_run(run_id)) {
    variables.emplace_back("RUNBOOK_RUN_STARTED", std::to_string(row->created));
  }
  return variables;
}

/// The ID by which a session finds and ends its processes. A dry run of a resume must not mistake
/// the real run's processes for its own.
std::string process_owner(const RunOptions& options, const std::string& run_id) {
  return options.dry_run == nullptr ? run_id : run_id + "-plan";
}

SessionSettings settings_of(const RunOptions& options, const std::string& run_id,
                            const std::filesystem::path& run_folder, bool resumed) {
  SessionSettings settings;
  settings.resumed = resumed;
  settings.replay_only = options.purpose != Purpose::run;
  settings.collect_undos = options.purpose == Purpose::undo;
  settings.accept_new = options.accept_new;
  settings.grace = options.grace;
  settings.once_for = options.once_for;
  settings.consented_sessions = options.consented_sessions;
  settings.has_mocks = options.call_answers != nullptr;
  settings.run_folder = run_folder;
  if (options.epilogue.empty()) {  // a test file is never resumed
    settings.trace_folder = options.state_folder / "runs" / run_id;
  }
  settings.root = options.base();
  if (resumed) {
    settings.reuse = options.reuse;
    settings.repeat = options.repeat;
  }
  return settings;
}

lua::Hooks lua_hooks(EngineParts& parts, RunReporter& reporter, DryRun* dry_run) {
  lua::Hooks hooks;
  hooks.print = [&reporter](std::string_view line) { reporter.log({}, std::string(line)); };
  hooks.before_exit = [&parts] { parts.terminal.restore(); };
  hooks.secret = [&parts](std::string_view name) { return parts.vault.placeholder(name); };
  if (dry_run != nullptr) {
    hooks.guess_used = [dry_run](const std::string& origin) {
      dry_run->assume("the recipe used a guess for " + origin);
    };
  }
  return hooks;
}

/// Calls the reporter every 100 ms, or every second if nothing is redrawn, while the loop runs.
Task<void> tell_time(Loop& loop, RunReporter& reporter) {
  const std::chrono::milliseconds interval{reporter.observer.is_live() ? 100 : 1000};
  const CancelPtr never = Cancel::root();
  for (;;) {
    co_await loop.sleep(interval, never);
    reporter.tick(loop.clock().now());
  }
}

/// Passes on what one part has to tell another: they do not know each other.
void connect(EngineParts& parts, RunReporter& reporter) {
  Session& session = parts.session;
  if (reporter.observer.is_live()) {
    parts.host.of_session<lua::OutputFeed>().show = [&reporter](CommandOutput output) {
      reporter.output(std::move(output));
    };
  }
  session.notice = [&reporter](const Sentence& sentence) { reporter.notice(sentence); };
  session.show = [&reporter](const Notice& notice) { reporter.report(notice); };
  session.probe_call = [&parts](const CallState& call, CancelPtr cancel) {
    return parts.adapter.probe(call, std::move(cancel));
  };
  session.present_arguments = [&parts](const CallState& call) {
    return parts.adapter.present_arguments(call);
  };
  parts.journal.on_failure([&session](const Error&) {
    session.root.cancel->request(CancelReason::stop, StopLevel::kill);
  });
  parts.processes.on_terminal = [&reporter](bool lent) { reporter.observer.lend_terminal(lent); };
  parts.loop.on_idle([&parts] { parts.journal.flush(); });
  for (const auto& [name, value] : parts.vault.known()) {
    parts.reaper.mask(name, value);
  }
  for (const auto& [name, value] : store_secrets(parts.journal.shared_store())) {
    parts.reaper.mask(name, value);
  }
  parts.vault.on_added = [&parts](std::string_view name, std::string_view value) {
    parts.reaper.mask(name, value);
  };
  reporter.follow(parts.journal);
  if (reporter.observer.shows_progress()) {
    session.progress = [&reporter](const WorkProgress& progress) { reporter.progress(progress); };
  }
  if (reporter.observer.is_live() || reporter.observer.shows_progress()) {
    parts.loop.spawn(tell_time(parts.loop, reporter));
  }
}

}  // namespace

EngineParts::EngineParts(const RunContext& context, const RunOptions& options, const OpenedRun& run)
    : purpose(options.purpose),
      run_id(run.id),
      run_folder(options.dry_run != nullptr ? options.dry_run->scratch()
                                            : options.state_folder / "runs" / run_id),
      redactor(*context.reporter.observer.redactor),
      vault(*run.vault),
      state({}, lua_hooks(*this, context.reporter, options.dry_run)),
      loop(context.clock),
      reaper(run_folder / "children.lock", process_owner(options, run_id), options.program),
      processes(loop, &reaper,
                command_environment(context.store, run_id, process_owner(options, run_id))),
      http(loop),
      services(loop, run_folder, process_owner(options, run_id), options.program),
      host{loop, processes, http, &services, options.base(), run_folder, run_id, &vault},
      journal(loop, context.store, run_id, context.writer, context.hooks,
              std::make_shared<ProtectedValues>(
                  vault,
                  read_both_secret_files(options.state_folder / "runs" / run_id / "secrets.json"))),
      session(loop, journal, vault, redactor,
              settings_of(options, run_id, run_folder,
                          run.resumed && !awaits_first_session(journal.state()))),
      scheduler(state, &vault),
      adapter(scheduler, session, host, context.modules,
              options.dry_run != nullptr ? std::filesystem::path() : run_folder / "secrets.json") {
  SessionLocations found = session_locations(options, journal.state(), run_id);
  session.locations = std::move(found.locations);
  for (const Notice& notice : found.notices) {
    context.reporter.report(notice);
  }
  const OldRunRules& old_rules = journal.state().old_rules;
  host.of_session<RunDefaults>() = {
      .uses_context_namespace = old_rules.uses_context_namespace,
      .ignores_terraform_data_dir = old_rules.ignores_terraform_data_dir};
  session.settings.has_terminal = context.reporter.observer.can_ask();
  if (string_field(journal.state().error, "code") == code_text(Code::replay_conflict)) {
    session.settings.open_questions = unanswered_conflicts(journal.state());
  }
  if (!options.reuse.empty()) {
    session.settings.is_reuse_from_question = options.is_reuse_from_prompt || options.is_attended;
    session.settings.predicted_questions = predicted_conflicts(journal.state());
  }
  if (!options.retry_failed) {
    session.held_failures = held_failures(journal.state());
  }
  host.answers = options.call_answers;
  host.shared_store = journal.shared_store();
  if (host.shared_store != nullptr) {
    reaper.guard(host.shared_store->lease_of(run_id));
  }
  host.workspace = options.workspace;
  services.end_with_this_process = options.submission != 0;
  host.runs_folder = options.state_folder / "runs";
  if (options.dry_run != nullptr) {
    session.dry_run = options.dry_run;
    host.simulation = &options.dry_run->simulation;
    http.is_dry_run = true;
    services.end_with_this_process = true;
  }
  if (options.profile != nullptr) {
    session.profile_secret = [profile = options.profile](const std::string& name) {
      return profile->secret(name);
    };
  }
  connect(*this, context.reporter);
  if (const std::string warning = unreliable_locks_warning(options.state_folder);
      !warning.empty() && host.shared_store == nullptr) {
    session.warn("unreliable_locks", warning);
  }
}

// The vault outlives the reaper, and the journal, whose last write may fail, the session.
EngineParts::~EngineParts() {
  vault.on_added = nullptr;
  journal.on_failure(nullptr);
}

}  // namespace runbook
