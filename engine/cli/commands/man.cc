// runbook man: the manual page, as roff, from the table of commands.

#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>

#include "engine/cli/shared/command.h"
#include "engine/cli/shared/command_help.h"
#include "engine/cli/shared/commands.h"
#include "engine/cli/shared/help.h"

namespace runbook {

namespace {

constexpr std::string_view kHead = R"(.TH RUNBOOK 1 "" "runbook {}" "User Commands"
.SH NAME
runbook \- run Lua workflows in checkpointed, resumable steps
.SH SYNOPSIS
.B runbook
.I COMMAND
.RI [ ARGUMENT ]...
.br
.B runbook
.IR RECIPE .lua
.SH DESCRIPTION
Runbook is a workflow engine. A recipe is a Lua script that describes a procedure as a sequence of steps.
Runbook executes the recipe and records its progress in a journal: a finished step is never repeated, a failed run
resumes at the step that failed, and the outcome of an interrupted step is checked before the run continues.
It is safe to kill runbook at any time.
.PP
Results are written to standard output, progress and errors to standard error.
To select a run, use its ID, a unique prefix of its ID, @last or @failed.
To select a step, use its path, as printed by
.BR "runbook status" .
Put
.B \-\-
before arguments that start with a dash.
)";

constexpr std::string_view kTail = R"(.SH ENVIRONMENT
.TP
.B RUNBOOK_STATE
The state directory or postgres:// URL; \fB\-\-state\fR overrides it.
Projects can share a state directory: each run resumes in its own project.
.TP
.B RUNBOOK_STATE_KEY
The team's key, which encrypts secrets in a shared store.
.TP
.B RUNBOOK_STATE_USER, RUNBOOK_STATE_PASSWORD
The role and password for a shared store. Commands do not inherit them.
.TP
.B RUNBOOK_STATE_PASSWORD_COMMAND, RUNBOOK_STATE_PASSWORD_TIMEOUT
A shell command that prints the password for each new connection, and its time limit (default: 30s).
.TP
.B RUNBOOK_STATE_CA
The CA certificates of a shared store, as a path or as PEM text; it overrides sslrootcert in the URL.
.TP
.B RUNBOOK_PROJECT
The project's name in a shared store; it overrides project: in runbook.yaml.
.TP
.B RUNBOOK_LEASE_DURATION, RUNBOOK_LEASE_OUTAGE, RUNBOOK_LEASE_GRACE
Override the lease settings of a shared store.
.TP
.B RUNBOOK_LOG
If set to \fBdebug\fR, runbook logs commands, HTTP requests, probes and journal commits to stderr, with secrets masked.
.TP
.B RUNBOOK_LOG_FILE
A file to append the debug log to, instead of stderr.
.TP
.B CI
If set, runbook never prompts for input, and saves and restores the project files that steps change.
.TP
.B GITHUB_ACTIONS
If set, output is formatted for GitHub Actions, and step output cannot issue workflow commands.
Runbook masks secrets in its own output; later steps of the workflow mask them only if \fB\-\-add\-mask\fR is given.
.TP
.B GITHUB_STEP_SUMMARY
The file to which runbook appends a summary of the session in GitHub Actions.
.SH FILES
.TP
.I .runbook/
The project's state directory, found by searching upward from the current directory.
It contains the journals of all runs
.RI ( state.db ),
and their logs and files.
.SH SEE ALSO
.B runbook explain
prints offline documentation for an error code or a function.
)";

/// Text that roff takes as it stands.
std::string roff(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '\\') {
      escaped += "\\e";
    } else if (c == '-') {
      escaped += "\\-";
    } else if ((c == '.' || c == '\'') && escaped.empty()) {
      escaped += std::string("\\&") + c;
    } else {
      escaped += c;
    }
  }
  return escaped;
}

/// "\fB-p\fR, \fB--param\fR \fINAME=VALUE\fR", or "\fIRUN\fR".
std::string parameter_heading(const CommandParameter& parameter) {
  if (!parameter.is_option()) {
    return fmt::format("\\fI{}\\fR", roff(parameter_label(parameter)));
  }
  const std::size_t comma = parameter.name.find(',');
  std::string heading = fmt::format("\\fB{}\\fR", roff(parameter.name.substr(0, comma)));
  if (comma != std::string_view::npos) {
    heading += fmt::format(", \\fB{}\\fR", roff(parameter.name.substr(comma + 1)));
  }
  return heading +
         (parameter.value.empty() ? "" : fmt::format(" \\fI{}\\fR", roff(parameter.value)));
}

std::string section_of(const Command& command) {
  std::string text = fmt::format(".SS {}\n", roff(command.name));
  for (const std::string& usage : usage_lines(command)) {
    text += fmt::format("\\fB{}\\fR\n.br\n", roff(usage));
  }
  text += roff(command.summary) + ".\n";
  for (const HelpSection& section : help_sections(command)) {
    text += fmt::format(".PP\n\\fI{}\\fR\n", roff(section.title));
    for (const CommandParameter* parameter : section.parameters) {
      text += fmt::format(".TP\n{}\n{}\n", parameter_heading(*parameter), roff(parameter->help));
    }
  }
  return text;
}

int man(Context& context) {
  std::string page = fmt::format(kHead, RUNBOOK_VERSION);
  for (const std::string_view group : command_groups()) {
    page += fmt::format(".SH {} COMMANDS\n", boost::to_upper_copy(std::string(group)));
    for (const Command& command : all_commands()) {
      page += command.group == group ? section_of(command) : "";
    }
  }
  page += ".SH EXIT STATUS\n";
  for (const ExitCode& row : exit_codes()) {
    page += fmt::format(".TP\n.B {}\n{}\n", row.code, roff(row.meaning));
  }
  context.out.write(page.append(kTail));
  return 0;
}

}  // namespace

Command man_command() {
  return {
      "Housekeeping", "man", "print the man page (view it with: runbook man | man -l -)", {}, man};
}

}  // namespace runbook
