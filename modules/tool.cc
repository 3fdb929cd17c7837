#include "modules/tool.h"

#include <fmt/core.h>
#include <string.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "engine/base/session_masking.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/io/process/line_splitter.h"
#include "engine/io/process/program.h"
#include "modules/declaration.h"
#include "modules/interruption.h"

namespace runbook::tool {

const Option kTimeoutOption{
    .name = "timeout",
    .type = Type::duration,
    .help =
        "time limit. When it expires, the process group is sent SIGINT, then SIGTERM, then "
        "SIGKILL, at 10s intervals. Tools that need time to save their work are sent only one "
        "SIGINT, then SIGKILL after 10m"};
const Option kEnvOption{
    "env", Type::table, Required::no,
    "environment variables for the tool; may contain secrets; false unsets a variable"};
const Option kCwdOption{"cwd", Type::path, Required::no,
                        "working directory; default: the project root"};

namespace {

struct FoundTools {
  std::map<std::string, InstalledTool, std::less<>> by_name;
};

/// The log of a call. A line so long that it comes in pieces is left out: a secret could be cut in
/// two by them, and the redactor knows neither half.
class ToolLog {
 public:
  ToolLog(Call& call, const Command& command) : call_(call), command_(command) {}
  void write(Stream stream, std::string_view line) {
    const Logged logged = command_.logged;
    if (logged == Logged::nothing || (logged == Logged::errors && stream == Stream::out)) {
      return;
    }
    bool& in_pieces = stream == Stream::out ? out_in_pieces_ : err_in_pieces_;
    const bool is_piece = line.size() == LineSplitter::kLongestPiece;
    if (is_piece || in_pieces) {
      in_pieces = is_piece;
      call_.log(stream, is_piece ? "" : "(a line of more than 1 MiB)");
      return;
    }
    const std::string plain = plain_output(std::string(line));
    call_.log(stream, command_.as_logged ? command_.as_logged(mask_session_secrets(plain)) : plain);
  }

