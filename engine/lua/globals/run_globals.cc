#include "engine/lua/globals/run_globals.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include <lua.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/lua/globals/child_globals.h"
#include "engine/lua/globals/known_options.h"
#include "engine/lua/globals/note_options.h"
#include "engine/lua/globals/on_fail.h"
#include "engine/lua/globals/setup.h"
#include "engine/lua/globals/targets.h"
#include "engine/lua/lazy.h"
#include "engine/lua/markers.h"
#include "engine/lua/shown_value.h"
#include "engine/lua/unknown.h"
#include "engine/lua/values.h"
#include "engine/step/dry_run.h"
#include "engine/step/values/value_tracker.h"

namespace runbook::lua {
namespace {

std::string text_argument(lua_State* L, int index, std::string_view what) {
  if (lua_type(L, index) != LUA_TSTRING) {
    refuse(Code::option_invalid,
           fmt::format("{} must be a string, not {}", what, kind_of(L, index)));
  }
  std::size_t size = 0;
  const char* text = lua_tolstring(L, index, &size);
  return {text, size};
}

/// What is told to people may be a number, true or false too, as for print.
std::string told_argument(lua_State* L, int index, std::string_view what) {
  if (lua_isboolean(L, index)) {
    return lua_toboolean(L, index) != 0 ? "true" : "false";
  }
  if (lua_type(L, index) != LUA_TNUMBER) {
    return text_argument(L, index, what);
  }
  lua_pushvalue(L, index);  // the copy becomes text
  std::string text = lua_tostring(L, -1);
  lua_pop(L, 1);
  return text;
}

/// Returns the name of recipe{ lock = }. Throws Error if it is no text, or holds a secret.
Task<std::string> lock_name(Globals& globals, const RecipeTable& table, Scope& scope,
                            Scheduler::Push parameters) {
  Json name = table.data.at("lock");  // true stands for a function
  if (table.lock) {
    name = co_await globals.look(table.lock, scope, std::move(parameters));
  }
  if (!name.is_string()) {
    throw Error(Code::recipe_header_invalid, "recipe{ lock } must return a string");
  }
  if (globals.session.vault.mentions(name.get<std::string>())) {
    throw Error(Code::recipe_header_invalid,
                "recipe{ lock } contains a secret, but lock names must be readable by other runs");
  }
  co_return name.get<std::string>();
}

/// Returns the target as one of this recipe, which is null for the run's own.
Target of_recipe(Target target, const ChildRecipe* recipe) {
  target.name = name_in_run(recipe, target.name);
  if (recipe != nullptr) {
    target.recipe_path = recipe->path;
  }
  return target;
}

/// Returns a function that records which parameters each step reads; empty if there are none.
ViewObserver parameter_observer(Globals& globals, const RecipeTable& table) {
  const Json declared = table.data.value("params", Json());
  if (declared.empty()) {
    return {};
  }
  ValueTracker& tracker = ValueTracker::of(globals.session);
  tracker.watch_parameters();
  return [&tracker, &scheduler = globals.scheduler, declared](const char* name) {
    if (name == nullptr) {
      tracker.add_parameter(scheduler.running_scope(), std::nullopt);
    } else if (declared.contains(name)) {
      tracker.add_parameter(scheduler.running_scope(), name);
    }
  };
}

// recipe { … }: the parameters, read-only.
int global_recipe(Globals& globals, lua_State* L) {
  if (!lua_istable(L, 1)) {
    refuse(Code::recipe_header_invalid,
           "recipe needs a table: recipe { name = …, params = { … } }");
  }
  RecipeTable table;
  table.data = Json::object();
  fill(L, 1);
  lua_pushnil(L);
  while (lua_next(L, 1) != 0) {
    const std::string key = lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "?";
    if (lua_isfunction(L, -1) && (key == "target" || key == "lock")) {
      (key == "target" ? table.target : table.lock) = globals.ref(L, -1);
      table.data[key] = true;
    } else {
      table.data[key] = to_json(L, -1, "recipe." + key);
    }
    lua_pop(L, 1);
  }
  return globals.scheduler.await(
      L,
      [&globals, child = globals.caller,
       table = std::move(table)](Scope& scope) -> Task<Scheduler::Push> {
        Json parameters;
        if (child != nullptr) {
          parameters = child_parameters(*child);
        } else {
          parameters = co_await globals.hooks.recipe();
        }
        const auto shared = std::make_shared<const Json>(std::move(parameters));
        const ViewObserver observer =
            child == nullptr ? parameter_observer(globals, table) : ViewObserver();
        const Scheduler::Push give = [shared, observer](lua_State* state) {
          push(state, *shared);
          push_read_only(state, -1, "parameter");
          if (observer) {
            observe_view(state, -1, observer);
          }
          lua_remove(state, -2);
          return 1;
        };
        const auto& take_lock = child != nullptr ? globals.hooks.child_lock : globals.hooks.lock;
        if (take_lock && table.data.contains("lock")) {
          std::string name = co_await lock_name(globals, table, scope, give);
          co_await take_lock(std::move(name));
        }
        if (table.target) {
          Target target{.name = "target", .read = table.target, .verify = {}, .arguments = give};
          co_await declare_target(globals, scope, of_recipe(std::move(target), child));
        }
        co_return give;
      });
}

// target(name, read, verify?, final?)
int global_target(Globals& globals, lua_State* L) {
  Target target;
  target.name = text_argument(L, 1, "target: the name");
  require_function(L, 2, "target");
  target.read = globals.ref(L, 2);
  if (!lua_isnoneornil(L, 3)) {
    require_function(L, 3, "target: verify");
    target.verify = globals.ref(L, 3);
  }
  if (!lua_isnoneornil(L, 4)) {
    require_function(L, 4, "target: final");
    target.final_check = globals.ref(L, 4);
  }
  return globals.scheduler.await(L,
                                 [&globals, target = of_recipe(std::move(target), globals.caller)](
                                     Scope& scope) -> Task<Scheduler::Push> {
                                   co_await declare_target(globals, scope, target);
                                   co_return Scheduler::Push{};
                                 });
}

int global_output(Globals& globals, lua_State* L) {
  const Json values = globals.stored(L, 1, "output");
  if (!values.is_object()) {
    refuse(Code::option_invalid, "output() needs a table of named results");
  }
  if (globals.caller != nullptr) {
    set_child_outputs(globals.session, *globals.caller, values);
    return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
  }
  bool news = false;
  for (const auto& [name, value] : values.items()) {
    const auto known = globals.session.state().outputs.find(name);
    news = news || known == globals.session.state().outputs.end() || known->second != value;
  }
  return globals.scheduler.at_once(L, [&](lua_State*) {
    if (news && !globals.session.settings.replay_only) {
      const Scope& scope = globals.scheduler.scope();
      globals.session.journal.append(event::OutputSet{.values = values}, scope.path,
                                     scope.attempt->number);
    }
    return 0;
  });
}

// attach(path, { caption = }): the file's content into the journal; returns { name, sha256, size }.
int global_attach(Globals& globals, lua_State* L) {
  const std::string name = text_argument(L, 1, "attach: the file");
  const Json options = to_json(L, 2, "attach");
  reject_unknown_options(globals.session, L, 2, "attach", {"caption"});
  const Json caption = options.is_object() ? options.value("caption", Json("")) : Json("");
  if (!caption.is_string()) {
    refuse(Code::option_invalid, "attach: caption must be a string");
  }
  return globals.scheduler.await(
      L, [&globals, name, caption](Scope& scope) -> Task<Scheduler::Push> {
        std::optional<event::AttachmentAdded> added;
        for (const event::AttachmentAdded& attachment : globals.session.state().attachments) {
          if (attachment.name == name && globals.session.is_replaying()) {
            added = attachment;
          }
        }
        if (!added && globals.session.settings.replay_only) {
          throw RecordEnds();
        }
        const DryRun* dry_run = globals.session.dry_run;
        if (!added && dry_run != nullptr && dry_run->is_stale(Source::world)) {
          // A skipped call may have been going to write the file.
          const Json partial = partial_table("the result of attach", {{"name", name}}, false);
          co_return [partial](lua_State* state) {
            push(state, partial);
            return 1;
          };
        }
        if (!added) {
          std::string content;
          std::function<void()> read = [&] {
            content = globals.session.vault.conceal(
                std::string_view(read_file(local_path(name, globals.hooks.root, "attach"))));
            content = globals.session.redactor.redact(content);  // the passwords of URLs
          };
          co_await globals.session.loop.blocking(std::move(read));
          added = event::AttachmentAdded{.name = name,
                                         .blob = {},
                                         .caption = mask_url_passwords(caption).get<std::string>(),
                                         .size = content.size()};
          added->blob = globals.session.journal.put_blob(std::move(content));
          globals.session.journal.append(*added, scope.path, scope.attempt->number);
        }
        const Json result{{"name", added->name}, {"sha256", added->blob}, {"size", added->size}};
        co_return [result](lua_State* state) {
          push(state, result);
          return 1;
        };
      });
}

// note(markdown): into the journal, once: the n-th equal note of a replay is the n-th of the
// journal.
int global_note(Globals& globals, lua_State* L) {
  const std::string text =
      globals.session.vault.conceal(std::string_view(told_argument(L, 1, "note")));
  const bool is_request = has_note_options(L, 2);
  if (is_request && !apply_note_options(globals, to_json(L, 2, "note"), text)) {
    return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
  }
  return globals.scheduler.at_once(L, [&](lua_State*) {
    const std::vector<std::string>& notes = globals.session.state().notes;
    const auto times = static_cast<std::size_t>(std::count(notes.begin(), notes.end(), text));
    if ((++globals.notes[text] > times || is_request) && !globals.session.settings.replay_only) {
      const Scope& scope = globals.scheduler.scope();
      globals.session.journal.append(event::NoteAdded{.text = text}, scope.path,
                                     scope.attempt->number);
    }
    return 0;
  });
}

// log(text): to stderr and the step's log; silent where it was said before.
int global_log(Globals& globals, lua_State* L) {
  const std::string text = lua_istable(L, 1) || lua_isuserdata(L, 1) != 0
                               ? shown_value(L, 1)
                               : told_argument(L, 1, "log");
  return globals.scheduler.at_once(L, [&](lua_State*) {
    if (!globals.session.is_replaying() && !globals.session.settings.replay_only) {
      Scope& scope = globals.scheduler.scope();
      globals.session.log(scope, text);
      if (globals.hooks.log) {
        globals.hooks.log(scope.attempt->path, text);
      }
    }
    return 0;
  });
}

// fail "text" | fail { message, hint =, code =, exit = 1 | 2 | 12 | 40, final = true }
int global_fail(Globals& globals, lua_State* L) {
  Json options = Json::object();
  if (lua_istable(L, 1)) {
    fill(L, 1);
    lua_rawgeti(L, 1, 1);
    if (lua_type(L, -1) == LUA_TSTRING) {
      options["message"] = lua_tostring(L, -1);
    }
    lua_pop(L, 1);
    if (options.contains("message")) {  // otherwise it may be a caught error, with any fields
      reject_unknown_options(globals.session, L, 1, "fail",
                             {"message", "hint", "code", "exit", "final", "transient"});
    }
    for (const char* name : {"message", "hint", "code", "exit", "final", "transient"}) {
      lua_getfield(L, 1, name);
      if (!lua_isnil(L, -1)) {
        options[name] = to_json(L, -1, name);
      }
      lua_pop(L, 1);
    }
  } else {
    options["message"] = text_argument(L, 1, "fail: the message");
  }
  const Json exit = options.value("exit", Json(1));
  if (exit != 1 && exit != 2 && exit != 12 && exit != 40) {
    refuse(Code::option_invalid, "fail: exit must be 1, 2, 12 or 40");
  }
  for (const char* name : {"final", "transient"}) {
    if (options.contains(name) && !options[name].is_boolean()) {
      refuse(Code::option_invalid, fmt::format("fail: {} must be true or false", name));
    }
  }
  Json detail{{"exit_code", exit}};
  for (const char* name : {"code", "final"}) {
    if (options.contains(name)) {
      detail[name] = options[name];
    }
  }
  const Json message = options.value("message", Json("failed"));
  const Json hint = options.value("hint", Json(""));
  Error error(Code::recipe_failed,
              message.is_string() ? message.get<std::string>() : message.dump(),
              hint.is_string() ? hint.get<std::string>() : hint.dump(), std::move(detail));
  if (globals.session.dry_run != nullptr && plan_passes_check(L, error)) {
    return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
  }
  throw error.with_transient(options.value("transient", false)).with_effect(EffectDone::none);
}

// skip(reason): ends the innermost step as skipped; its body is dropped.
int global_skip(Globals& globals, lua_State* L) {
  const std::string reason = text_argument(L, 1, "skip: the reason");
  if (!globals.scheduler.scope().in_step()) {
    refuse(Code::wrong_place, "skip can only be called inside a step");
  }
  return globals.scheduler.await(L, [reason](Scope&) -> Task<Scheduler::Push> {
    throw Skipped(reason);
    co_return Scheduler::Push{};
  });
}

int global_at_end(Globals& globals, lua_State* L) {
  require_function(L, 1, "finally");
  if (globals.caller != nullptr) {
    add_child_finally(globals, globals.ref(L, 1));
    return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
  }
  if (globals.scheduler.scope().in_step()) {
    refuse(Code::wrong_place,
           "finally must be called at the top level of the recipe, not inside a step");
  }
  globals.finally.push_back(globals.ref(L, 1));
  return globals.scheduler.at_once(L, [](lua_State*) { return 0; });
}

// situation(): what the function that the engine called is called for.
int global_situation(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    push_situation(state, globals.scheduler.scope().situation.get());
    if (globals.session.dry_run != nullptr) {
      lua_pushboolean(state, 1);
      lua_setfield(state, -2, "dry_run");
      lua_pushboolean(state, globals.session.dry_run->simulation.forks ? 1 : 0);
      lua_setfield(state, -2, "fork");
    }
    return 1;
  });
}

int global_run_id(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    push(state, globals.session.journal.run());
    return 1;
  });
}

int global_step_path(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    push(state, globals.scheduler.scope().path);
    return 1;
  });
}

}  // namespace

std::vector<HostFunction> run_functions() {
  return {
      {"recipe", global_recipe},  {"target", global_target},      {"setup", global_setup},
      {"output", global_output},  {"attach", global_attach},      {"note", global_note},
      {"log", global_log},        {"fail", global_fail},          {"skip", global_skip},
      {"finally", global_at_end}, {"on_fail", global_on_fail},    {"situation", global_situation},
      {"run_id", global_run_id},  {"step_path", global_step_path}};
}

}  // namespace runbook::lua
