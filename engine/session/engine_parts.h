#pragma once
// The parts of the engine that a session needs, in the order in which they depend on each other.
// They are destroyed in the reverse order: the Lua state after the loop, whose suspended coroutines
// still refer to it.

#include <string>

#include "engine/base/secrets/secret.h"
#include "engine/base/session_masking.h"
#include "engine/io/http/http.h"
#include "engine/io/process/process.h"
#include "engine/io/process/reaper.h"
#include "engine/io/terminal/terminal.h"
#include "engine/lua/calls/adapter.h"
#include "engine/lua/scheduler.h"
#include "engine/lua/state.h"
#include "engine/service/service.h"
#include "engine/session/opened_run.h"
#include "engine/step/session.h"

namespace runbook {

struct EngineParts {
  /// Loads the journal of the run, and throws as load_run() and session_locations() do. `run` must
  /// outlive it.
  EngineParts(const RunContext& context, const RunOptions& options, const OpenedRun& run);
  ~EngineParts();

  Purpose purpose;  ///< of the session
  const std::string& run_id;
  std::filesystem::path run_folder;
  Terminal terminal;  ///< its settings, which are put back before the watchdog ends the process
  Redactor& redactor;
  const SessionMasking masking{redactor};
  SecretVault& vault;
  lua::State state;
  Loop loop;
  Reaper reaper;
  Processes processes;
  HttpClient http;
  Services services;
  Host host;
  Journal journal;
  Session session;
  lua::Scheduler scheduler;
  lua::Adapter adapter;
};

}  // namespace runbook
