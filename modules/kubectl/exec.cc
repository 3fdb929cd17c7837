// A command in a container.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "engine/base/text/shown_text.h"
#include "engine/io/process/last_lines.h"
#include "modules/declaration.h"
#include "modules/interruption.h"
#include "modules/kubectl/describe.h"
#include "modules/kubectl/diagnosis.h"
#include "modules/kubectl/exec_shell.h"
#include "modules/kubectl/waiting.h"
#include "modules/kubectl/words.h"
#include "modules/passed_command.h"

namespace runbook::kubectl {

namespace {

/// kubectl's own exit status is that of the command, and its last line says so.
std::string last_word_of(int exit) {
  return fmt::format("command terminated with exit code {}", exit);
}

/// Leaves what the command itself has printed. A background process may have printed after it.
void drop_last_word(tool::Output& ran) {
  const std::string word = last_word_of(ran.exit) + "\n";
  if (const std::size_t position = ran.err.rfind(word); position != std::string::npos) {
    ran.err.erase(position, word.size());
  }
}

std::vector<std::string> argv_of(const Call& call) {
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  if (argv.empty()) {
    refuse(Code::option_missing, "kubectl exec: the command is missing",
           "kubectl.exec { \"ls\", \"/data\", object = \"pod/web-1\" }");
  }
  return argv;
}

[[noreturn]] void reject_lost_stream(const std::string& problem) {
  throw tool::with_prospect(Error(Code::stream_failed, "kubectl exec: " + problem,
                                  "check the connection to the cluster, then runbook resume"),
                            tool::Prospect::unclear);
}

/// If copying a stream fails, client-go only logs an error from remotecommand/v2.go, and kubectl
/// may still exit with 0.
void require_whole_transfer(const tool::Output& ran) {
  std::istringstream lines(ran.err);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('E') && line.find(" v2.go:") != std::string::npos) {
      reject_lost_stream("the transfer was interrupted: " + one_line(line, 300));
    }
  }
}

tool::Command exec_command(Call& call, bool uses_shell) {
  const std::string object = object_of(call);
  std::vector<std::string> words{"exec", object};
  if (call.has("container")) {
    words.push_back("--container=" + call.text("container"));
  }
  if (call.has("stdin") || call.has("stdin_file")) {
    words.emplace_back("--stdin");
  }
  words.emplace_back("--");
  if (uses_shell) {
    words.insert(words.end(), {"sh", "-c", kExecScript, "sh"});
  }
  for (const std::string& argument : argv_of(call)) {
    words.push_back(argument);
  }
  tool::Command command =
      command_of(call, {.name = "exec", .words = std::move(words), .lasts = true});
  tool::leave_to_recipe(call, command);
  return command;
}

Error command_failed(const Call& call, const tool::Output& ran, std::vector<std::string> lines) {
  const std::string shown = one_line(fmt::format("{}", fmt::join(argv_of(call), " ")), 200);
  Json detail{{"exit", ran.exit}};
  if (!call.keeps()) {
    std::erase(lines, last_word_of(ran.exit));  // kubectl's own
    detail["lines"] = std::move(lines);
  }
  const std::string_view signal = tool::interrupting_signal(ran.exit);
  if (!signal.empty() && effect_by_options(call.options()) == Effect::once) {
    return Error(Code::kubernetes_exec_failed,
                 fmt::format("kubectl exec: in {}, {} was interrupted by {} (exit status {})",
                             call.text("object"), shown, signal, ran.exit),
                 {}, std::move(detail))
        .with_effect(EffectDone::unknown);
  }
  Error error(Code::kubernetes_exec_failed,
              fmt::format("kubectl exec: in {}, {} exited with status {}", call.text("object"),
                          shown, ran.exit),
              {}, std::move(detail));
  return error.with_effect(call.is_probed() ? EffectDone::unknown : EffectDone::none);
}

/// Only the last line is kubectl's own: what stands above it the command may have printed.
bool has_begun(const tool::Output& ran) {
  const std::vector<std::string> lines = telling_lines(ran.err);
  const auto foreign = std::ranges::count_if(
      lines, [](const std::string& line) { return !line.starts_with("Defaulted container "); });
  return !ran.out.empty() || ran.has_streamed || foreign > 1;
}

/// Returns whether kubectl failed on an established connection. Such a line may end like a failure
/// to connect: "read tcp …: no route to host".
bool is_lost_connection(std::string_view line) {
  return std::ranges::any_of(
      std::array{"error stream", "read tcp ", "write tcp ", "websocket: "},
      [&](std::string_view words) { return line.find(words) != std::string_view::npos; });
}

/// Returns the error for a failure of kubectl itself. Its effect is unknown unless kubectl reports
/// that the command did not start.
Error way_failed(const tool::Output& ran, const std::string& last) {
  Error error = diagnose({"kubectl exec", "", last, ran.exit});
  if (error.code == Code::tool_failed || has_begun(ran) || is_lost_connection(last)) {
    error.with_effect(EffectDone::unknown);
  }
  return error;
}

/// One kubectl process, and what it has printed so far.
struct ExecAttempt {
  bool uses_shell;
  LastLines lines;
  std::string last{};  ///< the last line on stderr
  bool has_started = false;
  bool has_succeeded = false;
  bool lacks_shell = false;  ///< the command has certainly not started, but may start without one

