#pragma once
// Describes a call for the operator who reads a plan, or confirms the call (--step).

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/lua/calls/primitive.h"
#include "engine/step/session.h"

struct lua_State;

namespace runbook::lua {

/// Returns the primitive's own description of the call, or else the call in Lua's notation, without
/// defaults, credentials, long strings and the values of nested tables. REQUIRES: the options of
/// `call` have placeholders in place of secrets.
std::string describe_call(const Primitive& primitive, Call& call);

/// Returns that description for the journal: masked, and on one line of limited length. It is empty
/// except for a once call of a real run.
std::string journal_description(Session& session, Host& host, const Primitive& primitive,
                                const Json& options);

/// A call that --step asks about.
struct ShownCall {
  const Primitive& primitive;
  Json options;               ///< with placeholders in place of secrets
  bool is_confirmed = false;  ///< of a function in Lua, which is confirmed once for all its calls
};

/// Prepares the prompts of --step. A function in Lua, such as ssh.run, is shown in place of the
/// calls that implement it, before the first of them that is not replayed.
class CallPrompts {
 public:
  /// Both must outlive it.
  CallPrompts(Session& session, Host& host) : session_(session), host_(host) {}

  /// Must see every call of a primitive, including those in Lua. Returns the outermost function in
  /// Lua with a side effect that is running on `L`; null if there is none, or without --step.
  std::shared_ptr<ShownCall> track(lua_State* L, const Primitive& primitive, const Json& options);
  /// Returns CallSpec::confirm for a call. `enclosing` is the result of track(). `scope` must
  /// outlive the result.
  std::function<Task<void>()> confirmation(const Scope& scope, ShownCall call,
                                           std::shared_ptr<ShownCall> enclosing);

 private:
  Task<void> confirm(const Scope& scope, std::shared_ptr<ShownCall> call, bool is_enclosing);

  Session& session_;
  Host& host_;
  /// The functions in Lua on each thread, outermost first; null for one without side effects.
  std::map<lua_State*, std::vector<std::shared_ptr<ShownCall>>> running_;
};

}  // namespace runbook::lua
