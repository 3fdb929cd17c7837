#include "engine/cli/shared/commands.h"

#include <algorithm>

namespace runbook {

Command run_command();
Command resume_command();
Command stop_command();
Command plan_command();
Command status_command();
Command logs_command();
Command list_command();
Command check_command();
Command approve_command();
Command deny_command();
Command answer_command();
Command mark_command();
Command skip_command();
Command rewind_command();
Command cancel_command();
Command undo_command();
Command show_command();
Command runs_command();
Command services_command();
Command state_command();
Command explain_command();
Command tools_command();
Command reference_command();
Command doctor_command();
Command test_command();
Command meta_command();
Command completion_command();
Command man_command();
Command version_command();
Command serve_command();
Command demo_command();
Command new_command();
Command report_command();
Command files_command();
Command prune_command();
Command store_command();
Command schedule_command();
Command job_command();

const std::vector<Command>& all_commands() {
  static const std::vector<Command> commands = {
      run_command(),        resume_command(), stop_command(),      plan_command(),
      status_command(),     logs_command(),   approve_command(),   deny_command(),
      answer_command(),     list_command(),   new_command(),       check_command(),
      test_command(),       mark_command(),   skip_command(),      rewind_command(),
      cancel_command(),     undo_command(),   show_command(),      report_command(),
      files_command(),      runs_command(),   services_command(),  state_command(),
      explain_command(),    tools_command(),  reference_command(), doctor_command(),
      prune_command(),      store_command(),  schedule_command(),  meta_command(),
      completion_command(), man_command(),    version_command(),   serve_command(),
      demo_command(),       job_command()};
  return commands;
}

const std::vector<std::string_view>& command_groups() {
  static const std::vector<std::string_view> groups = {"Everyday", "Repair", "Inspect",
                                                       "Housekeeping"};
  return groups;
}

const Command* find_command(std::string_view name) {
  const auto& commands = all_commands();
  const auto found = std::find_if(commands.begin(), commands.end(),
                                  [&](const Command& command) { return command.name == name; });
  return found == commands.end() ? nullptr : &*found;
}

}  // namespace runbook
