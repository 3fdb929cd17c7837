#include "engine/lua/globals/value_globals.h"

#include <fmt/core.h>

#include <filesystem>
#include <system_error>

#include <lua.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/id.h"
#include "engine/base/secrets/secret_forms.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/valid_text.h"
#include "engine/base/tick_key.h"
#include "engine/io/process/added_variables.h"
#include "engine/journal/records/env_file_records.h"
#include "engine/journal/records/kinds.h"
#include "engine/lua/calls/call_inputs.h"
#include "engine/lua/calls/secrets/resumed_secrets.h"
#include "engine/lua/globals/known_options.h"
#include "engine/lua/state.h"
#include "engine/lua/values.h"
#include "engine/step/recorded_values.h"
#include "engine/step/rotated_results.h"
#include "engine/step/values/value_tracker.h"

namespace runbook::lua {
namespace {

std::optional<std::string> optional_text(lua_State* L, int index, std::string_view what) {
  if (lua_isnoneornil(L, index)) {
    return std::nullopt;
  }
  if (lua_type(L, index) != LUA_TSTRING) {
    refuse(Code::option_invalid, fmt::format("{} must be a string", what));
  }
  return lua_tostring(L, index);
}

// now(name?): seconds since 1970, with milliseconds.
int global_now(Globals& globals, lua_State* L) {
  const std::optional<std::string> name = optional_text(L, 1, "now: the name");
  const Json value =
      recorded_value(globals.session, globals.scheduler.scope(), "now", name, [&globals] {
        return Json(static_cast<double>(globals.session.loop.clock().now()) / 1000.0);
      });
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    push(state, value);
    return 1;
  });
}

// random(): [0, 1) · random(n): 1…n · random(low, high).
int global_random(Globals& globals, lua_State* L) {
  const int count = lua_gettop(L);
  const auto bound = [L](int index) {
    const Json value = to_json(L, index, "random");
    if (!value.is_number_integer()) {
      refuse(Code::option_invalid, "the arguments of random() must be integers");
    }
    return value.get<std::int64_t>();
  };
  const std::int64_t low = count >= 2 ? bound(1) : 1;
  const std::int64_t high = count >= 2 ? bound(2) : count == 1 ? bound(1) : 0;
  if (count > 0 && low > high) {
    refuse(Code::option_invalid,
           fmt::format("random: the range from {} to {} is empty", low, high));
  }
  const std::string function = count == 0 ? "random" : fmt::format("random({},{})", low, high);
  const Json value = recorded_value(
      globals.session, globals.scheduler.scope(), function, std::nullopt, [&]() -> Json {
        const double unit = random_unit();
        if (count == 0) {
          return unit;
        }
        return low + static_cast<std::int64_t>(unit * static_cast<double>(high - low + 1));
      });
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    push(state, value);
    return 1;
  });
}

// uuid(name?): inside a step an idempotency key, the same for all its attempts.
int global_uuid(Globals& globals, lua_State* L) {
  const std::optional<std::string> name = optional_text(L, 1, "uuid: the name");
  const Json value = recorded_value(globals.session, globals.scheduler.scope(), "uuid", name,
                                    [] { return Json(new_uuid()); });
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    push(state, value);
    return 1;
  });
}

/// Variables such as NOMAD_CLIENT_KEY name the file that has the secret. `value` may be null.
void refuse_secret_variable(const std::string& name, const char* value,
                            const std::filesystem::path& root) {
  std::error_code absent;
  if (!names_secret(name) || (value != nullptr && std::filesystem::is_regular_file(
                                                      unchecked_local_path(value, root), absent))) {
    return;
  }
  refuse(Code::environment_secret, fmt::format("env(\"{}\") looks like a secret", name),
         fmt::format("use secret(\"{0}\", {{ env = \"{0}\" }})\n"
                     "or, if it is a path, set {0} to a file that exists",
                     name));
}

