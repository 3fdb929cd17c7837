#include "engine/lua/calls/adapter.h"

#include <fmt/core.h>

#include <deque>
#include <optional>
#include <utility>

#include <lua.hpp>

#include "engine/lua/calls/arguments.h"
#include "engine/lua/calls/call_answers.h"
#include "engine/lua/calls/call_inputs.h"
#include "engine/lua/calls/call_stack.h"
#include "engine/lua/calls/direct_results.h"
#include "engine/lua/calls/effect_calls.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/output_feed.h"
#include "engine/lua/calls/passing.h"
#include "engine/lua/calls/planned_calls.h"
#include "engine/lua/calls/primitive.h"
#include "engine/lua/calls/relocated_options.h"
#include "engine/lua/calls/secrets/escaped_secrets.h"
#include "engine/lua/calls/secrets/live_credentials.h"
#include "engine/lua/calls/secrets/made_secrets.h"
#include "engine/lua/calls/secrets/secret_numbers.h"
#include "engine/lua/calls/stream_options.h"
#include "engine/lua/calls/traced_calls.h"
#include "engine/lua/error_value.h"
#include "engine/lua/output_text.h"
#include "engine/lua/registry.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/lua/watchdog.h"
#include "engine/module/parse_limit.h"

namespace runbook::lua {

namespace {

/// In a dry run: is the call made by a function in Lua that has "Dry run: execute"?
bool is_in_executed_body(lua_State* L) {
  return is_called_by(L, "executed");
}

/// Where nothing is repeated, nobody asks who handles the error.
bool handles_error(lua_State* L, const Scope& scope) {
  const Retries* retries = scope.attempt->retries;
  return retries != nullptr && retries->options.retry.attempts > 1 && is_in_pcall(L);
}

}  // namespace

struct Adapter::Impl {
  Impl(Scheduler& s, Session& session_in, Host& host_in, ModuleList modules_in,
       std::string secret_file)
      : scheduler(s),
        session(session_in),
        host(host_in),
        modules(std::move(modules_in)),
        primitives(modules),
        secrets(session, scheduler.state().sources(), std::move(secret_file)),
        effects(scheduler, session, host, primitives, secrets),
        traced(scheduler, session, host) {}

  static int call(lua_State* L);
  static int end_body(lua_State* L);
  void push_end_of_body(lua_State* L, ToldCall told);
  static int skip_body(lua_State* L);
  bool push_dry_run_rule(lua_State* L, const Primitive& primitive, const Json& options);
  int await_call(lua_State* L, const Primitive& primitive, Json options, Caller caller,
                 bool is_take);
  int push_body_arguments(lua_State* L, const Scope& scope, const Primitive& primitive,
                          const Json& options, bool is_told);
  int begin_traced_body(lua_State* L, const Primitive& primitive, Json options, bool is_told);
  TracedSpec traced_spec(lua_State* L, const Primitive& primitive);
  void check_input(const Primitive& primitive, const Json& options);
  int invoke(lua_State* L, const Primitive& primitive);
  Json compute(Scope& scope, const Function& function, Json options);
  Task<Json> compute_apart(Scope& scope, const Function& function, Json options);
  Task<Json> wait_for(Scope& scope, const Primitive& primitive, Json options, Caller caller);
  bool has_secrets(const Json& options) const;

