#include "engine/testing/tested_run.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/advice/run_warnings.h"
#include "engine/base/duration.h"
#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "engine/io/passing_clock.h"
#include "engine/journal/journal.h"
#include "engine/journal/load.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/used_values.h"
#include "engine/lua/calls/call_answers.h"
#include "engine/module/module.h"
#include "engine/operator/settled_call.h"
#include "engine/plan/plan_json.h"
#include "engine/plan/planner.h"
#include "engine/runner/runner.h"
#include "engine/step/loops/item_limit.h"
#include "engine/testing/call_message.h"
#include "engine/testing/link.h"
#include "engine/view/run_json.h"

namespace runbook {
namespace {

using testing::Link;

/// Size and modification time by path.
using FileStamps =
    std::map<std::string, std::pair<std::uintmax_t, std::filesystem::file_time_type>>;

/// Leaves out hidden files: the folder is also HOME, where tools that only read keep their caches.
FileStamps file_stamps(const std::filesystem::path& folder) {
  FileStamps stamps;
  std::error_code vanished;  // a service may remove files at any time
  for (std::filesystem::recursive_directory_iterator entry(folder, vanished), end; entry != end;
       entry.increment(vanished)) {
    if (entry->path().filename().string().starts_with('.')) {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file(vanished)) {
      stamps[entry->path().lexically_relative(folder).generic_string()] = {
          entry->file_size(vanished), entry->last_write_time(vanished)};
    }
  }
  return stamps;
}

/// Returns a file that was created, changed or removed; null if there is none.
Json changed_file(const FileStamps& before, const FileStamps& after) {
  FileStamps changed;
  std::ranges::set_symmetric_difference(before, after, std::inserter(changed, changed.end()));
  return changed.empty() ? Json() : Json(changed.begin()->first);
}

/// Hands calls to the test.
class LinkedAnswers final : public CallAnswers {
 public:
  LinkedAnswers(Link& link, PassingClock& clock, const Json& told)
      : link_(link),
        clock_(clock),
        answered_(told.at("answered").get<std::set<std::string>>()),
        real_(told.at("real").get<std::set<std::string>>()),
        watched_(told.value("watch_reads", false) ? told.at("files").get<std::string>() : "") {}

  bool answers(const std::string& name) const override { return answered_.contains(name); }
  bool makes_real(const std::string& name) const override { return real_.contains(name); }

  Json answer(const ToldCall& call) override { return testing::result_in(ask("call", call)); }

  std::optional<Outcome> settle(const ToldCall& call) override {
    return testing::outcome_in(ask("settle", call));
  }

  void begins(const ToldCall& call) override {
    if (ask("begins", call).value("takes_time", false)) {
      clock_.stay();
    }
    if (is_watched(call)) {
      before_[call.step] = file_stamps(watched_);
    }
  }
  void ends(const ToldCall& call, const Json& result) override {
    Json changed;
    if (const auto before = before_.find(call.step); before != before_.end() && is_watched(call)) {
      changed = changed_file(before->second, file_stamps(watched_));
      before_.erase(before);
    }
    ask("ends", call, result, changed);
  }

  /// Returns hooks that also note each durable event, by which the test identifies an open call.
  JournalHooks noting_events(JournalHooks hooks) {
    hooks.after_commit = [this, next = hooks.after_commit](Sequence event) {
      last_event_ = event;
      if (next) {
        next(event);
      }
    };
    return hooks;
  }

 private:
  /// Returns whether the recipe claims that this real call only reads, and a crash test checks it.
  bool is_watched(const ToldCall& call) const {
    return !watched_.empty() && !call.is_probe && !call.is_within && call.options.is_object() &&
           call.options.value("reads", Json()) == true && !call.options.contains("stdout_file");
  }

  Json ask(const char* what, const ToldCall& call, const Json& result = nullptr,
           const Json& changed = nullptr) {
    Json message = testing::call_message(what, call);
    message.update({{"result", result}, {"changed_file", changed}, {"at", clock_.now()}});
    message["event"] = last_event_;
    link_.say(message);
    return link_.hear();
  }