 private:
  Call& call_;
  const Command& command_;
  bool out_in_pieces_ = false, err_in_pieces_ = false;
};

std::string text_of(const Call& call, const std::string& stream, bool is_truncated) {
  const std::size_t whole = is_truncated ? call.whole_length(stream) : stream.size();
  return plain_output(stream.substr(0, whole));
}

bool is_binary_output(const std::string& stream) {
  return !is_utf8(stream) || stream.find('\0') != std::string::npos;
}

Output readable_output(const Call& call, const ProcessResult& result) {
  return {.exit = result.exit.value_or(-1),
          .out = text_of(call, result.out, result.out_truncated),
          .err = text_of(call, result.err, result.truncated),
          .duration = result.duration,
          .truncated = result.truncated,
          .loss = {.truncated = result.truncated,
                   .out_truncated = result.out_truncated,
                   .out_replaced = is_binary_output(result.out),
                   .err_replaced = is_binary_output(result.err)}};
}

// A command that exits before any signal of ours has ended, whatever its code.
void judge(Call& call, const Tool& tool, const Command& command, const ProcessResult& result) {
  const std::string name = fmt::format("{} {}", tool.program.name, command.name);
  const bool has_finished = result.exit == 0 && !(result.signalled && tool.hides_interruption);
  if (result.timed_out && !has_finished) {
    throw with_prospect(
        Error(Code::process_timed_out, fmt::format("{} did not finish in time", name)),
        Prospect::unclear);
  }
  if (result.cancelled && result.signalled && !has_finished) {
    throw Cancelled(command.cancel->reason());
  }
  if (result.signal) {
    const char* signal = sigabbrev_np(*result.signal);
    throw Error(Code::process_signalled,
                fmt::format("{} was killed by SIG{}", name, signal == nullptr ? "?" : signal));
  }
  const int exit = result.exit.value_or(-1);
  if (std::ranges::find(command.accepted, exit) == command.accepted.end()) {
    Error error = tool.diagnose({.command = name,
                                 .out = text_of(call, result.out, result.out_truncated),
                                 .err = text_of(call, result.err, result.truncated),
                                 .exit = exit});
    if (!interrupting_signal(exit).empty()) {
      error.effect = EffectDone::unknown;
    }
    throw Error(std::move(error));
  }
}

std::string path_variable() {
  const char* path = std::getenv("PATH");
  return path == nullptr ? "" : path;
}

/// Without asking its version: what a primitive needs to run it. A PATH in `env` counts, as for
/// process.run.
std::string program_path(const Tool& tool, const Command& command) {
  if (!command.program.empty()) {
    return command.program;
  }
  const auto own =
      std::ranges::find(command.env, "PATH", &std::pair<std::string, std::string>::first);
  const auto path =
      find_program(tool.program.name, own == command.env.end() ? path_variable() : own->second);
  if (!path) {
    refuse(Code::tool_missing, fmt::format("{} is not on PATH", tool.program.name),
           fmt::format("install it: {}; then runbook resume", tool.program.install));
  }
  return path->string();
}

template <typename Entries>
void append(Entries& entries, const Entries& more) {
  entries.insert(entries.end(), more.begin(), more.end());
}

// What it prints when nobody is there who would choose the lines for its log, or rewrite them.
CommandOrigin origin_of(const Call& call, const Command& command) {
  CommandOrigin origin = call.origin();
  if (call.keeps() || command.logged == Logged::nothing) {
    origin.log.clear();
  }
  origin.logs_out = command.logged == Logged::all && !command.as_logged;
  return origin;
}

ProcessSpec spec_of(Call& call, const Tool& tool, const Command& command) {
  ProcessSpec spec;
  spec.argv = {program_path(tool, command)};
  append(spec.argv, command.arguments);
  spec.cwd = command.cwd.empty() ? call.host().root : command.cwd;
  spec.input = command.input;
  spec.attached = command.attached;
  spec.timeout = command.timeout;
  if (tool.grace) {
    spec.one_signal = true;
    spec.grace = *tool.grace;
  }
  spec.origin = origin_of(call, command);
  spec.capture = command.capture;
  set_environment(tool, command, spec);
  return spec;
}

}  // namespace

void refuse_secrets(const Call& call, std::string_view command,
                    const std::vector<std::string>& arguments) {
  for (const std::string& argument : arguments) {
    if (call.holds_secret(argument)) {
      refuse(Code::secret_in_arguments, fmt::format("an argument of {} contains a secret", command),
             "pass it in an environment variable (env = { NAME = … }), in a file or on stdin");
    }
  }
}

std::vector<Field> with_output(std::vector<Field> own) {
  own = joined(std::move(own),
               {{"stdout", "string", "standard output, up to 1 MiB (64 MiB with reads)"},
                {"stderr", "string", "standard error, with the same limit"},
                {"text", "string", "stdout without its trailing newline"},
                {"ms", "integer", "duration in milliseconds"}});
  return joined(std::move(own), loss_fields());
}

void set_environment(const Tool& tool, const Command& command, ProcessSpec& spec) {
  const auto sets = [&](const std::string& name) {
    return std::ranges::any_of(command.env, [&](const auto& one) { return one.first == name; });
  };
  spec.unset = tool.unset;
  append(spec.unset, command.unset);
  std::erase_if(spec.unset, sets);
  spec.env = tool.env;
  std::erase_if(spec.env, [&](const auto& one) {
    return sets(one.first) || std::ranges::find(command.unset, one.first) != command.unset.end();
  });
  append(spec.env, command.env);
}

std::vector<std::string> inherited(std::initializer_list<std::string_view> beginnings) {
  std::vector<std::string> names;
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string_view entry(*one);
    const std::string_view name = entry.substr(0, entry.find('='));
    if (std::ranges::any_of(beginnings, [&](auto begin) { return name.starts_with(begin); })) {
      names.emplace_back(name);
    }
  }
  return names;
}

void add_environment(Call& call, Command& command) {
  add_variables(call.options().value("env", Json::object()), command);
}

void add_variables(const Json& environment, Command& command) {
  for (const auto& [name, value] : environment.items()) {
    if (value == Json(false)) {
      command.unset.push_back(name);
    } else if (value.is_string()) {
      command.env.emplace_back(name, value.get<std::string>());
    } else if (value.is_number() || value.is_boolean()) {
      command.env.emplace_back(name, value.dump());
    } else {
      refuse(Code::option_invalid,
             fmt::format("env: {} must be a string, a number, or false to unset it", name));
    }
  }
}

Task<Output> run(Call& call, const Tool& tool, Command command) {
  refuse_secrets(call, tool.program.name, command.arguments);
  if (command.cancel == nullptr) {
    command.cancel = call.cancel();
  }
  if (call.flag("quiet")) {
    command.logged = Logged::nothing;
  }
  ToolLog log(call, command);
  ProcessSpec spec = spec_of(call, tool, command);
  spec.on_line = [&log, &command](Stream stream, std::string_view line) {
    log.write(stream, line);
    if (command.on_line) {
      command.on_line(stream, line);
    }
  };
  std::optional<Redirection> redirection;
  ProcessResult result;
  if (command.is_redirected) {
    // The lines of `stdout_file` bypass the log, but not the module.
    LineSplitter streamed;
    const LineSplitter::Sink watch = [&command](std::string_view line) {
      command.on_line(Stream::out, line);
    };
    if (command.on_line && call.has("stdout_file")) {
      spec.on_stdout = [&](std::string_view bytes) { streamed.feed(bytes, watch); };
    }
    redirection.emplace(call);
    result = co_await redirection->run(std::move(spec), command.cancel);
    streamed.finish(watch);
  } else {
    result = co_await call.host().processes.run(std::move(spec), command.cancel);
  }
  judge(call, tool, command, result);
  Output output = readable_output(call, result);
  if (command.verify) {
    command.verify(output);
  }
  if (redirection) {
    output.has_streamed = redirection->has_output();
    co_await redirection->finish(result);
  }
  co_return output;
}

