#include "engine/resume/parameters/other_corrections.h"

#include <algorithm>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/advice/correction_plan.h"
#include "engine/advice/outdated_work.h"
#include "engine/base/error.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/journal/records/change_records.h"
#include "engine/journal/records/input_changes.h"
#include "engine/journal/repeated_work.h"
#include "engine/resume/checked_run.h"
#include "engine/resume/checkout/context_capture.h"
#include "engine/resume/checkout/directory_change.h"
#include "engine/resume/files/earlier_files.h"
#include "engine/resume/first_checks.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/discarded_steps.h"
#include "engine/session/session_record.h"
#include "engine/step/replay/changed_inputs.h"
#include "engine/store/memory_store.h"

namespace runbook {
namespace {

class SilentObserver final : public RunObserver {};

std::unique_ptr<Store> copy_of_run(Store& store, const std::string& run) {
  std::unique_ptr<Store> copy = make_memory_store(&store);
  RunRow row = store.find_run(run).value();
  Append append{.run = run};
  append.head_hash = row.head_hash;
  store.read_events(run, 0,
                    [&append](StoredEvent& event) { append.events.push_back(std::move(event)); });
  row.head = 0;
  copy->create_run(row);
  copy->append(append);
  return copy;
}

Task<void> compare_copy(CheckedRun& copy) {
  try {
    std::vector<OutdatedWork> findings;  // they are read from the journal
    co_await copy.edits.compare();
    find_changed_inputs(copy.parts.session, findings);
    copy.edits.find_result_users();
  } catch (const Error& error) {
    log_debug(error.message);
  } catch (const SessionStop& stop) {  // the next session reports it
    log_debug(stop.error.message);
  }
  copy.parts.loop.stop();
}

/// Returns the state of a session that has begun in memory, and has compared its finished work.
RunState state_after_comparison(Clock& clock, Store& real_store, const ModuleList& modules,
                                Journal::Writer writer, RunOptions options, bool has_terminal) {
  const std::unique_ptr<Store> store = copy_of_run(real_store, options.run);
  SilentObserver observer;
  RunReporter reporter(observer);
  const JournalHooks no_hooks;
  const RunContext context{clock, *store, modules, reporter, no_hooks, writer};
  CheckedRun copy(context, options, open_run(context, options, nullptr));
  const RunState& state = copy.parts.journal.state();
  copy.parts.session.settings.has_terminal = has_terminal;
  DirectoryChange change(context, options, copy, nullptr);
  admit(change.check_commit(), reporter);
  if (std::optional<Header>& header = copy.opened.file.header) {
    allow_changes(*header, state, options);
    copy.inputs = resumed_inputs(*header, options, state, copy.parts.vault);
  }
  if (options.call_answers == nullptr) {
    // Only the real store has the keys for a cluster job's files.
    copy.parts.session.inputs.set_earlier_checkout(find_earlier_checkout(
        real_store, state, options, is_other_directory(options, state), change.files.run_files()));
  }
  establish_context(copy, options, false);
  record_start(copy.parts, copy.opened, options, copy.inputs, copy.session_context);
  change.record();
  if (!options.rerun.empty()) {
    copy.edits.update_options();
    record_reruns(copy.parts, options.rerun, options.outline);
  }
  copy.parts.loop.on_idle([&copy] { copy.parts.journal.flush(); });
  copy.parts.loop.spawn(compare_copy(copy));
  copy.parts.loop.run();
  return state;
}

struct CreatedPath {
  const StepState* step = nullptr;
  std::string path{};
};

/// Returns the `creates` paths that the run's commands have made, and that still exist.
std::vector<CreatedPath> existing_created_paths(const RunState& state) {
  std::vector<CreatedPath> paths;
  for (const CallState& call : state.calls) {
    if (call.end == CallState::End::ok && !call.forgotten) {
      paths.push_back({state.find_step(call.step), created_path(call)});
    }
  }
  for (const auto& entry : records::kCreatedPath.all(state)) {
    paths.push_back({state.find_step(entry.scope), entry.key});
  }
  std::erase_if(paths, [](const CreatedPath& created) {
    std::error_code unreadable;
    return created.step == nullptr || created.path.empty() ||
           !std::filesystem::exists(created.path, unreadable);
  });
  return paths;
}

/// Writes are not traced, so a later step that has read any file may have read the output.
bool may_depend_on(const RunState& state, const InputHistory& history, const StepState& step,
                   const StepState& outdated) {
  if (is_under(step.path, outdated.path)) {
    return true;
  }
  if (step.started < outdated.finished || are_in_sibling_items(state, outdated, step)) {
    return false;
  }
  const StepUsage* usage = history.usage_of(step);
  const bool has_read = usage == nullptr || !usage->reads.empty() || !usage->inputs.empty();
  const bool has_value = !outdated.value.empty() && outdated.value.text() != "null";
  return !only_waits(outdated.kind) &&
         (has_value || (has_read && history.may_have_effect(outdated)));
}

}  // namespace

OutdatedOutputs find_outdated_outputs(Clock& clock, Store& store, const ModuleList& modules,
                                      const RunState& run, RunOptions options) {
  OutdatedOutputs found;
  if (existing_created_paths(run).empty()) {
    return found;
  }
  for (const Parameter& parameter : declared_parameters(modules, options)) {
    options.may_change.push_back(parameter.name);
  }
  RunState state;
  try {
    state = state_after_comparison(clock, store, modules, Journal::Writer::on_loop,
                                   std::move(options), false);
  } catch (const Error& error) {  // the run cannot be compared, and may need a restart for that
    log_debug(error.message);
    return found;
  }
  const InputHistory history(state);
  const std::vector<CreatedPath> paths = existing_created_paths(state);
  std::vector<InputChange> causes;
  for (const InputChange& change : input_changes(state, history)) {
    bool is_cause = false;
    for (const CreatedPath& created : paths) {
      if (std::ranges::any_of(change.steps, [&](const StepState* outdated) {
            return may_depend_on(state, history, *created.step, *outdated);
          })) {
        is_cause = true;
        found.paths.insert(std::filesystem::path(created.path).lexically_normal());
      }
    }
    if (is_cause) {
      causes.push_back(change);
    }
  }
  found.cause = changes_text(causes);
  return found;
}

bool may_repeat_with_present_options(Clock& clock, Store& store, const ModuleList& modules,
                                     RunOptions options) {
  options.accept_changes = true;  // the new run may have any commit
  return may_repeat_whole_run(state_after_comparison(
      clock, store, modules, Journal::Writer::on_loop, std::move(options), false));
}

OtherCorrections find_other_corrections(const PreparedRun& run, const RunOptions& allowed) {
  OtherCorrections found;
  try {
    RunState state = state_after_comparison(run.context.clock, run.context.store,
                                            run.context.modules, run.context.writer, allowed,
                                            run.parts.session.settings.has_terminal);
    std::vector<InputChange> changes = input_changes(state, InputHistory(state));
    for (InputChange& change : changes) {
      std::erase_if(change.steps, [&](const StepState* step) {
        return change.is_allowed || is_discarded_by(allowed, state, step->path);
      });
      for (const StepState* step : change.steps) {
        found.steps.insert(step->path);
      }
    }
    std::erase_if(changes, [](const InputChange& change) { return change.steps.empty(); });
    if (!changes.empty()) {
      found.text = changes_text(changes);
      found.state = std::move(state);
    }
  } catch (const Error& error) {  // the next session reports it
    log_debug(error.message);
  }
  return found;
}

}  // namespace runbook