// env(variable, default?)
int global_env(Globals& globals, lua_State* L) {
  const std::optional<std::string> name = optional_text(L, 1, "env: the variable");
  if (!name) {
    refuse(Code::option_missing, "env needs the name of an environment variable");
  }
  const Json fallback = to_json(L, 2, "env: the default");
  Session& session = globals.session;
  const Scope& scope = globals.scheduler.scope();
  const auto has_used_default = [&] {
    return scope.mode != Mode::look &&
           records::kEnvDefault.find(session.state(), scope.path, "=" + *name).value_or(false);
  };
  // A value from an env file is not recorded, so that it follows a correction like the commands do.
  const bool follows_files =
      follows_env_files(session.state(), *name) &&
      records::results_of("env").find(session.state(), scope.path, "=" + *name) == nullptr;
  const bool is_recording = scope.mode != Mode::look && !session.settings.replay_only;
  ValueTracker& tracker = ValueTracker::of(session);
  const auto read = [&]() -> Json {
    if (std::optional<Json> kept = follows_files ? std::nullopt : tracker.kept_variable(*name)) {
      return std::move(*kept);
    }
    const char* text = follows_files ? find_file_variable(*name) : find_variable(*name);
    refuse_secret_variable(*name, text, globals.hooks.root);
    if (text == nullptr && fallback.is_null()) {
      refuse(Code::environment_unset, fmt::format("the environment variable {} is not set", *name));
    }
    if (is_recording && !follows_files && has_used_default() != (text == nullptr)) {
      session.journal.append(records::kEnvDefault.event(text == nullptr, "=" + *name), scope.path);
    }
    return text == nullptr ? fallback : Json(session.vault.conceal(std::string_view(text)));
  };
  if (follows_files) {
    track_env_files(L, session, scope);
    if (is_recording && !records::kEnvFromFiles.exists(session.state(), *name)) {
      session.journal.append(records::kEnvFromFiles.event(true, *name));
    }
  }
  Json value = follows_files ? read() : recorded_value(session, scope, "env", *name, read);
  // A default is a constant of the recipe, so it follows an edit.
  if (!follows_files && !fallback.is_null() && !session.state().edits.empty() &&
      has_used_default()) {
    value = fallback;
  }
  if (!follows_files && scope.mode == Mode::look) {
    tracker.add_inherited_variable(scope, *name);
  } else if (!follows_files) {
    value = tracker.corrected_variable(*name, value);
  }
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    push(state, value);
    return 1;
  });
}

/// Where secret() finds the value; empty if that is not said.
std::string source_option(const Json& options, const char* name) {
  const Json source = options.is_object() ? options.value(name, Json("")) : Json("");
  if (!source.is_string()) {
    refuse(Code::option_invalid, fmt::format("secret: {} must be a string", name));
  }
  return source.get<std::string>();
}

/// Returns a name that unchecked_local_path() resolves, also in a moved project.
std::string recorded_file_name(const std::string& file, const std::filesystem::path& root) {
  if (starts_at_home(file)) {
    return file;
  }
  const std::string name = (root / file).lexically_normal().lexically_proximate(root).string();
  return starts_at_home(name) ? "./" + name : name;
}

/// What secret() has found.
struct ReadSecret {
  std::string source;  ///< "env NAME", "file PATH" or "profile NAME"; empty if none is given
  std::optional<std::string> value;  ///< nullopt if the variable is unset, or there is no source
  std::string as_first_read;         ///< by runbook 0.1.0, whose runs keep it
};

ReadSecret read_secret(const Globals& globals, const std::string& name, const std::string& variable,
                       const std::string& file) {
  const Session& session = globals.session;
  ReadSecret read;
  if (session.profile_secret && !session.state().created.secrets.contains(name)) {
    read.value = session.profile_secret(name);
  }
  if (read.value) {
    read.source = "profile " + name;
  } else if (!variable.empty()) {
    read.source = "env " + variable;
    if (const char* text = find_variable(variable)) {
      read.as_first_read = text;
      read.value = without_line_end(text);
    }
  } else if (!file.empty()) {
    const std::filesystem::path path = local_path(file, globals.hooks.root, "secret");
    read.source = "file " + valid_text(recorded_file_name(file, globals.hooks.root));
    read.as_first_read = read_file(path, std::size_t{1} << 20);
    read.value = value_in_file(read.as_first_read);
    read.as_first_read.erase(read.as_first_read.find_last_not_of("\r\n") + 1);
  }
  return read;
}

/// Returns the value that the run has under this name: of a parameter, a declaration or a `keep`.
std::optional<std::string> known_secret(const SecretVault& vault, const std::string& name) {
  const std::optional<std::string> declared = vault.declared(name);
  return declared ? declared : vault.value(name);
}

/// Adds the secret to the vault and records its fingerprint. Returns its placeholder, or nullopt if
/// the value has changed since the run used it. `declaration` is null if it has no source.
std::optional<std::string> accept_secret(Globals& globals, const std::string& name,
                                         const ReadSecret& read,
                                         const SecretSources::Declaration* declaration) {
  Session& session = globals.session;
  const auto first = records::kSecretFingerprint.find(session.state(), name);
  const bool is_recorded = first.has_value();
  std::string value = *read.value;
  if (is_recorded && !read.as_first_read.empty() && read.as_first_read != value &&
      first == session.vault.fingerprint(read.as_first_read)) {
    value = read.as_first_read;
  }
  const bool is_parameter = session.state().created.secrets.contains(name);
  if (is_parameter && session.vault.declared(name).value_or(value) != value) {
    refuse(Code::option_invalid,
           fmt::format("the recipe declares the secret \"{}\" twice with different values: it is "
                       "also a parameter",
                       name),
           "rename the secret or the parameter");
  }
  const std::string placeholder = session.vault.add(name, value);
  // A fingerprint is deliberately slow to compute.
  const std::string print = declaration != nullptr && value == *read.value
                                ? declaration->fingerprint
                                : session.vault.fingerprint(value);
  const bool is_same = first == print;
  if (is_recorded && !is_same) {
    warn_of_rotated_results(session, name);
    if (!globals.hooks.may_change(name)) {
      return std::nullopt;
    }
  }
  record_rotation(session, name, print);
  if (declaration != nullptr) {
    globals.secret_sources.assign(session, *declaration, name);
  }
  if (!is_same && !session.settings.replay_only) {
    session.journal.append(records::kSecretFingerprint.event(print, name));
  }
  return placeholder;
}

