#include "engine/lua/calls/lua_previews.h"

#include <fmt/core.h>

#include <utility>

#include <lua.hpp>

#include "engine/base/text/shown_text.h"
#include "engine/lua/values.h"

namespace runbook::lua {
namespace {

/// Modules that were written without the field `will_run` select the reason by their wording.
Preview::Reason reason_of_lua_preview(const Json& table, const std::string& note) {
  if (table.value("will_run", Json()) == true || note.ends_with("may or may not change anything")) {
    return Preview::Reason::unpredicted;
  }
  return note.starts_with("will run;") ? Preview::Reason::will_run : Preview::Reason::other;
}

/// Reads the table that `M.preview.NAME` returned (docs/writing-a-module.md).
Preview read_lua_preview(const std::string& name, const Json& table) {
  const Json changes = table.is_object() ? table.value("changes", Json()) : Json();
  if (!changes.is_boolean() && string_field(table, "unknown").empty()) {
    refuse(Code::module_invalid,
           fmt::format("the preview of {} must return {{ changes = true }}, {{ changes = false }} "
                       "or {{ unknown = 'reason' }}",
                       name));
  }
  Preview preview = Preview::unknown(string_field(table, "unknown"));
  if (changes.is_boolean()) {
    preview.verdict = changes == true ? Preview::Verdict::change : Preview::Verdict::unchanged;
    preview.note = string_field(table, "note");
  }
  preview.reason = reason_of_lua_preview(table, preview.note);
  preview.text = string_field(table, "text");
  preview.is_complete = table.contains("result");
  preview.result = table.value(preview.is_complete ? "result" : "fields", Json());
  for (const Json& diff : table.value("diffs", Json::array())) {
    preview.differences.push_back(
        {.name = string_field(diff, "name"),
         .before = string_field(diff, "before"),
         .after = string_field(diff, "after"),
         .is_sensitive = diff.contains("sensitive") && diff.at("sensitive") == true});
  }
  return preview;
}

/// `part` is "preview" or "describe" (stdlib/core/declared.lua).
Task<Json> call_dry_run_part(Scheduler& scheduler, const PlannedCall& call, const char* part) {
  Scope scope = call.scope.looking();
  scope.is_preview = true;
  const std::string& name = call.primitive.name;
  Json returned;
  Scheduler::Push push_part = [part](lua_State* L) {
    lua_pushstring(L, part);
    return 1;
  };
  Scheduler::Take take = [&returned, &name](lua_State* L, int count) {
    if (count > 0) {
      returned = to_json(L, -count, "the preview of " + name);
    }
  };
  co_await scheduler.run(call.lua_preview, scope, std::move(push_part), std::move(take));
  co_return returned;
}

std::vector<ObjectChange> read_lua_object_changes(const Json& table) {
  std::vector<ObjectChange> changes;
  for (const Json& name : table.value("deletes", Json::array())) {
    changes.push_back({ObjectChange::Action::remove, value_text(name)});
  }
  for (const Json& name : table.value("replaces", Json::array())) {
    changes.push_back({ObjectChange::Action::replace, value_text(name)});
  }
  return changes;
}

}  // namespace

Task<Preview> preview_in_lua(Scheduler& scheduler, const PlannedCall& call,
                             std::vector<ObjectChange>& changes) {
  const Json table = co_await call_dry_run_part(scheduler, call, "preview");
  Preview preview = read_lua_preview(call.primitive.name, table);
  changes = read_lua_object_changes(table);
  co_return preview;
}

Task<std::string> describe_in_lua(Scheduler& scheduler, const PlannedCall& call) {
  const Json text = co_await call_dry_run_part(scheduler, call, "describe");
  co_return text.is_string() ? text.get<std::string>() : std::string();
}

}  // namespace runbook::lua
