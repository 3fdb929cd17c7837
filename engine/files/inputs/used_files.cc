#include "engine/files/inputs/used_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/path.h"
#include "engine/base/text/utf8.h"
#include "engine/files/git/git_problem.h"
#include "engine/files/inputs/exempt_files.h"
#include "engine/files/inputs/setup_reads.h"
#include "engine/journal/records/file_changes.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

constexpr int kMostEntriesOfInput = 50'000;

std::vector<std::string> copied_segments(std::string_view path) {
  const std::vector<std::string_view> segments = path_segments(path);
  return {segments.begin(), segments.end()};
}

/// Decides as glob_files() does, but also for a name that no longer exists.
bool matches_segments(std::span<const std::string> pattern, std::span<const std::string> name) {
  if (pattern.empty() || name.empty()) {
    return pattern.empty() && name.empty();
  }
  if (pattern.front() != "**") {
    return ::fnmatch(pattern.front().c_str(), name.front().c_str(), FNM_PERIOD) == 0 &&
           matches_segments(pattern.subspan(1), name.subspan(1));
  }
  return matches_segments(pattern.subspan(1), name) ||
         (!name.front().starts_with('.') && ((pattern.size() == 1 && name.size() == 1) ||
                                             matches_segments(pattern, name.subspan(1))));
}

/// Returns the name with all links resolved; an empty string if that fails.
std::string name_without_links(const std::filesystem::path& root, const std::string& name) {
  std::error_code failed;
  return std::filesystem::relative(root / name, root, failed).string();
}

bool is_outside_project(std::string_view name) {
  return name.starts_with('/') || is_under(name, "..");
}

}  // namespace

struct stat used_file_status(const std::filesystem::path& root, const std::string& name) {
  return name.starts_with('/') ? link_status("", name) : link_status(root, name);
}

UsedFiles::UsedFiles(const RunState& state, const InputHistory& history, const SecretVault& vault,
                     const ProjectPaths& project)
    : state_(state),
      vault_(vault),
      project_(project),
      later_sources_(records::kLaterSources.find(state).value_or(records::StringMap())) {
  std::set<std::string> inputs;
  const auto add_inputs = [&inputs](const StepUsage& usage) {
    for (const auto& input : usage.inputs) {
      inputs.insert(input.first);
    }
  };
  for (const auto& group : history.steps_with_files()) {
    add_inputs(*group.first);
    reads_.add(group.first->reads);
  }
  for (const auto& call : records::kCallFiles.all(state)) {
    const StepState* step = state.find_step(call.scope);
    if (step != nullptr && !has_result(step->state)) {
      add_inputs(call.value);
      reads_.add(call.value.reads);
    }
  }
  for (const StepState& step : state.steps) {
    has_gate_ = has_gate_ || is_shown_gate(state, step);
    // Version 0.7.0 has no record for each call.
    const bool keeps_call = !has_result(step.state) && has_finished_call(state, step);
    if (const StepUsage* usage = keeps_call ? history.usage_of(step) : nullptr) {
      add_inputs(*usage);
    }
  }
  for (const auto& input : records::kSetupInput.all(state)) {
    inputs.insert(input.first);
  }
  std::ranges::move(setup_read_files(state), std::inserter(inputs, inputs.end()));
  for (const auto& write : records::kFileWriter.all(state)) {
    const StepState* step = state.find_step(write.scope);
    if (step != nullptr && step->state == State::ok && !write.value.is_state &&
        !is_ending(step->path)) {
      written_.insert(write.key);
    }
  }
  std::ranges::for_each(inputs, [this](const std::string& input) { add_input(input); });
  for (const std::string& pattern : reads_.patterns) {
    patterns_[pattern] = copied_segments(pattern);
  }
  if (const std::filesystem::path store = project.runs.parent_path();
      store != project.root && lies_below(store, project.root)) {
    state_directory_ = store.lexically_relative(project.root).string();
  }
}

// Git knows a file only by the name that has no links.
void UsedFiles::add_input(const std::string& input) {
  const bool exists = used_file_status(root(), input).st_mode != 0;
  const Input entry{input, exists ? std::nullopt : parse_input_pattern(input)};
  const std::string path = entry.pattern ? entry.pattern->directory.string() : input;
  inputs_.emplace(path == "." ? "" : path, entry);
  const std::string resolved = name_without_links(root(), path);
  if (resolved != path && resolved != "." && !resolved.empty() && !is_outside_project(resolved)) {
    inputs_.emplace(resolved, entry);
  }
}

bool UsedFiles::is_compared(const std::string& name) const {
  return name != "runbook.yaml" && !records::kSource.exists(state_, name) &&
         !later_sources_.contains(name) && is_utf8(name) && !vault_.is_masked_in(name) &&
         (state_directory_.empty() || !is_under(name, state_directory_));
}

bool UsedFiles::is_in_tool_directory(std::string_view name) const {
  const std::string_view directory = parent_path(name);
  if (directory.empty() || last_segment(directory) == "..") {
    return false;
  }
  if (const auto known = tool_directories_.find(directory); known != tool_directories_.end()) {
    return known->second;
  }
  const bool is_inside = is_in_tool_directory(directory) || is_tool_directory(root() / directory);
  return tool_directories_.emplace(directory, is_inside).first->second;
}

