#pragma once
// What to write in a recipe in place of a habit from shell, Python, Ansible or plain Lua. A habit
// that only needs another name belongs in engine/base/text/synonyms.h.

#include <cstdint>
#include <string_view>

namespace runbook::lua {

enum class Habit : std::uint8_t { global, member, function, option, suggested };

/// Returns advice for a global, a value's field or method, a module's function, or an option that
/// does not exist, or for the function that is suggested in its place, or "".
std::string_view habit_hint(Habit kind, std::string_view name);

}  // namespace runbook::lua