void expect_json(Command& command) {
  command.logged = command.logged == Logged::all ? Logged::errors : command.logged;
  command.capture = std::size_t{64} << 20;
}

Json parse_printed(const std::string& out, const std::string& what) {
  try {
    return parse_json(out, what);
  } catch (Error& error) {
    std::istringstream lines(out);
    std::string line;
    for (auto at = error.detail.value("line", 0); at > 0; --at) {
      std::getline(lines, line);
    }
    line = last_line(line);
    // A line that begins as JSON does may hold a secret that nobody knows yet.
    const std::string_view begin = std::string_view(line).substr(0, 2);
    if (!line.empty() && begin.find_first_of(" \t{}]\"") == std::string::npos) {
      error.message += "; the line is: " + line;
    }
    throw;
  }
}

Json json_in(const Output& ran, const std::string& name) {
  try {
    return parse_printed(ran.out, fmt::format("the output of {}", name));
  } catch (const Error& error) {
    throw Error(Code::tool_output, error.message).with_effect(EffectDone::unknown);
  }
}

Task<Json> run_json(Call& call, const Tool& tool, Command command) {
  expect_json(command);
  const std::string name = fmt::format("{} {}", tool.program.name, command.name);
  const Output ran = co_await run(call, tool, std::move(command));
  co_return json_in(ran, name);
}

Task<InstalledTool> installed(Call& call, const Tool& tool) {
  FoundTools& found = call.host().of_session<FoundTools>();
  const auto known = found.by_name.find(tool.program.name);
  if (known != found.by_name.end()) {
    co_return known->second;
  }
  InstalledTool fresh = co_await find_tool(call.host().processes, tool.program, path_variable(),
                                           call.host().root, call.cancel());
  found.by_name[std::string(tool.program.name)] = fresh;
  co_return fresh;
}

Error with_prospect(Error error, Prospect prospect) {
  error.transient = prospect != Prospect::stays;
  error.effect = prospect == Prospect::unclear ? EffectDone::unknown : EffectDone::none;
  return error;
}

const Row* row_of(std::span<const Row> rows, std::string_view text) {
  const auto row = std::ranges::find_if(
      rows, [&](const Row& candidate) { return text.find(candidate.words) != text.npos; });
  return row == rows.end() ? nullptr : &*row;
}

std::string plain_output(const std::string& text) {
  std::string readable;
  std::string_view rest = text;
  for (std::size_t bad = invalid_utf8(rest); bad != std::string::npos; bad = invalid_utf8(rest)) {
    readable.append(rest.substr(0, bad)) += '?';
    rest.remove_prefix(bad + 1);
  }
  return plain_text(readable.append(rest));
}

std::string without_middle(std::string_view text, std::size_t limit) {
  const std::string line = one_line(text, std::string::npos);
  if (line.size() <= limit) {
    return line;
  }
  std::string_view end = std::string_view(line).substr(line.size() - limit / 2);
  while (!end.empty() && (static_cast<unsigned char>(end.front()) & 0xC0U) == 0x80U) {
    end.remove_prefix(1);  // the rest of a character
  }
  return one_line(line, limit / 2) + std::string(end);
}

std::string last_line(const std::string& text) {
  const std::string masked = mask_session_secrets(text);  // a secret may span lines
  const std::size_t end = masked.find_last_not_of(" \t\n");
  if (end == std::string::npos) {
    return "";
  }
  const std::size_t before = masked.rfind('\n', end);
  const std::size_t begin = before == std::string::npos ? 0 : before + 1;
  return without_middle(std::string_view(masked).substr(begin, end + 1 - begin), 400);
}

Error unclassified(const Failure& failure) {
  const std::string said = last_line(failure.err.empty() ? failure.out : failure.err);
  return with_prospect(Error(Code::tool_failed,
                             fmt::format("{} exited with status {}{}{}", failure.command,
                                         failure.exit, said.empty() ? "" : ": ", said),
                             {}, Json{{"command", failure.command}, {"exit", failure.exit}}),
                       Prospect::stays);
}

}  // namespace runbook::tool
