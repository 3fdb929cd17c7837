#include "engine/files/git/git_index.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <mutex>
#include <string_view>

#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"

namespace runbook {
namespace {

/// Removes the text up to the label, and returns the number after it; 0 if there is none.
std::uint32_t take_labelled_number(std::string_view& text, std::string_view label, int base = 10) {
  std::uint32_t number = 0;
  if (const std::size_t start = text.find(label); start != std::string_view::npos) {
    text.remove_prefix(start + label.size());
    std::from_chars(text.begin(), text.end(), number, base);
  }
  return number;
}

/// Removes the indented lines that --debug adds to an entry. Git does not promise their format, so
/// a value that is not found only makes the comparison slower.
IndexEntry take_index_status(std::string_view& listing, std::int64_t index_time) {
  std::string_view lines = listing;
  while (listing.starts_with(' ')) {
    take_git_field(listing, '\n');
  }
  lines.remove_suffix(listing.size());
  const std::int64_t changed = nanoseconds_since_epoch(
      {take_labelled_number(lines, "ctime: "), take_labelled_number(lines, ":")});
  IndexEntry entry;
  // A file that is as new as the index can have changed again without a new timestamp.
  entry.change_time = changed < index_time ? changed : 0;
  entry.inode = take_labelled_number(lines, "ino: ");
  entry.size = take_labelled_number(lines, "size: ");
  return entry;
}

/// Calls `visit(name, entry)` for the files of the repository in `root / prefix` and its
/// submodules. An entry has the form "TAG MODE ID STAGE\tNAME". The tag of an ordinary file is H.
/// With the option
/// --modified, a modified file has a second entry with another tag.
template <typename Visit>
void visit_index(const std::filesystem::path& root, const std::string& prefix, const char* option,
                 ListingStamps& stamps, const Visit& visit) {
  constexpr std::uint32_t kSubmoduleMode = 0160000;
  const GitRefs repository(root / prefix);
  stamps.add(repository.own_directory() / "index");
  const std::int64_t index_time =
      nanoseconds_since_epoch(link_status(repository.own_directory(), "index").st_mtim);
  const std::string output =
      git_output(root / prefix, {"ls-files", "-z", "-v", "--stage", "--cached", option, ":/"});
  for (std::string_view listing = output; !listing.empty();) {
    std::string_view line = take_git_field(listing, '\0');
    const bool is_ordinary = line.starts_with('H');
    IndexEntry entry = take_index_status(listing, index_time);
    entry.may_be_omitted = line.starts_with('S') || line.starts_with('s');
    entry.mode = take_labelled_number(line, " ", 8);
    take_git_field(line, ' ');
    const std::string_view id = take_git_field(line, ' ');
    take_git_field(line, '\t');
    std::string name = std::string(prefix).append(line);
    if (entry.mode != kSubmoduleMode) {
      entry.id = is_ordinary ? id : "";
      visit(std::move(name), std::move(entry));
      continue;
    }
    stamps.add(root / name / ".git");
    if (is_ordinary && git_work_tree(root / name) == root / name) {
      visit_index(root, name + "/", option, stamps, visit);
    }
  }
}

struct LatestIndex {
  std::mutex mutex;
  std::shared_ptr<const GitIndex> index;

  bool is_current(const std::filesystem::path& root) const {
    return index && index->root == root && !index->files.empty() && index->stamps.is_current();
  }
};

LatestIndex& latest_index() {
  static LatestIndex& latest = *new LatestIndex;  // freeing each entry would delay the exit
  return latest;
}

}  // namespace

void ListingStamps::add(const std::filesystem::path& file) {
  const struct stat status = link_status(file.parent_path(), file.filename());
  stamps_.emplace_back(file, S_ISLNK(status.st_mode) ? std::nullopt : change_stamp(status));
}

bool ListingStamps::is_current() const {
  return std::ranges::all_of(stamps_, [](const auto& entry) {
    const auto& [file, stamp] = entry;
    return stamp && stamp == change_stamp(link_status(file.parent_path(), file.filename()));
  });
}

void GitIndex::add(std::string name, IndexEntry entry) {
  if (files.empty() || parent_path(files.rbegin()->first) != parent_path(name)) {
    add_with_parents(directories, parent_path(name));
  }
  files.emplace_hint(files.end(), std::move(name), std::move(entry));
}

std::shared_ptr<const GitIndex> shared_git_index(const std::filesystem::path& root) {
  LatestIndex& latest = latest_index();
  const std::lock_guard lock(latest.mutex);
  if (!latest.is_current(root)) {
    GitIndex index{.root = root};
    if (!git_work_tree(root).empty()) {
      visit_index(root, "", "--debug", index.stamps, [&index](std::string name, IndexEntry entry) {
        index.add(std::move(name), std::move(entry));
      });
    }
    latest.index = std::make_shared<const GitIndex>(std::move(index));
  }
  return latest.index;
}

std::set<std::string> list_modified_files(const std::filesystem::path& root) {
  std::set<std::string> names;
  ListingStamps unused;
  visit_index(root, "", "--modified", unused, [&names](std::string name, const IndexEntry& entry) {
    if (entry.id.empty()) {
      names.insert(std::move(name));
    }
  });
  return names;
}

}  // namespace runbook
