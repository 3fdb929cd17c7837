#include "engine/lua/calls/stale_files.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/fs/file.h"
#include "engine/base/text/shown_text.h"
#include "engine/journal/records/kinds.h"
#include "engine/module/command_options.h"

namespace runbook::lua {
namespace {

// Maps a path to { step, attempt, status, version }.
constexpr const char* kStaleFilesKey = "stale files";

struct ReportedStaleFiles {
  std::set<std::string> names;
};

/// Returns a value that changes when the file is written. It is empty without a regular file.
std::string written_version(const std::filesystem::path& path) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) {
    return {};
  }
  return fmt::format("{} {}.{}", status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
}

std::string stale_file_name(const std::filesystem::path& path, const std::filesystem::path& root) {
  return lies_below(path, root) ? path.lexically_relative(root) : path;
}

std::set<std::string> destinations_of(const Function& function, const Json& options) {
  constexpr std::array<std::string_view, 4> kNames = {"stdout_file", "path", "to", "download"};
  std::set<std::string> paths;
  if (declared_effect(function, options) == Effect::read) {
    return paths;
  }
  for (const Option& option : function.options) {
    if (option.type == Type::path && std::ranges::count(kNames, option.name) > 0) {
      paths.insert(options.value(std::string(option.name), ""));
    }
  }
  return paths;
}

bool has_path_option(const Function& function, const Json& options, const std::string& path) {
  return std::ranges::any_of(function.options, [&](const Option& option) {
    return option.type == Type::path && options.value(std::string(option.name), "") == path;
  });
}

bool mentions_path(const Json& value, const std::filesystem::path& directory,
                   const std::filesystem::path& path) {
  if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    return text.ends_with(path.filename().string()) &&
           (directory / text).lexically_normal() == path;
  }
  return value.is_structured() && std::any_of(value.begin(), value.end(), [&](const Json& item) {
           return mentions_path(item, directory, path);
         });
}

bool keeps_earlier_file(const Json& options, const Json& result) {
  return options.contains("stdout_file") && result.contains("code") &&
         result.at("code").is_number_integer() &&
         !is_expected_status(options, result.at("code").get<int>());
}

}  // namespace

bool StaleFiles::is_tracked() const {
  return scope_.in_step() && scope_.mode == Mode::act && session_.dry_run == nullptr &&
         !session_.settings.replay_only;
}

void StaleFiles::update(const Function& function, const Json& options, const Json& result) {
  const Json* recorded = records::kRunMemory.find(session_.state(), kStaleFilesKey);
  const bool is_stale = keeps_earlier_file(options, result);
  if ((recorded == nullptr && !is_stale) || !is_tracked()) {
    return;
  }
  const Json before = recorded == nullptr ? Json::object() : *recorded;
  Json files = before;
  for (const std::string& path : destinations_of(function, options)) {
    files.erase(stale_file_name(path, host_.root));
  }
  const std::string path = string_field(options, "stdout_file");
  if (std::string version = written_version(path); is_stale && !version.empty()) {
    const std::string name = session_.vault.conceal(stale_file_name(path, host_.root));
    const Attempt& attempt = *scope_.attempt;
    // A later command of an earlier attempt may have written the file after this replayed call.
    if (before.contains(name) && declared_effect(function, options) == Effect::once &&
        before[name]["step"] == attempt.path && before[name]["attempt"] != attempt.number) {
      version = string_field(before[name], "version");
    }
    files[name] = {{"step", attempt.path},
                   {"attempt", attempt.number},
                   {"status", result.at("code")},
                   {"version", version}};
  }
  if (files != before) {
    session_.journal.append(records::kRunMemory.event(files, kStaleFilesKey));
  }
}

// After a rewind, or in a new attempt, the recipe has not reached the failed command yet.
bool StaleFiles::is_current(const std::filesystem::path& path, const Json& entry) const {
  const StepState* step = session_.state().find_step(string_field(entry, "step"));
  return step != nullptr && step->state != runbook::State::pending &&
         entry.at("attempt") == step->attempts && entry.at("version") == written_version(path);
}

void StaleFiles::check(const Primitive& primitive, const Json& options) {
  const Json* recorded = records::kRunMemory.find(session_.state(), kStaleFilesKey);
  if (recorded == nullptr || !is_tracked() || primitive.name == "fs.exists" ||
      primitive.name == "fs.stat") {
    return;
  }
  const Json files = *recorded;  // a warning changes the run's state
  const std::set<std::string> destinations = destinations_of(*primitive.function, options);
  for (const auto& [name, entry] : files.items()) {
    const std::filesystem::path path = host_.root / name;
    if (!destinations.contains(path) &&
        mentions_path(options, host_.root / string_field(options, "cwd"), path) &&
        is_current(path, entry)) {
      report(primitive, name, entry, has_path_option(*primitive.function, options, path));
    }
  }
}

void StaleFiles::report(const Primitive& primitive, const std::string& name, const Json& entry,
                        bool is_read) {
  const int status = entry.at("status").get<int>();
  const std::string step = string_field(entry, "step");
  const std::string problem = fmt::format(
      "{} was given {}, which has old content: a command in step \"{}\" exited with status {}, and "
      "did not replace it",
      primitive.name, name, step, status);
  const std::string remedy =
      fmt::format("that status means success, give the command expect = {{ 0, {} }}", status);
  if (is_read) {
    throw Error(Code::output_incomplete, problem,
                fmt::format("if {}; otherwise fix its failure. Then: runbook resume --rerun {}",
                            remedy, shell_word(step)))
        .with_effect(EffectDone::none)
        .with_repair({.step = step, .meaning = "after that fix: writes the file again"});
  }
  if (host_.of_session<ReportedStaleFiles>().names.insert(name).second) {
    session_.warn("stale file", fmt::format("{}. If {}", problem, remedy), scope_.attempt->path);
  }
}

}  // namespace runbook::lua