  void receive(Stream stream, std::string_view line) {
    const std::string plain = tool::plain_output(std::string(line));
    lines.add(plain);
    if (stream == Stream::err) {
      last = plain;
      has_started |= line.find(kExecStartMarker) != std::string_view::npos;
      has_succeeded |= plain.ends_with(last_word_of(0));
    }
  }

  /// Returns whether the node or an admission policy has reported a failure. The node does so after
  /// all output, so a missing marker was then not lost.
  bool has_verdict(int exit) const {
    const std::array<std::string, 4> verdicts{last_word_of(exit),
                                              "error executing command in container",
                                              "denied the request", "denied request"};
    return exit != 0 && std::ranges::any_of(verdicts, [this](const std::string& verdict) {
             return last.find(verdict) != std::string::npos;
           });
  }

  void verify(const Call& call, const tool::Output& ran) {
    lacks_shell = uses_shell && !has_started && has_verdict(ran.exit);
    if (lacks_shell || (ran.exit != 0 && !last.ends_with(last_word_of(ran.exit)))) {
      Error error = way_failed(ran, last);
      throw has_started ? error.with_effect(EffectDone::unknown) : error;
    }
    if (tool::Redirection::is_requested(call) && is_expected_status(call.options(), ran.exit)) {
      require_whole_transfer(ran);
    }
    if (uses_shell && ran.exit == 0 && !has_succeeded) {
      reject_lost_stream(fmt::format("the connection to {} closed before the command had ended",
                                     call.text("object")));
    }
  }
};

/// Returns nullopt if the container cannot run the shell script.
Task<std::optional<tool::Output>> run_in_container(Call& call, ExecAttempt& attempt) {
  tool::Command command = exec_command(call, attempt.uses_shell);
  const bool writes_file = call.has("stdout_file");
  command.on_line = [&](Stream stream, std::string_view line) {
    if (!writes_file || stream == Stream::err) {
      attempt.receive(stream, line);
    }
  };
  command.verify = [&](const tool::Output& ran) { attempt.verify(call, ran); };
  try {
    co_return co_await tool::run(call, program(), std::move(command));
  } catch (const Error&) {
    if (!attempt.lacks_shell) {
      throw;
    }
  }
  call.log(Stream::err, "the container has no usable shell; running the command directly");
  co_return std::nullopt;
}

Task<Json> exec(Call& call) {
  std::optional<tool::Output> output;
  std::optional<ExecAttempt> latest;
  std::function<Task<AttemptResult>()> attempt = [&]() -> Task<AttemptResult> {
    for (bool uses_shell = true; !output; uses_shell = false) {
      LastLines lines([&call](std::string_view text) { return call.whole_length(text); });
      latest.emplace(ExecAttempt{uses_shell, std::move(lines)});
      output = co_await run_in_container(call, *latest);
    }
    co_return AttemptResult{};
  };
  co_await once_started(call, object_of(call), std::move(attempt));
  tool::Output& ran = *output;
  drop_last_word(ran);
  if (is_error_status(call.options(), ran.exit)) {
    throw command_failed(call, ran, latest->lines.lines());
  }
  co_return tool::output_of(call, ran, "the output of the command in " + call.text("object"));
}

Task<Intent> prepare_exec(Call& call) {
  co_return Intent{
      {{"text",
        one_line(fmt::format("in {}: {}", object_of(call), fmt::join(argv_of(call), " ")), 200)}},
      {}};
}

Task<Outcome> probe_exec(Call& call) {
  co_return Outcome::cannot_tell(
      fmt::format("runbook cannot check whether the command in {} took effect, and it may still be "
                  "running. To resolve such calls automatically, set idempotent = true, or set the "
                  "step's probe or on_unknown option",
                  call.text("object")));
}

std::vector<Option> exec_options() {
  return with_namespace(with_command_options(
      {{.name = "argv",
        .type = Type::strings,
        .required = Required::yes,
        .help = "the command and its arguments; no shell interprets them",
        .rest = true},
       {"object", Type::string, Required::yes,
        "\"pod/web-1\", or \"deployment/web\" to use one of its pods"},
       {"container", Type::string, Required::no, "default: the first container of the pod"},
       {"timeout", Type::duration, Required::no,
        "time after which kubectl is stopped; the command may keep running in the container"},
       kAsOption,
       kIntentOption}));
}

}  // namespace

Function exec_function() {
  return {
      .name = "exec",
      .effect = Effect::once,
      .effect_of = effect_by_options,
      .summary =
          "Runs a command in a container and waits for it to exit. The output goes to the step's "
          "log. If the command is interrupted, the operator decides whether to run it again, "
          "unless the `reads`, `idempotent` or `as` option is set.",
      .options = exec_options(),
      .returns = table_with(
          tool::with_decoded_output({{"code", "integer", "exit status of the command"}})),
      .errors = with_errors({Code::kubernetes_exec_failed, Code::kubernetes_not_found,
                             Code::kubernetes_not_ready, Code::kubernetes_will_not_heal,
                             Code::kubernetes_invalid, Code::process_timed_out,
                             Code::secret_in_arguments, Code::tool_output, Code::json_invalid,
                             Code::yaml_invalid, Code::stream_failed}),
      .run = exec,
      .prepare = prepare_exec,
      .probe = probe_exec,
      .describe = describe_exec,
      .role = CallRole::container_command};
}

}  // namespace runbook::kubectl
