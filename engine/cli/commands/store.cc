// runbook store init | move | rekey | accept-restore: administers a shared store.

#include <fmt/format.h>

#include <initializer_list>
#include <string_view>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/cli/commands/store_accept_restore.h"
#include "engine/cli/commands/store_init.h"
#include "engine/cli/commands/store_move.h"
#include "engine/cli/commands/store_rekey.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/state_folder.h"

namespace runbook {
namespace {

void refuse_store_options(const Arguments& arguments,
                          std::initializer_list<std::string_view> options) {
  for (const std::string_view option : options) {
    if (arguments.has(option)) {
      refuse_with_advice(
          Code::usage, fmt::format("store {} has no option --{}", arguments.text("action"), option),
          format_advice("{}", CommandLine{.command = "help", .words = {"store"}}));
    }
  }
}

int administer_store(Context& context) {
  if (context.arguments.text("action") == "accept-restore") {
    refuse_store_options(context.arguments, {"role", "grant", "print", "replace-key", "to"});
    return store_accept_restore(context);
  }
  if (context.arguments.has("run")) {
    refuse_with_advice(
        Code::usage,
        fmt::format("store {} takes no further argument", context.arguments.text("action")),
        format_advice("{}", CommandLine{.command = "help", .words = {"store"}}));
  }
  if (context.arguments.text("action") == "move") {
    refuse_store_options(context.arguments, {"role", "grant", "print", "replace-key"});
    return store_move(context);
  }
  if (context.arguments.text("action") == "rekey") {
    refuse_store_options(context.arguments, {"grant", "role", "print", "replace-key", "to"});
    return store_rekey(context);
  }
  refuse_store_options(context.arguments, {"to"});
  try {
    return store_init(context);
  } catch (Error& error) {
    if (error.code != Code::usage) {
      error = state_option_for(context.arguments).completed(error);
    }
    throw;
  }
}

}  // namespace

Command store_command() {
  using enum CommandParameter::Count;
  return {
      "Housekeeping",
      "store",
      "set up a shared store in PostgreSQL, or move the local store there",
      {{"action", "",
        "init: create or migrate the database's schema; move: copy the local store to the "
        "database, and close it; rekey: re-encrypt with the first key of $RUNBOOK_STATE_KEY, and "
        "retire the keys that nothing needs; accept-restore: accept that the database has lost "
        "events that this checkout has seen",
        required, "init move rekey accept-restore"},
       {"run", "", "accept-restore: a run ID (default: all runs that have lost events)", optional},
       {"--role", "NAME",
        "init: the group role that may use the store (default: the present one, or runbook)",
        optional},
       {"--grant", "ROLE", "init: add this existing login role to the group role", many},
       {"--print", "", "init: print the SQL instead of connecting", optional},
       {"--replace-key", "", "init: replace the project's lost key with $RUNBOOK_STATE_KEY",
        optional},
       {"--to", "URL", "move: the database (default: $RUNBOOK_STATE, or state: in runbook.yaml)",
        optional},
       kYesParameter,
       kStateParameter},
      administer_store};
}

}  // namespace runbook
