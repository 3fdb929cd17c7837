#include "engine/resume/code/evaluation.h"

#include <algorithm>
#include <ctime>
#include <optional>
#include <utility>

#include <lua.hpp>

#include "engine/base/path.h"
#include "engine/journal/loops/loop_records.h"
#include "engine/journal/loops/tolerated_items.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/error_value.h"
#include "engine/lua/globals/item_keys.h"
#include "engine/lua/globals/setup_results.h"
#include "engine/lua/lazy.h"
#include "engine/lua/loader.h"
#include "engine/lua/registry.h"
#include "engine/lua/source.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/recipe/project.h"
#include "engine/recipe/pure_primitives.h"
#include "engine/resume/code/evaluated_values.h"
#include "engine/resume/code/step_values.h"
#include "engine/session/session_record.h"
#include "engine/step/recorded_ends.h"
#include "engine/step/values/variables.h"

namespace runbook {
namespace {

/// Opening the library sets a global, which the sandbox forbids, and turns the compiler on.
void push_jit_util(lua_State* L) {
  const int globals = lua_gettop(L) + 1;
  lua_pushvalue(L, LUA_GLOBALSINDEX);
  lua_newtable(L);
  lua_replace(L, LUA_GLOBALSINDEX);
  lua_pushcfunction(L, luaopen_jit);
  lua_call(L, 0, 0);
  luaJIT_setmode(L, 0, LUAJIT_MODE_ENGINE | LUAJIT_MODE_OFF);
  lua_getfield(L, LUA_REGISTRYINDEX, "_PRELOAD");
  lua_getfield(L, -1, "jit.util");
  lua_call(L, 0, 1);
  lua_insert(L, globals);
  lua_pop(L, 1);
  lua_replace(L, LUA_GLOBALSINDEX);
}

// upvalue(function, index)
int push_function_upvalue(lua_State* L) {
  return lua_getupvalue(L, 1, luaL_checkint(L, 2)) == nullptr ? 0 : 1;
}

// userdata(metatable)
int push_empty_userdata(lua_State* L) {
  lua_newuserdata(L, 0);
  lua_pushvalue(L, 1);
  lua_setmetatable(L, -2);
  return 1;
}

class EvaluationPass {
 public:
  EvaluationPass(EvaluationContext& context, const EvaluatedRecipe& recipe, Evaluation& result)
      : context_(context),
        recipe_(recipe),
        result_(result),
        session_(context.parts.session),
        loop_(clock_),
        pure_(loop_, context.parts.host.root),
        state_({.time = context.time_left, .grace = std::chrono::minutes(1)},
               {.print = {},
                .before_exit = {},
                .secret = context.parts.state.hooks().secret,
                .guess_used = {}}),
        scheduler_(state_, nullptr),
        loader_(state_, context.root, recipe_of_name(context.root, recipe.file), loader_host()) {
    pure_.host().run_folder = context.parts.host.run_folder;
  }

  void run() {
    install_globals();
    loader_.push_recipe(state_.main());
    state_.call(state_.main(), 0, 0);
  }

 private:
  lua::LoaderHost loader_host() {
    lua::LoaderHost host;
    host.modules = context_.parts.adapter.modules();
    host.source = recipe_.source;
    host.hides_null_fields = hides_null_fields(session_.state());
    host.shows_mentioned_null = session_.state().old_rules.shows_mentioned_null;
    host.loaded = [this](const std::string& path, const std::string& text) {
      result_.sources[path] = text;
    };
    host.push_primitive = [this](lua_State* L, const Module& module, const Function& function) {
      make_primitive_.push(L);
      lua_pushboolean(L, function.in_lua ? 1 : 0);
      state_.call(L, pure_.push(L, scheduler_, module, function) ? 2 : 1, 1);
    };
    return host;
  }

  template <auto method>
  static int call(lua_State* L) {
    return (static_cast<EvaluationPass*>(lua_touserdata(L, lua_upvalueindex(1)))->*method)(L);
  }

