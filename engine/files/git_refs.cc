#include "engine/files/git_refs.h"

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/files/tracked_files.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

/// Returns an empty string if the file cannot be read.
std::string git_file_line(const fs::path& file) {
  std::string line;
  if (std::error_code absent; fs::is_regular_file(file, absent)) {
    std::ifstream stream(file);
    std::getline(stream, line);
  }
  return line;
}

/// Returns the first "COMMIT NAME" line that starts after `offset`; empty at the end of the file.
std::string packed_ref_after(std::ifstream& stream, std::streamoff offset) {
  std::string line;
  stream.clear();
  std::getline(stream.seekg(offset), line);
  while (std::getline(stream, line)) {
    if (!line.starts_with('^')) {
      return line;
    }
  }
  return {};
}

/// Uses a binary search, because the file can have many megabytes. Git sorts it after a header.
std::string find_packed_ref(const fs::path& file, const std::string& name) {
  std::ifstream stream(file, std::ios::ate);
  std::streamoff low = 0;
  std::streamoff high = stream.tellg();
  while (low < high) {
    const std::streamoff middle = low + (high - low) / 2;
    const std::string line = packed_ref_after(stream, middle);
    const std::size_t space = line.find(' ');
    const int order = space == std::string::npos ? 1 : line.substr(space + 1).compare(name);
    if (order == 0) {
      return line.substr(0, space);
    }
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return {};
}

}  // namespace

std::string commit_or_empty(const std::string& text) {
  const bool has_length = text.size() == 40 || text.size() == 64;
  return has_length && std::ranges::all_of(text, is_hex_digit) ? text : "";
}

GitRefs::GitRefs(const fs::path& directory) {
  constexpr std::string_view kLink = "gitdir: ";
  const fs::path tree = git_work_tree(directory);
  if (tree.empty()) {
    return;
  }
  const std::string link = git_file_line(tree / ".git");  // in a worktree or a submodule
  own_ = tree / (link.starts_with(kLink) ? link.substr(kLink.size()) : ".git");
  common_ = own_ / git_file_line(own_ / "commondir");
}

std::string GitRefs::resolve(const std::string& name) const {
  constexpr std::string_view kSymbolic = "ref: ";
  if (own_.empty()) {
    return {};
  }
  std::string target = name == "HEAD" ? git_file_line(own_ / name) : std::string(kSymbolic) + name;
  for (int depth = 0; depth < 5 && target.starts_with(kSymbolic); ++depth) {
    const std::string ref = target.substr(kSymbolic.size());
    target = git_file_line(common_ / ref);
    if (target.empty()) {
      target = find_packed_ref(common_ / "packed-refs", ref);
    }
  }
  return commit_or_empty(target);
}

void GitRefs::read_loose_refs(const std::string& directory, Values& refs) {
  update_stamp(directories_[directory], link_status(common_, directory));
  std::error_code failed;
  for (fs::directory_iterator next(common_ / directory, failed), end; !failed && next != end;
       next.increment(failed)) {
    const std::string name = directory + "/" + next->path().filename().string();
    if (std::error_code removed; next->is_directory(removed)) {
      read_loose_refs(name, refs);
    } else if (!name.ends_with(".lock")) {
      refs[name] = resolve(name);
    }
  }
}

// Git writes a new value as a loose ref, by a rename, which changes the stamp of its directory.
GitRefs::Values GitRefs::take_changes() {
  if (own_.empty()) {
    return {};
  }
  const bool is_first = known_.empty();
  bool may_have_changed = is_first;
  for (auto& [directory, stamp] : directories_) {
    may_have_changed |= update_stamp(stamp, link_status(common_, directory));
  }
  Values present{{"HEAD", resolve("HEAD")}};
  if (may_have_changed) {
    read_loose_refs("refs/heads", present);
    read_loose_refs("refs/tags", present);
    for (const auto& [name, id] : known_) {
      if (!present.contains(name)) {  // deleted or packed
        present[name] = resolve(name);
      }
    }
  }
  Values changes;
  for (const auto& [name, id] : present) {
    if (std::exchange(known_[name], id) != id && !is_first) {
      changes[name] = id;
    }
  }
  return changes;
}

}  // namespace runbook
