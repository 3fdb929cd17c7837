#pragma once
// Calls of primitives that look at the world or change it. Each belongs to a step:
// engine/step/calls.h says when it is made, and records its intent and its end.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/lua/calls/call_answers.h"
#include "engine/lua/calls/call_description.h"
#include "engine/lua/calls/leases.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/module_probes.h"
#include "engine/lua/calls/permissions.h"
#include "engine/lua/calls/planned_calls.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/calls/secrets/made_secrets.h"
#include "engine/step/calls.h"

namespace runbook::lua {

/// What the Lua stack says of whoever makes a call.
struct Caller {
  bool handles_error = false;  ///< the recipe catches its error
  bool is_real = false;        ///< in a test: it is a function in Lua whose calls are all real
  std::shared_ptr<ShownCall> enclosing{};  ///< with --step: the result of CallPrompts::track()
  TracedSpec traced{};
  std::shared_ptr<OutputSource> output{};  ///< the result of OutputFeed::track()
  // In a dry run:
  bool is_executed = false;  ///< it is a function in Lua whose calls are all executed
  std::string site{};        ///< "file:line"
  Ref lua_preview{};         ///< of the function in Lua that is called
};

class EffectCalls {
 public:
  /// Refers to all that it is given, which must outlive it.
  EffectCalls(Scheduler& scheduler, Session& session, Host& host, Primitives& primitives,
              MadeSecrets& secrets);

  /// Refuses from now on what recipe{ allow = } does not list.
  void limit(Permissions permissions) { permissions_ = std::move(permissions); }
  ModuleProbes& module_probes() { return probes_; }
  CallPrompts& prompts() { return prompts_; }
  /// Makes the call, or finds it in the record, and returns its result in stored form. For the
  /// placeholders in `options` the primitive gets secrets, the journal their names. Throws as
  /// make_call(), and Error: permission_refused, secret_missing for one without a value, that of a
  /// wrong `as` or `keep`, of Function::identity, and of an unusable result (unusable.h).
  Task<Json> perform(Scope& scope, const Primitive& primitive, Json options, Caller caller);
  /// Returns what the primitive's probe says of a cut-off call; nullopt if it has none, and
  /// cannot_tell if the call has a secret without a value. Throws what the probe throws.
  Task<std::optional<Outcome>> probe(const CallState& recorded, CancelPtr cancel);
  /// Returns the result of Function::read_back for these recorded options, and throws its errors.
  Task<std::string> read_back(const CallState& recorded);

  /// Tells the test that the body of a function in Lua begins, and returns what it was told. Throws
  /// Error(secret_missing), and as CallAnswers::begins(). REQUIRES: the run is under test.
  ToldCall begin_body(const Scope& scope, const Primitive& primitive, const Json& options) const;
  /// Tells the test that such a body has ended with this result. Throws as CallAnswers::ends().
  void end_body(const ToldCall& told, const Json& result) const;

 private:
  struct Asked;
  using AskedPtr = std::shared_ptr<Asked>;

  void tell_test(Asked& asked, Effect effect, bool is_real) const;
  Json identity_of(const Asked& asked) const;
  void plan(const AskedPtr& asked, CallSpec& spec, Json options, Caller caller);
  decltype(CallSpec::prepare) preparation(const AskedPtr& asked, const CallSpec& spec);
  Task<Intent> prepare(AskedPtr asked, bool begun_before, std::string name, CancelPtr cancel);
  Task<Json> run(AskedPtr asked, CancelPtr cancel, std::vector<Json> intents,
                 CallSpec::Amend amend);
  Task<void> amend(Sequence begun, std::string step, std::uint32_t attempt, Json intent);
  LiveCall::NetCheck net_check(const Primitive& primitive) const {
    return [this, &primitive](const std::string& url) { check_net(permissions_, primitive, url); };
  }

  lua_State* lua_;
  Session& session_;
  Host& host_;
  Primitives& primitives_;
  MadeSecrets& secrets_;
  ModuleProbes probes_;
  PlannedCalls planned_;
  CallPrompts prompts_;
  Leases leases_;
  Permissions permissions_;
};

}  // namespace runbook::lua