  void push_natives(lua_State* L) {
    lua::push(L, {{"pending", kPendingValue},
                  {"opaque", kOpaqueValue},
                  {"scope", recipe_.scope},
                  {"run_id", context_.parts.run_id},
                  {"has_limit", !recorded_limit(session_.state()).empty()},
                  {"is_listing", recipe_.listing != EvaluatedRecipe::Listing::none},
                  {"has_old_library", recipe_.has_old_library},
                  {"parameters", recipe_.parameters}});
    for (const luaL_Reg& native :
         {luaL_Reg{"upvalue", push_function_upvalue},
          {"userdata", push_empty_userdata},
          {"path", lua::guarded<call<&EvaluationPass::step_path>>},
          {"node", lua::guarded<call<&EvaluationPass::node>>},
          {"wanted", lua::guarded<call<&EvaluationPass::wanted>>},
          {"reach", lua::guarded<call<&EvaluationPass::reach>>},
          {"report", lua::guarded<call<&EvaluationPass::report>>},
          {"result", lua::guarded<call<&EvaluationPass::result>>},
          {"children", lua::guarded<call<&EvaluationPass::children>>},
          {"recorded", lua::guarded<call<&EvaluationPass::recorded>>},
          {"parameter_reads", lua::guarded<call<&EvaluationPass::parameter_reads>>},
          {"setup", lua::guarded<call<&EvaluationPass::setup>>},
          {"secret", lua::guarded<call<&EvaluationPass::secret>>},
          {"called_recipe", lua::guarded<call<&EvaluationPass::called_recipe>>},
          {"loaded_files", call<&EvaluationPass::loaded_files>}}) {
      lua_pushlightuserdata(L, this);
      lua_pushcclosure(L, native.func, 1);
      lua_setfield(L, -2, native.name);
    }
    luaL_newmetatable(L, lua::kHostFunctions);
    lua_setfield(L, -2, "module_host");
  }

  void install_globals() {
    lua_State* L = state_.main();
    push_natives(L);
    const int natives = lua_gettop(L);
    push_jit_util(L);
    lua_pushvalue(L, -1);
    lua::run_stdlib(state_, "core/bytecode", 1);
    lua_pushvalue(L, natives);
    lua::run_stdlib(state_, "core/capture", 3);
    lua_pushvalue(L, natives);
    lua::run_stdlib(state_, "core/evaluation", 2);
    const int evaluation = lua_gettop(L);
    lua_getfield(L, evaluation, "primitive");
    make_primitive_ = lua::Ref(L, L, -1);
    lua_getfield(L, evaluation, "complete");
    lua_getfield(L, evaluation, "host");
    lua_pushboolean(L, !hides_null_fields(session_.state()) && recipe_.scope.empty() ? 1 : 0);
    lua::run_stdlib(state_, "core/globals", 2);
    state_.call(L, 1, 1);
    for (lua_pushnil(L); lua_next(L, -2) != 0;) {
      state_.set_global(lua_tostring(L, -2));
    }
    lua::run_stdlib(state_, "param", 0);
    state_.set_global("param");
    lua_settop(L, natives - 1);
  }

  // node(shape, { name, node, … }?)
  int node(lua_State* L) {
    ValueGraph::Parts parts;
    const int count = lua_istable(L, 2) ? static_cast<int>(lua_objlen(L, 2)) : 0;
    for (int index = 1; index < count; index += 2) {
      lua_rawgeti(L, 2, index);
      lua_rawgeti(L, 2, index + 1);
      parts.emplace_back(lua::text_at(L, -2), static_cast<ValueGraph::Id>(lua_tointeger(L, -1)));
      lua_pop(L, 2);
    }
    lua_pushinteger(
        L, static_cast<lua_Integer>(context_.graph.add(lua::text_at(L, 1), std::move(parts))));
    return 1;
  }

  /// Returns the first argument as the path that the run has now, after any renames.
  std::string present_path(lua_State* L) const {
    return context_.versions.present_path(lua::text_at(L, 1), recipe_.results_at);
  }

  // wanted(path): whether it needs a snapshot, is entered, is recorded, and is entered as new
  int wanted(lua_State* L) const {
    using enum EvaluatedRecipe::Listing;
    const std::string path = present_path(L);
    const auto below = recipe_.wanted.lower_bound(path + '/');
    const StepState* step = session_.state().find_step(path);
    const bool is_new = step == nullptr || step->attempts == 0 || !has_result(step->state);
    lua_pushboolean(L, recipe_.listing == none && recipe_.wanted.contains(path) ? 1 : 0);
    const bool is_entered =
        (below != recipe_.wanted.end() && is_under(*below, path)) ||
        context_.versions.has_rename_below(lua::text_at(L, 1), recipe_.results_at);
    lua_pushboolean(L, is_entered ? 1 : 0);
    lua_pushboolean(L, step != nullptr ? 1 : 0);
    lua_pushboolean(L, recipe_.listing == with_new_steps && is_new ? 1 : 0);
    return 4;
  }

  // path(scope, name, is_key)
  int step_path(lua_State* L) const {
    const std::string scope = lua::text_at(L, 1);
    const std::string name = lua::text_at(L, 2);
    const bool is_key = lua_toboolean(L, 3) != 0;
    const RunState& state = session_.state();
    lua::push(
        L, join_path(scope, is_key ? escape_key(lua::masked_item_key(state, scope, name)) : name));
    return 1;
  }

