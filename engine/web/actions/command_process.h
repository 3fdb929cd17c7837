#pragma once
// Executes a runbook command in a process of its own, which outlives the server.
//
// The process is `runbook __web COMMAND`. It reads its arguments, secret variables and user from
// standard input, so none of them appears in a command line.

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "engine/advice/suggested_commands.h"
#include "engine/web/http/access.h"
#include "engine/web/model/offered_answers.h"
#include "engine/web/model/site.h"

namespace runbook::web {

class Invocation {
 public:
  std::string command;
  std::map<std::string, std::string> variables;
  std::vector<std::pair<std::string, std::string>> secrets;  ///< names and values, to mask output
  bool is_plan = false;  ///< or another command that only reads, and whose output is needed
  bool is_logged = true;
  bool follows_answer = false;  ///< RunOptions::follows_answer
  std::string resumed_run;      ///< if set, a rejection fills CommandResult::rejection

  /// Adds a positional argument. It is displayed as `shown`, unless that is empty.
  void add_argument(const std::string& value, const std::string& shown = {});
  /// Adds an option likewise, unless its value is empty.
  void add_option(const std::string& name, const std::string& value, const std::string& shown = {});
  void add_flag(const std::string& name);
  /// Returns whether the command has this option with this value, or as one word NAME=VALUE with
  /// any.
  bool contains(const std::string& name, const std::string& value) const;
  /// Adds options that only the server needs, and that are not displayed.
  void add_hidden(const std::vector<std::string>& options);

  std::vector<std::string> arguments() const;
  /// Returns the command as a user would type it, without secrets.
  std::string text(const StateOption& state_option) const;

 private:
  std::vector<std::string> options_, positionals_, shown_options_, shown_positionals_;
};

struct CommandResult {
  int exit = 0;
  std::string output;   ///< standard output of a plan
  std::string errors;   ///< standard error
  std::string message;  ///< `errors` without what to type next
  std::string run;      ///< from the events that the command printed
  OfferedAnswers rejection;
};

/// Returns when the command exits or has started a session; that counts as exit code 0. Throws
/// Error(spawn_failed).
CommandResult execute_command(const Site& site, const User& user, Invocation invocation);

/// In `runbook __web`: applies the user and variables from standard input, and returns the
/// arguments. Throws Error(json_invalid).
std::vector<std::string> receive_command();

}  // namespace runbook::web
