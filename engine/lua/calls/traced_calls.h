#pragma once
// Connects calls from Lua to the replay rules (engine/step/replay/replayed_call.h). A primitive
// written in Lua counts as one call: core/declared.lua reports the start and the end of its body.

#include <string>

#include "engine/lua/calls/primitive.h"
#include "engine/lua/scheduler.h"
#include "engine/step/calls.h"

namespace runbook::lua {

class TracedCalls {
 public:
  /// All must outlive this.
  TracedCalls(Scheduler& scheduler, Session& session, Host& host)
      : scheduler_(scheduler), session_(session), host_(host) {}

  /// Returns CallSpec::traced for a call at this "file:line".
  TracedSpec spec_of(const Primitive& primitive, std::string site, bool is_polling,
                     bool is_built_in);
  /// In a step with `reads = true`, sets that option for a command that declares no effect.
  void inherit_reads(const Function& function, Json& options);

  /// Returns whether the body of this primitive, which is about to run, is traced.
  bool traces_body(const Function& function, const Json& options);
  /// Starts such a body. Returns the earlier result if the body must be skipped. Throws as
  /// ReplayedCall::replay().
  std::optional<Json> begin_body(Scope& scope, const Primitive& primitive, const Json& options,
                                 TracedSpec traced);
  /// Pushes the function that ends the body. It takes the results of pcall, and returns true and
  /// the result to use instead, or nothing.
  void push_end_of_body(lua_State* L);

 private:
  static int end_body(lua_State* L);

  Scheduler& scheduler_;
  Session& session_;
  Host& host_;
};

/// Implements TracedSpec::changes_nothing. `options` have the values of secrets.
Task<bool> previews_no_change(Session& session, Host& host, Scope& scope, const Function& function,
                              Json options);
/// Pushes the result of the attempt's latest call, and takes Attempt::watched_field.
void push_call_result(lua_State* L, Attempt& attempt, const Json& result);

/// Returns whether an earlier attempt of the step finished a once call that this attempt has not
/// made yet. It may belong to a function in Lua, whose body must then run to find it.
bool has_unclaimed_call(const RunState& state, const Scope& scope);

}  // namespace runbook::lua
