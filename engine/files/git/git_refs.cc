#include "engine/files/git/git_refs.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/git_query.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kSymbolic = "ref: ";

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

bool is_branch_or_tag(const std::string& name) {
  return name.starts_with(kTagPrefix) || name.starts_with(kBranchPrefix);
}

/// Returns the branches and tags in a version of `packed-refs`.
GitRefs::Values read_packed_refs(const HeldGitFile& file) {
  GitRefs::Values refs;
  std::ifstream stream("/proc/self/fd/" + std::to_string(file.descriptor()));
  for (std::string line; std::getline(stream, line);) {
    const std::size_t space = line.find(' ');
    const std::string name = line.substr(space + 1);
    if (is_branch_or_tag(name)) {
      refs[name] = line.substr(0, space);
    }
  }
  return refs;
}

}  // namespace

HeldGitFile::HeldGitFile(fs::path path)
    : path_(std::move(path)), file_(::open(path_.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)) {}

bool HeldGitFile::was_replaced() const {
  struct stat held {};
  struct stat present {};
  const bool existed = file_.valid() && ::fstat(file_.get(), &held) == 0;
  const bool exists = !path_.empty() && ::stat(path_.c_str(), &present) == 0;
  return existed != exists || held.st_ino != present.st_ino;
}

std::string commit_or_empty(const std::string& text) {
  const bool has_length = text.size() == 40 || text.size() == 64;
  return has_length && std::ranges::all_of(text, is_hex_digit) ? text : "";
}

GitRefs::GitRefs(const fs::path& directory) : tree_(git_work_tree(directory)) {
  constexpr std::string_view kLink = "gitdir: ";
  if (tree_.empty()) {
    return;
  }
  const std::string link = git_file_line(tree_ / ".git");  // in a worktree or a submodule
  own_ = tree_ / (link.starts_with(kLink) ? link.substr(kLink.size()) : ".git");
  common_ = own_ / git_file_line(own_ / "commondir");
  has_reftable_ = link_status(common_, "reftable").st_mode != 0;
}

// Each update adds a table with a new name. A worktree has its own tables for HEAD.
const GitRefs::Values& GitRefs::reftable_refs() const {
  std::string names;
  for (const fs::path& directory : {common_, own_}) {
    std::string list;
    std::getline(std::ifstream(directory / "reftable/tables.list"), list, '\0');
    names += list;
  }
  if (std::exchange(table_names_, names) == names) {
    return table_refs_;
  }
  const std::string branch = run_git(tree_, {"symbolic-ref", "HEAD"}).value_or(ProcessResult()).out;
  table_refs_ = {{kCurrentBranch, branch.substr(0, branch.find('\n'))}};
  std::istringstream listing(run_git(tree_, {"show-ref", "--head"}).value_or(ProcessResult()).out);
  for (std::string id, name; listing >> id >> name;) {
    table_refs_[name] = id;
  }
  return table_refs_;
}

std::string GitRefs::resolve(const std::string& name) const {
  if (own_.empty()) {
    return {};
  }
  if (has_reftable_) {
    const Values& refs = reftable_refs();
    return refs.contains(name) ? refs.at(name) : "";
  }
  std::string target = name == "HEAD" ? head_line() : std::string(kSymbolic) + name;
  for (int depth = 0; depth < 5 && target.starts_with(kSymbolic); ++depth) {
    const std::string ref = target.substr(kSymbolic.size());
    target = git_file_line(common_ / ref);
    if (target.empty()) {
      target = find_packed_ref(common_ / "packed-refs", ref);
    }
  }
  return commit_or_empty(target);
}

const std::string& GitRefs::head_line() const {
  const std::optional<ChangeStamp> stamp = change_stamp(link_status(own_, "HEAD"));
  if (!stamp || stamp != head_stamp_) {
    head_line_ = git_file_line(own_ / "HEAD");
    head_stamp_ = stamp;
  }
  return head_line_;
}

std::string GitRefs::current_branch() const {
  if (has_reftable_) {
    return resolve(kCurrentBranch);
  }
  const std::string head = own_.empty() ? "" : head_line();
  const std::string name = head.starts_with(kSymbolic) ? head.substr(kSymbolic.size()) : "";
  return name.starts_with(kBranchPrefix) ? name : "";
}

HeldGitFile GitRefs::hold_index() const {
  return own_.empty() ? HeldGitFile() : HeldGitFile(own_ / "index");
}

// A line of FETCH_HEAD has the form "ID\t[not-for-merge]\ttag 'NAME' of URL". A tag must match by
// name too, because a step can put a new tag on a fetched commit.
void GitRefs::mark_fetched(GitChanges& changes) const {
  constexpr std::string_view kTagLabel = "\ttag '";
  std::set<std::string> ids;
  Values tags;
  std::ifstream stream(own_ / "FETCH_HEAD");
  for (std::string line; std::getline(stream, line);) {
    if (line.ends_with(" of .") || line.ends_with("\t.")) {  // from this repository itself
      continue;
    }
    const std::string& id = *ids.insert(line.substr(0, line.find('\t'))).first;
    if (const std::size_t label = line.find(kTagLabel); label != std::string::npos) {
      const std::string rest = line.substr(label + kTagLabel.size());
      tags[std::string(kTagPrefix) + rest.substr(0, rest.find("' of "))] = id;
    }
  }
  for (auto& [name, change] : changes) {
    change.is_fetched = name.starts_with(kBranchPrefix)
                            ? ids.contains(change.value)
                            : tags.contains(name) && tags.at(name) == change.value;
  }
}

// A command can create a ref and pack it, as in `git tag v1; git gc`.
void GitRefs::add_repacked_refs() {
  Values before = read_packed_refs(packed_);
  packed_ = HeldGitFile(common_ / "packed-refs");
  Values after = read_packed_refs(packed_);
  for (const auto& ref : after) {
    before.try_emplace(ref.first);
  }
  for (const auto& [name, id] : before) {
    if (after[name] != id) {
      known_.try_emplace(name, id);
    }
  }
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
GitChanges GitRefs::take_changes() {
  if (own_.empty()) {
    return {};
  }
  const bool is_first = known_.empty();
  if (is_first) {
    packed_ = HeldGitFile(common_ / "packed-refs");
  }
  bool may_have_changed = is_first || has_reftable_;
  for (auto& [directory, stamp] : directories_) {
    may_have_changed |= update_stamp(stamp, link_status(common_, directory));
  }
  if (packed_.was_replaced()) {
    add_repacked_refs();
    may_have_changed = true;
  }
  Values present{{"HEAD", resolve("HEAD")},
                 {kCurrentBranch, current_branch()},
                 {kFullHistory, is_shallow() ? "" : "full"}};
  if (may_have_changed) {
    if (has_reftable_) {
      std::ranges::copy_if(reftable_refs(), std::inserter(present, present.end()), is_branch_or_tag,
                           &Values::value_type::first);
    } else {
      read_loose_refs("refs/heads", present);
      read_loose_refs("refs/tags", present);
    }
    for (const auto& [name, id] : known_) {
      if (!present.contains(name)) {  // deleted or packed
        present[name] = resolve(name);
      }
    }
  }
  GitChanges changes;
  for (const auto& [name, id] : present) {
    const std::string before = std::exchange(known_[name], id);
    if (before != id && !is_first) {
      changes[name] = {.value = id,
                       .before = name.starts_with("refs/") ? std::nullopt : std::optional(before)};
    }
  }
  return changes;
}

}  // namespace runbook
