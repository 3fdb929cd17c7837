#pragma once
// Drives a run: what `runbook run`, resume, cancel and undo do.

#include <vector>

#include "engine/journal/journal.h"
#include "engine/journal/run_observer.h"
#include "engine/module/module_list.h"
#include "engine/session/run_options.h"

namespace runbook {

/// Drives the run until it ends, fails, or waits for somebody who is not there. That takes more
/// than one session if a person decides at the terminal that it goes on, or if it is cancelled
/// meanwhile. Returns how the last session ended: an Error is in the report, and not thrown.
/// `store` is used by nobody else meanwhile. `hooks` and `writer` are for tests.
RunReport drive(Clock& clock, Store& store, const ModuleList& modules, RunOptions options,
                RunObserver& observer, JournalHooks hooks = {},
                Journal::Writer writer = Journal::Writer::thread);

}  // namespace runbook
