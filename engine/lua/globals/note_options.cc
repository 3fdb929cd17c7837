#include "engine/lua/globals/note_options.h"

#include <string_view>

#include <lua.hpp>

#include "engine/journal/records/kinds.h"

namespace runbook::lua {

bool has_note_options(lua_State* L, int index) {
  const auto has = [&](const char* name) {
    lua_pushstring(L, name);
    lua_rawget(L, index);
    const bool is_set = !lua_isnil(L, -1);
    lua_pop(L, 1);
    return is_set;
  };
  return lua_istable(L, index) && (has("opens") || has("closes"));
}

bool apply_note_options(Globals& globals, const Json& options, const std::string& text) {
  Session& session = globals.session;
  const bool opens = options.contains("opens");
  const std::string id =
      session.vault.conceal(std::string_view(string_field(options, opens ? "opens" : "closes")));
  if (options.size() != 1 || id.empty() || text.empty()) {
    refuse(Code::option_invalid,
           "note: expected a text, and either { opens = ID } or { closes = ID } with a string");
  }
  if (!globals.scheduler.scope().in_step()) {  // every replay would reopen the request
    refuse(Code::wrong_place, "note: opens and closes can only be used inside a step");
  }
  const std::string description = opens ? text : "";
  if (session.settings.replay_only ||
      records::kOpenRequest.find(session.state(), id).value_or("") == description) {
    return false;
  }
  session.journal.append(records::kOpenRequest.event(description, id));
  return true;
}

}  // namespace runbook::lua
