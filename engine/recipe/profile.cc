#include "engine/recipe/profile.h"

#include <fmt/format.h>

#include <cstddef>
#include <utility>

#include "engine/base/clock.h"
#include "engine/base/duration.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/local_path.h"
#include "engine/base/fs/temporary_directory.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/loop.h"
#include "engine/io/process/added_variables.h"
#include "engine/io/process/process.h"
#include "engine/io/process/reaper.h"

namespace runbook {
namespace {

constexpr std::size_t kLargestSourceValue = std::size_t{1} << 20;

std::string read_source_variable(const std::string& name) {
  const char* text = find_variable(name);
  if (text == nullptr || without_line_end(text).empty()) {
    throw Error(Code::secret_source_failed,
                fmt::format("the environment variable {} is {}", name,
                            text == nullptr ? "not set" : "empty"),
                fmt::format("set {}, and run the command again", name));
  }
  return without_line_end(text);
}

std::string read_source_file(const std::string& name, const std::filesystem::path& root) {
  // Here ~/ has never meant a directory of the project, so it is not ambiguous.
  const std::filesystem::path path =
      has_home() ? unchecked_local_path(name, root) : local_path(name, root);
  std::string value = value_in_file(read_file(path, kLargestSourceValue));
  if (value.empty()) {
    throw Error(Code::secret_source_failed, fmt::format("the file {} is empty", path.string()));
  }
  return value;
}

Task<void> await_source_command(Processes& processes, ProcessSpec spec, ProcessResult& result) {
  result = co_await processes.run(std::move(spec), nullptr);
}

/// Returns why the command gave no value; "" if it did. Both of its streams may hold the secret.
std::string source_command_problem(const ProcessResult& result, const ValueSource& source) {
  if (result.timed_out) {
    return fmt::format("did not finish within {}", format_duration(source.timeout));
  }
  if (result.signal) {
    return fmt::format("was ended by signal {}", *result.signal);
  }
  if (result.exit != 0) {
    return fmt::format("exited with status {}", result.exit.value_or(-1));
  }
  if (result.out.size() >= kLargestSourceValue) {
    return "printed 1 MiB or more";
  }
  return without_line_end(result.out).empty() ? "printed nothing" : "";
}

/// Uses a loop of its own, because the caller may be a coroutine of the session's loop.
std::string read_source_command(const ValueSource& source, const std::filesystem::path& root) {
  ProcessSpec spec;
  spec.argv = source.command;
  spec.cwd = root;
  spec.timeout = source.timeout;
  spec.grace = std::chrono::seconds{1};
  spec.capture = kLargestSourceValue;
  ProcessResult result;
  SystemClock clock;
  Loop loop(clock);
  // The command is in its own session, so Ctrl-C does not reach it. The reaper stops it.
  const TemporaryDirectory directory("runbook-source");
  Reaper reaper(std::filesystem::absolute(directory.path()) / "children.lock",
                directory.path().filename().string(), "/proc/self/exe", spec.grace);
  Processes processes(loop, &reaper, {});
  loop.spawn(await_source_command(processes, std::move(spec), result));
  loop.run();
  if (const std::string problem = source_command_problem(result, source); !problem.empty()) {
    throw Error(
        Code::secret_source_failed,
        fmt::format("the command {} {}", shell_word(source.command.front()), problem),
        fmt::format("its output is hidden because it may contain the secret. To see why, "
                    "run the command from runbook.yaml yourself in {}{}",
                    shell_word(root.string()),
                    result.timed_out ? "\nto allow more time, set timeout next to command" : ""));
  }
  return without_line_end(std::move(result.out));
}

}  // namespace

std::optional<std::string> Profile::secret(const std::string& secret_name) {
  const auto source = secrets.find(secret_name);
  if (source == secrets.end()) {
    return std::nullopt;
  }
  if (const auto failure = failures_.find(secret_name); failure != failures_.end()) {
    throw Error(failure->second);
  }
  if (!values_.contains(secret_name)) {
    try {
      values_.emplace(secret_name, read_source(source->second, "the secret " + secret_name));
    } catch (const Error& error) {
      failures_.emplace(secret_name, error);
      throw;
    }
  }
  return values_.at(secret_name);
}

std::string Profile::read_source(const ValueSource& source, const std::string& what) const {
  try {
    if (!source.env.empty()) {
      return read_source_variable(source.env);
    }
    if (!source.file.empty()) {
      return read_source_file(source.file, root);
    }
    return read_source_command(source, root);
  } catch (const Error& error) {
    refuse(Code::secret_source_failed,
           fmt::format("profile {}: cannot read {}: {}", name, what, error.message),
           error.code == Code::secret_source_failed || error.code == Code::option_invalid
               ? error.hint
               : "");
  }
}

}  // namespace runbook
