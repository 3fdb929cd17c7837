#include "engine/recipe/pure_primitives.h"

#include <fmt/core.h>

#include <optional>
#include <utility>

#include <lua.hpp>

#include "engine/lua/calls/passing.h"
#include "engine/lua/error_value.h"
#include "engine/lua/values.h"

namespace runbook {
namespace {

/// A call of a pure primitive: it has options, and there is no run to ask for anything else.
class PureCall final : public Call {
 public:
  PureCall(Host& host, Json options) : Call(host, std::move(options), nullptr) {}
  void check_net(const std::string& /*url*/) const override { refuse_run(); }
  void log(Stream /*stream*/, std::string_view /*line*/) override { refuse_run(); }
  Task<void> amend(Json /*intent*/) override { refuse_run(); }
  Task<std::vector<OpenIntent>> open_intents(std::string /*resource*/) override { refuse_run(); }
  Task<void> lease(std::string /*name*/, std::chrono::milliseconds /*timeout*/) override {
    refuse_run();
  }
  Task<std::optional<Json>> state_get(std::string /*key*/) override { refuse_run(); }
  Task<std::vector<StateEntry>> state_list(std::string /*prefix*/) override { refuse_run(); }
  void state_put(std::string /*key*/, Json /*value*/) override { refuse_run(); }

 private:
  [[noreturn]] static void refuse_run() {
    refuse(Code::internal,
           "a primitive that is declared as pure tried to access the state of a run");
  }
};

}  // namespace

PurePrimitives::PurePrimitives(Loop& loop, const std::filesystem::path& root)
    : processes_(loop, nullptr, {}), http_(loop), host_{loop, processes_, http_, nullptr,
                                                        root, {},         {},    nullptr} {}

bool PurePrimitives::push(lua_State* L, lua::Scheduler& scheduler, const Module& module,
                          const Function& function) {
  if (function.compute == nullptr && (!function.in_lua || function.effect != Effect::pure)) {
    return false;
  }
  primitives_.push_back({scheduler, function, fmt::format("{}.{}", module.name, function.name)});
  lua_pushlightuserdata(L, this);
  lua_pushlightuserdata(L, &primitives_.back());
  lua_pushcclosure(L, lua::guarded<compute>, 2);
  scheduler.make_raising(L);
  return true;
}

int PurePrimitives::compute(lua_State* L) {
  auto* self = static_cast<PurePrimitives*>(lua_touserdata(L, lua_upvalueindex(1)));
  const auto* primitive = static_cast<const Primitive*>(lua_touserdata(L, lua_upvalueindex(2)));
  Json result;
  std::optional<Error> failure;
  const bool in_lua = primitive->function.in_lua;
  try {
    result = lua::read_arguments(L, primitive->name, primitive->function, self->host_.root);
    if (!in_lua) {
      PureCall call(self->host_, std::move(result));
      result = primitive->function.compute(call);
    }
  } catch (const Error& error) {
    failure = error;
  }
  return primitive->scheduler.at_once(L, [&](lua_State* state) {
    if (failure) {
      throw *failure;
    }
    if (in_lua) {
      lua_pushboolean(state, 0);
    }
    lua::push_result(state, result,
                     primitive->function.tagged ? lua::Form::stored : lua::Form::plain);
    return in_lua ? 2 : 1;
  });
}

}  // namespace runbook
