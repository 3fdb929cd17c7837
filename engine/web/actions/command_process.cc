#include "engine/web/actions/command_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/memory_file.h"
#include "engine/base/identity.h"
#include "engine/base/store_variables.h"
#include "engine/base/text/shown_text.h"
#include "engine/io/process/launcher.h"
#include "engine/io/process/program.h"
#include "engine/io/process/pwd_variable.h"
#include "engine/session/answer_obstacles.h"
#include "engine/view/errors/error_observer.h"

namespace runbook::web {

namespace {

constexpr std::size_t kOutputBytes = std::size_t{32} << 20U;

/// Appends to `text`. Returns false at the end of the input, or at the size limit.
bool read_more(int fd, std::string& text) {
  std::array<char, 16384> bytes{};
  const ssize_t count = ::read(fd, bytes.data(), bytes.size());
  if (count < 0) {
    return errno == EINTR;
  }
  text.append(bytes.data(), static_cast<std::size_t>(count));
  return count > 0 && text.size() < kOutputBytes;
}

std::string read_to_end(int fd) {
  std::string text;
  while (read_more(fd, text)) {
  }
  return text;
}

struct CommandProcess {
  int pid = 0;
  FileDescriptor output, errors;
  std::string next_lines{};  ///< see print_next()
  Json rejection = nullptr;  ///< see report_rejections()
};

/// Reads events, and returns true at the start of a session. The command ignores a closed pipe.
bool wait_for_session(CommandProcess& process, const std::string& command, std::string& run) {
  for (std::string text; read_more(process.output.get(), text);) {
    for (std::size_t end = text.find('\n'); end != std::string::npos; end = text.find('\n')) {
      const Json event = Json::parse(text.substr(0, end), nullptr, false);
      text.erase(0, end + 1);
      run = event.contains("run") ? string_field(event, "run") : run;
      process.next_lines += string_field(event, "next_lines");
      if (event.contains("rejection")) {
        process.rejection = event.at("rejection");
      }
      // `run` may first cancel an interrupted run that had --cancel-on-failure.
      if (string_field(event, "type") == "session.started" &&
          (command != "run" || !event.value("resumed", false))) {
        return true;
      }
    }
  }
  return false;
}

CommandProcess start_command_process(const Site& site, const User& user,
                                     const Invocation& invocation) {
  const FileDescriptor input = memory_file(dump_json({{"arguments", invocation.arguments()},
                                                      {"variables", invocation.variables},
                                                      {"user", user.is_proxied ? user.name : ""},
                                                      {"groups", user.groups},
                                                      {"resumed_run", invocation.resumed_run}}));
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) {
    throw_spawn_failed("runbook", "cannot create a pipe", errno);
  }
  const FileDescriptor write_end(pipe[1]);
  CommandProcess process{0, FileDescriptor(pipe[0]), memory_file("")};
  Environment environment = Environment::inherited();
  environment.set("PWD", pwd_variable(site.project.root));
  environment.unset("CREDENTIALS_DIRECTORY");  // systemd keeps the proxy's secret there
  for (const char* name : kStoreVariables) {
    if (const char* value = std::getenv(name)) {
      environment.set(name, value);  // inherited() withholds it from other programs
    }
  }
  const std::array<const char*, 5> argv{"runbook", "__web", invocation.command.c_str(),
                                        invocation.follows_answer ? kAfterAnswerArgument : nullptr,
                                        nullptr};
  const LaunchPlan plan{.executable = "/proc/self/exe",
                        .argv = argv.data(),
                        .envp = environment.pointers(),
                        .cwd = site.project.root.c_str(),
                        .streams = {input.get(), write_end.get(), process.errors.get()},
                        .death_signal = invocation.is_plan ? SIGTERM : 0};
  const LaunchResult launched = launch(plan);
  const FileDescriptor unused(launched.pidfd);
  if (launched.error != 0) {
    throw_launch_failed("runbook", plan, launched);
  }
  process.pid = launched.pid;
  return process;
}

/// Waits for the process, and logs how it ended.
CommandResult reap(const Site& site, const CommandProcess& process, const Invocation& invocation) {
  int status = 0;
  while (::waitpid(process.pid, &status, 0) < 0 && errno == EINTR) {
  }
  Redactor redactor;
  for (const auto& [name, value] : invocation.secrets) {
    redactor.add(name, value);
  }
  ::lseek(process.errors.get(), 0, SEEK_SET);
  CommandResult result;
  result.exit = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  result.errors = plain_text(redactor.redact(read_to_end(process.errors.get())));
  result.message = result.errors;
  if (!process.next_lines.empty() && result.message.ends_with('\n')) {
    result.message.pop_back();
  }
  result.errors += plain_text(redactor.redact(process.next_lines));
  result.rejection = read_rejection(process.rejection);
  const auto redact = [&redactor](std::string& text) { text = redactor.redact(text); };
  redact(result.rejection.heading);
  std::ranges::for_each(result.rejection.findings, redact);
  for (OfferedAnswer& answer : result.rejection.answers) {
    redact(answer.meaning);
    redact(answer.command);
  }
  const std::string ending = fmt::format("runbook {} (pid {}) exited with code {}",
                                         invocation.command, process.pid, result.exit);
  if (invocation.is_logged) {
    site.log(ending + "\n" + result.errors);
  }
  if (WIFSIGNALED(status)) {
    result.errors += ending;
  }
  return result;
}

/// Prints the answers of each error that is reported. The server stops reading once a session
/// starts.
void report_rejections(const std::string& run) {
  error_observer() = [run](const Error& error) {
    const Json line = {{"rejection", rejection_json(error, run)}};
    ::dprintf(STDOUT_FILENO, "%s\n",
              line.dump(-1, ' ', false, Json::error_handler_t::replace).c_str());
  };
}

}  // namespace

