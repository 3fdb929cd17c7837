#include "engine/session/edits/other_corrections.h"

#include <memory>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/log.h"
#include "engine/journal/records/input_changes.h"
#include "engine/session/allowed_changes.h"
#include "engine/session/context/capture.h"
#include "engine/session/location/directory_change.h"
#include "engine/session/location/earlier_files.h"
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

Task<void> compare_copy(PreparedRun& copy) {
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
RunState state_after_comparison(const PreparedRun& run, RunOptions options) {
  const std::unique_ptr<Store> store = copy_of_run(run.context.store, run.opened.id);
  SilentObserver observer;
  RunReporter reporter(observer);
  const JournalHooks no_hooks;
  const RunContext context{run.context.clock, *store,   run.context.modules,
                           reporter,          no_hooks, run.context.writer};
  PreparedRun copy(context, options, open_run(context, options, nullptr));
  const RunState& state = copy.parts.journal.state();
  copy.parts.session.settings.has_terminal = run.parts.session.settings.has_terminal;
  DirectoryChange change(context, options, copy, nullptr);
  change.check_commit();
  Header& header = copy.opened.file.header.value();
  allow_changes(header, state, options);
  copy.inputs = resumed_inputs(header, options, state, copy.parts.vault);
  if (options.call_answers == nullptr) {
    // Only the real store has the keys for a cluster job's files.
    copy.parts.session.inputs.set_earlier_checkout(
        find_earlier_checkout(run.context.store, state, options, is_other_directory(options, state),
                              change.files.run_files()));
  }
  establish_context(copy, options, false);
  record_start(copy.parts, copy.opened, options, copy.inputs, copy.session_context);
  change.record();
  copy.parts.loop.on_idle([&copy] { copy.parts.journal.flush(); });
  copy.parts.loop.spawn(compare_copy(copy));
  copy.parts.loop.run();
  return state;
}

}  // namespace

OtherCorrections find_other_corrections(const PreparedRun& run, const RunOptions& allowed) {
  OtherCorrections found;
  if (allowed.dry_run != nullptr) {  // a plan stops for none of them
    return found;
  }
  try {
    RunState state = state_after_comparison(run, allowed);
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
