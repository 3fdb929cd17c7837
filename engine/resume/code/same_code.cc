#include "engine/resume/code/same_code.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include <lua.hpp>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "engine/journal/records/input_changes.h"
#include "engine/lua/lexer.h"
#include "engine/resume/code/present_options.h"

namespace runbook {
namespace {

// On their own, the functions read outer variables as globals, so their names are compared too.
// The order of a dumped table is only stable within one Lua state.
constexpr const char* kCompareFunctions = R"(
local function compile(text) return loadstring('return function' .. (text:match '%(.*' or '')) end
local left, right = ...
left, right = compile(left), compile(right)
return left and right and string.dump(left, true) == string.dump(right, true)
)";

bool has_same_bytecode(std::string_view left, std::string_view right) {
  const std::unique_ptr<lua_State, decltype(&lua_close)> state(luaL_newstate(), lua_close);
  lua_State* L = state.get();
  RB_CHECK(L != nullptr);
  luaL_openlibs(L);
  luaL_loadstring(L, kCompareFunctions);
  lua_pushlstring(L, left.data(), left.size());
  lua_pushlstring(L, right.data(), right.size());
  return lua_pcall(L, 2, 1, 0) == 0 && lua_toboolean(L, -1) != 0;
}

}  // namespace

bool is_same_program(const std::string& left, const std::string& right) {
  return left == right || has_same_bytecode("(...)" + left + "\nend", "(...)" + right + "\nend");
}

void ignore_reformatted_steps(Session& session, const RunVersions& versions) {
  std::map<std::int64_t, std::string_view> functions;
  for (const auto& [hash, text] : versions.texts) {
    for (const lua::FunctionSpan& span : lua::find_functions(text)) {
      const auto function = std::string_view(text).substr(span.begin, span.end - span.begin);
      functions.emplace(short_hash(function), function);
    }
  }
  std::map<std::pair<std::int64_t, std::int64_t>, bool> known;  // items share their function
  const auto is_same = [&](std::int64_t left, std::int64_t right) {
    const auto [entry, is_new] = known.try_emplace({left, right}, false);
    if (is_new && functions.contains(left) && functions.contains(right)) {
      entry->second = has_same_bytecode(functions[left], functions[right]) ||
                      differ_only_in_options(functions[left], functions[right]);
    }
    return entry->second;
  };
  for (const auto& [index, body] : std::exchange(session.replayed.edited, {})) {
    const StepState& step = session.state().steps[index];
    if (!is_same(step.body, body)) {
      const auto earlier =
          records::kEditedCode.find(session.state(), step.path);  // may be accepted
      session.replayed.edited[index] =
          earlier && is_same(earlier->second, body) ? earlier->second : body;
    }
  }
}

}  // namespace runbook