  Scheduler& scheduler;
  Session& session;
  Host& host;
  const ModuleList modules;
  Primitives primitives;
  std::deque<Primitive> of_libraries;  ///< that lib/NAME.lua declares, and those of called recipes
  std::deque<ToldCall> bodies;         ///< of functions in Lua that a test has made for real
  MadeSecrets secrets;
  EffectCalls effects;
  TracedCalls traced;
};

int Adapter::Impl::call(lua_State* L) {
  auto* impl = static_cast<Impl*>(lua_touserdata(L, lua_upvalueindex(1)));
  const auto* primitive = static_cast<const Primitive*>(lua_touserdata(L, lua_upvalueindex(2)));
  return impl->invoke(L, *primitive);
}

/// Takes what a body has returned.
int Adapter::Impl::end_body(lua_State* L) {
  auto* impl = static_cast<Impl*>(lua_touserdata(L, lua_upvalueindex(1)));
  const auto* told = static_cast<const ToldCall*>(lua_touserdata(L, lua_upvalueindex(2)));
  return impl->scheduler.at_once(L, [&](lua_State* state) {
    impl->effects.end_body(*told, to_json(state, 1, fmt::format("the result of {}", told->name)));
    return 0;
  });
}

void Adapter::Impl::push_end_of_body(lua_State* L, ToldCall told) {
  lua_pushlightuserdata(L, this);
  lua_pushlightuserdata(L, &bodies.emplace_back(std::move(told)));
  lua_pushcclosure(L, guarded<end_body>, 2);
  scheduler.make_raising(L);
}

/// skip_body(options, preview?): plans a function in Lua as one call, without running its body.
int Adapter::Impl::skip_body(lua_State* L) {
  auto* impl = static_cast<Impl*>(lua_touserdata(L, lua_upvalueindex(1)));
  const auto* primitive = static_cast<const Primitive*>(lua_touserdata(L, lua_upvalueindex(2)));
  Caller caller{.site = where(L)};
  if (lua_isfunction(L, 2)) {
    caller.lua_preview = Ref(impl->scheduler.state().main(), L, 2);
  }
  return impl->await_call(L, *primitive, to_json(L, 1, primitive->name), std::move(caller), false);
}

/// Pushes the third and fourth result of `take` (core/declared.lua) for a function in Lua that a
/// dry run executes or skips. Returns false, and pushes nothing, if its body runs as usual.
bool Adapter::Impl::push_dry_run_rule(lua_State* L, const Primitive& primitive,
                                      const Json& options) {
  const Function& function = *primitive.function;
  const Effect effect = declared_effect(function, options);
  if (function.executes_in_dry_run) {
    lua_pushnil(L);
    lua_pushboolean(L, 1);
    return true;
  }
  if (effect == Effect::pure || effect == Effect::read || is_in_executed_body(L) ||
      (effect == Effect::once && has_unclaimed_call(session.state(), scheduler.scope()))) {
    return false;
  }
  lua_pushnil(L);
  lua_pushlightuserdata(L, this);
  lua_pushlightuserdata(L, const_cast<Primitive*>(&primitive));
  lua_pushcclosure(L, guarded<skip_body>, 2);
  scheduler.make_raising(L);
  return true;
}

/// Pushes the first four results of `take` (core/declared.lua) for a body that is to run.
int Adapter::Impl::push_body_arguments(lua_State* L, const Scope& scope, const Primitive& primitive,
                                       const Json& options, bool is_told) {
  const int top = lua_gettop(L) + 4;
  lua_pushboolean(L, 0);
  push_result(L, options, Form::stored);
  const bool is_planned = session.dry_run != nullptr && push_dry_run_rule(L, primitive, options);
  if (!is_planned && is_told) {
    push_end_of_body(L, effects.begin_body(scope, primitive, options));
  }
  lua_settop(L, top);
  return 4;
}

int Adapter::Impl::begin_traced_body(lua_State* L, const Primitive& primitive, Json options,
                                     bool is_told) {
  return scheduler.await(
      L,
      [this, &primitive, is_told, options = std::move(options),
       spec = traced_spec(L, primitive)](Scope& scope) mutable -> Task<Scheduler::Push> {
        std::optional<Json> earlier = traced.begin_body(scope, primitive, options, std::move(spec));
        Scheduler::Push push = [this, &scope, &primitive, &options, is_told,
                                earlier](lua_State* state) {
          if (earlier) {
            lua_pushboolean(state, 1);
            push_result(state, *earlier, Form::stored);
            return 2;
          }
          push_body_arguments(state, scope, primitive, options, is_told);
          traced.push_end_of_body(state);
          return 5;
        };
        co_return push;
      });
}

TracedSpec Adapter::Impl::traced_spec(lua_State* L, const Primitive& primitive) {
  const bool is_polling = scheduler.scope().attempt->number > 1 && is_called_by(L, "polled");
  const bool is_built_in =
      !primitive.function->in_lua || primitives.find(primitive.name) != nullptr;
  return traced.spec_of(primitive, where(L), is_polling, is_built_in);
}

void Adapter::Impl::check_input(const Primitive& primitive, const Json& options) {
  const Effect effect = declared_effect(*primitive.function, options);
  if (effect == Effect::pure) {
    return;
  }
  check_stream_options(primitive.name, options);
  check_expected_statuses(primitive, options);
  if (!session.vault.empty()) {
    refuse_secret_paths(primitive.name, *primitive.function, options, host.root, session.vault);
  }
  if (effect == Effect::read) {
    return;
  }
  // An earlier version may have finished this call, which is then only replayed.
  const std::vector<std::string> masked = redacted_inputs(session, host, primitive, options);
  if (!masked.empty() &&
      (effect != Effect::once || !has_unclaimed_call(session.state(), scheduler.scope()))) {
    reject_redacted_input(primitive, masked.front());
  }
}

int Adapter::Impl::invoke(lua_State* L, const Primitive& primitive) {
  const Function& function = *primitive.function;
  Json options;
  std::optional<Error> refused;
  try {
    options = read_arguments(L, primitive.name, function, host.root);
    traced.inherit_reads(function, options);
    check_input(primitive, options);
    track_inputs(L, session, scheduler.scope(), primitive, options);
  } catch (const Error& error) {
    refused = error;
  }
  if (session.dry_run != nullptr && !refused && lacks_input(scheduler.scope(), function, options)) {
    return scheduler.at_once(
        L, [&](lua_State* state) { return push_unknown_result(state, primitive); });
  }
  std::shared_ptr<ShownCall> enclosing = effects.prompts().track(L, primitive, options);
  auto output = host.of_session<OutputFeed>().track(L, scheduler.scope(), function, options);
  // In a test: is the call made by a function in Lua that is made for real, or by its probe?
  const bool is_real = host.answers != nullptr && is_called_by(L, "for_real");
  const CallAnswers* answers = is_real ? nullptr : host.answers;
  const bool is_answered = answers != nullptr && answers->answers(primitive.name);
  if (!refused && function.in_lua && !is_answered) {
    const bool is_told = answers != nullptr && answers->makes_real(primitive.name);
    if (lua_isyieldable(L) != 0 && traced.traces_body(function, options)) {
      return begin_traced_body(L, primitive, std::move(options), is_told);
    }
    return scheduler.at_once(L, [&](lua_State* state) {
      return push_body_arguments(state, scheduler.scope(), primitive, options, is_told);
    });
  }
  if (refused || function.compute != nullptr) {
    return scheduler.at_once(L, [&](lua_State* state) {
      if (refused) {
        throw *refused;
      }
      const Watchdog::InPrimitive running(primitive.name.c_str());
      if (!push_decoded_json(state, session.vault, primitive, options)) {
        const Json result = compute(scheduler.scope(), function, std::move(options));
        push_result(state, result, function.tagged ? Form::stored : Form::plain);
      }
      return 1;
    });
  }
  Caller caller{.handles_error = handles_error(L, scheduler.scope()), .is_real = is_real};
  caller.enclosing = std::move(enclosing);
  caller.output = std::move(output);
  if (session.dry_run != nullptr) {
    caller.is_executed = is_in_executed_body(L);
    caller.site = where(L);
  }
  return await_call(L, primitive, std::move(options), std::move(caller), function.in_lua);
}

/// `is_take`: the caller is core/declared.lua, which expects `true` before the result.
int Adapter::Impl::await_call(lua_State* L, const Primitive& primitive, Json options, Caller caller,
                              bool is_take) {
  caller.traced = traced_spec(L, primitive);
  return scheduler.await(
      L,
      [this, &primitive, is_take, caller = std::move(caller),
       options = std::move(options)](Scope& scope) mutable -> Task<Scheduler::Push> {
        const std::shared_ptr<OutputSource> output = caller.output;
        Json result = co_await wait_for(scope, primitive, std::move(options), std::move(caller));
        if (Scheduler::Push rows = take_packed_rows(scheduler.state().main(), primitive, result)) {
          co_return rows;
        }
        co_return [this, &scope, is_take, output, result = std::move(result)](lua_State* state) {
          if (is_take) {
            lua_pushboolean(state, 1);
          }
          push_call_result(state, *scope.attempt, result);
          host.of_session<OutputFeed>().watch(state, output);
          return is_take ? 2 : 1;
        };
      });
}

bool Adapter::Impl::has_secrets(const Json& options) const {
  return !session.vault.empty() &&
         session.vault.mentions(options.dump(-1, ' ', false, Json::error_handler_t::replace));
}

// Pure primitives: no scope rules. Those that look at text get secret values, and what they return
// is a secret again. The others write text around secrets, or read it.
Json Adapter::Impl::compute(Scope& scope, const Function& function, Json options) {
  const auto compute_with = [&](Json given) {
    LiveCall call(session, &scope, host, std::move(given), scope.cancel, {}, {});
    const ParseBudget budget(parse_limit(call), function.name);
    return function.compute(call);
  };
  if (!has_secrets(options)) {
    return compute_with(std::move(options));
  }
  if (!function.reveals) {
    return compute_around_numbers(session.vault, function, options, [&](const Json& given) {
      return compute_around_secrets(session.vault, given, compute_with);
    });
  }
  Json result = compute_with(session.vault.reveal(options));
  return function.result_public ? result : secrets.derive(std::move(result));
}

// The same for one that takes long: the loop goes on meanwhile.
Task<Json> Adapter::Impl::compute_apart(Scope& scope, const Function& function, Json options) {
  const bool is_revealed = function.reveals && has_secrets(options);
  LiveCall call(session, &scope, host, is_revealed ? session.vault.reveal(options) : options,
                scope.cancel, {}, {});
  Json result = co_await function.run(call);
  result = function.tagged ? std::move(result) : escape_keys(std::move(result));
  co_return is_revealed && !function.result_public ? secrets.derive(std::move(result))
                                                   : std::move(result);
}

Task<Json> Adapter::Impl::wait_for(Scope& scope, const Primitive& primitive, Json options,
                                   Caller caller) {
  const Function& function = *primitive.function;
  if (function.effect == Effect::pure && function.effect_of == nullptr) {
    return compute_apart(scope, function, std::move(options));
  }
  return effects.perform(scope, primitive, std::move(options), std::move(caller));
}

Adapter::Adapter(Scheduler& scheduler, Session& session, Host& host, const ModuleList& modules,
                 std::string secret_file)
    : impl_(std::make_unique<Impl>(scheduler, session, host, modules, std::move(secret_file))) {
  check_output_reads(scheduler.state().main(), &session.settings.replay_only);
}

Adapter::~Adapter() {
  check_output_reads(impl_->scheduler.state().main(), nullptr);
}

void Adapter::limit(Permissions permissions) {
  impl_->effects.limit(std::move(permissions));
}

void Adapter::delete_secrets(const std::vector<std::string>& names) {
  impl_->secrets.erase(names);
}

void Adapter::keep_secret(const std::string& name, const std::string& value) {
  impl_->secrets.keep(name, value);
}

void Adapter::find_child_probes_by(std::function<Ref(const std::string& step)> find) {
  impl_->effects.module_probes().probe_of_child = std::move(find);
}

void Adapter::push_primitive(lua_State* L, const Module& module, const Function& function,
                             const ChildRecipe* recipe) {
  const std::string name = fmt::format("{}.{}", module.name, function.name);
  const Primitive* known = impl_->primitives.find(name);
  const bool is_known = known != nullptr && known->function == &function && recipe == nullptr;
  const Primitive& primitive =
      is_known ? *known
               : impl_->of_libraries.emplace_back(Primitive{&module, &function, name, recipe});
  lua_pushlightuserdata(L, impl_.get());
  lua_pushlightuserdata(L, const_cast<Primitive*>(&primitive));
  lua_pushcclosure(L, guarded<Impl::call>, 2);
  impl_->scheduler.make_raising(L);
}

const ModuleList& Adapter::modules() const {
  return impl_->modules;
}

Task<std::optional<Outcome>> Adapter::probe(const CallState& call, CancelPtr cancel) {
  return impl_->effects.probe(call, std::move(cancel));
}

Task<std::string> Adapter::read_back(const CallState& call) {
  return impl_->effects.read_back(call);
}

Json Adapter::present_arguments(const CallState& call) const {
  const RunLocations& locations = impl_->session.locations;
  if (!locations.kept_root().empty()) {
    return call.arguments;
  }
  return with_present_paths(locations, call, impl_->primitives).arguments;
}

}  // namespace runbook::lua
