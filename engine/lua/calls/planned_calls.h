#pragma once
// Calls in a dry run: a call with a side effect is previewed and listed instead of being made.

#include <memory>
#include <set>
#include <string>

#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/calls/secrets/made_secrets.h"
#include "engine/lua/scheduler.h"
#include "engine/module/planned_objects.h"
#include "engine/step/dry_run.h"

namespace runbook::lua {

/// A call as the recipe made it.
struct PlannedCall {
  Scope& scope;
  const Primitive& primitive;
  Effect effect = Effect::once;
  Json options;               ///< with placeholders in place of secrets
  std::string site;           ///< "file:line"
  Ref lua_preview;            ///< of a function in Lua (lua_previews.h); may be empty
  bool is_mocked = false;     ///< a test answers the call, so no preview can look at its target
  bool must_execute = false;  ///< although it is not a read
  LiveCall::NetCheck net_check;
};

/// Returns whether a dry run would execute this call, but does not know all its options.
bool lacks_input(const Scope& scope, const Function& function, const Json& options);
/// Pushes the results of such a call, and returns their number.
int push_unknown_result(lua_State* L, const Primitive& primitive);

/// REQUIRES, in all functions: the session is a dry run.
class PlannedCalls {
 public:
  /// All arguments must outlive this.
  PlannedCalls(Scheduler& scheduler, Session& session, Host& host, MadeSecrets& secrets)
      : scheduler_(scheduler), session_(session), host_(host), secrets_(secrets) {}

  /// Makes `spec` skip the call if it has a side effect, and otherwise note that it was executed.
  /// `source` is read after `spec.run` has ended.
  void adapt(CallSpec& spec, PlannedCall call, std::shared_ptr<const Source> source);

 private:
  /// Previews and lists the call, and returns its predicted result in stored form. Throws the
  /// preview's error if no skipped change can explain it.
  Task<Json> skip(PlannedCall call);
  Task<Json> execute(PlannedCall call, Task<Json> work, std::shared_ptr<const Source> source);
  void require_current_files(const PlannedCall& call) const;
  void add_executed(const PlannedCall& call, Source source);
  Task<Preview> preview(const PlannedCall& call, Source& source, PreviewedObjects& objects);
  Task<Preview> preview_in_cpp(const PlannedCall& call, Source& source, PreviewedObjects& objects);
  std::string overlaid_input(const PlannedCall& call) const;
  std::string describe(const PlannedCall& call);

  Scheduler& scheduler_;
  Session& session_;
  Host& host_;
  MadeSecrets& secrets_;
  /// Steps that have read private output, and may pass it on in another encoding.
  std::set<std::string> private_steps_;
};

}  // namespace runbook::lua
