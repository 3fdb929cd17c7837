#include "engine/io/process/program.h"

#include <errno.h>
#include <fmt/core.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>

#include "engine/base/error.h"
#include "engine/base/store_variables.h"
#include "engine/base/text/shown_text.h"
#include "engine/base/text/utf8.h"
#include "engine/io/process/added_variables.h"
#include "engine/io/process/boost_process.h"
#include "engine/io/process/process.h"
#include "engine/io/process/process_table.h"

namespace runbook {

namespace {

bool has_name(const std::string& entry, std::string_view name) {
  return entry.size() > name.size() && entry.starts_with(name) && entry[name.size()] == '=';
}

/// A cause that we can name better than the system does.
[[noreturn]] void refuse_start(const std::string& program, const std::string& why, std::string hint,
                               int number) {
  refuse(Code::spawn_failed, fmt::format("cannot start {}: {}", program, why), std::move(hint),
         Json{{"program", program}, {"errno", number}});
}

/// Names what has made execve() fail with E2BIG. Never quotes a value, which may be a secret.
[[noreturn]] void refuse_large_start(const std::string& program, const LaunchPlan& plan) {
  constexpr const char* kHint = "pass large data with the stdin option, or in a file";
  const auto limit = static_cast<std::size_t>(sysconf(_SC_PAGESIZE)) * 32;  // MAX_ARG_STRLEN
  const auto check = [&](std::string_view text, const std::string& what) {
    if (text.size() >= limit) {
      refuse_start(program,
                   fmt::format("{} has {} bytes, which exceeds the system's limit of {} KiB", what,
                               text.size(), limit >> 10),
                   kHint, E2BIG);
    }
  };
  for (std::size_t i = 0; plan.envp[i] != nullptr; ++i) {
    const std::string_view entry = plan.envp[i];
    check(entry, fmt::format("the environment variable {}", entry.substr(0, entry.find('='))));
  }
  for (std::size_t i = 0; plan.argv[i] != nullptr; ++i) {
    check(plan.argv[i], fmt::format("argument {}", i));
  }
  refuse_start(program,
               fmt::format("its arguments and environment variables together exceed the system's "
                           "limit of {} KiB",
                           sysconf(_SC_ARG_MAX) >> 10),
               kHint, E2BIG);
}

/// The first bytes of a file that the system would not execute; empty if it cannot be read.
std::string beginning_of(const std::filesystem::path& path) {
  std::string text(256, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  return text;
}

[[noreturn]] void refuse_script(const std::string& program, std::string_view beginning, int number,
                                const std::filesystem::path& path) {
  const std::string_view line = trimmed(beginning.substr(2, beginning.find('\n') - 2));
  const std::string interpreter(line.substr(0, line.find_first_of(" \t\r")));
  if (beginning.substr(0, beginning.find('\n')).ends_with('\r')) {
    refuse_start(program,
                 fmt::format("its #! line names \"{}\\r\": the script has Windows line endings",
                             interpreter),
                 "sed -i 's/\\r$//' " + shell_word(path.string()), number);
  }
  refuse_start(program, fmt::format("its #! line names {}, which does not exist", interpreter),
               "install that interpreter, or fix the #! line", number);
}

/// Returns where the system's own words are all that can be said.
void refuse_file(const std::string& program, const std::filesystem::path& path, int number) {
  const std::string beginning = beginning_of(path);
  const bool is_binary = beginning.starts_with(
      "\x7f"
      "ELF");
  if (number == ENOENT && beginning.starts_with("#!")) {
    refuse_script(program, beginning, number, path);
  }
  if (number == ENOENT || (number == ENOEXEC && is_binary)) {
    refuse_start(program,
                 number == ENOENT
                     ? "its dynamic loader is missing: it was built for a different system"
                     : "it was built for a different CPU architecture",
                 "install the build for this machine (see uname -sm)", number);
  }
  if (number == ENOEXEC) {
    refuse_start(program, "it is not a binary, and does not start with a line like #!/bin/sh",
                 "add a #! line, or run it with its interpreter", number);
  }
  std::error_code ignored;  // then the system's words are shown
  const std::filesystem::file_status status = std::filesystem::status(path, ignored);
  if (number == EACCES && std::filesystem::is_directory(status)) {
    refuse_start(program, "it is a directory", "use the path of the program inside that directory",
                 number);
  }
  constexpr auto kExecutable = std::filesystem::perms(0111);
  if (number == EACCES && std::filesystem::is_regular_file(status) &&
      (status.permissions() & kExecutable) == std::filesystem::perms::none) {
    refuse_start(program, "the file is not executable", "chmod +x " + shell_word(path.string()),
                 number);
  }
}

/// Returns whether a program of this name runs what stands behind it: a script, or a command.
bool runs_another(std::string_view name) {
  constexpr std::string_view kRunners[] = {"sh",     "bash", "dash", "ash",  "ksh",  "zsh",
                                           "python", "perl", "ruby", "node", "sudo", "doas"};
  name = name.substr(0, name.find_last_not_of("0123456789.") + 1);  // python3.11
  return std::ranges::find(kRunners, name) != std::end(kRunners);
}

}  // namespace

Environment Environment::inherited() {
  Environment environment;
  for (const bp::environment::key_value_pair_view entry : bp::environment::current()) {
    environment.entries_.emplace_back(entry.c_str());
  }
  for (const auto& [name, value] : added_variables()) {
    environment.set(name, value);
  }
  // The debug log of a nested runbook would displace the error in its step's output.
  environment.unset("RUNBOOK_LOG");
  for (const char* name : kStoreVariables) {
    environment.unset(name);
  }
  return environment;
}

void Environment::set(std::string_view name, std::string_view value) {
  unset(name);
  entries_.push_back(fmt::format("{}={}", name, value));
}

void Environment::unset(std::string_view name) {
  std::erase_if(entries_, [name](const std::string& entry) { return has_name(entry, name); });
}

std::string_view Environment::value_or(std::string_view name, std::string_view fallback) const {
  for (const std::string& entry : entries_) {
    if (has_name(entry, name)) {
      return std::string_view(entry).substr(name.size() + 1);
    }
  }
  return fallback;
}

const char* const* Environment::pointers() {
  pointers_ = bp::process_environment(entries_).env;
  return pointers_.data();
}

std::vector<const char*> argument_pointers(const std::vector<std::string>& arguments) {
  std::vector<const char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (const std::string& argument : arguments) {
    pointers.push_back(argument.c_str());
  }
  pointers.push_back(nullptr);
  return pointers;
}

std::optional<std::filesystem::path> find_program(std::string_view name,
                                                  std::string_view path_variable) {
  // Boost would search relative and empty entries in the current directory.
  const bp::environment::value directories{std::string(path_variable)};
  std::string path = "PATH=";
  for (const auto directory : directories) {
    if (!directory.empty() && directory.front() == '/') {
      path.append(directory.data(), directory.size()).push_back(':');
    }
  }
  if (!path.ends_with(':')) {
    return std::nullopt;
  }
  path.pop_back();
  const std::array<bp::environment::key_value_pair, 1> environment = {path};
  const auto found = bp::environment::find_executable(std::string(name), environment);
  if (found.empty()) {
    return std::nullopt;
  }
  return found.string();
}

std::string locate_program(const std::string& program, std::string_view path_variable) {
  if (program.find('/') != std::string::npos) {
    return program;
  }
  if (const auto found = find_program(program, path_variable)) {
    return found->string();
  }
  const bool is_line = program.find(' ') != std::string::npos;
  refuse(
      Code::program_not_found,
      fmt::format("program \"{}\" not found on PATH ({})", program, path_variable),
      is_line ? "pass the program and each argument as separate strings: { \"ls\", \"-la\" }" : "",
      Json{{"program", program}, {"path", path_variable}});
}

std::string program_name(const std::string& program) {
  return std::filesystem::path(program).filename().string();
}

bool is_saving_program(int pid) {
  constexpr std::string_view kSaving[] = {"terraform", "tofu", "helm"};
  const std::vector<std::string> words = arguments_of(pid);
  const std::size_t at = !words.empty() && runs_another(program_name(words[0])) ? 1 : 0;
  return words.size() > at &&
         std::ranges::find(kSaving, program_name(words[at])) != std::end(kSaving);
}

std::string time_of_day(std::chrono::milliseconds from_now) {
  const time_t when = time(nullptr) + from_now.count() / 1'000;
  tm local{};
  localtime_r(&when, &local);
  return fmt::format("{:02}:{:02}:{:02}", local.tm_hour, local.tm_min, local.tm_sec);
}

[[noreturn]] void throw_spawn_failed(const std::string& program, std::string_view what,
                                     int number) {
  const bool may_pass =
      number == EAGAIN || number == ENOMEM || number == EMFILE || number == ENFILE;
  throw Error(Code::spawn_failed,
              fmt::format("cannot start {}: {}: {}", program, what, strerror(number)), {},
              Json{{"program", program}, {"errno", number}})
      .with_effect(EffectDone::none)
      .with_transient(may_pass);
}

[[noreturn]] void throw_launch_failed(const std::string& program, const LaunchPlan& plan,
                                      const LaunchResult& launched) {
  const std::filesystem::path cwd = plan.cwd == nullptr ? "" : plan.cwd;
  const std::filesystem::path path = (cwd / plan.executable).lexically_normal();
  std::error_code ignored;  // what cannot be looked at counts as absent
  if (launched.stage == LaunchStage::system) {
    refuse_start(program, stage_text(launched.stage),
                 "mount /proc, or use a newer kernel, sandbox or emulator", launched.error);
  }
  if (launched.stage == LaunchStage::directory && launched.error == ENOENT) {
    refuse_start(program, fmt::format("the working directory {} does not exist", cwd.string()),
                 "create it in an earlier step, or fix the cwd option", launched.error);
  }
  if (launched.stage == LaunchStage::directory) {
    throw_spawn_failed(program, fmt::format("the working directory {}", cwd.string()),
                       launched.error);
  }
  if (launched.stage == LaunchStage::execute && launched.error == E2BIG) {
    refuse_large_start(program, plan);
  }
  if (launched.stage == LaunchStage::execute) {
    if (launched.error == ENOENT && !std::filesystem::exists(path, ignored)) {
      refuse(Code::program_not_found, fmt::format("program {} not found", path.string()), {},
             Json{{"program", program}});
    }
    refuse_file(program, path, launched.error);
  }
  throw_spawn_failed(program, stage_text(launched.stage), launched.error);
}

}  // namespace runbook
