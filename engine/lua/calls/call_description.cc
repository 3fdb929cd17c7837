#include "engine/lua/calls/call_description.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <string_view>
#include <utility>
#include <vector>

#include <lua.hpp>

#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/shown_text.h"
#include "engine/lua/calls/call_stack.h"
#include "engine/lua/calls/live_call.h"
#include "engine/lua/calls/stream_options.h"

namespace runbook::lua {
namespace {

constexpr std::size_t kLongestShownString = 200;

std::string in_braces(const std::vector<std::string>& parts) {
  return parts.empty() ? "{}" : fmt::format("{{ {} }}", fmt::join(parts, ", "));
}

bool is_too_long_to_show(const std::string& text) {
  return text.size() > kLongestShownString || text.find('\n') != std::string::npos;
}

std::string option_value_text(const Json& value, const std::string& root) {
  if (value.is_string()) {
    std::string text = value.get<std::string>();
    if (is_too_long_to_show(text)) {
      return fmt::format("({} bytes)", text.size());
    }
    if (text.starts_with(root + "/")) {
      text.erase(0, root.size() + 1);
    }
    return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  if (value.contains("$bigint")) {
    return string_field(value, "$bigint");
  }
  if (!value.is_structured()) {
    return value.dump();
  }
  std::vector<std::string> parts;
  for (const auto& [key, item] : value.items()) {
    parts.push_back(value.is_array() ? option_value_text(item, root) : key + " = ...");
  }
  return in_braces(parts);
}

bool has_side_effect(const Function& function, const Json& options) {
  const Effect effect = declared_effect(function, options);
  return effect == Effect::idempotent || effect == Effect::once;
}

}  // namespace

std::string describe_call(const Primitive& primitive, Call& call) {
  const Function& function = *primitive.function;
  if (function.describe != nullptr) {
    return function.describe(call) + redirection_text(call.options(), call.host().root);
  }
  const std::string root = call.host().root.string();
  std::vector<std::string> parts;
  for (const Option& option : function.options) {
    const auto value = call.options().find(option.name);
    if (value == call.options().end() || *value == option.fallback || option.type == Type::secret ||
        (value->is_string() && !option.positional && names_secret(option.name))) {
      continue;
    }
    if (option.rest) {
      for (const Json& item : *value) {
        parts.push_back(option_value_text(item, root));
      }
    } else if (option.name == "data") {  // a payload, such as the plaintext of sops.encrypt
      parts.emplace_back("data = ...");
    } else {
      parts.push_back(fmt::format("{} = {}", option.name, option_value_text(*value, root)));
    }
  }
  return fmt::format("{} {}", primitive.name, in_braces(parts));
}

std::string journal_description(Session& session, Host& host, const Primitive& primitive,
                                const Json& options) {
  constexpr std::size_t kLongestDescription = 400;
  if (session.dry_run != nullptr || declared_effect(*primitive.function, options) != Effect::once) {
    return {};
  }
  // Secrets are replaced before the description quotes or shortens them.
  const Json concealed = session.journal.protect(session.vault.conceal(options));
  LiveCall call(session, nullptr, host, concealed, nullptr, {}, {});
  std::string text = string_field(concealed, "script");
  if (text.find('\n') == std::string::npos) {  // a plan shows several lines as a here-document
    try {
      text = describe_call(primitive, call);
    } catch (const std::exception&) {  // the call itself reports an invalid option
      return {};
    }
  }
  return one_line(session.redactor.redact(text), kLongestDescription);
}

std::shared_ptr<ShownCall> CallPrompts::track(lua_State* L, const Primitive& primitive,
                                              const Json& options) {
  if (!session_.before_call) {
    return nullptr;
  }
  std::vector<std::shared_ptr<ShownCall>>& running = running_[L];
  running.resize(declared_depth(L));
  if (primitive.function->in_lua && !running.empty()) {
    running.back() = nullptr;  // this call has replaced the previous one at its depth
    if (options.is_object() && has_side_effect(*primitive.function, options)) {
      running.back() = std::make_shared<ShownCall>(ShownCall{primitive, options});
    }
  }
  const auto found = std::ranges::find_if(running, [](const auto& call) { return bool(call); });
  return found == running.end() ? nullptr : *found;
}

std::function<Task<void>()> CallPrompts::confirmation(const Scope& scope, ShownCall call,
                                                      std::shared_ptr<ShownCall> enclosing) {
  const bool is_enclosing = enclosing != nullptr;
  std::shared_ptr<ShownCall> shown =
      is_enclosing ? std::move(enclosing) : std::make_shared<ShownCall>(std::move(call));
  return [this, &scope, shown, is_enclosing] { return confirm(scope, shown, is_enclosing); };
}

Task<void> CallPrompts::confirm(const Scope& scope, std::shared_ptr<ShownCall> call,
                                bool is_enclosing) {
  // The project state changes nothing outside runbook.
  if (call->is_confirmed || call->primitive.name.starts_with("state.")) {
    co_return;
  }
  LiveCall live(session_, nullptr, host_, call->options, scope.cancel, {}, {});
  std::string description = describe_call(call->primitive, live);
  const std::string script = string_field(call->options, "script");
  if (call->primitive.function->describe == nullptr && is_too_long_to_show(script)) {
    description += "\n" + script;
  }
  co_await session_.before_call(scope, std::move(description));
  call->is_confirmed = is_enclosing;
}

}  // namespace runbook::lua
