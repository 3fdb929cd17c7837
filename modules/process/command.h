#pragma once
// Runs a command that a recipe asks for, from its options to its result or error.

#include "engine/module/module.h"

namespace runbook::command {

/// Returns the process that the options `cwd`, `env`, `stdin` or `json`, `timeout`, `grace` and
/// `interactive` describe. The caller adds argv and what is attached. Throws
/// Error(Code::option_invalid) if both stdin and json are given, and as tool::add_environment().
ProcessSpec spec_of(Call& call);

/// Throws Error(Code::secret_in_arguments), effect none, if an argument holds a secret.
void refuse_secrets(const Call& call, const std::vector<std::string>& argv);

/// Returns the command as a shell shows it: git commit -m 'two words'.
std::string display(const std::vector<std::string>& argv);

/// Finds out in which line a script has failed. Bash writes the line into a file that exists only
/// meanwhile.
class FailedLine {
 public:
  /// Takes the folder for that file.
  explicit FailedLine(const std::filesystem::path& folder);
  ~FailedLine();
  FailedLine(const FailedLine&) = delete;
  FailedLine& operator=(const FailedLine&) = delete;

  /// Returns the words with which the script has to begin.
  std::string trap() const;
  /// Returns the line, or 0 if bash did not say it, as for a failure in a function.
  int number() const;

 private:
  std::filesystem::path path_;
};

/// Runs the command, logs its lines unless the option `quiet` is true or the call keeps secrets
/// (then stderr at most), and returns { code, value, ms, stdout, stderr }, with `truncated` and
/// `replaced` (bytes that are no UTF-8) only if they are true. `value` is what `decode` makes of
/// stdout; null without that option, and for another status than 0. Throws Error: process_failed
/// for another status than 0 if the option `check` is true, process_timed_out, process_signalled,
/// Unusable if its output is not what `decode` says or has no whole secret for `keep`, and what
/// Processes::run() throws. Throws Cancelled. `shown` names it in errors; `script` is given for a
/// script of process.sh.
Task<Json> execute(Call& call, ProcessSpec spec, std::string shown,
                   const FailedLine* script = nullptr);

}  // namespace runbook::command
