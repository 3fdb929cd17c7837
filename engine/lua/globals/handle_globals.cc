#include "engine/lua/globals/handle_globals.h"

#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include <lua.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/secrets/secret.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/kinds.h"
#include "engine/journal/records/replay_warning.h"
#include "engine/lua/globals/handle_sites.h"
#include "engine/lua/globals/targets.h"
#include "engine/lua/values.h"
#include "engine/module/command_options.h"
#include "engine/module/written_files.h"
#include "engine/step/fingerprint.h"

namespace runbook::lua {
namespace {

// handle_number(kind, module, options, is_named)
int host_handle_number(Globals& globals, lua_State* L) {
  NewHandle handle{.kind = luaL_checkstring(L, 1),
                   .module = luaL_checkstring(L, 2),
                   .options = {},
                   .is_named = lua_toboolean(L, 4) != 0};
  const Scope& scope = globals.scheduler.scope();
  if (scope.in_step()) {
    const Json options = globals.stored(L, 3, "options");
    handle.options = to_hex(sha256(dump_json(options))).substr(0, 8);
  }
  const int number = globals.handle_numbers.take(globals.session, scope, handle);
  if (number > 1 && !handle.is_named) {
    record_handle_site(L, handle.kind + " " + std::to_string(number));
  }
  return globals.scheduler.at_once(L, [number](lua_State* state) {
    lua_pushinteger(state, number);
    return 1;
  });
}

// tool_variables(): the non-empty environment variables, or nil if settings are not checked now.
int host_tool_variables(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    if (!globals.hooks.report_setting || globals.session.settings.replay_only) {
      return 0;
    }
    lua_newtable(state);
    for (char** entry = environ; *entry != nullptr; ++entry) {
      const std::string_view text(*entry);
      const std::size_t equals = text.find('=');
      if (equals != std::string_view::npos && equals + 1 < text.size()) {
        lua_pushlstring(state, text.data(), equals);
        lua_pushstring(state, *entry + equals + 1);
        lua_rawset(state, -3);
      }
    }
    return 1;
  });
}

// tool_file(path): the content, or nil without a readable file. The read is not a call of the step.
int host_tool_file(Globals& globals, lua_State* L) {
  const char* name = luaL_checkstring(L, 1);
  const std::filesystem::path file = unchecked_local_path(name, globals.hooks.root);
  return globals.scheduler.at_once(L, [&file](lua_State* state) {
    std::error_code absent;
    if (!std::filesystem::is_regular_file(file, absent) || ::access(file.c_str(), R_OK) != 0) {
      return 0;
    }
    const std::string content = read_file(file);
    lua_pushlstring(state, content.data(), content.size());
    return 1;
  });
}

// report_setting(message, hint)
int host_report_setting(Globals& globals, lua_State* L) {
  const IgnoredSetting setting{.message = one_line(luaL_checkstring(L, 1), 1000),
                               .hint = luaL_checkstring(L, 2)};
  return globals.scheduler.await(L, [&globals, setting](Scope& scope) -> Task<Scheduler::Push> {
    co_await globals.hooks.report_setting(scope, setting);
    co_return Scheduler::Push{};
  });
}

// report_other_state(target, difference)
int host_report_other_state(Globals& globals, lua_State* L) {
  const std::string name = name_in_run(globals.caller, luaL_checkstring(L, 1));
  const std::string text = luaL_checkstring(L, 2);
  return globals.scheduler.await(L, [&globals, name, text](Scope& scope) -> Task<Scheduler::Push> {
    co_await confirm_other_state(globals, scope, name, text);
    co_return Scheduler::Push{};
  });
}

// run_purpose(): { recipe, once_for }. `once_for` is empty if the run has no such value.
int host_run_purpose(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    const event::RunCreated& run = globals.session.state().created;
    const Json once_for = run.once_for.is_string() ? run.once_for : Json("");
    push(state, Json{{"recipe", run.recipe}, {"once_for", once_for}});
    return 1;
  });
}

// command_options(): the names of the options of a command
int host_command_options(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [](lua_State* state) {
    Json names = Json::array();
    for (const Option& option : with_command_options({})) {
      names.push_back(option.name);
    }
    push(state, names);
    return 1;
  });
}

// session(): { id, may_resume, attempt }
int host_session(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    const RunState& run = globals.session.state();
    static const std::string process = new_uuid();
    const bool has_ended = run.phase == RunPhase::ok || run.phase == RunPhase::cancelled ||
                           run.phase == RunPhase::undone;
    const Scope& scope = globals.scheduler.scope();
    const std::string attempt =
        scope.in_step() ? scope.attempt->path + "/" + std::to_string(scope.attempt->number) : "";
    push(state, Json{{"id", process + "/" + std::to_string(run.sessions)},
                     {"attempt", attempt},
                     {"may_resume", globals.session.dry_run == nullptr && !has_ended}});
    return 1;
  });
}

