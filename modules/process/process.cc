// Programs and shell scripts: the declarations. Longer than most files because each function
// carries its whole documentation.

#include <fmt/core.h>

#include <optional>

#include "engine/base/fs/file.h"
#include "engine/base/numbers/hash.h"
#include "modules/declaration.h"
#include "modules/modules.h"
#include "modules/plain_option.h"
#include "modules/process/command.h"
#include "modules/process/creation_memory.h"
#include "modules/process/preview.h"
#include "modules/process/script_progress.h"
#include "modules/streams.h"

namespace runbook {

namespace {

bool exists(const std::string& path) {
  std::error_code ignored;  // what cannot be looked at counts as absent
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

std::string mark_name_for(const std::string& path) {
  return "until_end/creates-" + to_hex(sha256(path)).substr(0, 12);
}

/// A path in the project is hashed relative to the root, so that its mark survives a move.
/// Released versions hashed the absolute path; a mark that they left is still used.
std::string mark_name(Call& call) {
  const std::string path = call.text_or("creates", "");
  const std::string prefix = (call.host().root / "").string();
  std::string released = mark_name_for(path);
  const std::filesystem::path real_run = call.host().runs_folder / call.host().run_id;
  if (!path.starts_with(prefix) || exists((real_run / released).string())) {
    return released;
  }
  return mark_name_for(path.substr(prefix.size()));
}

std::filesystem::path mark_of(Call& call) {
  return call.host().run_folder / mark_name(call);
}

/// Marks what a command `creates` until that has succeeded, or has failed and left nothing. Only of
/// once calls does the journal say that they began, and those have no mark.
class CreationMark {
 public:
  explicit CreationMark(Call& call) {
    if (!call.has("creates") || !call.intents().empty()) {
      return;
    }
    created_ = call.text("creates");
    file_ = mark_of(call);
    make_private_directory(file_.parent_path());
    write_file_atomically(file_, "");
  }
  ~CreationMark() {
    if (!file_.empty() && (has_succeeded || !exists(created_))) {
      std::error_code still_there;  // then the command runs once more than it must
      std::filesystem::remove(file_, still_there);
    }
  }
  CreationMark(const CreationMark&) = delete;
  CreationMark& operator=(const CreationMark&) = delete;

  bool has_succeeded = false;

 private:
  std::string created_;
  std::filesystem::path file_;
};

// A file that the command's own failed or discarded attempt left behind is no reason to skip it.
bool is_created_already(Call& call) {
  return call.has("creates") && !call.was_begun_before() && exists(call.text("creates")) &&
         !exists(mark_of(call).string());
}

Task<Intent> prepare(Call& call) {
  Json data = Json::object();
  if (is_created_already(call)) {
    data["exists"] = true;
  }
  co_return Intent{std::move(data), {}};
}

// `creates` is the only thing a command leaves that we know of.
Task<Outcome> probe(Call& call) {
  if (!call.has("creates")) {
    Outcome outcome = Outcome::cannot_tell("runbook cannot check whether the command took effect");
    outcome.is_over = true;  // the session has waited for its end
    co_return outcome;
  }
  const std::string path = call.text("creates");
  if (!exists(path)) {
    co_return Outcome::not_done();
  }
  co_await call.record_file(path);  // the operator may mark the call as done
  co_return Outcome::cannot_tell(fmt::format("{} exists, but may be incomplete", path));
}

bool is_to_be_skipped(Call& call) {
  const bool is_once = !call.intents().empty();
  return is_once
             ? call.intent().contains("exists")
             : is_created_already(call) && !command::is_creation_discarded(call, mark_name(call));
}

Json skipped_result() {
  return {{"code", 0},        {"stdout", ""},    {"stderr", ""},
          {"value", nullptr}, {"skipped", true}, {"ms", 0}};
}

Json skipped(Call& call) {
  call.log(Stream::out, fmt::format("skipped: {} exists", call.text("creates")));
  return skipped_result();
}

Task<Preview> preview_command(Call& call) {
  return command::preview(call, mark_name(call),
                          command::is_creation_discarded(call, mark_name(call)), skipped_result());
}

Task<void> record_created(Call& call, bool was_executed) {
  if (call.has("creates")) {
    co_await command::remember_creation(call, mark_name(call), was_executed);
    co_await call.record_file(call.text("creates"));
  }
}

Task<Json> execute_marked(Call& call, ProcessSpec spec, std::string shown,
                          const command::FailedLine* script = nullptr) {
  CreationMark mark(call);
  Json result = co_await command::execute(call, std::move(spec), std::move(shown), script);
  mark.has_succeeded = true;
  if (!call.flag("reads")) {
    co_await call.record_file(call.host().root);  // it may have changed files of earlier calls
  }
  co_await record_created(call, true);
  co_return result;
}

Task<Json> run(Call& call) {
  if (is_to_be_skipped(call)) {
    co_await record_created(call, false);
    co_return skipped(call);
  }
  ProcessSpec spec = command::spec_of(call);
  spec.argv = call.options().at("argv").get<std::vector<std::string>>();
  if (spec.argv.empty()) {
    refuse(Code::option_missing, "process.run: the program is missing",
           "process.run { \"git\", \"status\" }");
  }
  command::refuse_secrets(call, spec.argv);
  std::string shown = command::display(spec.argv);
  co_return co_await execute_marked(call, std::move(spec), std::move(shown));
}

// The script comes through a descriptor of its own, so that stdin is free and no secret in it
// stands in a command line; closed before its first command, so that nothing inherits it.
constexpr std::string_view kBeforeScript = "exec 3<&-; ";

std::string first_line(std::string_view script) {
  const std::size_t begin = std::min(script.find_first_not_of(" \t\n"), script.size());
  script.remove_prefix(begin);
  const std::string_view line = script.substr(0, script.find('\n'));
  return fmt::format("sh [[{}{}]]", line, line.size() == script.size() ? "" : " …");
}

Task<Json> sh(Call& call) {
  if (is_to_be_skipped(call)) {
    co_await record_created(call, false);
    co_return skipped(call);
  }
  const std::string script = call.text("script");
  ProcessSpec spec = command::spec_of(call);
  for (const char* argument : {"bash", "-euo", "pipefail", "/dev/fd/3"}) {
    spec.argv.emplace_back(argument);
  }
  const command::FailedLine line(call.host().run_folder);
  std::optional<command::ScriptProgress> progress;
  if (!call.intents().empty() && !call.is_probed()) {
    progress.emplace(call.host().run_folder);
  }
  spec.attached = fmt::format("{}{}{}{}\n", line.trap(), kBeforeScript,
                              progress ? progress->trap() : "", script);
  std::string shown = first_line(script);
  try {
    co_return co_await execute_marked(call, std::move(spec), std::move(shown), &line);
  } catch (Error& error) {
    if (progress && error.detail.contains("exit")) {
      error.detail["finished"] = progress->finished_commands();
    }
    throw;
  }
}

Json quote(Call& call) {
  std::string word = "'";
  for (const char c : call.text("text")) {
    if (c == '\0') {
      refuse(Code::option_invalid, "process.quote: a shell argument cannot contain a NUL byte");
    }
    if (c == '\'') {
      word += "'\\''";
    } else {
      word += c;
    }
  }
  return word + "'";
}

const Option kCwd{"cwd", Type::path, Required::no, "working directory; default: the project root"};
const Option kEnv{"env", Type::table, Required::no,
                  "additional environment variables; false unsets a variable"};
const Option kJson{"json", Type::data, Required::no,
                   "a value to send as JSON on standard input; may contain secrets"};
const Option kTimeout{"timeout", Type::duration, Required::no,
                      "time limit. When it expires, the process group is sent SIGINT, then "
                      "SIGTERM, then SIGKILL, at 10s intervals"};
const Option kGrace{
    .name = "grace",
    .type = Type::duration,
    .help =
        "time allowed for a graceful shutdown: the program is sent a single SIGINT, then SIGKILL "
        "after this time. Use this option for programs that abort on a second signal. For "
        "terraform, tofu and helm the default is 10m, even when a script starts them"};
const Option kCreates{
    .name = "creates",
    .type = Type::path,
    .help =
        "a path that the command creates. The command is skipped if the path "
        "exists before the first attempt. --rerun and --from repeat a command that "
        "the run has executed. If the path is missing after an "
        "interruption in the same working directory, runbook assumes that the "
        "command did not take effect"};
const Option kKeep{.name = "keep",
                   .type = Type::data,
                   .help =
                       "stores output as secrets. keep = \"name\" stores all of stdout. keep = { "
                       "name = \"/json/pointer\" } stores one field of the decoded output. keep = "
                       "{ \"/json/pointer\" } stores every string under the pointer, and omits "
                       "stdout from the result. To select JSON fields by name at any depth, add an "
                       "entry such as { name = \"token\", fields = { \"Token\" } }"};
const Option kUnencrypted{
    "unencrypted", Type::strings, Required::no,
    "for module authors, used with the keep option: JSON pointers to fields that are not encrypted "
    "in the original data. Such a field is treated as a secret only if its name suggests a secret"};
const Option kBytes{"bytes", Type::boolean, Required::no,
                    "true: return all of stdout, base64-encoded, in the result's `value` field; "
                    "use this for binary output"};
const Option kInteractive{"interactive", Type::boolean, Required::no,
                          "true: attach the command to the terminal, as sudo needs for a password; "
                          "its output is not captured, logged or masked"};

const Option kRemote{.name = "remote",
                     .type = Type::boolean,
                     .help =
                         "true: the program passes on another command's exit status, as ssh and "
                         "docker exec do. Exit statuses 129, 130, 137 and 143 then mean that the "
                         "other command was interrupted and its outcome is unknown"};

const Option kChanges{"changes", Type::string, Required::no,
                      "for module authors: the name of the calling function, such as "
                      "\"ssh.write\", if this command is known to change something. The `changed` "
                      "field of that function's result then stays true after a crash"};

const Option kStartMarker{"start_marker", Type::string, Required::no,
                          "a line that marks the end of unwanted output, such as a login banner; "
                          "the result's stdout and stderr each start after this line"};

const Option kChannel{"channel", Type::table, Required::no,
                      "for module authors: { name, server }. Sends the command's last argument as "
                      "a request to a long-lived process. To start that process, runbook runs the "
                      "command with its last argument replaced by `server`"};

/// Returns the options of process.run or process.sh. Those for module authors come last.
std::vector<Option> command_options(const Option& command, const std::vector<Option>& own,
                                    const std::vector<Option>& own_for_modules = {}) {
  std::vector<Option> options = with_command_options({command, kCwd, kEnv, kTimeout, kKeep});
  options.insert(options.end(), {kJson, kGrace, kCreates, kPlainOption, kBytes});
  options = joined(std::move(options), own);
  options.insert(options.end(), {kStartMarker, kAsOption, kIntentOption, kUnencrypted});
  return joined(std::move(options), own_for_modules);
}

Result output() {
  std::vector<Field> fields{
      {"code", "integer", "the exit status"},
      {"stdout", "string", "standard output, up to 1 MiB (64 MiB with reads or decode)"},
      {"stderr", "string", "standard error, with the same limit as stdout"},
      {"text", "string", "stdout without its trailing newline"},
      {"value", "any",
       "stdout, parsed as specified by the decode option; null fields read as nil "
       "(see json.decode)"},
      {"ms", "integer", "duration in milliseconds"},
      {"skipped", "boolean?",
       "true if the command was skipped because the `creates` path existed"}};
  return table_with(joined(std::move(fields), tool::loss_fields()));
}

std::vector<Code> errors() {
  return {Code::program_not_found, Code::process_failed, Code::process_timed_out,
          Code::process_signalled, Code::spawn_failed,   Code::json_invalid,
          Code::yaml_invalid,      Code::option_invalid, Code::stream_failed};
}

}  // namespace

Module process_module() {
  std::vector<Code> run_errors = errors();
  run_errors.push_back(Code::secret_in_arguments);
  run_errors.push_back(Code::option_missing);
  return {
      .name = "process",
      .summary = "Programs and shell scripts.",
      .functions = {
          {.name = "run",
           .effect = Effect::once,
           .effect_of = effect_by_options,
           .summary =
               "Runs a program and waits for it to exit. Takes a list of arguments, not a shell "
               "command line. Output goes to the step's log. Background processes keep running "
               "after the command exits, as in a shell. Before a retry, runbook kills background "
               "processes that still have the command's stdout or stderr open. If the session is "
               "killed while the command runs, all of the command's processes are stopped; use "
               "service.start for a process that must survive. After such an interruption, an "
               "operator decides whether to run the command again, unless one of the options "
               "`creates`, `reads`, `idempotent` or `as` is set.",
           .options = command_options(
               {.name = "argv",
                .type = Type::strings,
                .required = Required::yes,
                .help = "the program and its arguments; for a shell command line, use process.sh",
                .rest = true},
               {kInteractive, kRemote}, {kChannel, kChanges}),
           .returns = output(),
           .errors = run_errors,
           .run = run,
           .prepare = prepare,
           .probe = probe,
           .describe = command::describe,
           .preview = preview_command,
           .handles_overlay = true,
           .role = CallRole::command},
          {.name = "sh",
           .effect = Effect::once,
           .effect_of = effect_by_options,
           .summary = "Runs a bash script in strict mode: it stops at the first failed command "
                      "(including in a pipeline) or unset variable. As in Bash, a failure inside "
                      "$(…) counts only if it is the last command there, and the result is only "
                      "assigned to a variable. For background processes and "
                      "recovery after an interruption, see process.run.",
           .options = command_options(
               positional({"script", Type::string, Required::yes,
                           "the script, which may contain secrets. Bash reads it from a "
                           "separate file descriptor, so stdin stays available"}),
               {kInteractive}),
           .returns = output(),
           .errors = errors(),
           .run = sh,
           .prepare = prepare,
           .probe = probe,
           .describe = command::describe,
           .preview = preview_command,
           .handles_overlay = true,
           .role = CallRole::command},
          {.name = "quote",
           .summary = "Quotes a string as one argument for a POSIX shell. The quoted form of a "
                      "secret is a secret.",
           .options = {positional(
               {"text", Type::string, Required::yes, "the string to quote; may contain secrets"})},
           .returns = {"string", "the string in single quotes"},
           .errors = {Code::option_invalid},
           .reveals = true,
           .compute = quote},
      }};
}

}  // namespace runbook
