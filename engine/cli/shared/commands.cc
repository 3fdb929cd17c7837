#include "engine/cli/shared/commands.h"

#include <map>

#include "engine/base/error.h"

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

namespace {

struct CommandDeclaration {
  std::string_view name;
  Command (*declare)();
};

constexpr CommandDeclaration kCommandDeclarations[] = {
    {"run", run_command},
    {"resume", resume_command},
    {"stop", stop_command},
    {"plan", plan_command},
    {"status", status_command},
    {"logs", logs_command},
    {"approve", approve_command},
    {"deny", deny_command},
    {"answer", answer_command},
    {"list", list_command},
    {"new", new_command},
    {"check", check_command},
    {"test", test_command},
    {"mark", mark_command},
    {"skip", skip_command},
    {"rewind", rewind_command},
    {"cancel", cancel_command},
    {"undo", undo_command},
    {"show", show_command},
    {"report", report_command},
    {"files", files_command},
    {"runs", runs_command},
    {"services", services_command},
    {"state", state_command},
    {"explain", explain_command},
    {"tools", tools_command},
    {"reference", reference_command},
    {"doctor", doctor_command},
    {"prune", prune_command},
    {"store", store_command},
    {"schedule", schedule_command},
    {"meta", meta_command},
    {"completion", completion_command},
    {"man", man_command},
    {"version", version_command},
    {"serve", serve_command},
    {"demo", demo_command},
    {"job", job_command},
};

}  // namespace

const std::vector<Command>& all_commands() {
  static const std::vector<Command> commands = [] {
    std::vector<Command> declared;
    for (const CommandDeclaration& declaration : kCommandDeclarations) {
      declared.push_back(declaration.declare());
      RB_CHECK(declared.back().name == declaration.name);
    }
    return declared;
  }();
  return commands;
}

const std::vector<std::string_view>& command_groups() {
  static const std::vector<std::string_view> groups = {"Everyday", "Repair", "Inspect",
                                                       "Housekeeping"};
  return groups;
}

// Declares only the requested command: all of them would take a sixth of a short invocation.
const Command* find_command(std::string_view name) {
  static std::map<std::string_view, Command> declared;
  for (const CommandDeclaration& declaration : kCommandDeclarations) {
    if (declaration.name == name) {
      return &declared.try_emplace(declaration.name, declaration.declare()).first->second;
    }
  }
  return nullptr;
}

}  // namespace runbook
