#include "engine/lua/calls/call_inputs.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/path.h"
#include "engine/lua/calls/call_stack.h"
#include "engine/step/replay/attempt_replay.h"

namespace runbook::lua {
namespace {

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

void add_input_paths(std::vector<std::string>& paths, const Option& option,
                     const std::filesystem::path& root, const std::string& path) {
  if (option.expand_input == nullptr) {
    paths.push_back(path);
    return;
  }
  for (const std::filesystem::path& file : option.expand_input(root, root / path)) {
    paths.push_back(file.string());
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
        add_input_paths(paths, option, root, *path);
      } else if (path != nullptr && path->find("://") == std::string::npos) {
        add_input_paths(paths, option, root, join_path(directory_of_call(options), *path));
      }
    }
  }
  return paths;
}

/// Replaces $NAME and ${NAME} with the values of the call's `env` option.
std::string with_call_variables(std::string text, const Json& options) {
  constexpr std::string_view kNameCharacters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
  const auto variables = options.find("env");
  if (variables == options.end()) {
    return text;
  }
  for (std::size_t at = text.find('$'); at != std::string::npos; at = text.find('$', at + 1)) {
    const std::size_t brace = text[at + 1] == '{' ? 1 : 0;
    const std::size_t start = at + 1 + brace;
    const std::size_t end = std::min(text.find_first_not_of(kNameCharacters, start), text.size());
    const std::string name = text.substr(start, end - start);
    if (const std::string& value = string_field(*variables, name.c_str()); !value.empty()) {
      text.replace(at, end + brace - at, value);
      at += value.size() - 1;
    }
  }
  return text;
}

void add_command_words(ArgumentFiles& arguments, const StepState& step, const Json& options) {
  const auto command = options.find(options.contains("argv") ? "argv" : "script");
  if (command == options.end()) {
    return;
  }
  const std::string directory = directory_of_call(options);
  for (const Json& item : *command) {
    if (const auto* text = item.get_ptr<const std::string*>()) {
      arguments.add_words(step, directory, with_call_variables(*text, options));
    }
  }
}

}  // namespace

void track_inputs(lua_State* L, Session& session, const Scope& scope, const Primitive& primitive,
                  const Json& options) {
  const Function& function = *primitive.function;
  const Effect effect = declared_effect(function, options);
  if (effect == Effect::pure || scope.mode != Mode::act || !scope.in_step() ||
      session.settings.replay_only || session.dry_run != nullptr) {
    return;
  }
  const Attempt& attempt = *scope.attempt;
  const StepState* step = session.state().find_step(attempt.path);
  if (step == nullptr) {
    return;
  }
  CallUsage call{.has_effect = effect != Effect::read && !function.reverts_nothing &&
                               !function.replay.is_temporary,
                 .is_once = effect == Effect::once,
                 .is_command = options.contains("argv") || options.contains("script"),
                 .is_nested = is_call_of_module(attempt),
                 .keeps_result =
                     attempt.on_replay == OnReplay::reuse || attempt.on_replay == OnReplay::repeat};
  if (!reads_no_input(L, session, attempt, primitive, options)) {
    call.inputs = declared_inputs(session.settings.root, function, options);
  }
  session.inputs.add_call(*step, call);
  if (primitive.module->name == "process" && !is_call_of_module(attempt)) {
    add_command_words(session.inputs.arguments(), *step, options);
  }
}

}  // namespace runbook::lua