// record_warning(kind, text): does nothing where the code may only read.
int host_record_warning(Globals& globals, lua_State* L) {
  const char* kind = luaL_checkstring(L, 1);
  const std::string_view text = luaL_checkstring(L, 2);
  return globals.scheduler.at_once(L, [&](lua_State*) {
    const Scope& scope = globals.scheduler.scope();
    if (scope.in_step() && scope.mode == Mode::act && !globals.session.settings.replay_only) {
      const ReplayWarning warning{.step = scope.attempt->path,
                                  .kind = kind,
                                  .call = {},
                                  .text = globals.session.vault.conceal(text)};
      record_replay_warning(globals.session.journal, warning, scope.attempt->number);
    }
    return 0;
  });
}

// step_flag(key, value?): returns the step's recorded flag, or nil. Records `value` if it is given.
int host_step_flag(Globals& globals, lua_State* L) {
  const std::string_view name = luaL_checkstring(L, 1);
  const Json value = lua_isboolean(L, 2) ? Json(lua_toboolean(L, 2) != 0) : Json();
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    const Scope& scope = globals.scheduler.scope();
    if (!scope.in_step()) {
      return 0;
    }
    Session& session = globals.session;
    const std::string key = fingerprint(Json(session.vault.conceal(name)));
    if (!value.is_null() && scope.mode == Mode::act && !session.settings.replay_only) {
      session.journal.append(records::kStepMemory.event(value, key), scope.attempt->path,
                             scope.attempt->number);
    }
    const Json* recorded = records::kStepMemory.find(session.state(), scope.attempt->path, key);
    if (recorded == nullptr) {
      return 0;
    }
    push(state, *recorded);
    return 1;
  });
}

// was_written(path): whether fs.write or fs.copy has written the file in this run.
int host_was_written(Globals& globals, lua_State* L) {
  const std::filesystem::path file =
      unchecked_local_path(luaL_checkstring(L, 1), globals.hooks.root).lexically_normal();
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    const auto written_since = [&globals](const std::filesystem::path& path) {
      const Json key = written_file_key(path, globals.hooks.root);
      return records::kRunMemory.find(globals.session.state(),
                                      fingerprint(recordable(globals.session.vault, key)));
    };
    struct stat status {};
    const std::int64_t modified =
        ::lstat(file.c_str(), &status) == 0
            ? status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000
            : 0;
    bool is_written = written_since(file) != nullptr;
    // A directory that was copied to may also contain older files.
    for (auto above = file; !is_written && above.has_relative_path();) {
      above = above.parent_path();
      const Json* since = written_since(above);
      is_written = since != nullptr && modified >= since->get<std::int64_t>();
    }
    lua_pushboolean(state, static_cast<int>(is_written));
    return 1;
  });
}

// holds_secret(text?): whether the text contains a secret; without a text, whether the run has one.
int host_holds_secret(Globals& globals, lua_State* L) {
  std::size_t size = 0;
  const char* text = luaL_optlstring(L, 1, nullptr, &size);
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    const SecretVault& vault = globals.session.vault;
    const bool holds = text == nullptr ? !vault.empty() : vault.is_masked_in({text, size});
    lua_pushboolean(state, static_cast<int>(holds));
    return 1;
  });
}

// pause(milliseconds)
int host_pause(Globals& globals, lua_State* L) {
  const std::chrono::milliseconds duration(luaL_checkinteger(L, 1));
  return globals.scheduler.await(L, [&globals, duration](Scope& scope) -> Task<Scheduler::Push> {
    co_await globals.session.loop.sleep(duration, scope.cancel);
    co_return Scheduler::Push{};
  });
}

}  // namespace

std::vector<HostFunction> handle_functions() {
  return {{"handle_number", host_handle_number},
          {"tool_variables", host_tool_variables},
          {"tool_file", host_tool_file},
          {"report_setting", host_report_setting},
          {"run_purpose", host_run_purpose},
          {"record_warning", host_record_warning},
          {"pause", host_pause},
          {"session", host_session},
          {"command_options", host_command_options},
          {"step_flag", host_step_flag},
          {"was_written", host_was_written},
          {"holds_secret", host_holds_secret},
          {"report_other_state", host_report_other_state}};
}

}  // namespace runbook::lua