// secret(name, { env = | file = })
int global_secret(Globals& globals, lua_State* L) {
  const std::optional<std::string> name = optional_text(L, 1, "secret: the name");
  if (!name) {
    refuse(Code::option_missing, "secret needs a name");
  }
  reject_unknown_options(globals.session, L, 2, "secret", {"env", "file"});
  std::string placeholder;
  std::optional<Error> refusal;
  try {
    const Json options = to_json(L, 2, "secret");
    placeholder = declare_secret(globals, globals.scheduler.scope(),
                                 name_in_run(globals.caller, *name), options);
  } catch (const SessionStop& stop) {
    refusal = stop.error;
  }
  if (refusal) {
    return globals.stop(L, std::move(*refusal));
  }
  return globals.scheduler.at_once(L, [&](lua_State* state) {
    push(state, placeholder);
    return 1;
  });
}

int global_scheduled_time(Globals& globals, lua_State* L) {
  return globals.scheduler.at_once(L, [&globals](lua_State* state) {
    const RunState& run = globals.session.journal.state();
    const std::string once_for = run.created.once_for.is_string()
                                     ? value_text(run.created.once_for)
                                     : globals.session.settings.once_for;
    if (const auto time = tick_time(once_for, run.created_time)) {
      lua_pushinteger(state, *time / 1000);
    } else {
      lua_pushnil(state);
    }
    return 1;
  });
}

}  // namespace

std::string declare_secret(Globals& globals, const Scope& scope, const std::string& given,
                           const Json& options) {
  Session& session = globals.session;
  const std::string variable = source_option(options, "env");
  ReadSecret read = read_secret(globals, given, variable, source_option(options, "file"));
  const std::string latest = globals.secret_sources.latest(given);
  std::string name = latest.empty() ? given : latest;
  // A restored value is that of the name's first source, which need not be the one that is meant.
  const bool is_only_restored =
      latest.empty() && has_recorded_source(session, name) && session.vault.declared(name);
  std::optional<SecretSources::Declaration> declaration;
  if (read.value && !session.state().created.secrets.contains(given)) {
    refuse_short_secret(given, *read.value);
    declaration = {.name = given,
                   .source = read.source,
                   .step = scope.attempt->path,
                   .fingerprint = session.vault.fingerprint(*read.value)};
    name = globals.secret_sources.vault_name(session, *declaration);
  } else if (!read.value && (read.source.empty() || latest.empty()) && !is_only_restored) {
    read.value =
        known_secret(session.vault, name);  // an unset variable never gets another source's
  }
  if (!read.value) {
    Error missing(Code::secret_missing,
                  fmt::format("the secret \"{}\" has no value{}", given,
                              variable.empty() ? "" : fmt::format(": {} is not set", variable)));
    if (variable.empty() && source_option(options, "file").empty() &&
        !session.vault.declared(name) && !session.state().created.secrets.contains(given)) {
      missing.hint = fmt::format(
          "name its source: secret('{0}', {{ env = '{0}' }}), or {{ file = 'PATH' }}", given);
    }
    missing.effect = EffectDone::none;
    if (session.settings.replay_only) {
      throw SessionStop(RunPhase::interrupted, std::move(missing));
    }
    throw missing;
  }
  const std::optional<std::string> placeholder =
      accept_secret(globals, name, read, declaration ? &*declaration : nullptr);
  if (!placeholder) {
    throw SessionStop(
        RunPhase::interrupted,
        Error(Code::secret_changed, fmt::format("{} has changed since the run started", name),
              "restore the original value, or confirm that it was rotated",
              Json{{"secrets", {name}}}));
  }
  return *placeholder;
}

std::vector<HostFunction> value_functions() {
  return {{"now", global_now},   {"random", global_random},
          {"uuid", global_uuid}, {"scheduled_time", global_scheduled_time},
          {"env", global_env},   {"secret", global_secret}};
}

}  // namespace runbook::lua