  Link& link_;
  PassingClock& clock_;
  Sequence last_event_ = 0;
  std::set<std::string> answered_, real_;
  std::filesystem::path watched_;             ///< the run's folder; empty outside crash tests
  std::map<std::string, FileStamps> before_;  ///< by step, while its watched call runs
};

/// Tells the test what the run says.
class LinkedObserver final : public RunObserver {
 public:
  explicit LinkedObserver(Link& link) : link_(link) {}
  void begun(const std::string& run) override { link_.say({{"kind", "begun"}, {"run", run}}); }
  void log(const std::string& step, const std::string& line) override {
    link_.say({{"kind", "log"}, {"step", step}, {"line", line}});
  }

 private:
  Link& link_;
};

/// Kills this process at the event that the test chose.
JournalHooks deadly_hooks(const Json& cut) {
  JournalHooks hooks;
  hooks.commit_each = true;
  if (!cut.is_object()) {
    return hooks;
  }
  const auto die = [at = cut.at("at").get<Sequence>()](Sequence now) {
    if (now == at) {
      ::kill(::getpid(), SIGKILL);
    }
  };
  (cut.at("point") == "before" ? hooks.before_append : hooks.after_commit) = die;
  return hooks;
}

Purpose purpose_of(const std::string& text) {
  return text == "cancel" ? Purpose::cancel : text == "undo" ? Purpose::undo : Purpose::run;
}

RunOptions options_of(const Json& told, Store& store) {
  RunOptions options;
  options.purpose = purpose_of(told.at("purpose").get<std::string>());
  options.root = told.at("root").get<std::string>();
  options.recipe = told.at("recipe").get<std::string>();
  options.state_folder = told.at("state").get<std::string>();
  options.files = told.at("files").get<std::string>();
  options.inbox_every = std::chrono::milliseconds{0};
  options.beside_others = told.value("fresh", false);
  options.once_for = told.value("once_for", "");
  options.limit = told.value("limit", "");
  options.retry_failed = told.value("retry_failed", false);
  options.reuse = told.value("reuse", std::vector<std::string>());
  options.repeat = told.value("repeat", std::vector<std::string>());
  for (const auto& [name, value] : told.at("params").items()) {
    options.parameters.push_back(name + "=" + value.get<std::string>());
  }
  for (const Json& file : told.at("params_files")) {
    options.parameter_files.emplace_back(file.get<std::string>());
  }
  options.approve = told.at("approve").get<std::vector<std::string>>();
  options.deny = told.at("deny").get<std::vector<std::string>>();
  options.answers = told.at("answer").get<std::vector<std::string>>();
  if (told.contains("timeout")) {
    options.timeout = parse_duration(told.at("timeout").get<std::string>());
  }
  const std::optional<RunRow> begun = store.find_run(told.value("run", ""));
  if (begun && begun->head > 0) {  // else it was killed before anything of it was recorded
    options.run = begun->id;
    // A session that keeps the run's own parameters would ignore a corrected limit.
    options.own_parameters =
        options.limit.empty() || options.limit == recorded_limit(read_run_state(store, begun->id));
  }
  return options;
}

/// Does what `runbook mark RUN STEP call-done` or `not-done` does, for the simulated operator.
void mark_for_test(Store& store, const std::string& run, Clock& clock, const Json& mark) {
  const std::unique_ptr<RunLock> lock = store.lock_run(run, "test");
  const RunState state = read_run_state(store, run);
  const StepState* step = state.find_step(mark.at("step").get<std::string>());
  RB_CHECK(step != nullptr);
  const Json& outcome = mark.at("outcome");
  const CallVerdict verdict{.done = outcome.contains("done"),
                            .result = outcome.value("done", Json()),
                            .reason = "may_ask",
                            .actor = "test"};
  const SettledCall settled = settle_call(state, run, *step, verdict);
  std::vector<Event> events;
  for (const Payload& payload : settled.events) {
    Event& event = events.emplace_back();
    event.step = step->path;
    event.attempt = step->attempts;
    event.payload = payload;
  }
  append_directly(store, run, clock, events);
}

/// Hashes of what the run has left, by path.
Json files_in(const std::filesystem::path& folder) {
  Json hashes = Json::object();
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file()) {
      const std::string path = entry.path().lexically_relative(folder).generic_string();
      hashes[path] = to_hex(sha256(read_file(entry.path())));
    }
  }
  return hashes;
}

