#include "engine/cli/shared/terminal.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "engine/base/ci_variable.h"
#include "engine/base/error.h"
#include "engine/base/log.h"

namespace runbook {

namespace {

std::atomic<int> signal_at_question = 0;

std::string_view variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool is_on(const char* name) {
  const std::string_view value = variable(name);
  return !value.empty() && value != "0" && value != "false";
}

constexpr std::array<std::pair<std::string_view, OutputFormat>, 5> kFormats = {
    {{"tree", OutputFormat::tree},
     {"plain", OutputFormat::plain},
     {"github", OutputFormat::github},
     {"json", OutputFormat::json},
     {"quiet", OutputFormat::quiet}}};

/// Returns whether stderr is a terminal that can be redrawn, and the debug log does not write to
/// it.
bool is_screen() {
  return !is_debug_logging_to_stderr() && isatty(STDERR_FILENO) == 1 && !variable("TERM").empty() &&
         variable("TERM") != "dumb";
}

OutputFormat format_of_session() {
  if (in_github()) {
    return OutputFormat::github;
  }
  return is_screen() ? OutputFormat::tree : OutputFormat::plain;
}

/// The first of these that is set says what the terminal's bytes mean.
bool has_unicode_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const std::string_view locale = variable(name);
    if (!locale.empty()) {
      return locale.find("UTF-8") != std::string_view::npos ||
             locale.find("utf8") != std::string_view::npos ||
             locale.find("utf-8") != std::string_view::npos;
    }
  }
  return false;
}

}  // namespace

bool in_ci() {
  return is_ci_variable_set();
}

bool can_ask(const Arguments& arguments) {
  return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 && !in_ci() &&
         !arguments.has("no-input");
}

ReplyReader::ReplyReader() {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction action {};
    if (::sigaction(number, nullptr, &action) == 0 && action.sa_handler == SIG_DFL) {
      std::signal(number, [](int received) { signal_at_question = received; });
      caught_.push_back(number);
    }
  }
}

ReplyReader::~ReplyReader() {
  for (const int number : caught_) {
    std::signal(number, SIG_DFL);
  }
}

std::optional<char> ReplyReader::next() const {
  constexpr int kPollMilliseconds = 100;  // a signal may arrive just before the wait
  for (pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};;) {
    const bool is_ready = ::poll(&input, 1, kPollMilliseconds) > 0;
    if (const int number = signal_at_question; std::ranges::count(caught_, number) > 0) {
      throw QuestionSignal{number};
    }
    if (is_ready) {
      char byte = 0;
      return ::read(STDIN_FILENO, &byte, 1) == 1 ? std::optional(byte) : std::nullopt;
    }
  }
}

std::optional<std::string> ask_line(Context& context, const std::string& question) {
  const ReplyReader reply;
  context.err.write(question);
  std::string line;
  while (const std::optional<char> byte = reply.next()) {
    if (*byte == '\n') {
      return line;
    }
    line.push_back(*byte);
  }
  return std::nullopt;
}

bool in_github() {
  return is_on("GITHUB_ACTIONS");
}

std::string github_summary_file() {
  return std::string(variable("GITHUB_STEP_SUMMARY"));
}

OutputFormat output_format(const Arguments& arguments, bool of_session) {
  const std::string text = arguments.has("output") ? arguments.text("output") : "auto";
  if (text == "auto") {
    return of_session ? format_of_session() : OutputFormat::plain;
  }
  const auto found = std::find_if(kFormats.begin(), kFormats.end(),
                                  [&](const auto& row) { return row.first == text; });
  RB_CHECK(found != kFormats.end());
  return found->second == OutputFormat::tree && !is_screen() ? OutputFormat::plain : found->second;
}

std::string json_line(const OrderedJson& value) {
  return value.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

Style screen_style(const Arguments& arguments, OutputFormat format) {
  const bool is_tree = format == OutputFormat::tree;
  const std::string color = arguments.has("color") ? arguments.text("color") : "auto";
  const bool is_forced =
      color == "always" ||
      (color == "auto" && !variable("CLICOLOR_FORCE").empty() && variable("CLICOLOR_FORCE") != "0");
  const bool is_usual = is_tree && color == "auto" && variable("NO_COLOR").empty();
  Style style;
  style.framed = is_tree;
  style.color = is_forced || is_usual;
  style.unicode = !is_tree || has_unicode_locale();
  return style;
}

}  // namespace runbook