FileUse UsedFiles::use_of(const std::string& name, bool is_tracked) const {
  if (!is_compared(name)) {
    return {};
  }
  FileUse use{.is_written = written_.contains(name), .is_approved = has_gate_ && is_tracked};
  for (std::string_view above = name;; above = parent_path(above)) {
    const std::string_view rest = std::string_view(name).substr(
        std::min(above.size() + (above.empty() ? 0 : 1), name.size()));
    for (auto [input, end] = inputs_.equal_range(above); input != end; ++input) {
      const std::optional<InputPattern>& pattern = input->second.pattern;
      if (!pattern || (!is_outside_project(rest) && pattern->covers(rest))) {
        use.inputs.insert(input->second.name);
      }
    }
    if (above.empty()) {
      break;
    }
  }
  if (name.starts_with('/') || is_in_tool_directory(name)) {
    return use;
  }
  use.is_read = reads_.has_read(name);
  use.may_be_read = !reads_.problem.empty() && !is_incidental_file(name) &&
                    (is_tracked || unignored_files().contains(name));
  use.is_listed = reads_.has_listed(parent_path(name));
  const auto segments = patterns_.empty() ? std::vector<std::string>() : copied_segments(name);
  for (const auto& [pattern, parts] : patterns_) {
    if (matches_segments(parts, segments)) {
      use.patterns.insert(pattern);
    }
  }
  return use;
}

const std::set<std::string>& UsedFiles::unignored_files() const {
  if (!unignored_) {
    std::set<std::string> names;
    if (!find_git_problem(root())) {
      std::ranges::move(list_present_files(root(), false), std::inserter(names, names.end()));
    }
    if (int budget = kMostEntriesOfInput; names.empty()) {
      add_files_under("", true, names, budget);
    }
    unignored_ = std::move(names);
  }
  return *unignored_;
}

std::vector<std::string> UsedFiles::entries_of(const std::string& directory) const {
  std::vector<std::string> names;
  std::error_code absent;
  for (std::filesystem::directory_iterator next(root() / directory, absent), end;
       !absent && next != end; next.increment(absent)) {
    std::error_code removed;
    const std::string entry = next->path().filename();
    if (entry != ".git" && !(next->is_directory(removed) && is_tool_directory(next->path()))) {
      names.push_back(join_path(directory, entry));
    }
  }
  std::ranges::sort(names);
  return names;
}

void UsedFiles::add_files_under(const std::string& directory, bool is_recursive,
                                std::set<std::string>& names, int& budget) const {
  for (std::string& name : entries_of(directory)) {
    if (--budget < 0) {
      return;
    }
    if (!S_ISDIR(used_file_status(root(), name).st_mode)) {
      names.insert(std::move(name));
    } else if (is_recursive) {
      add_files_under(name, true, names, budget);
    }
  }
}

std::set<std::string> UsedFiles::find(const TrackedFiles& tracked) const {
  std::set<std::string> names = written_;
  names.insert(reads_.files.begin(), reads_.files.end());
  for (const auto& [path, input] : inputs_) {
    std::set<std::string> found{path};
    int budget = kMostEntriesOfInput;
    add_files_under(path, !input.pattern || input.pattern->is_recursive, found, budget);
    for (const std::string& name : found) {
      std::error_code dangling;  // as an editor's lock is
      if (!input.pattern || std::filesystem::is_regular_file(root() / name, dangling)) {
        names.insert(name);
      }
    }
  }
  bool needs_tracked = has_gate_;
  if (!reads_.problem.empty()) {
    names.insert(unignored_files().begin(), unignored_files().end());
    needs_tracked = true;  // for those of submodules
  }
  for (const CommandReads::Names* directories : {&reads_.directories, &reads_.listings}) {
    for (const std::string& directory : *directories) {
      if (directory == CommandReads::kEverywhere) {
        needs_tracked = true;
      } else {
        std::ranges::move(entries_of(directory), std::inserter(names, names.end()));
      }
    }
  }
  for (const std::string& pattern : reads_.patterns) {
    try {
      for (std::string& match : glob_files(root(), pattern)) {
        if (!is_tool_directory(root() / match)) {
          names.insert(std::move(match));
        }
      }
    } catch (const Error& error) {  // the call has failed likewise, or its files count as deleted
      log_debug(error.message);
    }
  }
  if (needs_tracked) {
    std::ranges::transform(tracked.files(), std::inserter(names, names.end()),
                           [](const auto& file) { return file.first; });
  }
  return names;
}

std::map<std::string, std::string> UsedFiles::find_links(const TrackedFiles& tracked) const {
  std::set<std::string> directories;
  for (const std::string& file : reads_.files) {
    add_with_parents(directories, parent_path(file));
  }
  std::vector<std::string> candidates;
  for (const std::string& directory : directories) {
    std::ranges::move(entries_of(directory), std::back_inserter(candidates));
  }
  for (const auto& [name, entry] : tracked.files()) {
    if (S_ISLNK(entry.mode)) {
      candidates.push_back(name);
    }
  }
  std::map<std::string, std::string> links;
  for (const std::string& name : candidates) {
    if (S_ISLNK(used_file_status(root(), name).st_mode) && is_compared(name)) {
      std::string target = name_without_links(root(), name);
      if (!target.empty() && is_compared(target) && reads_.has_read_under(target)) {
        links[name] = std::move(target);
      }
    }
  }
  return links;
}

}  // namespace runbook
