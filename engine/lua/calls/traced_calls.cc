#include "engine/lua/calls/traced_calls.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include <lua.hpp>

#include "engine/lua/calls/call_description.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/passing.h"
#include "engine/lua/error_value.h"
#include "engine/lua/lazy.h"
#include "engine/lua/output_text.h"
#include "engine/lua/values.h"
#include "engine/module/planned_objects.h"
#include "engine/step/replay/changed_field.h"
#include "engine/step/replay/replayed_call.h"

namespace runbook::lua {
namespace {

bool is_in_traced_body(const Attempt& attempt) {
  return attempt.replay && attempt.replay->running_body;
}

/// The results of pcall(body).
struct BodyEnd {
  std::optional<Error> error;
  Json result = Json::value_t::null;
  bool is_data = true;
  bool* is_stdout_used = nullptr;
};

BodyEnd read_body_end(lua_State* L) {
  BodyEnd end;
  lua_settop(L, 2);
  if (lua_toboolean(L, 1) == 0) {
    end.error = to_error(L, 2);
    return end;
  }
  end.is_stdout_used = take_stdout_flag(L, 2);  // tracing is not a use
  try {
    end.result = to_json(L, 2, "the result");
  } catch (const Error&) {  // such as a handle
    end.is_data = false;
  }
  flag_stdout_use(L, 2, end.is_stdout_used);
  return end;
}

Task<Scheduler::Push> finish_body(Attempt& attempt, BodyEnd end) {
  const std::unique_ptr<ReplayedCall> call = std::move(attempt.replay->running_body);
  bool is_replaced = false;
  if (!end.error) {
    is_replaced = call->finish(end.result, end.is_data) || attempt.watched_field.name != nullptr;
  } else if (std::optional<Json> earlier = call->fail(*end.error)) {
    end.result = std::move(*earlier);
    is_replaced = true;
  }
  Scheduler::Push push;
  if (is_replaced) {
    if (end.is_stdout_used != nullptr) {
      *end.is_stdout_used = true;  // the copy is not watched
    }
    push = [&attempt, result = std::move(end.result)](lua_State* L) {
      lua_pushboolean(L, 1);
      push_call_result(L, attempt, result);
      return 2;
    };
  }
  co_return push;
}

bool reports_change(const Function& function, bool is_built_in) {
  if (!is_built_in) {
    return true;  // it need not declare its result
  }
  return function.will_change == nullptr &&
         std::ranges::any_of(function.returns.fields, [&function](const Field& field) {
           return is_change_field(field.name, !function.in_lua) ||
                  (field.name == "outcome" && function.replay.has_outcomes);
         });
}

}  // namespace

TracedSpec TracedCalls::spec_of(const Primitive& primitive, std::string site, bool is_polling,
                                bool is_built_in) {
  return {.traits = &primitive.function->replay,
          .reverts_nothing = primitive.function->reverts_nothing || is_polling,
          .reports_change = reports_change(*primitive.function, is_built_in),
          .site = std::move(site),
          .describe = [this, &primitive](const Json& options) {
            LiveCall call(session_, nullptr, host_, options, nullptr, {}, {});
            return describe_call(primitive, call);
          }};
}

void TracedCalls::inherit_reads(const Function& function, Json& options) {
  const Scope& scope = scheduler_.scope();
  if (!scope.attempt->only_reads || scope.mode != Mode::act || is_in_traced_body(*scope.attempt) ||
      declared_effect(function, options) != Effect::once) {
    return;
  }
  const bool is_declared =
      options.contains("reads") || options.contains("as") || options.contains("creates");
  if (!is_declared && std::ranges::count(function.options, "reads", &Option::name) > 0) {
    options["reads"] = true;
  }
}

bool TracedCalls::traces_body(const Function& function, const Json& options) {
  const Scope& scope = scheduler_.scope();
  return session_.dry_run == nullptr && declared_effect(function, options) != Effect::pure &&
         ReplayedCall::is_traced(session_, scope) && !is_in_traced_body(*scope.attempt);
}

std::optional<Json> TracedCalls::begin_body(Scope& scope, const Primitive& primitive,
                                            const Json& options, TracedSpec traced) {
  CallSpec spec;
  spec.primitive = primitive.name;
  spec.effect = declared_effect(*primitive.function, options);
  spec.arguments = recordable(session_.vault, options);
  spec.traced = std::move(traced);
  auto call = std::make_unique<ReplayedCall>(session_, *scope.attempt, spec);
  std::optional<Json> earlier = call->replay();
  if (!earlier) {
    scope.attempt->replay->running_body = std::move(call);
  }
  return earlier;
}

void TracedCalls::push_end_of_body(lua_State* L) {
  lua_pushlightuserdata(L, this);
  lua_pushcclosure(L, guarded<end_body>, 1);
  scheduler_.make_raising(L);
}

// Only an operation of the scheduler can stop the session.
int TracedCalls::end_body(lua_State* L) {
  auto* calls = static_cast<TracedCalls*>(lua_touserdata(L, lua_upvalueindex(1)));
  return calls->scheduler_.await(L, [end = read_body_end(L)](Scope& scope) mutable {
    return finish_body(*scope.attempt, std::move(end));
  });
}

Task<bool> previews_no_change(Session& session, Host& host, Scope& scope, const Function& function,
                              Json options) {
  LiveCall call(session, nullptr, host, std::move(options), scope.cancel, {}, {});
  bool is_unchanged = false;
  try {
    const Preview preview = co_await function.preview(call);
    is_unchanged = preview.verdict == Preview::Verdict::unchanged;
  } catch (const Error& error) {
    session.log(scope, "cannot preview the repeated call: " + error.message);
  }
  host.of_session<ObjectsByPreview>().erase(&call);
  co_return is_unchanged;
}

void push_call_result(lua_State* L, Attempt& attempt, const Json& result) {
  const WatchedField field = std::exchange(attempt.watched_field, {});
  if (field.name == nullptr) {
    push_result(L, result, Form::stored);
  } else {
    push_watched(L, result, field.name, field.is_used);
  }
}

bool has_unclaimed_call(const RunState& state, const Scope& scope) {
  const StepState* step = state.find_step(scope.attempt->path);
  return step != nullptr && std::ranges::any_of(state.calls_of(*step), [&](const CallState* call) {
           return call->end == CallState::End::ok && !scope.attempt->claimed.contains(call->begun);
         });
}

}  // namespace runbook::lua
