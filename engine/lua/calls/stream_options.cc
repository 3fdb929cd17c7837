#include "engine/lua/calls/stream_options.h"

#include <fmt/core.h>

#include <algorithm>
#include <initializer_list>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/lua/output_text.h"

namespace runbook::lua {

void check_stream_options(const std::string& primitive, const Json& options) {
  const auto exclude = [&](const char* file, std::initializer_list<const char*> others) {
    if (!options.contains(file)) {
      return;
    }
    for (const char* other : others) {
      if (options.contains(other) && options.at(other) != false) {
        refuse(Code::option_invalid,
               fmt::format(R"({}: use only one of "{}" and "{}")", primitive, file, other));
      }
    }
  };
  exclude("stdin_file", {"stdin", "json", "interactive"});
  exclude("stdout_file", {"keep", "decode", "bytes", "interactive"});
  if (options.contains("stdout_file") && options.value("check", Json()) == false) {
    refuse(
        Code::option_invalid,
        fmt::format("{}: with check = false, a failure would leave the old stdout_file", primitive),
        "list the statuses that mean success instead: expect = { 0, 1 }");
  }
}

void check_expected_statuses(const Primitive& primitive, const Json& options) {
  if (!options.contains("expect") ||
      std::ranges::count(primitive.function->options, "stdout_file", &Option::name) == 0) {
    return;  // an HTTP request has other statuses
  }
  const Json& statuses = options.at("expect");
  const auto is_status = [](const Json& status) {
    return status.is_number_integer() && status >= 0 && status <= 255;
  };
  if (!std::all_of(statuses.begin(), statuses.end(), is_status) ||
      std::count(statuses.begin(), statuses.end(), 0) == 0) {
    refuse(Code::option_invalid,
           fmt::format("{}: expect must list exit statuses, including 0", primitive.name),
           "write expect = { 0, 1 }. To require a failure, set check = false and test result.code");
  }
}

bool only_writes_stdout_file(const Json& options) {
  return options.contains("stdout_file") && options.value("reads", Json()) == true;
}

void check_stdout_file(Session& session, Host& host, const Json& options, Json& result) {
  // A recipe test may compare the whole result.
  if (host.answers == nullptr && options.contains("interactive") &&
      options.at("interactive") == true && result.contains("stdout") && result.at("stdout") == "") {
    result["stdout_state"] = kUncaptured;
  }
  const std::string path = string_field(options, "stdout_file");
  if (path.empty()) {
    return;
  }
  const bool was_written = result.contains("stdout") && result.at("stdout") == "";
  if (result.contains("stdout")) {
    result["stdout_state"] = "redirected";
  }
  if (was_written || session.dry_run != nullptr || session.settings.replay_only) {
    return;
  }
  std::error_code absent;
  if (!std::filesystem::exists(path, absent)) {
    refuse(Code::stream_failed,
           fmt::format("the command counts as done, but its output never reached {}", path),
           "put the output there yourself, and repeat your last command. If the command is safe to "
           "run again: runbook resume --rerun STEP");
  }
  session.warn("unwritten_output_file",
               fmt::format("the command counts as done, but may not have written {}. The run "
                           "continues with the existing file",
                           path));
}

std::string redirection_text(const Json& options, const std::filesystem::path& root) {
  std::string text;
  for (const auto& [option, sign] : {std::pair{"stdin_file", '<'}, std::pair{"stdout_file", '>'}}) {
    const std::filesystem::path path = string_field(options, option);
    if (!path.empty()) {
      const std::filesystem::path shown =
          lies_below(path, root) ? path.lexically_relative(root) : path;
      text += fmt::format(" {} {}", sign, shell_word(shown.string()));
    }
  }
  return text;
}

}  // namespace runbook::lua
