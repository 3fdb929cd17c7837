#include "engine/lua/globals/child_globals.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include <lua.hpp>

#include "engine/base/text/suggestion.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// Returns the table of named values at `index`; an empty one for nil.
Json named_values(lua_State* L, int index, std::string_view what) {
  if (lua_isnoneornil(L, index)) {
    return Json::object();
  }
  Json values = to_json(L, index, what);
  if (!values.is_structured() || (values.is_array() && !values.empty())) {
    refuse(Code::option_invalid, fmt::format("{} must be a table of named values", what));
  }
  return values.is_object() ? values : Json::object();
}

// run_recipe(recipe, parameters?, options?)
int global_run_recipe(Globals& globals, lua_State* L) {
  if (lua_type(L, 1) != LUA_TSTRING) {
    refuse(Code::option_invalid,
           fmt::format("run_recipe needs the name of a recipe, not {}", kind_of(L, 1)));
  }
  RecipeCall call{.recipe = text_at(L, 1),
                  .parameters = named_values(L, 2, "run_recipe: the parameters"),
                  .caller = globals.caller};
  const Json options = named_values(L, 3, "run_recipe: the options");
  for (const auto& [option, value] : options.items()) {
    if (option != "name" && option != "renamed_from") {
      refuse(Code::option_unknown,
             fmt::format("run_recipe has no option \"{}\"{}", option,
                         did_you_mean_or_all(option, {"name", "renamed_from"})),
             "the recipe's parameters are the second argument, and options are the third");
    }
    if (!value.is_string()) {
      refuse(Code::option_invalid, fmt::format("run_recipe: {} must be a string", option));
    }
  }
  call.name = options.value("name", "");
  call.renamed_from = options.value("renamed_from", "");
  return globals.scheduler.await(
      L, [&globals, call = std::move(call)](Scope& scope) -> Task<Scheduler::Push> {
        Json outputs = co_await globals.hooks.run_recipe(scope, call);
        co_return [outputs = std::move(outputs)](lua_State* state) {
          push(state, outputs);
          return 1;
        };
      });
}

/// Returns the next entry of `endings` for the calling recipe.
ChildEnding next_ending(Globals& globals, const std::vector<ChildEnding>& endings,
                        std::string_view global, Ref function) {
  const ChildRecipe& recipe = *globals.caller;
  if (globals.scheduler.scope().attempt->path != recipe.step) {
    refuse(
        Code::wrong_place,
        fmt::format("{} must be called at the top level of the recipe, not inside a step", global));
  }
  if (is_ending(recipe.path)) {
    refuse(Code::wrong_place,
           fmt::format("{} uses {}, so it cannot be called from finally, on_fail or undo",
                       recipe.file, global));
  }
  const auto before = std::ranges::count(endings, recipe.path, &ChildEnding::path);
  return {.path = recipe.path,
          .number = static_cast<std::size_t>(before) + 1,
          .after = globals.finally.size(),
          .order = globals.session.state().last,
          .function = std::move(function)};
}

}  // namespace

std::vector<HostFunction> child_functions() {
  return {{"run_recipe", global_run_recipe}};
}

Json child_parameters(ChildRecipe& recipe) {
  if (std::exchange(recipe.has_called_header, true)) {
    refuse(Code::recipe_too_late, "recipe{} is called a second time",
           "to use another recipe, call it with run_recipe instead of require");
  }
  if (!recipe.parameters) {
    refuse(Code::recipe_too_late,
           "recipe{} is called after code that requires a run, such as a step",
           "move the recipe{} call to the top of the file");
  }
  return *recipe.parameters;
}

void set_child_outputs(Session& session, const ChildRecipe& recipe, const Json& values) {
  const Json* recorded = records::kChildOutputs.find(session.state(), recipe.path);
  Json merged = recorded == nullptr ? Json::object() : *recorded;
  merged.update(values);
  if (!session.settings.replay_only && (recorded == nullptr || merged != *recorded)) {
    session.journal.append(records::kChildOutputs.event(merged), recipe.path);
  }
}

// The order is recorded, because concurrent children register in another order in each session.
void add_child_finally(Globals& globals, Ref function) {
  ChildEnding ending = next_ending(globals, globals.child_finally, "finally", std::move(function));
  Session& session = globals.session;
  const std::string key = std::to_string(ending.number);
  if (const auto recorded = records::kChildFinally.find(session.state(), ending.path, key)) {
    ending.after = recorded->after;
    ending.order = recorded->order;
  } else if (!session.settings.replay_only) {
    session.journal.append(
        records::kChildFinally.event({.after = ending.after, .order = ending.order}, key),
        globals.caller->path);
  }
  globals.child_finally.push_back(std::move(ending));
}

void add_child_on_fail(Globals& globals, Ref function) {
  globals.child_on_fail.push_back(
      next_ending(globals, globals.child_on_fail, "on_fail", std::move(function)));
}

}  // namespace runbook::lua
