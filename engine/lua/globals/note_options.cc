#include "engine/lua/globals/note_options.h"

#include <string_view>

#include "engine/journal/records/kinds.h"

namespace runbook::lua {

bool apply_note_options(Globals& globals, const Json& options, const std::string& text) {
  if (options.empty()) {
    return true;
  }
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
