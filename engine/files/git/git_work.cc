#include "engine/files/git/git_work.h"

#include <cstddef>
#include <fstream>
#include <sstream>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/change_stamp.h"
#include "engine/base/fs/file.h"
#include "engine/base/path.h"
#include "engine/base/text/utf8.h"
#include "engine/files/git/checkout.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"

namespace runbook {

// An entry has the form ":OLD_MODE MODE OLD_ID ID STATUS", and its path follows.
GitWork staged_work(const std::filesystem::path& top, const std::string& commit, int index) {
  if (commit.empty()) {
    return {};
  }
  std::istringstream listing(git_output(top,
                                        {"diff-index", "--cached", "-z", "--ita-invisible-in-index",
                                         "--diff-filter=ADMT", commit, "--"},
                                        index));
  GitWork work;
  for (std::string entry, path;
       std::getline(listing, entry, '\0') && std::getline(listing, path, '\0');) {
    std::string old;
    std::string mode;
    std::string id;
    std::istringstream(entry) >> old >> mode >> old >> id;
    work[std::string(kStagedPrefix) + path] =
        entry.ends_with('D') ? kStagedDeletion : mode.append(" ").append(id);
  }
  return work;
}

// An entry has the form "MODE ID STAGE\tPATH".
GitWork index_entries(const std::filesystem::path& top) {
  std::istringstream listing(git_output(top, {"ls-files", "-z", "--stage"}));
  GitWork work;
  for (std::string entry; std::getline(listing, entry, '\0');) {
    const std::size_t tab = entry.find('\t');
    work[std::string(kStagedPrefix) + entry.substr(tab + 1)] =
        entry.substr(0, entry.rfind(' ', tab));
  }
  return work;
}

std::vector<std::string> uninitialized_submodules(const std::filesystem::path& top) {
  std::vector<std::string> paths;
  std::ifstream modules(top / ".gitmodules");
  for (std::string key, line; std::getline(modules, line);) {
    const std::size_t equals = line.find('=');
    key = line.substr(0, equals);
    line.erase(0, equals + 1);
    if (trimmed(key) != "path") {
      continue;
    }
    const std::string path(trimmed(line));
    std::error_code absent;
    if (!is_initialized_submodule(top / path)) {
      paths.push_back(path);
    } else if (lies_below(std::filesystem::canonical(top / path, absent).parent_path(),
                          std::filesystem::canonical(top, absent))) {
      for (const std::string& nested : uninitialized_submodules(top / path)) {
        paths.push_back(join_path(path, nested));
      }
    }
  }
  return paths;
}

bool is_initialized_submodule(const std::filesystem::path& directory) {
  return link_status(directory, ".git").st_mode != 0;
}

GitWork submodule_edits(const std::filesystem::path& top,
                        const std::vector<std::string>& submodules) {
  GitWork work;
  for (const std::string& submodule : submodules) {
    work[std::string(kSubmoduleCommitPrefix) + submodule] =
        GitRefs(top / submodule).resolve("HEAD");
    const TrackedFiles tracked = list_tracked_files(top / submodule);
    for (const auto& [name, entry] : tracked.files()) {
      if (tracked.unmodified_id(name).empty()) {
        const std::string path = join_path(submodule, name);
        work[std::string(kSubmoduleEditPrefix) + path] = read_source_version(top / path);
      }
    }
  }
  return work;
}

std::string work_fingerprint(const SecretVault& vault, const std::string& version) {
  return version.empty() || version == kStagedDeletion ? kStagedDeletion
                                                       : vault.fingerprint(version);
}

GitChanges changed_work(const SecretVault& vault, const GitWork& before, const GitWork& after) {
  constexpr std::size_t kMostFiles = 2'000;
  GitChanges changes;
  for (const auto& [name, version] : after) {
    if (!before.contains(name) || before.at(name) != version) {
      changes[name].value = version;
    }
  }
  if (changes.size() > kMostFiles) {
    throw Error(Code::file_too_large, "a command has changed more than 2,000 files");
  }
  for (auto& change : changes) {
    change.second.value = work_fingerprint(vault, change.second.value);
  }
  for (const auto& entry : before) {
    if (!after.contains(entry.first)) {
      changes.try_emplace(entry.first);
    }
  }
  return changes;
}

}  // namespace runbook
