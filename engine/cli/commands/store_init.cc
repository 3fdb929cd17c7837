#include "engine/cli/commands/store_init.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/advice.h"
#include "engine/base/advice_text.h"
#include "engine/base/error.h"
#include "engine/base/state_keys.h"
#include "engine/cli/shared/confirmation.h"
#include "engine/cli/shared/state_folder.h"
#include "engine/recipe/configuration.h"
#include "engine/recipe/project_store.h"
#include "engine/store/database_setup.h"
#include "engine/store/database_url.h"
#include "engine/store/store_formats.h"

namespace runbook {
namespace {

[[noreturn]] void refuse_local_store(std::string_view command) {
  refuse(Code::usage,
         fmt::format("{} needs a PostgreSQL database, but the store is local", command),
         fmt::format("runbook {} --state postgres://HOST/DATABASE", command));
}

/// Lists the steps of the setup that are not done yet.
std::string remaining_setup(const Project& project) {
  std::string steps;
  if (std::getenv(kStateKeyVariable) == nullptr) {
    steps +=
        "- Create the team key once, and share it through your secret manager:\n"
        "    export RUNBOOK_STATE_KEY=$(openssl rand -hex 32)\n";
  }
  if (!mentions_database(project.root / kConfigurationFile)) {
    steps += fmt::format(
        "- Add to runbook.yaml (each user names their role in RUNBOOK_STATE_USER):\n"
        "    version: 1\n    state: {}\n    project: NAME\n",
        url_without_role(project.shared->url));
  }
  if (has_store(project.state)) {
    steps += "- Move the runs in .runbook to the database:\n    runbook store move\n";
  }
  return steps.empty() ? "" : "\nNext steps:\n" + steps;
}

std::string init_summary(const InitOutcome& outcome, const std::string& role,
                         const std::vector<std::string>& members) {
  const bool is_bare = std::ranges::all_of(role, [](char c) { return c >= 'a' && c <= 'z'; });
  const std::string quoted_role = is_bare ? role : fmt::format("\"{}\"", role);
  std::string text =
      outcome.had_schema
          ? fmt::format("The schema runbook in database {} is up to date.\n", outcome.database)
          : fmt::format("Created the schema runbook in database {}.\n", outcome.database);
  if (outcome.was_migrated) {
    text = fmt::format(
        "Migrated the schema runbook in database {} to format {}.\n"
        "Earlier versions of runbook now reject it, so create each schedule again with an upgraded "
        "image.\n",
        outcome.database, kPostgresFormat);
  }
  text += fmt::format("Members of the {}role {} can use it{}{}.\n", outcome.had_role ? "" : "new ",
                      role, members.empty() ? "" : ", including ", fmt::join(members, ", "));
  return text +
         fmt::format(
             "To add one, repeat this command with --grant NAME, or run: GRANT {} TO NAME;\n",
             quoted_role);
}

std::string key_loss_text(const KeyUsage& usage) {
  return fmt::format(
      "Without key {}, this data cannot be read:\n"
      "{:>7}  runs' kept secrets, typed answers and modules' files\n"
      "{:>7}  signed transactions, which cannot be sent again\n"
      "{:>7}  unfinished runs, which cannot be resumed\n"
      "Journals, logs and the project state stay readable.\n",
      fmt::join(usage.key_ids, " or "), usage.runs_with_files, usage.transactions,
      usage.unfinished_runs);
}

int replace_lost_key(Context& context) {
  const Project project = project_of(context.arguments);
  if (!project.shared) {
    refuse_local_store("store init --replace-key");
  }
  require_project_name(project);
  const std::vector<std::string> ids = StateKeys::from_environment().ids();
  if (ids.empty()) {
    refuse(Code::state_key_missing, "--replace-key needs the new key in RUNBOOK_STATE_KEY",
           "export RUNBOOK_STATE_KEY=$(openssl rand -hex 32)");
  }
  const std::string& name = project.shared->project;
  const KeyUsage usage = read_key_usage(*project.shared);
  if (usage.key_ids.empty()) {
    context.out.write(fmt::format("Project {} has no key yet. Nothing was changed.\n", name));
    return 0;
  }
  if (usage.key_ids == std::vector{ids.front()}) {
    context.out.write(
        fmt::format("Project {} already uses key {}. Nothing was changed.\n", name, ids.front()));
    return 0;
  }
  KeyUsage lost = usage;
  std::erase(lost.key_ids, ids.front());
  context.err.write(key_loss_text(lost));
  if (!is_confirmed(context, fmt::format("Replace the key of project {}?", name))) {
    context.err.write("The key was not replaced.\n");
    return kNotConfirmed;
  }
  replace_project_key(*project.shared, ids.front());
  context.out.write(fmt::format(
      "Project {} now accepts only key {}. Give it to your colleagues and CI jobs.\n"
      "If the old key is found, list both to read the old data: RUNBOOK_STATE_KEY=NEW,OLD\n",
      name, ids.front()));
  return 0;
}

}  // namespace

int store_init(Context& context) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("replace-key")) {
    if (arguments.has("print") || arguments.has("role") || arguments.has("grant")) {
      refuse_with_advice(
          Code::usage, "--replace-key cannot be combined with --print, --role or --grant",
          format_advice("{}",
                        CommandLine{.command = "store init", .options = {{"--replace-key"}}}));
    }
    return replace_lost_key(context);
  }
  std::string role = arguments.has("role") ? arguments.text("role") : kDefaultGroupRole;
  const std::vector<std::string> members = arguments.all("grant");
  if (arguments.has("print")) {
    context.out.write(init_database_sql(role, members));
    return 0;
  }
  const Project project = project_of(arguments);
  if (!project.shared) {
    refuse_local_store("store init");
  }
  const std::string created = fmt::format("Created project {}.\n", project.shared->project);
  // Any member may add a project, but only the owner may set up the schema.
  if (!arguments.has("role") && members.empty() && add_project(*project.shared)) {
    context.out.write(created);
    return 0;
  }
  if (!arguments.has("role")) {
    role = current_group_role(*project.shared, !members.empty());
  }
  const InitOutcome outcome = init_database(*project.shared, role, members);
  context.out.write(init_summary(outcome, role, members) +
                    (add_project(*project.shared) ? created : "") +
                    (outcome.had_schema ? "" : remaining_setup(project)));
  return 0;
}

}  // namespace runbook
