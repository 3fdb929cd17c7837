#include "engine/lua/calls/call_inputs.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <lua.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/base/secrets/secret_parts.h"
#include "engine/files/git/git_command_line.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inputs/read_watch.h"
#include "engine/files/inputs/setup_reads.h"
#include "engine/io/process/added_variables.h"
#include "engine/lua/calls/call_stack.h"
#include "engine/step/replay/attempt_replay.h"
#include "engine/step/values/value_tracker.h"
#include "engine/step/values/variables.h"

namespace runbook::lua {
namespace {

constexpr const char* kInRecipeSetup = "runbook.in_setup";
constexpr const char* kSetupReads = "runbook.setup_reads";  // a table whose keys are the files

bool is_call_of_module(const Attempt& attempt) {
  return attempt.replay && attempt.replay->running_body;
}

/// A file that is read with `keep` holds credentials. A function in Lua declares its inputs, and
/// also reads credentials and the files of its tool. A service's `ready` function polls.
bool reads_no_input(lua_State* L, const Session& session, const Attempt& attempt,
                    const Primitive& primitive, const Json& options) {
  return primitive.function->uses_only_names ||
         (primitive.module->is_local && (options.contains("keep") || is_call_of_module(attempt))) ||
         (!session.state().services.empty() && is_called_by(L, "polled"));
}

std::string directory_of_call(const Json& options) {
  return string_field(options, options.contains("cwd") ? "cwd" : "folder");
}

void add_input_paths(std::vector<std::string>& paths, const Option& option, const Json& options,
                     const std::filesystem::path& root, const std::string& path) {
  if (option.expand_input == nullptr) {
    paths.push_back(path);
    return;
  }
  for (const std::filesystem::path& file : option.expand_input(root, root / path, options)) {
    paths.push_back(file.native());
  }
}

std::vector<std::string> declared_inputs(const std::filesystem::path& root,
                                         const Function& function, const Json& options) {
  std::vector<std::string> paths;
  for (const Option& option : function.options) {
    const auto value = option.is_input ? options.find(option.name) : options.end();
    if (value == options.end()) {
      continue;
    }
    for (const Json& item : *value) {  // a string is its own only item
      const auto* path = item.get_ptr<const std::string*>();
      if (path != nullptr && path->starts_with('/')) {
        add_input_paths(paths, option, options, root, *path);
      } else if (path != nullptr && path->find("://") == std::string::npos) {
        add_input_paths(paths, option, options, root, join_path(directory_of_call(options), *path));
      }
    }
  }
  return paths;
}

void add_secret_parameters(const Session& session, const Json& value,
                           std::set<std::string>& names) {
  const auto* text = value.get_ptr<const std::string*>();
  if (text != nullptr && session.vault.mentions(*text)) {
    for (const auto& secret : session.state().created.secrets.items()) {
      if (text->find(session.vault.placeholder(secret.key())) != std::string::npos) {
        names.insert(parameter_of_secret(secret.key()));
      }
    }
    for (const auto& secret : session.vault.known()) {
      if (text->find(session.vault.placeholder(secret.first)) != std::string::npos) {
        names.insert(secret.first);  // of secret(), or one that a call has kept
      }
    }
  } else if (value.is_structured()) {
    for (const Json& item : value) {
      add_secret_parameters(session, item, names);
    }
  }
}

/// A pure call counts too, because its result may be the secret in another encoding.
void track_secrets(Session& session, const Scope& scope, const Json& options) {
  if (session.vault.empty() || scope.mode != Mode::act || !scope.in_step() ||
      session.dry_run != nullptr || session.settings.replay_only) {
    return;
  }
  if (const StepState* step = session.state().find_step(scope.attempt->path)) {
    std::set<std::string> names;
    add_secret_parameters(session, options, names);
    session.inputs.add_secrets(*step, std::move(names));
  }
}

void track_script_variables(Session& session, const Scope& scope, const Primitive& primitive,
                            const Json& options) {
  if (primitive.module->name == "process" && primitive.function->name == "sh" &&
      !is_call_of_module(*scope.attempt)) {
    for (const std::string& name : expanded_variables(options)) {
      ValueTracker::of(session).add_inherited_variable(scope, name);
    }
  }
}

bool is_git_command(Call& call) {
  const auto argv = call.options().find("argv");
  return argv != call.options().end() && !argv->empty() && argv->front() == "git";
}

bool runs_command_line(const Json& options) {
  return options.contains("argv") || options.contains("script");
}

/// In another repository, `git pull` may copy this checkout's commit.
bool exports_nothing(Call& call) {
  const std::vector<std::string> words =
      call.has("script") ? simple_command_words(call.text("script"))
                         : call.options().value("argv", std::vector<std::string>());
  const std::filesystem::path& root = call.host().root;
  std::error_code no_checkout;
  return is_git_without_export(words) && !call.has("stdout_file") &&
         std::filesystem::equivalent(
             git_work_tree((root / call.text_or("cwd", "")).lexically_normal()),
             git_work_tree(root), no_checkout);
}

bool is_observable(const Session& session, Call& call) {
  return call.host().answers == nullptr && !session.settings.root.empty();
}

const StepState* step_with_reads(const Session& session, const Scope* scope, Call& call) {
  if (scope == nullptr || scope->mode != Mode::act || !scope->in_step() ||
      session.dry_run != nullptr || !is_observable(session, call) ||
      is_ending(scope->attempt->path)) {
    return nullptr;
  }
  const StepState* step = session.state().find_step(scope->attempt->path);
  return step == nullptr || only_waits(step->kind) ? nullptr : step;
}

/// Ends the observation of a command, and returns the tracked files that it has read.
Task<CommandReads> tracked_reads(Session& session, Host& host,
                                 std::shared_ptr<CommandReads> observed) {
  auto& watch = host.of_session<ReadWatch>();
  watch.drain();
  CommandReads reads{.files = std::move(observed->files), .problem = observed->problem};
  observed.reset();
  if (reads.files.empty()) {
    co_return reads;
  }
  std::function<void()> keep_tracked = [&reads, &host] {
    try {
      const TrackedFiles tracked = host.workspace == JobWorkspace::none
                                       ? list_tracked_files(host.root)
                                       : list_installed_files(host.root);
      std::erase_if(reads.files, [&](const std::string& name) { return !tracked.contains(name); });
    } catch (const Error& error) {  // then all of them count
      log_debug(error.message);
    }
  };
  co_await watch.scan_checkout(session.loop, std::move(keep_tracked));
  co_return reads;
}

Task<Json> observe_setup_command(lua_State* L, Session& session, Host& host, Task<Json> work) {
  auto& watch = host.of_session<ReadWatch>();
  std::shared_ptr<CommandReads> observed =
      watch.begin_command(session.loop, host.root, host.run_folder);
  Json result = co_await std::move(work);
  watch.drain();
  // `git status` and `git describe --dirty` read every file whose timestamp has changed.
  const bool has_git_scanned = observed->certain_listings.has_value();
  if (!has_git_scanned) {
    const CommandReads reads = co_await tracked_reads(session, host, std::move(observed));
    luaL_newmetatable(L, kSetupReads);
    for (const std::string& file : reads.files) {
      lua_pushboolean(L, 1);
      lua_setfield(L, -2, file.c_str());
    }
    lua_pop(L, 1);
  }
  co_return result;
}

}  // namespace

void set_in_recipe_setup(lua_State* L, bool is_inside) {
  lua_pushboolean(L, is_inside ? 1 : 0);
  lua_setfield(L, LUA_REGISTRYINDEX, kInRecipeSetup);
}

bool is_in_recipe_setup(lua_State* L) {
  lua_getfield(L, LUA_REGISTRYINDEX, kInRecipeSetup);
  const bool is_inside = lua_toboolean(L, -1) != 0;
  lua_pop(L, 1);
  return is_inside;
}

void track_inputs(lua_State* L, Session& session, const Scope& scope, const Primitive& primitive,
                  const Json& options) {
  const Function& function = *primitive.function;
  const Effect effect = declared_effect(function, options);
  track_secrets(session, scope, options);
  if (effect == Effect::pure || session.settings.replay_only) {
    return;
  }
  track_script_variables(session, scope, primitive, options);
  const Attempt& attempt = *scope.attempt;
  const bool is_command = runs_command_line(options);
  const bool uses_variables = is_command || !primitive.module->tools.empty();
  if (uses_variables && !scope.in_step()) {
    track_env_files(L, session, scope);
  }
  if (scope.mode == Mode::look && !scope.in_step() && session.dry_run == nullptr &&
      is_in_recipe_setup(L) && !reads_no_input(L, session, attempt, primitive, options)) {
    for (const std::string& path : declared_inputs(session.settings.root, function, options)) {
      session.inputs.add_setup_input(path);
    }
  }
  if (scope.mode != Mode::act || !scope.in_step() || session.dry_run != nullptr) {
    return;
  }
  const StepState* step = session.state().find_step(attempt.path);
  if (step == nullptr) {
    return;
  }
  CallUsage call{.has_effect = effect != Effect::read && !function.reverts_nothing &&
                               !function.replay.is_temporary,
                 .is_once = effect == Effect::once,
                 .is_command = is_command,
                 .is_nested = is_call_of_module(attempt)};
  if (!call.is_nested) {
    call.exports_output = options.contains("stdout_file");
    call.may_generate = options.contains("keep") || function.name == "random";
  }
  if (!reads_no_input(L, session, attempt, primitive, options)) {
    call.inputs = declared_inputs(session.settings.root, function, options);
    if (function.listed_patterns != nullptr) {
      call.patterns = function.listed_patterns(session.settings.root, options);
    }
  }
  if (uses_variables) {
    std::ranges::move(added_variable_files(), std::back_inserter(call.inputs));
  }
  session.inputs.add_call(*step, call);
}

void track_env_files(lua_State* L, Session& session, const Scope& scope) {
  if (session.dry_run != nullptr || session.settings.replay_only) {
    return;
  }
  if (!scope.in_step() && (scope.mode == Mode::act || is_in_recipe_setup(L))) {
    for (const std::string& path : added_variable_files()) {
      session.inputs.add_setup_input(path);
    }
  } else if (scope.in_step() && scope.mode == Mode::act) {
    if (const StepState* step = session.state().find_step(scope.attempt->path)) {
      session.inputs.add_call(*step, {.inputs = added_variable_files(), .is_nested = true});
    }
  }
}

const StepState* observed_step(const Session& session, const Scope* scope, Call& call) {
  const StepState* step = step_with_reads(session, scope, call);
  if (step == nullptr || call.keeps()) {
    return nullptr;
  }
  return is_call_of_module(*scope->attempt) && !is_git_command(call) ? nullptr : step;
}

std::shared_ptr<CommandReads> begin_tool_reads(Session& session, const Scope& scope,
                                               const Primitive& primitive, Call& call) {
  if (step_with_reads(session, &scope, call) == nullptr ||
      (is_call_of_module(*scope.attempt) &&
       declared_effect(*primitive.function, call.options()) == Effect::read)) {
    return nullptr;
  }
  // These modules select their own reads. `terraform init` reads files that it does not apply.
  const std::string_view module = primitive.module->name;
  if (module == "terraform" ||
      (module == "process" && observed_step(session, &scope, call) != nullptr)) {
    return nullptr;
  }
  Host& host = call.host();
  return host.of_session<ReadWatch>().begin_command(session.loop, host.root, host.run_folder);
}

Task<void> end_tool_reads(Session& session, const Scope& scope, Host& host,
                          std::shared_ptr<CommandReads> observed) {
  CommandReads reads = co_await tracked_reads(session, host, std::move(observed));
  if (!reads.empty()) {
    session.inputs.add_reads(*session.state().find_step(scope.attempt->path), std::move(reads));
  }
}

Task<Json> with_setup_reads(lua_State* L, Session& session, const Scope& scope, Call& call,
                            Task<Json> work) {
  const bool is_plan = session.dry_run != nullptr && !session.settings.resumed;
  if (is_plan || scope.mode != Mode::look || scope.in_step() ||
      !runs_command_line(call.options()) || call.keeps() || !is_observable(session, call) ||
      session.settings.replay_only || !is_in_recipe_setup(L)) {
    return work;
  }
  return observe_setup_command(L, session, call.host(), std::move(work));
}

void end_setup_reads(lua_State* L, Session& session, const Json& result) {
  std::set<std::string> files;
  luaL_newmetatable(L, kSetupReads);
  for (lua_pushnil(L); lua_next(L, -2) != 0; lua_pop(L, 1)) {
    files.emplace(lua_tostring(L, -2));
  }
  lua_pop(L, 1);
  lua_pushnil(L);
  lua_setfield(L, LUA_REGISTRYINDEX, kSetupReads);
  record_setup_reads(session.journal, session.vault, files, result);
}

void track_variables_of_scripts(Session& session, const Scope& scope, Call& call,
                                const CommandReads& reads) {
  for (const std::string& file : reads.files) {
    if (!file.ends_with(".sh")) {
      continue;
    }
    try {
      const Json script{{"script", read_file(session.settings.root / file)},
                        {"env", call.options().value("env", Json::object())}};
      for (const std::string& name : expanded_variables(script)) {
        ValueTracker::of(session).add_inherited_variable(scope, name);
      }
    } catch (const Error& error) {  // the command has deleted it
      log_debug(error.message);
    }
  }
}

CommandReads counted_reads(const Scope& scope, Call& call, CommandReads reads) {
  if (exports_nothing(call)) {
    if (!call.flag("reads")) {  // a declared check for a clean checkout keeps its files
      return {};
    }
    reads.has_opened_head = false;
  }
  if (is_call_of_module(*scope.attempt)) {
    return {.has_opened_head = reads.has_opened_head};
  }
  return reads;
}

}  // namespace runbook::lua
