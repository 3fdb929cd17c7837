#pragma once
// What all primitives that run a command line tool share. A family has one `Tool`: the program, its
// version, and the function that tells from its words what went wrong. A primitive builds the
// arguments, runs it here, and decodes what it printed.

#include <initializer_list>
#include <span>

#include "engine/module/module.h"
#include "modules/streams.h"

namespace runbook::tool {

/// The failure of a tool: it has ended with an exit status that its command does not accept.
struct Failure {
  std::string command;   ///< "kubectl apply", for people
  std::string out, err;  ///< UTF-8, without the codes of a terminal
  int exit = 0;
};

/// The prospect of an error: whether it may pass by itself, and whether the call may be made again.
enum class Prospect {
  stays,    ///< until somebody mends it; nothing was done
  passes,   ///< by itself; nothing was done, so the call may be made again
  unclear,  ///< it may pass by itself, and what was asked for may have been done
};
/// Returns the error with the `transient` and `effect` that the prospect means: all but `stays` are
/// transient, and the effect of `unclear` alone is unknown, else none.
Error with_prospect(Error error, Prospect prospect);

/// A row in a family's table of failures: words of the tool, and what they mean.
struct Row {
  std::string_view words;
  Code code;
  std::string_view sentence;
  std::string_view hint = {};  ///< empty: that of the code
  Prospect prospect = Prospect::stays;
};
/// Returns the first row whose words stand in the text. Returns null if nobody knows the words;
/// they are then passed on as they are.
const Row* row_of(std::span<const Row> rows, std::string_view text);

/// A command line tool, as its family runs it.
struct Tool {
  ToolProgram program;
  /// Returns the error that its words mean.
  std::function<Error(const Failure& failure)> diagnose;
  std::vector<std::pair<std::string, std::string>> env{};  ///< keep it from asking and colouring
  std::vector<std::string> unset{};  ///< what would change its target behind the recipe's back
  /// How long the tool has after one signal, before it is killed: a second signal would make it
  /// drop its work. nullopt: INT, TERM and KILL, 10 s apart.
  std::optional<std::chrono::milliseconds> grace{};
  /// The tool can exit with status 0 after a signal has cancelled its work.
  bool hides_interruption = false;
};

/// The part of a command's output that goes into the step's log; `errors` is stderr.
enum class Logged { all, errors, nothing };

struct Output;

/// A command of a tool.
struct Command {
  std::vector<std::string> arguments;  ///< without the program
  std::string name;                    ///< for people: "apply"
  std::string program{};               ///< instead of the one on PATH
  std::string input{};                 ///< on its stdin
  std::string attached{};  ///< what it reads from /dev/fd/3: in no file, and stdin is free
  CancelPtr cancel{};      ///< default: that of the call
  std::vector<std::pair<std::string, std::string>> env{};
  std::vector<std::string> unset{};
  std::filesystem::path cwd{};           ///< default: the project root
  std::chrono::milliseconds timeout{0};  ///< 0 = none
  Logged logged = Logged::all;
  std::vector<int> accepted{0};                              ///< exit statuses that are no failure
  std::size_t capture = std::size_t{1} << 20;                ///< bytes kept of each stream
  std::function<void(Stream, std::string_view)> on_line{};   ///< each line, besides the log
  std::function<std::string(std::string_view)> as_logged{};  ///< a line, for the log
  bool is_redirected = false;  ///< the call's `stdin_file` and `stdout_file` apply to it
  bool is_private = false;     ///< for pass(): stdout appears in no log, error or plan
  /// Throws if the command has failed despite its exit status. Called before `stdout_file` appears.
  std::function<void(const Output&)> verify{};
};

/// The output of a command that has ended.
struct Output {
  int exit = 0;
  std::string out, err;  ///< UTF-8, without the codes of a terminal
  std::chrono::milliseconds duration{0};
  bool truncated = false;  ///< it printed more than was captured
  OutputLoss loss{};
  bool has_streamed = false;  ///< it printed something into `stdout_file`
};

/// Runs a command to its end. Throws Error: tool_missing and secret_in_arguments, effect none;
/// process_timed_out (transient) and process_signalled, effect unknown; what `diagnose` returns for
/// a status that is not `accepted`; and as Processes::run() if it cannot be started. Throws
/// Cancelled if its `cancel` ended or prevented it. REQUIRES: `tool` outlives the task.
Task<Output> run(Call& call, const Tool& tool, Command command);

/// Runs a command that prints JSON, and logs at most its stderr. Throws as run(), and
/// Error(Code::tool_output) if it prints none, or more than 64 MiB.
Task<Json> run_json(Call& call, const Tool& tool, Command command);
/// Prepares a command whose JSON is read: at most its stderr is logged, and 64 MiB are kept.
void expect_json(Command& command);
/// Returns the JSON in the output. Throws Error(Code::json_invalid), which shows the line that is
/// in the way unless it may be a part of JSON. `what` names the output.
Json parse_printed(const std::string& out, const std::string& what);
/// Returns the JSON that a command has printed. `name` is "kubectl get". Throws
/// Error(Code::tool_output), effect unknown, if there is none.
Json json_in(const Output& ran, const std::string& name);

/// Returns the program and its version, which are looked for once in a session. Throws
/// Error(Code::tool_missing | tool_version), and as Processes::run().
Task<InstalledTool> installed(Call& call, const Tool& tool);

/// Returns Error(Code::tool_failed) with the last line on the tool's stderr, or on its stdout if
/// that is empty. Its effect is none. `diagnose` ends with it.
Error unclassified(const Failure& failure);

/// Returns what a tool has printed as UTF-8, without the codes of a terminal.
std::string plain_output(const std::string& text);

/// Returns the text on one line. Of more than `limit` bytes it keeps as many, from both ends, and
/// puts "..." between them: the reason often stands at the end.
std::string without_middle(std::string_view text, std::size_t limit);

/// Returns the last line that says something, without its middle if it is long; empty if none does.
std::string last_line(const std::string& text);

/// Throws Error(Code::secret_in_arguments), effect none, if an argument holds a secret.
void refuse_secrets(const Call& call, std::string_view command,
                    const std::vector<std::string>& arguments);

/// Returns `own` and the fields with what a program has printed.
std::vector<Field> with_output(std::vector<Field> own);

/// Returns the names of the variables in the engine's own environment that begin with one of these.
std::vector<std::string> inherited(std::initializer_list<std::string_view> beginnings);

/// Options that several families have.
extern const Option kTimeoutOption, kEnvOption, kCwdOption;

/// Sets the variables of a process that runs the tool. Those of the command win over those of the
/// tool.
void set_environment(const Tool& tool, const Command& command, ProcessSpec& spec);

/// Adds the option `env` to the command: text for each variable; false removes it. Throws
/// Error(Code::option_invalid) for a value that is neither text, number nor boolean.
void add_environment(Call& call, Command& command);
/// Does the same for a table of variables.
void add_variables(const Json& environment, Command& command);

}  // namespace runbook::tool