Json ending(const RunReport& report, Store& store, const RunOptions& options, Clock& clock) {
  Json told{{"kind", "ended"},
            {"exit", report.exit},
            {"at", clock.now()},
            {"error", report.error ? report.error->to_json() : Json()},
            {"state", phase_name(report.phase)},
            {"files", files_in(options.files)}};
  const std::optional<RunRow> row = store.find_run(report.run);
  if (row) {
    const RunState state = read_run_state(store, report.run);
    const Json status = status_json(state, {.row = *row, .now = clock.now()});
    for (const char* part : {"state", "outputs", "steps"}) {
      told[part] = status.at(part);
    }
    for (const char* part : {"waits", "open_requests"}) {
      told[part] = status.value(part, Json::array());
    }
    told["kept"] = Json(state.state_puts);
    told["events"] = state.last;
    told["usage_events"] = Json::object();
    for (const auto& usage : records::kStepUsage.all(state)) {
      told["usage_events"][usage.first] = true;
    }
    for (const auto& values : records::kStepValues.all(state)) {
      told["usage_events"][values.first] = true;
    }
    told["open_calls"] = Json::object();
    for (const std::uint32_t index : state.open_calls) {
      told["open_calls"].emplace(state.calls[index].step, state.calls[index].begun);
    }
    for (const ReplayWarning& warning : replay_warnings(state)) {
      told["warnings"].push_back(Json{{"kind", warning.recorded_kind()},
                                      {"step", warning.step},
                                      {"call", warning.call},
                                      {"text", warning.text}});
    }
  }
  return told;
}

/// Returns everything in the project that a plan must leave unchanged.
Json project_snapshot(Store& store, const RunOptions& options) {
  Json snapshot{{"files", files_in(options.files)}};
  for (const auto& entry : std::filesystem::recursive_directory_iterator(options.files)) {
    const std::string path = entry.path().lexically_relative(options.files).generic_string();
    snapshot["modes"][path] = static_cast<int>(entry.symlink_status().permissions());
  }
  for (const StateEntry& entry : store.list_state("")) {
    snapshot["state"][entry.key] = Json::array({entry.value, entry.run, entry.time});
  }
  for (const RunRow& row : store.list_runs()) {
    snapshot["runs"][row.id] = Json::array({row.head, row.state});
  }
  return snapshot;
}

/// Makes a plan in place of the session, for `runbook test --plan`. Returns the last message, with
/// the `plan` or the `error` that prevented it, and with the project `before` and `after`.
Json planned_ending(const PlanRequest& request) {
  Json message{{"kind", "ended"}, {"before", project_snapshot(request.store, request.options)}};
  try {
    message["plan"] = Json(plan_json(make_plan(request), true));
  } catch (const Error& error) {
    message["error"] = error.to_json();
  }
  message["after"] = project_snapshot(request.store, request.options);
  return message;
}

}  // namespace

int tested_main(const std::vector<std::string>& arguments, const ModuleList& modules) {
  Link link(arguments.at(0));
  link.say({{"pid", ::getpid()}});
  const Json told = link.hear();
  const std::unique_ptr<Store> store =
      open_store(told.at("state").get<std::string>(), OpenMode::create);
  RunOptions options = options_of(told, *store);
  // A killed session has not reported the time that passed after its last call.
  const Timestamp last_event = store->find_run(options.run).value_or(RunRow()).updated;
  const Timestamp requested =
      told.at("at").get<Timestamp>() + parse_duration(told.value("later", "0s")).count();
  PassingClock clock(std::max(requested, last_event));
  LinkedAnswers answers(link, clock, told);
  options.call_answers = &answers;
  if (told.value("plan", false)) {
    link.say(planned_ending({clock, *store, modules, options}));
    return 0;
  }
  if (told.contains("mark")) {
    mark_for_test(*store, options.run, clock, told.at("mark"));
  }
  LinkedObserver observer(link);
  const RunReport report = drive(clock, *store, modules, options, observer,
                                 answers.noting_events(deadly_hooks(told.value("cut", Json()))),
                                 Journal::Writer::on_loop);
  link.say(ending(report, *store, options, clock));
  return 0;
}

}  // namespace runbook
