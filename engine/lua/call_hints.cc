#include "engine/lua/call_hints.h"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <luajit-2.1/lua.hpp>

#include "engine/lua/failed_frame.h"
#include "engine/lua/habits.h"
#include "engine/lua/registry.h"
#include "engine/lua/signatures.h"
#include "engine/lua/state.h"

namespace runbook::lua {
namespace {

bool is_about_arguments(const Error& error) {
  return error.code == Code::option_invalid || error.code == Code::option_unknown ||
         error.code == Code::option_missing ||
         (error.code == Code::step_name_invalid && error.message.ends_with("must be a string"));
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

/// Explains `owner.name(…)` or `owner:name(…)`. If that function has passed its arguments on to a
/// primitive, its name replaces the primitive's in the message.
std::string member_call_hint(const FailedFrame& frame, std::string& message) {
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
    return usage->hint(called);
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

std::string_view unknown_option_advice(const Error& error) {
  constexpr std::string_view kOption = "option \"";
  const std::size_t at = error.message.find(kOption);
  if (error.code != Code::option_unknown || at == std::string::npos ||
      error.message.ends_with('?')) {
    return {};
  }
  return habit_hint(Habit::option, identifier_at(error.message, at + kOption.size()));
}

}  // namespace

void explain_call(lua_State* thread, Error& error, bool is_text) {
  const bool has_default_hint = error.hint == code_info(error.code).hint;
  // A callback, such as that of a handle's target, fails in its own thread before its caller does.
  const bool has_usage = error.hint.find("usage: ") != std::string::npos;
  const bool is_not_data = error.code == Code::value_not_data;
  if (!(is_text || is_not_data || is_about_arguments(error)) || !error.path.empty() ||
      !(has_default_hint || has_usage)) {
    return;
  }
  const FailedFrame frame(thread, error, is_text);
  std::string hint = member_call_hint(frame, error.message);
  if (hint.empty() && has_default_hint && !is_not_data) {
    hint = named_call_hint(frame, is_text ? std::string_view() : error.message);
  }
  if (!hint.empty()) {
    const std::string_view advice = is_not_data && !error.message.ends_with("colon")
                                        ? code_info(error.code).hint
                                        : unknown_option_advice(error);
    error.hint = advice.empty() ? hint : fmt::format("{}\n{}", advice, hint);
  }
}

}  // namespace runbook::lua
