// The store: can it be read and written, are the journals whole, who holds locks?

#include <fmt/format.h>
#include <unistd.h>

#include "engine/advice/suggested_commands.h"
#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/fs/file_lock.h"
#include "engine/base/text/shown_text.h"
#include "engine/cli/doctor/doctor.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/journal/damaged_run.h"
#include "engine/journal/load.h"
#include "engine/journal/shared_rows.h"
#include "engine/store/lost_events.h"

namespace runbook {

namespace fs = std::filesystem;

namespace {

using Is = Finding::State;

/// Writes a message that nobody reads, and takes it away again.
Finding try_writing(const Project& project, std::size_t runs) {
  const auto store = open_store(project, OpenMode::read_write);
  const std::string inbox = fmt::format("doctor/{}", getpid());
  store->put_message(inbox, "null");
  for (const InboxMessage& message : store->list_messages(inbox)) {
    store->remove_message(message.id);
  }
  return {Is::ok, "store",
          fmt::format("{} {}, readable and writable", runs, runs == 1 ? "run" : "runs"), ""};
}

void look_at_shared_rows(Store& store, const RunRow& row, const RunState& state,
                         std::vector<Finding>& findings) {
  const std::vector<std::string> damaged = damaged_rows(store, row.id, state);
  const std::optional<RunRow> current = store.find_run(row.id);
  if (!current || current->head != state.last) {
    return;  // it was just pruned, or it is running and its rows are newer than `state`
  }
  for (const std::string& text : damaged) {
    findings.push_back({Is::wrong, "store", text,
                        fmt::format("restore {} from a backup",
                                    store.shared() == nullptr ? "state.db" : "the database")});
  }
}

void look_at_project_state(Store& store, std::vector<Finding>& findings) {
  StateCheck check;
  for (const StateEntry& entry : store.list_state("")) {
    try {
      check.check(store, entry);
    } catch (const Error& error) {
      findings.push_back(wrong("state", error));
    }
  }
}

/// Reads every journal: the chain of hashes shows what was changed or cut off.
void look_at_journals(Store& store, const std::vector<RunRow>& runs,
                      std::vector<Finding>& findings) {
  std::size_t whole = 0;
  Sequence events = 0;
  for (const RunRow& row : runs) {
    try {
      const RunState state = read_run_state(store, row.id);
      events += state.last;
      ++whole;
      look_at_shared_rows(store, row, state, findings);
    } catch (const Error& error) {
      if (error.code == Code::run_not_found) {  // pruned since it was listed
        ++whole;
        continue;
      }
      findings.push_back(wrong("journal", error));
      if (error.code == Code::journal_corrupt &&
          static_cast<RunPhase>(row.state) == RunPhase::cancelled) {
        findings.back() = {Is::remark, "journal", error.message + "; the run is cancelled", ""};
      }
    }
  }
  if (whole == runs.size()) {
    findings.push_back(
        {Is::ok, "journals", fmt::format("{} events, all hash chains intact", events), ""});
  }
}

void look_at_lock(Store& store, const fs::path& folder, const RunRow& row,
                  std::vector<Finding>& findings) {
  const Driver driver = store.driver_of(row.id);
  const int reaper = FileLock::holder_pid(folder / "children.lock");
  if (driver.pid != 0) {
    findings.push_back({Is::remark, "lock",
                        fmt::format("run {} is being executed by {} ({})", row.id,
                                    process_text(driver.pid), one_line(driver.name)),
                        ""});
  } else if (reaper != 0) {
    findings.push_back(
        {Is::remark, "lock",
         fmt::format("child processes of run {} are still exiting ({} is waiting for them)", row.id,
                     process_text(reaper)),
         "if you resume the run, runbook first waits for these processes to exit"});
  } else if (is_unfinished(row) && !find_lost_events(store, row.id)) {
    std::vector<std::string> locks = row.child_locks;
    std::erase(locks, row.lock);
    if (!row.lock.empty()) {
      locks.insert(locks.begin(), row.lock);
    }
    for (const std::string& lock : locks) {
      findings.push_back(with_hint(
          {Is::remark, "lock",
           fmt::format("lock \"{}\" is held by run {}, which is unfinished but not running", lock,
                       row.id)},
          format_sentence(
              "{}",
              continuation(read_intact_run_state(store, row.id).value_or(RunState()), row.id))));
    }
  }
}

void look_at_runs(const Project& project, std::vector<Finding>& findings) {
  const auto store = open_store(project, OpenMode::read_only);
  const std::vector<RunRow> runs = store->list_runs();
  try {
    findings.push_back(try_writing(project, runs.size()));
  } catch (const Error& error) {
    findings.push_back(wrong("store", error));
  }
  look_at_journals(*store, runs, findings);
  for (const LostEvents& lost : list_lost_events(*store)) {
    findings.push_back(wrong("restore", lost.error()));
  }
  look_at_project_state(*store, findings);
  for (const RunRow& row : runs) {
    if (project.shared && !is_unfinished(row)) {
      continue;  // saves a round trip for each
    }
    try {
      look_at_lock(*store, run_folder(project, row.id), row, findings);
    } catch (const Error& error) {
      findings.push_back(wrong("lock", error));
    }
  }
}

}  // namespace

void look_at_store(const Project& project, std::vector<Finding>& findings) {
  std::error_code hidden;
  if (!fs::status_known(fs::status(project.state / "runs", hidden))) {
    return;  // the folder's own finding says why
  }
  try {
    if (has_store(project)) {
      look_at_runs(project, findings);
    } else {
      findings.push_back({Is::remark, "store", "not created yet", ""});
    }
  } catch (const Error& error) {
    findings.push_back(wrong("store", error));
  }
}

}  // namespace runbook