bool Invocation::contains(const std::string& name, const std::string& value) const {
  for (std::size_t i = 0; i < options_.size(); ++i) {
    const bool has_value = value.empty() || (i + 1 < options_.size() && options_[i + 1] == value);
    if ((options_[i] == name && has_value) || options_[i].starts_with(name + "=")) {
      return true;
    }
  }
  return false;
}

void Invocation::add_argument(const std::string& value, const std::string& shown) {
  positionals_.push_back(value);
  shown_positionals_.push_back(shown.empty() ? value : shown);
}

void Invocation::add_option(const std::string& name, const std::string& value,
                            const std::string& shown) {
  if (!value.empty()) {
    add_hidden({name, value});
    shown_options_.push_back(name + " " + shell_word(shown.empty() ? value : shown));
  }
}

void Invocation::add_flag(const std::string& name) {
  options_.push_back(name);
  shown_options_.push_back(shell_word(name));
}

void Invocation::add_hidden(const std::vector<std::string>& options) {
  options_.insert(options_.end(), options.begin(), options.end());
}

std::vector<std::string> Invocation::arguments() const {
  std::vector<std::string> all{command};
  all.insert(all.end(), options_.begin(), options_.end());
  all.emplace_back("--");
  all.insert(all.end(), positionals_.begin(), positionals_.end());
  return all;
}

std::string Invocation::text(const StateOption& state_option) const {
  std::string assignments;
  for (const auto& variable : variables) {
    assignments += variable.first + "=... ";
  }
  CommandLine line{.command = command, .words = shown_positionals_};
  for (const std::string& option : shown_options_) {
    line.options.push_back({option});
  }
  return assignments + state_option.line(line);
}

CommandResult execute_command(const Site& site, const User& user, Invocation invocation) {
  invocation.add_option("--state", site.state);
  CommandProcess process = start_command_process(site, user, invocation);
  if (invocation.is_logged) {
    site.log(fmt::format("{} started runbook {} (pid {})\n", one_line(user.name),
                         invocation.command, process.pid));
  }
  std::string run;
  std::string output = invocation.is_plan ? read_to_end(process.output.get()) : "";
  const bool has_session =
      !invocation.is_plan && wait_for_session(process, invocation.command, run);
  process.output.reset();
  CommandResult result;
  if (has_session) {
    std::thread([&site, session = std::move(process), invocation] {
      reap(site, session, invocation);
    }).detach();
  } else {
    result = reap(site, process, invocation);
  }
  result.output = std::move(output);
  result.run = std::move(run);
  return result;
}

std::vector<std::string> receive_command() {
  ::prctl(PR_SET_NAME, "runbook");  // instead of "exe"
  const Json request = parse_json(read_to_end(STDIN_FILENO), "standard input");
  const FileDescriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  RB_CHECK(::dup2(nothing.get(), STDIN_FILENO) == STDIN_FILENO);
  act_for_web_user(string_field(request, "user"),
                   request.at("groups").get<std::vector<std::string>>());
  for (const auto& [name, value] : request.at("variables").items()) {
    ::setenv(name.c_str(), value.get<std::string>().c_str(), 1);
  }
  if (const std::string& run = string_field(request, "resumed_run"); !run.empty()) {
    report_rejections(run);
  }
  return request.at("arguments").get<std::vector<std::string>>();
}

}  // namespace runbook::web
