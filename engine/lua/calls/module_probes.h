#pragma once
// Once calls of modules that are written in Lua. The module names the call (as = "git.push"), and
// its function probe.push finds out whether it happened.

#include <functional>
#include <map>
#include <string>

#include "engine/lua/ref.h"
#include "engine/lua/scheduler.h"
#include "engine/step/calls.h"
#include "engine/step/session.h"

namespace runbook::lua {

class ModuleProbes {
 public:
  /// Refers to both, which must outlive it.
  ModuleProbes(Scheduler& scheduler, Session& session) : scheduler_(scheduler), session_(session) {}

  /// Has the call settled by the probe of its name. `known` becomes part of the intent, and is what
  /// the probe is told. Throws Error if the module has no such probe.
  Task<void> watch(Scope& scope, CallSpec& spec, Json known);
  /// Returns what the probe says of a call that was cut off, or that ended with an error. Throws
  /// what the probe throws, option_invalid if it returns no outcome, and Cancelled.
  /// `declared` is the evidence of the built-in primitive of that name. `is_real`: in a test, the
  /// calls of the probe itself are real. REQUIRES: watch() was called for it, by this session or an
  /// earlier one.
  Task<Outcome> settle(const CallState& call, Evidence declared, bool is_real, CancelPtr cancel);

  /// Returns core/probe.lua as the called recipe that a step belongs to runs it, so that it finds
  /// that recipe's modules. Returns an unset Ref for a step of the run's own recipe. May be empty.
  std::function<Ref(const std::string& step)> probe_of_child;

  /// Applies the option `decode` to a recovered result, which is in stored form. Throws
  /// Error(tool_output) if it has no such value.
  void decode(const Json& options, Json& result) const;

 private:
  Task<Json> ask(Scope& scope, std::string name, Json call, bool is_real);

  Scheduler& scheduler_;
  Session& session_;
  Ref probe_;                              ///< core/probe.lua
  std::map<std::string, Error> failures_;  ///< of calls whose probe is asked at once, by call_key()
};

}  // namespace runbook::lua
