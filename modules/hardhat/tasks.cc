// Tasks of Hardhat that leave nothing on a chain by themselves, and those of which nobody knows.

#include <fmt/core.h>

#include <charconv>

#include "engine/base/unusable.h"
#include "modules/declaration.h"
#include "modules/hardhat/program.h"
#include "modules/hardhat/watched_task.h"

namespace runbook::hardhat {

namespace {

std::vector<std::string> strings_of(const Call& call, const char* option) {
  return call.options().value(option, std::vector<std::string>());
}

void append(std::vector<std::string>& task, const std::vector<std::string>& more) {
  task.insert(task.end(), more.begin(), more.end());
}

/// The whole number before `words`; nullopt if the text does not have them.
std::optional<std::int64_t> number_before(std::string_view text, std::string_view words) {
  const std::size_t end = text.find(words);
  if (end == std::string_view::npos) {
    return std::nullopt;
  }
  const std::size_t before = text.find_last_not_of("0123456789", end == 0 ? 0 : end - 1);
  const std::size_t begin = before == std::string_view::npos ? 0 : before + 1;
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data() + begin, text.data() + end, number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::vector<std::string> compile_task(const Call& call) {
  std::vector<std::string> task{"compile"};
  if (call.flag("force")) {
    task.emplace_back("--force");
  }
  return task;
}

std::vector<std::string> named_task(const Call& call) {
  std::vector<std::string> task{call.text("name")};
  append(task, strings_of(call, "args"));
  return task;
}

std::vector<std::string> test_task(const Call& call) {
  std::vector<std::string> task{"test"};
  if (call.has("grep")) {
    task.emplace_back("--grep");
    task.push_back(call.text("grep"));
  }
  append(task, strings_of(call, "files"));
  return task;
}

std::string describe_script(Call& call) {
  if (call.flag("compile")) {
    return describe_task(call, {"run", call.text("script")});
  }
  return describe_task(call, {"run", "--no-compile", call.text("script")});
}

Task<Json> compile(Call& call) {
  std::vector<std::string> task = compile_task(call);
  const Output ran = co_await run_task(call, std::move(task));
  constexpr std::string_view kCompiled = "Compiled ";
  const std::size_t at = ran.out.find(kCompiled);
  const std::string_view rest =
      at == std::string::npos ? "" : std::string_view(ran.out).substr(at + kCompiled.size());
  co_return Json{{"compiled", number_before(rest, " Solidity file").value_or(0)},
                 {"ms", ran.duration.count()}};
}

Json output_of(const Call& call, const Output& ran) {
  Json output{
      {"stdout", ran.out}, {"stderr", ran.err}, {"value", nullptr}, {"ms", ran.duration.count()}};
  output = ran.loss.added_to(std::move(output));
  if (call.flag("json")) {
    try {
      output["value"] = tool::parse_printed(ran.out, "the task's output");
    } catch (const Error& error) {
      throw Unusable(error, std::move(output));
    }
  }
  return output;
}

// Compiled by a task of its own, so that only the script's words are its output.
Task<Json> run_script(Call& call) {
  if (call.flag("compile")) {
    if (call.is_dry_run()) {
      abandon_step(
          "hardhat.run compiles first, which writes files; to run the script in a dry run, set "
          "compile = false");
    }
    std::vector<std::string> first{"compile"};
    co_await run_task(call, std::move(first));
  }
  std::vector<std::string> task{"run", "--no-compile", call.text("script")};
  const Output ran = co_await run_watched_task(call, std::move(task));
  co_return output_of(call, ran);
}

Task<Json> run_any(Call& call) {
  std::vector<std::string> task = named_task(call);
  const Output ran = co_await run_watched_task(call, std::move(task));
  co_return output_of(call, ran);
}

Json counts_of(std::string_view out) {
  Json counts = Json::object();
  for (const char* kind : {"passing", "failing", "pending"}) {
    counts[kind] = number_before(out, fmt::format(" {}", kind)).value_or(0);
  }
  return counts;
}

// Failed tests are named by mocha on stdout, so its last lines are the error's detail.
Task<Json> test(Call& call) {
  std::vector<std::string> task = test_task(call);
  const Output ran = co_await run_task(call, std::move(task));
  Json result = counts_of(ran.out);
  result["ms"] = ran.duration.count();
  co_return result;
}

const Option kJsonOption{"json", Type::boolean, Required::no,
                         "parse stdout as JSON and return it in the value field of the result"};

Result printed() {
  return table_with(
      tool::with_output({{"value", "any", "stdout parsed as JSON, if the json option is set"}}));
}

std::vector<Code> task_errors() {
  return {Code::hardhat_missing,     Code::hardhat_config,          Code::hardhat_compile_failed,
          Code::hardhat_unreachable, Code::hardhat_network_unknown, Code::hardhat_compiler,
          Code::hardhat_prompted,    Code::hardhat_failed,          Code::process_timed_out,
          Code::process_signalled,   Code::secret_in_arguments,     Code::option_invalid};
}

Function compile_function() {
  return {.name = "compile",
          .effect = Effect::idempotent,
          .summary = "Runs hardhat compile.",
          .options = {{"force", Type::boolean, Required::no, "also recompile unchanged files"},
                      kEnvOption,
                      kCwdOption,
                      kConfigOption,
                      kTimeoutOption},
          .returns = table_with(
              {{"compiled", "integer", "number of files compiled; 0 if nothing had changed"},
               {"ms", "integer", "duration in milliseconds"}}),
          .errors = task_errors(),
          .run = compile,
          .describe = [](Call& call) { return describe_task(call, compile_task(call)); },
          .reverts_nothing = true};
}

Function run_function() {
  return {
      .name = "run",
      .effect = Effect::once,
      .effect_of = effect_by_options,
      .summary =
          "Runs a script with hardhat run. After a failure, the nonces of the call's network are "
          "checked, so set the network option even if the script connects by name.",
      .options = {positional(
                      {"script", Type::string, Required::yes,
                       "path of the script, relative to the directory given by the cwd option"}),
                  kNetworkOption,
                  with_fallback(
                      {"compile", Type::boolean, Required::no, "set to false to skip compilation"},
                      true),
                  kJsonOption, kStdoutFileOption, kQuietOption, kReadsOption, kIdempotentOption,
                  kEnvOption, kCwdOption, kConfigOption, kTimeoutOption},
      .returns = printed(),
      .errors = joined(task_errors(), {Code::stream_failed}),
      .run = run_script,
      .probe = probe_watched_task,
      .describe = describe_script};
}

Function test_function() {
  return {
      .name = "test",
      .effect = Effect::idempotent,
      .summary = "Runs the project's tests. A failing test is an error.",
      .options =
          {{"files", Type::strings, Required::no,
            "test files to run, relative to the directory given by the cwd option; default: all"},
           {"grep", Type::string, Required::no,
            "run only the tests whose names match this pattern"},
           kNetworkOption,
           kEnvOption,
           kCwdOption,
           kConfigOption,
           kTimeoutOption},
      .returns = {"table",
                  "test counts",
                  {{"passing", "integer"},
                   {"failing", "integer"},
                   {"pending", "integer"},
                   {"ms", "integer", "duration in milliseconds"}}},
      .errors = task_errors(),
      .run = test,
      .describe = [](Call& call) { return describe_task(call, test_task(call)); }};
}

Function task_function() {
  return {.name = "task",
          .effect = Effect::once,
          .effect_of = effect_by_options,
          .summary = "Runs any other Hardhat task of the project.",
          .options = {positional({"name", Type::string, Required::yes,
                                  "task name, as listed by `hardhat help`"}),
                      {"args", Type::strings, Required::no,
                       "task arguments, such as { \"--amount\", \"1000\" }"},
                      kNetworkOption,
                      kJsonOption,
                      kStdoutFileOption,
                      kQuietOption,
                      kReadsOption,
                      kIdempotentOption,
                      kEnvOption,
                      kCwdOption,
                      kConfigOption,
                      kTimeoutOption},
          .returns = printed(),
          .errors = joined(task_errors(), {Code::stream_failed}),
          .run = run_any,
          .probe = probe_watched_task,
          .describe = [](Call& call) { return describe_task(call, named_task(call)); }};
}

}  // namespace

std::vector<Function> task_functions() {
  return {compile_function(), run_function(), test_function(), task_function()};
}

}  // namespace runbook::hardhat
