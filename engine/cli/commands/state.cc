// runbook state [KEY] prints the values that the project keeps across runs.
// runbook state remove KEY removes one.

#include <fmt/format.h>

#include <set>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/secrets/url_logins.h"
#include "engine/base/text/normal_form.h"
#include "engine/base/text/suggestion.h"
#include "engine/cli/shared/chosen_run.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/cli/shared/terminal.h"
#include "engine/journal/shared_rows.h"
#include "engine/operator/state_removal.h"
#include "engine/view/wording.h"

namespace runbook {

namespace {

OrderedJson entry_json(const StateEntry& entry) {
  OrderedJson json;
  json["key"] = entry.key;
  json["value"] = OrderedJson(parse_json(entry.value, entry.key));
  json["run"] = entry.run;
  json["step"] = entry.step;
  json["time"] = format_timestamp(entry.time);
  return json;
}

std::string entry_text(const StateEntry& entry) {
  if (is_removed(entry)) {
    return "(removed)";
  }
  return one_line(value_text(mask_url_passwords(parse_json(entry.value, entry.key))), 400);
}

std::string entry_line(const StateEntry& entry, std::string_view head) {
  return fmt::format("{}  {}  {} {} {}\n", head, entry_text(entry), date_and_time(entry.time),
                     entry.run, entry.step);
}

/// Returns the key's newest entry, which may record its removal.
StateEntry newest_entry(Store& store, const std::string& key) {
  if (std::optional<StateEntry> entry = store.read_state(key)) {
    return *entry;
  }
  std::vector<std::string> keys;
  for (const StateEntry& entry : store.list_state("")) {
    if (shared_spelling(entry.key) == shared_spelling(key)) {
      return entry;
    }
    if (!is_removed(entry)) {
      keys.push_back(entry.key);
    }
  }
  throw Error(Code::state_key_not_found,
              fmt::format("the project state has no key \"{}\"{}", key, did_you_mean(key, keys)));
}

void refuse_removed(const StateEntry& entry) {
  if (is_removed(entry)) {
    refuse_with_advice(
        Code::state_key_not_found,
        fmt::format("the key \"{}\" was removed from the project state ({})", entry.key,
                    date_and_time(entry.time)),
        format_advice(
            "to see its earlier values, run: {}",
            CommandLine{.command = "state", .options = {{"--history"}}, .words = {entry.key}}));
  }
}

void print_list(Context& context, const std::vector<StateEntry>& entries, bool json) {
  OrderedJson list = OrderedJson::array();
  std::string lines;
  for (const StateEntry& entry : entries) {
    if (json) {
      list.push_back(entry_json(entry));
    } else {
      lines += entry_line(entry, entry.key);
    }
  }
  context.out.write(json ? list.dump() + "\n" : plain_text(lines));
}

/// An unfinished run reads the values that it wrote from its own journal.
void warn_of_writers(Context& context, Store& store, const std::string& key) {
  std::set<std::string> writers;
  for (const StateEntry& entry : store.state_history(key)) {
    const std::optional<RunRow> row = store.find_run(entry.run);
    if (row && is_unfinished(*row) && writers.insert(row->id).second) {
      context.err.write(fmt::format(
          "Unfinished run {} wrote this key, and still reads its own value if it is resumed. To "
          "end that run: {}\n",
          row->id, context.state_option.line({"cancel", row->id})));
    }
  }
}

// Does not verify the old value, so that a damaged one can be removed.
int remove_key(Context& context, bool json) {
  const Arguments& arguments = context.arguments;
  if (arguments.text("key") != "remove" || arguments.has("history")) {
    refuse_with_advice(Code::usage, "state accepts only one key",
                       format_advice("to remove a key: {}",
                                     CommandLine{.command = "state", .words = {"remove", "KEY"}}));
  }
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_write);
  const StateEntry entry = newest_entry(*store, arguments.text("removed"));
  refuse_removed(entry);
  remove_state_key(*store, project, context.clock, entry.key);
  if (json) {
    context.out.write(entry_json(entry).dump() + "\n");
  }
  context.err.write(plain_text(fmt::format(
      "Removed {} from the project state. Its value was {}\nNothing else was stopped or deleted.\n",
      entry.key, entry_text(entry))));
  warn_of_writers(context, *store, entry.key);
  return 0;
}

int state(Context& context) {
  const Arguments& arguments = context.arguments;
  const bool json = output_format(arguments, false) == OutputFormat::json;
  if (arguments.has("removed")) {
    return remove_key(context, json);
  }
  const Project project = existing_project(arguments);
  const std::unique_ptr<Store> store = open_store(project, OpenMode::read_only);
  StateCheck check;
  if (!arguments.has("key")) {
    std::vector<StateEntry> entries = store->list_state("");
    for (const StateEntry& entry : entries) {
      check.check(*store, entry);
    }
    std::erase_if(entries, is_removed);
    print_list(context, entries, json);
    return 0;
  }
  if (arguments.text("key") == "remove" && !store->read_state("remove")) {
    refuse_with_advice(
        Code::usage, "state remove: a key is required",
        format_advice("{}", CommandLine{.command = "state", .words = {"remove", "KEY"}}));
  }
  const StateEntry entry = newest_entry(*store, arguments.text("key"));
  if (arguments.has("history")) {
    print_list(context, store->state_history(entry.key), json);
    return 0;
  }
  check.check(*store, entry);
  refuse_removed(entry);
  if (json) {
    context.out.write(entry_json(entry).dump() + "\n");
  } else {
    // Bare, so that a script can use it as it is.
    context.out.write(value_text(parse_json(entry.value, entry.key)) + "\n");
  }
  return 0;
}

}  // namespace

Command state_command() {
  using enum CommandParameter::Count;
  return {"Inspect",
          "state",
          "show the key-value state that the project keeps across runs, or remove a key",
          {{"key", "", "the key to print or remove (default: list all keys)", optional},
           {.name = "removed", .value = "KEY", .help = "", .is_hidden = true},
           {"--history", "", "show every recorded value with its run, step and time", optional},
           kOutputParameter,
           kStateParameter},
          state,
          "remove KEY"};
}

}  // namespace runbook