  // reach(path, item, renamed_from, function?, is_call?, question?, options?)
  int reach(lua_State* L) {
    const bool has_body = recipe_.listing != EvaluatedRecipe::Listing::none && lua_isfunction(L, 4);
    result_.requests.push_back(
        {.path = lua::text_at(L, 1),
         .item = lua::text_at(L, 2),
         .is_renamed = lua_toboolean(L, 3) != 0,
         .renamed_from = lua_type(L, 3) == LUA_TSTRING ? lua::text_at(L, 3) : std::string(),
         .body = has_body ? state_.sources().of(L, 4).hash : 0,
         .is_call = lua_toboolean(L, 5) != 0,
         .has_function = lua_isfunction(L, 4),
         .question = lua_istable(L, 6) ? lua::to_json(L, 6, "the question") : Json(),
         .options = lua_istable(L, 7) ? lua::to_json(L, 7, "the options").get<ChangeOptions>()
                                      : ChangeOptions()});
    return 0;
  }

  // report(path, node): whether that was the last wanted path
  int report(lua_State* L) {
    const std::string path = present_path(L);
    const auto snapshot = static_cast<ValueGraph::Id>(lua_tointeger(L, 2));
    if (recipe_.changes_result && recipe_.changes_result(path, snapshot)) {
      changing_.insert(path);
    }
    if (result_.has_changed_setup) {
      result_.after_changed_setup.insert(path);
    }
    result_.snapshots.emplace(path, snapshot);
    result_.awaited.merge(unfinished_);
    lua_pushboolean(L, result_.snapshots.size() == recipe_.wanted.size() ? 1 : 0);
    return 1;
  }

  // result(path): "ok", "changing", "failed", "tolerated" or "pending", and the result or error
  int result(lua_State* L) {
    const RunState& state = session_.state();
    const std::string path = present_path(L);
    const StepState* step = context_.versions.step_at(state, path, recipe_.results_at);
    if (const StepState* now = state.find_step(path);
        now == nullptr || !has_recorded_end(state, *now)) {
      (step == now ? unfinished_ : result_.awaited).insert(path);
    }
    if (step != nullptr && has_result(step->state)) {
      lua::push_lazy(L, session_.locations.result_of(*step));
      lua_pushstring(L, changing_.contains(path) && !lua_isnil(L, -1) ? "changing" : "ok");
      lua_insert(L, -2);
    } else if (step != nullptr && has_recorded_end(state, *step)) {
      lua_pushstring(L, is_tolerated(state, *step) ? "tolerated" : "failed");
      lua::push_error(L, recorded_error(session_, *step));
    } else {
      lua_pushliteral(L, "pending");
      lua_pushnil(L);
    }
    return 2;
  }

  // children(loop, are_items): the paths of its recorded items, or else of its checks
  int children(lua_State* L) const {
    const std::string loop = present_path(L);
    Json paths = Json::array();
    for (const StepState* step : session_.state().steps.under(loop)) {
      // An item that was skipped in advance has no kind yet.
      const bool is_item =
          step->kind == Kind::item ||
          (recipe_.listing != EvaluatedRecipe::Listing::none && step->attempts == 0);
      if (parent_path(step->path) == loop && is_item == (lua_toboolean(L, 2) != 0)) {
        paths.push_back(step->path);
      }
    }
    lua::push(L, paths);
    return 1;
  }

  // recorded(scope, function, key): the value, and whether it was the default of `env`
  int recorded(lua_State* L) const {
    const std::string scope = present_path(L);
    const std::string key = lua::text_at(L, 3);
    const bool is_present = recipe_.present_variables.contains(key.substr(1));
    return push_evaluated_value(L, session_, scope, lua::text_at(L, 2), key,
                                is_present ? session_.state().last : recipe_.results_at);
  }

  // parameter_reads(path?): the members of ParameterReads, as lists or false. No path: of `setup`
  int parameter_reads(lua_State* L) {
    if (!recipe_.scope.empty()) {
      return 0;
    }
    if (!step_values_) {
      step_values_.emplace(session_.state());
    }
    ParameterReads reads;
    if (lua_isnoneornil(L, 1)) {
      reads.own = reads.earlier = step_values_->parameters_of_setup();
    } else if (const StepState* step = session_.state().find_step(present_path(L))) {
      reads = step_values_->parameters_of(*step);
    }
    for (const ParameterReads::Names& names : {reads.own, reads.earlier}) {
      lua::push(L, names ? Json(*names) : Json(false));
    }
    return 2;
  }

