#include "engine/lua/call_hints.h"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <luajit-2.1/lua.hpp>

#include "engine/base/advice_text.h"
#include "engine/lua/failed_frame.h"
#include "engine/lua/habits.h"
#include "engine/lua/registry.h"
#include "engine/lua/signatures.h"
#include "engine/lua/state.h"
#include "engine/step/unknown_option.h"

namespace runbook::lua {
namespace {

bool is_about_options(const Error& error) {
  return error.code == Code::option_invalid || error.code == Code::option_unknown ||
         error.code == Code::option_missing;
}

std::optional<CallUsage> usage_in_loaded_module(const FailedFrame& frame, const std::string& module,
                                                std::string_view name, bool is_method) {
  lua_State* L = State::of(frame.thread()).main();
  push_slot(L, kModules);
  lua_getfield(L, -1, module.c_str());
  const auto* loaded = static_cast<const Module*>(lua_touserdata(L, -1));
  lua_pop(L, 2);
  return loaded == nullptr ? std::nullopt : find_usage(*loaded, name, is_method);
}

/// The function that a message starts with: "step", or "fs" and "read".
struct MessageSubject {
  explicit MessageSubject(std::string_view message) : first(identifier_at(message, 0)) {
    if (message.substr(first.size()).starts_with('.')) {
      second = identifier_at(message, first.size() + 1);
    }
  }
  std::string first, second;
};

struct MemberCallHint {
  std::string text{};
  bool has_wrong_colon = false;
};

/// Explains `owner.name(…)` or `owner:name(…)`. If that function has passed its arguments on to a
/// primitive, its name replaces the primitive's in the message.
MemberCallHint member_call_hint(const FailedFrame& frame, std::string& message) {
  const std::string& name = frame.callee();
  const bool is_method = frame.callee_kind() == "method";
  const std::string owner = frame.owner_of(name);
  if ((!is_method && frame.callee_kind() != "field") ||
      frame.inspect(owner + "." + name).is_project_function) {
    return {};
  }
  const InspectedValue value = frame.inspect(owner);
  const bool has_wrong_colon = is_method && value.type == LUA_TTABLE && !value.has_metatable;
  const MessageSubject subject(message);
  for (const std::string& module : {frame.callee_source(), subject.first}) {
    const bool is_on_handle = is_method && !has_wrong_colon;
    const auto usage = usage_in_loaded_module(frame, module, name, is_on_handle);
    if (!usage) {
      continue;
    }
    const std::string called = is_on_handle
                                   ? fmt::format("{}:{}", owner.empty() ? "HANDLE" : owner, name)
                                   : fmt::format("{}.{}", module, name);
    if (has_wrong_colon) {
      message = called + " must be called with a dot, not a colon";
    } else if (subject.first == module && subject.second != name &&
               usage_in_loaded_module(frame, module, subject.second, false)) {
      message.replace(0, module.size() + 1 + subject.second.size(), called);
    }
    return {usage->hint(called), has_wrong_colon};
  }
  return {};
}

/// Explains the function that the message names, or else the global that the line was calling.
/// After a tail call, only the message is left.
std::string named_call_hint(const FailedFrame& frame, std::string_view message) {
  const MessageSubject subject(message);
  auto usage = usage_in_loaded_module(frame, subject.first, subject.second, false);
  if (!usage && frame.callee_kind() == "global") {
    usage = find_global_usage(frame.callee());
  }
  if (!usage && subject.second.empty()) {
    usage = find_global_usage(subject.first);
  }
  return usage ? usage->hint(usage->topic) : "";
}

/// Removes a field from the error's detail, and returns its text.
std::string take_detail(Error& error, const char* key) {
  std::string text = string_field(error.detail, key);
  if (error.detail.is_object() && error.detail.erase(key) > 0 && error.detail.empty()) {
    error.detail = nullptr;
  }
  return text;
}

std::string registry_key_of(const std::string& hint) {
  return "runbook.hint " + hint;
}

/// Returns the advice above the signature, if explain_call() has written this hint.
std::optional<std::string> remembered_advice(lua_State* L, const std::string& hint) {
  lua_getfield(L, LUA_REGISTRYINDEX, registry_key_of(hint).c_str());
  const char* text = lua_tostring(L, -1);
  std::optional<std::string> advice =
      text == nullptr ? std::nullopt : std::optional<std::string>(text);
  lua_pop(L, 1);
  return advice;
}

void remember_advice(lua_State* L, const std::string& hint, const std::string& advice) {
  lua_pushstring(L, advice.c_str());
  lua_setfield(L, LUA_REGISTRYINDEX, registry_key_of(hint).c_str());
}

}  // namespace

void explain_call(lua_State* thread, Error& error, bool is_text) {
  lua_State* L = State::of(thread).main();
  const bool is_mistyped = !take_detail(error, kMistypedArgument).empty();
  const std::string option = take_detail(error, kUnmatchedOption);
  const bool is_default_hint = has_default_hint(error);
  const bool is_not_data = error.code == Code::value_not_data;
  // Of the errors about a step's name, only one about its type has a signature.
  const bool is_about_name =
      error.code == Code::step_name_invalid && (is_mistyped || !is_default_hint);
  if (!(is_text || is_not_data || is_about_name || is_about_options(error)) ||
      !error.path.empty()) {
    return;
  }
  // A callback, such as that of a handle's target, fails in its own thread before its caller does.
  const std::optional<std::string> earlier = remembered_advice(L, error.hint);
  if (!is_default_hint && !earlier) {
    return;
  }
  const FailedFrame frame(thread, error, is_text);
  auto [hint, has_wrong_colon] = member_call_hint(frame, error.message);
  if (hint.empty() && is_default_hint && !is_not_data) {
    hint = named_call_hint(frame, is_text ? std::string_view() : error.message);
  }
  if (hint.empty()) {
    return;
  }
  const std::string_view own = is_not_data ? std::string_view(code_info(error.code).hint)
                                           : habit_hint(Habit::option, identifier_at(option, 0));
  const std::string advice = has_wrong_colon ? "" : earlier.value_or(std::string(own));
  error.hint = advice.empty() ? hint : fmt::format("{}\n{}", advice, hint);
  remember_advice(L, error.hint, advice);
}

}  // namespace runbook::lua
