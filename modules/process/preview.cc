#include "modules/process/preview.h"

#include <fmt/core.h>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "modules/fs/overlay.h"
#include "modules/process/command.h"

namespace runbook::command {
namespace {

std::string path_in_project(Call& call, std::string_view option) {
  const std::filesystem::path path = call.text(option);
  const std::filesystem::path& root = call.host().root;
  return (lies_below(path, root) ? path.lexically_relative(root) : path).string();
}

/// Returns "cd DIRECTORY && NAME=… ", or the parts of it that apply.
std::string command_prefix(Call& call) {
  std::string prefix;
  if (call.has("cwd") && path_in_project(call, "cwd") != ".") {
    prefix = fmt::format("cd {} && ", shell_word(path_in_project(call, "cwd")));
  }
  std::string unset;
  const Json variables = call.options().value("env", Json::object());
  for (const auto& [name, value] : variables.items()) {
    if (value == false) {
      unset += fmt::format("-u {} ", name);
    } else {
      prefix += name + "=… ";
    }
  }
  return unset.empty() ? prefix : prefix + "env " + unset;
}

std::string script_command(const std::string& prefix, std::string script) {
  script.erase(script.find_last_not_of(" \t\n") + 1);
  if (script.find('\n') != std::string::npos) {
    return fmt::format("{}bash <<'EOF'\n{}\nEOF", prefix, script);
  }
  script.erase(0, script.find_first_not_of(" \t"));
  return prefix.empty() ? script : prefix + "bash -c " + shell_word(script);
}

/// Throws the errors that the options alone cause.
void check_command_options(Call& call) {
  spec_of(call);
  if (call.has("script")) {
    return;
  }
  const auto argv = call.options().at("argv").get<std::vector<std::string>>();
  if (argv.empty()) {
    refuse(Code::option_missing, "process.run: the program is missing");
  }
  refuse_secrets(call, argv);
}

Preview with_predicted_status(const Call& call, Preview preview) {
  preview.result = Json::object();
  if (call.flag("check") && !call.has("expect")) {
    preview.result["code"] = 0;  // any other status raises an error
  }
  if (!call.has("creates") || preview.verdict == Preview::Verdict::change) {
    preview.result["skipped"] = nullptr;
  }
  return preview;
}

}  // namespace

std::string describe(Call& call) {
  const std::string prefix = command_prefix(call);
  if (call.has("script")) {
    return script_command(prefix, call.text("script"));
  }
  std::vector<std::string> argv;
  for (const Json& argument : call.options().at("argv")) {
    argv.push_back(argument.get<std::string>());
  }
  const bool has_stdin = call.has("stdin") || call.has("json");
  return prefix + display(argv) + (has_stdin ? " < (input)" : "");
}

Task<Preview> preview(Call& call, std::filesystem::path mark, bool is_repeated, Json skipped) {
  const bool is_once = effect_by_options(call.options()) == Effect::once;
  if (!call.has("creates")) {
    check_command_options(call);
    Preview verdict = Preview::change();
    if (!is_once) {
      verdict = Preview::unknown("will run; it is idempotent, so it may or may not change anything",
                                 Preview::Reason::unpredicted);
    }
    co_return with_predicted_status(call, std::move(verdict));
  }

  const std::filesystem::path created = call.text("creates");
  const std::filesystem::path real_run = call.host().runs_folder / call.host().run_id;
  bool is_created = false;
  bool may_be_left_behind = false;
  std::function<void(files::Overlay&)> look = [&](files::Overlay& overlay) {
    const auto is_present = [&overlay](const std::filesystem::path& path) {
      return overlay.resolve(path, files::Follow::no).node.type != files::Node::Type::absent;
    };
    is_created = is_present(created);
    // A preview cannot see the earlier attempts of a once call, only that the run is resumed.
    may_be_left_behind = is_present(is_once ? real_run : real_run / mark);
  };
  co_await files::with_overlay(call, std::move(look));
  const std::string shown = path_in_project(call, "creates");
  if (!is_created || is_repeated) {
    check_command_options(call);
    co_return with_predicted_status(call, Preview::change("creates " + shown));
  }
  if (may_be_left_behind) {
    co_return with_predicted_status(
        call, Preview::unknown(shown + " exists, but the command runs again if an earlier attempt "
                                       "left it behind"));
  }
  Preview verdict = Preview::unchanged(std::move(skipped));
  verdict.note = shown + " exists";
  co_return verdict;
}

}  // namespace runbook::command
