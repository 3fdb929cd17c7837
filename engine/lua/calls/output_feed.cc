#include "engine/lua/calls/output_feed.h"

#include <algorithm>

#include "engine/lua/calls/call_stack.h"
#include "engine/lua/output_text.h"

namespace runbook::lua {

std::shared_ptr<OutputSource> OutputFeed::track(lua_State* L, const Scope& scope,
                                                const Function& function, const Json& options) {
  if (!show || function.compute != nullptr || !options.is_object()) {
    return nullptr;
  }
  // Exactly the functions that run a command of the recipe's choice have this option.
  const bool is_command = std::ranges::count(function.options, "stdout_file", &Option::name) > 0;
  OutputSource source;
  source.is_own = is_command && scope.mode == Mode::act && !options.value("interactive", false);
  source.is_stdout_used = is_command && (options.contains("decode") || options.contains("keep") ||
                                         options.value("bytes", false));
  if (declared_depth(L) > (function.in_lua ? 1U : 0U)) {
    source.is_own = source.is_own && outermost_[L].is_own;
    source.is_stdout_used = source.is_stdout_used || outermost_[L].is_stdout_used;
  } else if (function.in_lua) {
    outermost_[L] = source;
  }
  return std::make_shared<OutputSource>(source);
}

void OutputFeed::watch(lua_State* L, const std::shared_ptr<OutputSource>& source) {
  if (source && source->is_own && flag_stdout_use(L, -1, &source->is_stdout_used)) {
    source->is_watched = true;
    watched_.push_back(source);
  }
}

}  // namespace runbook::lua
