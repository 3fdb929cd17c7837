#include "engine/session/engine_parts.h"

#include <utility>

#include "engine/lua/source.h"

namespace runbook {
namespace {

/// The environment variables that every command of the run gets. The start time is in milliseconds
/// since 1970, and is the same in every session.
std::vector<std::pair<std::string, std::string>> command_environment(Store& store,
                                                                     const std::string& run_id) {
  std::vector<std::pair<std::string, std::string>> variables{{"RUNBOOK_RUN_ID", run_id}};
  if (const std::optional<RunRow> row = store.find_run(run_id)) {
    variables.emplace_back("RUNBOOK_RUN_STARTED", std::to_string(row->created));
  }
  return variables;
}

SessionSettings settings_of(const RunOptions& options, const std::filesystem::path& run_folder,
                            bool resumed) {
  SessionSettings settings;
  settings.resumed = resumed;
  settings.replay_only = options.purpose != Purpose::run;
  settings.collect_undos = options.purpose == Purpose::undo;
  settings.accept_new = options.accept_new;
  settings.grace = options.grace;
  settings.run_folder = run_folder;
  return settings;
}

lua::Hooks lua_hooks(EngineParts& parts, RunReporter& reporter) {
  lua::Hooks hooks;
  hooks.print = [&reporter](std::string_view line) { reporter.log({}, std::string(line)); };
  hooks.before_exit = [&parts] { parts.terminal.restore(); };
  hooks.secret = [&parts](std::string_view name) { return parts.vault.placeholder(name); };
  return hooks;
}

/// Calls the reporter every 100 ms, as long as the loop runs.
Task<void> tell_time(Loop& loop, RunReporter& reporter) {
  constexpr std::chrono::milliseconds kEvery{100};
  const CancelPtr never = Cancel::root();
  for (;;) {
    co_await loop.sleep(kEvery, never);
    reporter.tick(loop.clock().now());
  }
}

/// Passes on what one part has to tell another: they do not know each other.
void connect(EngineParts& parts, RunReporter& reporter) {
  Session& session = parts.session;
  session.output = [&reporter](const std::string& step, std::string_view line) {
    reporter.output(step, line);
  };
  session.notice = [&reporter](const std::string& sentence) { reporter.notice(sentence); };
  session.probe_call = [&parts](const CallState& call, CancelPtr cancel) {
    return parts.adapter.probe(call, std::move(cancel));
  };
  session.view.use_of_name = [&parts](std::string_view name) {
    return parts.state.sources().use_of_name(name);
  };
  parts.journal.on_failure([&session](const Error&) {
    session.root.cancel->request(CancelReason::stop, StopLevel::kill);
  });
  parts.processes.on_terminal = [&reporter](bool lent) { reporter.observer.lend_terminal(lent); };
  parts.loop.on_idle([&parts] { parts.journal.flush(); });
  for (const auto& [name, value] : parts.vault.known()) {
    parts.reaper.mask(name, value);
  }
  parts.vault.on_added = [&parts](std::string_view name, std::string_view value) {
    parts.reaper.mask(name, value);
  };
  reporter.follow(parts.journal);
  if (reporter.observer.is_live()) {
    parts.loop.spawn(tell_time(parts.loop, reporter));
  }
}

}  // namespace

EngineParts::EngineParts(const RunContext& context, const RunOptions& options, const OpenedRun& run)
    : purpose(options.purpose),
      run_id(run.id),
      run_folder(options.state_folder / "runs" / run_id),
      redactor(*context.reporter.observer.redactor),
      vault(*run.vault),
      state({}, lua_hooks(*this, context.reporter)),
      loop(context.clock),
      reaper(run_folder / "children.lock", run_id, options.program),
      processes(loop, &reaper, command_environment(context.store, run_id)),
      http(loop),
      services(loop, run_folder, run_id, options.program),
      host{loop, processes, http, &services, options.base(), run_folder, run_id, &vault},
      journal(loop, context.store, run_id, context.writer, context.hooks),
      session(loop, journal, vault, redactor, settings_of(options, run_folder, run.resumed)),
      scheduler(state, &vault),
      adapter(scheduler, session, host, context.modules, run_folder / "secrets.json") {
  host.answers = options.call_answers;
  connect(*this, context.reporter);
}

// The vault outlives the reaper, and the journal, whose last write may fail, the session.
EngineParts::~EngineParts() {
  vault.on_added = nullptr;
  journal.on_failure(nullptr);
}

}  // namespace runbook
