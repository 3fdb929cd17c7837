#include "engine/files/argument_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <system_error>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/valid_text.h"
#include "engine/journal/locations/working_directories.h"
#include "engine/journal/records/input_records.h"
#include "engine/journal/records/kinds.h"

namespace runbook {
namespace {

/// Finds the latest modification in a file, or among the first entries of a directory.
class ModificationSearch {
 public:
  ModificationSearch(const RunState& state, const ProjectPaths& project,
                     timespec stat::*time = &stat::st_mtim)
      : state_(state), project_(project), time_(time) {}

  /// Returns nanoseconds, or 0 if the path has no file.
  std::int64_t latest_in(const std::string& name) const {
    constexpr int kEntriesOfPath = 2'000;
    std::int64_t latest = time_of(project_.root / name);
    std::error_code unreadable;  // as for a regular file
    std::filesystem::recursive_directory_iterator next(project_.root / name, unreadable);
    for (int count = 0; !unreadable && next != end(next) && count < kEntriesOfPath; ++count) {
      const std::string entry = next->path().filename();
      if (entry == ".git" || entry == ".runbook" || entry == "node_modules") {
        next.disable_recursion_pending();
      }
      latest = std::max(latest, time_of(next->path()));
      next.increment(unreadable);
    }
    return latest;
  }

 private:
  std::int64_t time_of(const std::filesystem::path& path) const {
    constexpr std::int64_t kNanoseconds = 1'000'000'000;
    const std::string name = project_.name_of(path);
    struct stat status {};
    if (name.empty() || records::kSource.exists(state_, name) ||
        ::stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) {
      return 0;
    }
    return (status.*time_).tv_sec * kNanoseconds + (status.*time_).tv_nsec;
  }

  const RunState& state_;
  const ProjectPaths& project_;
  timespec stat::*time_;
};

/// Returns the text itself, its quoted parts and its words, because a path may contain spaces.
std::vector<std::string_view> possible_paths(std::string_view text) {
  std::vector<std::string_view> paths{text.starts_with('-') ? text.substr(text.find('=') + 1)
                                                            : text};
  for (std::size_t start = text.find_first_of("'\""); start != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(std::string{text[start], '\n'}, start + 1);
    if (end == std::string_view::npos) {
      break;
    }
    paths.push_back(text.substr(start + 1, end - start - 1));
    start = text.find_first_of("'\"", end + 1);
  }
  while (!text.empty()) {
    paths.push_back(text.substr(0, text.find_first_of(" \t\n'\"=;<|&()")));
    text.remove_prefix(std::min(paths.back().size() + 1, text.size()));
  }
  std::erase_if(paths, [](std::string_view path) {
    return path.empty() || path.starts_with('-') || path.find('\n') != std::string_view::npos;
  });
  return paths;
}

/// The result ends with a slash if the word is written as a path, and so is not a subcommand.
std::string located_word(const std::string& directory, std::string_view word) {
  const std::string path = word.starts_with('/') ? std::string(word) : join_path(directory, word);
  return word.find_first_of("./ ") == std::string_view::npos ? path : path + "/";
}

struct ChangedArgument {
  std::string step, name;
  bool is_directory = false;
};

bool is_project_directory(const ProjectPaths& project, const std::string& name) {
  std::error_code absent;
  return std::filesystem::is_directory(project.root / name, absent);
}

bool contains_named_file(const std::string& directory,
                         const std::vector<ChangedArgument>& changes) {
  return std::ranges::any_of(changes, [&directory](const ChangedArgument& change) {
    return !change.is_directory && (directory == "." || is_under(change.name, directory));
  });
}

}  // namespace

Timestamp latest_modification(const RunState& state, const ProjectPaths& project,
                              const std::string& name) {
  return ModificationSearch(state, project, &stat::st_ctim).latest_in(name) / 1'000'000;
}

std::string ProjectPaths::name_of(const std::filesystem::path& path) const {
  const std::filesystem::path full = (root / path).lexically_normal();
  std::string name = full.lexically_relative(root).generic_string();
  if (name.ends_with('/')) {
    name.pop_back();
  }
  const bool is_own = is_under(name, ".runbook") || (!runs.empty() && lies_below(full, runs));
  return is_own || is_under(name, "..") || valid_text(name) != name ? std::string() : name;
}

void ArgumentFiles::add_words(const StepState& step, const std::string& directory,
                              std::string_view text) {
  constexpr std::size_t kMostWords = 1'000;
  if (words_.size() >= kMostWords) {
    return;
  }
  for (const std::string_view word : possible_paths(text)) {
    if (words_.size() < kMostWords) {
      words_.try_emplace(located_word(directory, word), step.index);
    }
  }
}

void ArgumentFiles::record(const SecretVault& vault) {
  const RunState& state = journal_.state();
  const ModificationSearch search(state, project_);
  std::map<std::string, ArgumentTimes> by_step;
  if (has_compared_) {  // the changes since then are the run's own
    for (const auto& entry : records::kArgumentTimes.all(state)) {
      for (const auto& recorded : entry.value) {
        by_step[entry.scope][recorded.first] = search.latest_in(recorded.first);
      }
    }
  }
  for (const auto& [word, index] : words_) {
    const StepState& step = state.steps[index];
    const std::string name = project_.name_of(word);
    if (name.empty() || step.state != State::ok || is_ending(step.path) ||
        vault.is_masked_in(name)) {
      continue;
    }
    // A bare word, as in `openssl req`, is too little evidence to repeat a non-idempotent call.
    if (!word.ends_with('/') && !step.calls.empty() && is_project_directory(project_, name)) {
      continue;
    }
    if (const std::int64_t time = search.latest_in(name); time != 0) {
      by_step[step.path][name] = time;
    }
  }
  for (const auto& [step, times] : by_step) {
    if (records::kArgumentTimes.find(state, step) != times) {
      journal_.append(records::kArgumentTimes.event(times), step);
    }
  }
}

void ArgumentFiles::compare() {
  const RunState& state = journal_.state();
  const ModificationSearch search(state, project_);
  std::vector<ChangedArgument> changes;
  for (const auto& entry : records::kArgumentTimes.all(state)) {
    const StepState* step = state.find_step(entry.scope);
    if (step == nullptr || was_elsewhere(state, step->started)) {
      continue;
    }
    for (const auto& [name, time] : entry.value) {
      const std::int64_t present = search.latest_in(name);
      if (present != 0 && present != time) {
        changes.push_back({entry.scope, name, is_project_directory(project_, name)});
      }
    }
  }
  for (const ChangedArgument& change : changes) {
    if (!change.is_directory || !contains_named_file(change.name, changes)) {
      journal_.append(records::kChangedArgument.event(change.name), change.step);
    }
  }
  has_compared_ = true;
}

}  // namespace runbook