  /// The records do not tell which call of `setup` has used the variable.
  bool has_changed_setup_variable() const {
    const UsedValues used = records::kSetupValues.find(session_.state()).value_or(UsedValues());
    return std::ranges::any_of(used.variables, [this](const std::string& name) {
      return !recipe_.present_variables.contains(name) &&
             has_inherited_change(session_, name, recipe_.results_at, recipe_.results_at);
    });
  }

  /// Returns null if there is none. An edit may shift the positions of the calls.
  const Evaluation::Setup* take_equal_setup(const std::string& scope, ValueGraph::Id snapshot) {
    const Evaluation::Setup* found = nullptr;
    for (const Evaluation::Setup& other : recipe_.current->setups) {
      if (other.scope == scope && context_.graph.compare(other.snapshot, snapshot).empty()) {
        found = &other;
        if (taken_setups_.insert(found).second) {
          break;
        }
      }
    }
    return found;
  }

  // setup(scope, position, node): "changed", "unknown", or "ok" and the result
  int setup(lua_State* L) {
    const std::string scope = lua::text_at(L, 1);
    const auto snapshot = static_cast<ValueGraph::Id>(lua_tointeger(L, 3));
    std::optional<Json> value;
    if (recipe_.current == nullptr) {
      value = lua::kept_setup_result(context_.parts.state.main(), scope, luaL_checkint(L, 2));
      result_.setups.push_back({scope, snapshot, value});
    } else if (const Evaluation::Setup* equal =
                   has_changed_setup_variable() ? nullptr : take_equal_setup(scope, snapshot)) {
      value = equal->result;
    } else {
      result_.has_changed_setup = true;
      lua_pushliteral(L, "changed");
      return 1;
    }
    lua_pushstring(L, value ? "ok" : "unknown");
    if (!value || (value->is_null() && !session_.state().old_rules.setup_returns_null)) {
      return 1;
    }
    lua::push(L, *value);
    return 2;
  }

  int secret(lua_State* L) const {
    lua::push(L, session_.vault.placeholder(lua::text_at(L, 1)));
    return 1;
  }

  // called_recipe(scope, recipe, name?): the path and the outputs of the recorded call
  int called_recipe(lua_State* L) {
    const RunState& state = session_.state();
    const std::string scope = lua::text_at(L, 1);
    std::string path = join_path(scope, lua::text_at(L, 3));
    if (lua_isnoneornil(L, 3)) {
      const auto file = records::kChildFile.find(state, recipe_.file + ": " + lua::text_at(L, 2));
      for (const auto& child : records::kChildCall.all(state)) {
        if (parent_path(child.scope) == scope && child.value.file == file &&
            !called_.contains(child.scope)) {
          path = child.scope;
        }
      }
    }
    called_.insert(path);
    const Json* outputs = records::kChildOutputs.find(state, path);
    lua::push(L, path);
    lua::push(L, outputs == nullptr ? Json(false) : *outputs);
    return 2;
  }

  int loaded_files(lua_State* L) const {
    lua_pushinteger(L, static_cast<lua_Integer>(result_.sources.size()));
    return 1;
  }

  EvaluationContext& context_;
  const EvaluatedRecipe& recipe_;
  Evaluation& result_;
  const Session& session_;
  std::set<std::string> unfinished_, changing_, called_;
  std::set<const Evaluation::Setup*> taken_setups_;
  std::optional<StepValues> step_values_;
  SystemClock clock_;
  Loop loop_;  ///< never runs
  PurePrimitives pure_;
  lua::State state_;
  lua::Scheduler scheduler_;
  lua::Loader loader_;
  lua::Ref make_primitive_;
};

}  // namespace

Evaluation evaluate_recipe(EvaluationContext& context, const EvaluatedRecipe& recipe) {
  Evaluation result;
  const std::clock_t start = std::clock();
  try {
    if (context.time_left.count() > 0) {
      EvaluationPass(context, recipe, result).run();
    }
  } catch (const Error& error) {  // also ends a complete evaluation
    result.problem = error.message;
    context.has_run_out |= error.code == Code::runaway || error.code == Code::out_of_memory;
  }
  context.time_left -= std::chrono::milliseconds((std::clock() - start) * 1000 / CLOCKS_PER_SEC);
  if (recipe.listing != EvaluatedRecipe::Listing::none) {
    return result;
  }
  if (result.snapshots.size() == recipe.wanted.size()) {
    result.problem.clear();
  } else if (context.time_left.count() <= 0) {
    result.problem = "the comparison takes too long";
  }
  return result;
}

}  // namespace runbook
