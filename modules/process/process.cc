// Programs and shell scripts: the declarations. Longer than most files because each function
// carries its whole documentation.

#include <fmt/core.h>

#include "engine/base/file.h"
#include "engine/base/hash.h"
#include "modules/declaration.h"
#include "modules/modules.h"
#include "modules/plain_option.h"
#include "modules/process/command.h"

namespace runbook {

namespace {

bool exists(const std::string& path) {
  std::error_code ignored;  // what cannot be looked at counts as absent
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

std::filesystem::path mark_of(Call& call) {
  const std::string name = to_hex(sha256(call.text("creates"))).substr(0, 12);
  return call.host().run_folder / "until_end" / ("creates-" + name);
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

// A file that the command's own failed attempt left behind is no reason to skip it.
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
    Outcome outcome = Outcome::cannot_tell(
        "a command leaves no trace that runbook knows of; creates = names one, reads = and "
        "idempotent = let it run again");
    outcome.is_over = true;  // the session has waited for its end
    co_return outcome;
  }
  const std::string path = call.text("creates");
  if (!exists(path)) {
    co_return Outcome::not_done();
  }
  co_return Outcome::cannot_tell(fmt::format("{} exists, but may be incomplete", path));
}

bool is_to_be_skipped(Call& call) {
  const bool is_once = !call.intents().empty();
  return is_once ? call.intent().contains("exists") : is_created_already(call);
}

Json skipped(Call& call) {
  call.log(Stream::out, fmt::format("skipped: {} exists", call.text("creates")));
  return {{"code", 0},        {"stdout", ""},    {"stderr", ""},
          {"value", nullptr}, {"skipped", true}, {"ms", 0}};
}

Task<Json> execute_marked(Call& call, ProcessSpec spec, std::string shown,
                          const command::FailedLine* script = nullptr) {
  CreationMark mark(call);
  Json result = co_await command::execute(call, std::move(spec), std::move(shown), script);
  mark.has_succeeded = true;
  co_return result;
}

Task<Json> run(Call& call) {
  if (is_to_be_skipped(call)) {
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
    co_return skipped(call);
  }
  const std::string script = call.text("script");
  ProcessSpec spec = command::spec_of(call);
  for (const char* argument : {"bash", "-euo", "pipefail", "/dev/fd/3"}) {
    spec.argv.emplace_back(argument);
  }
  const command::FailedLine line(call.host().run_folder);
  spec.attached = fmt::format("{}{}{}\n", line.trap(), kBeforeScript, script);
  std::string shown = first_line(script);
  co_return co_await execute_marked(call, std::move(spec), std::move(shown), &line);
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
                  "variables added to the environment; false removes one"};
const Option kStdin{"stdin", Type::bytes, Required::no,
                    "what it reads from standard input; default: nothing"};
const Option kJson{"json", Type::data, Required::no,
                   "what it reads from standard input: the JSON of this, secrets too"};
const Option kTimeout{"timeout", Type::duration, Required::no,
                      "after it: SIGINT, 10s, SIGTERM, 10s, SIGKILL to the whole group"};
const Option kGrace{
    .name = "grace",
    .type = Type::duration,
    .help =
        "for a program that drops its work at a second signal: whoever ends it sends SIGINT once, "
        "and SIGKILL only after this time; terraform, tofu and helm have 10m, also in a script"};
const Option kCreates{.name = "creates",
                      .type = Type::path,
                      .help =
                          "skip it if this path exists before its first attempt; absent after an "
                          "interruption means that it did not happen"};
const Option kKeep{
    .name = "keep",
    .type = Type::data,
    .help =
        "name of a secret that holds all of stdout, or { name = \"/json/pointer into value\" }; or "
        "{ \"/pointer\" }: each text there is a secret, and stdout is left out; "
        "an entry { name = \"token\", fields = { \"Token\" } } finds fields of JSON output at any "
        "depth"};
const Option kUnencrypted{
    "unencrypted", Type::strings, Required::no,
    "with keep, for modules: JSON pointers of fields that their source stores "
    "in the clear; they are plain unless their name suggests a secret"};
const Option kBytes{"bytes", Type::boolean, Required::no,
                    "true: value is all of stdout as base64, so that it may be any bytes"};
const Option kInteractive{"interactive", Type::boolean, Required::no,
                          "it gets the terminal itself; nothing is captured or logged"};
const Option kQuiet{"quiet", Type::boolean, Required::no,
                    "its lines are in the result and in an error, not in the step's log"};

const Option kRemote{
    .name = "remote",
    .type = Type::boolean,
    .help =
        "the program passes on the exit status of another command, as ssh and docker exec do: 129, "
        "130, 137 and 143 mean that the command was interrupted, and its outcome is unknown"};

const Option kStartMarker{"start_marker", Type::string, Required::no,
                          "a line that ends a preamble, such as a login banner: stdout and stderr "
                          "of the result each begin after it"};

Result output() {
  return table_with(
      {{"code", "integer", "its exit status"},
       {"stdout", "string", "the first MiB, 64 MiB with decode"},
       {"stderr", "string", "as much"},
       {"text", "string", "stdout without its last line end"},
       {"value", "any", "what decode made of stdout; a null field reads as nil, see json.decode"},
       {"ms", "integer", "how long it took"},
       {"truncated", "boolean?", "true: it printed more"},
       {"replaced", "boolean?", "true: bytes that are not UTF-8 were replaced"},
       {"skipped", "boolean?", "true: `creates` existed"}});
}

std::vector<Code> errors() {
  return {Code::program_not_found, Code::process_failed, Code::process_timed_out,
          Code::process_signalled, Code::spawn_failed,   Code::json_invalid,
          Code::yaml_invalid,      Code::option_invalid};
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
               "Runs a program and waits for it: a list of arguments, never a shell line. Its "
               "lines go to the step's log. What it has left in the background when it ends runs "
               "on, as from a shell; only what still prints into the log ends before the same call "
               "is made again. If the session is killed while the command runs, all that it has "
               "started ends: service.start is for what has to outlive that. Then a person decides "
               "whether it runs again, unless `creates`, `reads`, `idempotent` or `as` settles it.",
           .options = {{.name = "argv",
                        .type = Type::strings,
                        .required = Required::yes,
                        .help = "the program and its arguments; process.sh takes a whole line",
                        .rest = true},
                       kCwd,
                       kEnv,
                       kStdin,
                       kJson,
                       kTimeout,
                       kGrace,
                       kCheckOption,
                       kDecodeOption,
                       kReadsOption,
                       kIdempotentOption,
                       kCreates,
                       kAsOption,
                       kIntentOption,
                       kKeep,
                       kPlainOption,
                       kUnencrypted,
                       kBytes,
                       kQuiet,
                       kStartMarker,
                       kInteractive,
                       kRemote},
           .returns = output(),
           .errors = run_errors,
           .run = run,
           .prepare = prepare,
           .probe = probe},
          {.name = "sh",
           .effect = Effect::once,
           .effect_of = effect_by_options,
           .summary = "Runs a bash script, strictly: it ends at the first command that fails, also "
                      "within a pipe, and at the first unset variable. For background jobs, and "
                      "for who decides after an interruption, see process.run.",
           .options = {positional({"script", Type::string, Required::yes,
                                   "the text; bash reads it from a descriptor of its own, so it "
                                   "may hold secrets, and stdin is free"}),
                       kCwd,
                       kEnv,
                       kStdin,
                       kJson,
                       kTimeout,
                       kGrace,
                       kCheckOption,
                       kDecodeOption,
                       kReadsOption,
                       kIdempotentOption,
                       kCreates,
                       kAsOption,
                       kIntentOption,
                       kKeep,
                       kPlainOption,
                       kUnencrypted,
                       kBytes,
                       kQuiet,
                       kStartMarker,
                       kInteractive},
           .returns = output(),
           .errors = errors(),
           .run = sh,
           .prepare = prepare,
           .probe = probe},
          {.name = "quote",
           .summary = "Quotes a string as one argument for a POSIX shell. The quoted form of a "
                      "secret is a secret.",
           .options = {positional({"text", Type::string, Required::yes, "may contain secrets"})},
           .returns = {"string", "in single quotes"},
           .errors = {Code::option_invalid},
           .reveals = true,
           .compute = quote},
      }};
}

}  // namespace runbook
