#include "engine/journal/records/command_reads.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "engine/base/path.h"

namespace runbook {
namespace {

bool covers_directory(const CommandReads::Names& directories, std::string_view name) {
  return directories.contains(name) || directories.contains(CommandReads::kEverywhere);
}

/// Returns the directories to record instead of their files, so that at most `limit` files remain.
CommandReads::Names fullest_directories(const CommandReads::Names& files, std::size_t limit) {
  std::map<std::string_view, std::size_t> counts;
  for (const std::string& file : files) {
    ++counts[parent_path(file)];
  }
  std::multimap<std::size_t, std::string_view, std::greater<>> by_count;
  for (const auto& [directory, count] : counts) {
    by_count.emplace(count, directory);
  }
  CommandReads::Names directories;
  std::size_t left = files.size();
  for (auto next = by_count.begin(); left > limit; left -= next++->first) {
    directories.emplace(next->second);
  }
  return directories;
}

}  // namespace

bool CommandReads::has_read(std::string_view file) const {
  return files.contains(file) || covers_directory(directories, parent_path(file));
}

bool CommandReads::has_read_under(const std::string& path) const {
  const std::string prefix = path + "/";
  const auto has_name_under = [&prefix](const Names& names) {
    const auto next = names.lower_bound(prefix);
    return next != names.end() && next->starts_with(prefix);
  };
  return has_read(path) || directories.contains(path) || has_name_under(files) ||
         has_name_under(directories);
}

bool CommandReads::has_listed(std::string_view directory) const {
  return covers_directory(listings, directory);
}

bool CommandReads::has_certainly_listed(std::string_view directory) const {
  return covers_directory(certain_listings ? *certain_listings : listings, directory);
}

void CommandReads::add(const CommandReads& other) {
  if (other.certain_listings && !certain_listings && !other.listings.empty()) {
    certain_listings = listings;
  }
  if (certain_listings) {
    certain_listings->merge(other.certain_listings.value_or(other.listings));
  }
  files.insert(other.files.begin(), other.files.end());
  directories.insert(other.directories.begin(), other.directories.end());
  listings.insert(other.listings.begin(), other.listings.end());
  patterns.insert(other.patterns.begin(), other.patterns.end());
  if (problem.empty()) {
    problem = other.problem;
  }
}

void CommandReads::summarize() {
  constexpr std::size_t kMostFiles = 200;
  constexpr std::size_t kMostDirectories = 1'000;
  if (files.size() > kMostFiles) {
    directories.merge(fullest_directories(files, kMostFiles));
    std::erase_if(
        files, [this](const std::string& file) { return directories.contains(parent_path(file)); });
  }
  for (Names* names :
       {&directories, &listings, certain_listings ? &*certain_listings : &listings}) {
    if (names->size() > kMostDirectories) {
      *names = {std::string(kEverywhere)};
    }
  }
  if (patterns.size() > kMostDirectories) {
    patterns = {"**/*"};
  }
}

void to_json(Json& json, const CommandReads& reads) {
  json = {{"files", reads.files},
          {"directories", reads.directories},
          {"listings", reads.listings},
          {"problem", reads.problem}};
  if (reads.certain_listings) {
    json["certain_listings"] = *reads.certain_listings;
  }
  if (!reads.patterns.empty()) {
    json["patterns"] = reads.patterns;
  }
}

void from_json(const Json& json, CommandReads& reads) {
  json.at("files").get_to(reads.files);
  json.at("directories").get_to(reads.directories);
  json.at("listings").get_to(reads.listings);
  json.at("problem").get_to(reads.problem);
  reads.patterns = json.value("patterns", CommandReads::Names());
  if (json.contains("certain_listings")) {
    json.at("certain_listings").get_to(reads.certain_listings.emplace());
  }
}

}  // namespace runbook
