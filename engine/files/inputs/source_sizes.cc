#include "engine/files/inputs/source_sizes.h"

#include <functional>
#include <string_view>
#include <utility>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/json.h"
#include "engine/base/path.h"
#include "engine/files/git/git_work.h"
#include "engine/files/git/tracked_files.h"
#include "engine/journal/records/source_sizes_record.h"

namespace runbook {
namespace {

/// Returns an empty string for an absent file.
std::string size_on_disk(const std::filesystem::path& root, const std::string& name) {
  const struct stat status = link_status(root, name);
  return status.st_mode == 0 ? "" : std::to_string(status.st_size);
}

Json sizes_of_sources(const std::filesystem::path& root, const Checkout& checkout,
                      const UsedSources& used) {
  std::map<std::string_view, std::string> by_directory;
  const CommandReads& reads = used.reads();
  for (const std::string& file : reads.files) {
    by_directory.try_emplace(parent_path(file));
  }
  const bool has_only_files = reads.listings.empty() && reads.directories.empty();
  for (const auto& file : checkout.committed()) {
    const std::string_view directory = parent_path(file.first);
    if (!has_only_files || by_directory.contains(directory)) {
      const bool is_used = reads.has_listed(directory) || reads.has_read(file.first);
      by_directory[directory].append(is_used ? size_on_disk(root, file.first) : "").push_back(',');
    }
  }
  Json sizes = Json::object();
  for (auto& [directory, fields] : by_directory) {
    fields.erase(fields.find_last_not_of(',') + 1);
    if (!fields.empty() && used.is_compared(std::string(directory))) {
      sizes[std::string(directory)] = std::move(fields);
    }
  }
  return sizes;
}

Json absent_sources(const std::filesystem::path& root, const Checkout& checkout,
                    const UsedSources& used) {
  Json absent = Json::object();
  if (used.reads().listings.empty()) {
    return absent;
  }
  const auto add = [&](const std::string& path, std::string_view directory) {
    if (used.reads().has_listed(directory) && used.is_compared(path)) {
      absent[path] = std::string(directory);
    }
  };
  std::string omitted;
  for (const auto& [name, entry] : checkout.tracked().files()) {
    if (entry.may_be_omitted && (omitted.empty() || !is_under(name, omitted))) {
      omitted.clear();
      for (std::string path = name; !path.empty() && size_on_disk(root, path).empty();
           path.resize(parent_path(path).size())) {
        omitted = path;
      }
      if (!omitted.empty()) {
        add(omitted, parent_path(omitted));
      }
    }
  }
  const std::filesystem::path top = git_work_tree(root);
  for (const std::string& path : uninitialized_submodules(top)) {
    const std::string name = name_from_root(root, top, path);
    add(name, name);
  }
  return absent;
}

}  // namespace

void record_source_snapshot(Journal& journal, const std::filesystem::path& root,
                            const SourceSnapshot& snapshot, const Checkout& checkout,
                            const UsedSources& used) {
  journal.append(records::kSourceSnapshot.event(snapshot));
  if (!checkout.commit().empty()) {
    journal.append(
        records::kSourceSizes.event(Json{{"sequence", snapshot.sequence},
                                         {"sizes", sizes_of_sources(root, checkout, used)},
                                         {"absent", absent_sources(root, checkout, used)}}));
  }
}

std::map<std::string, SizeChange> find_size_changes(const RunState& state,
                                                    const std::filesystem::path& root,
                                                    const SourceSnapshot& snapshot,
                                                    const SourceVersions& committed) {
  const Json* recorded = records::kSourceSizes.find(state);
  if (recorded == nullptr || recorded->at("sequence") != snapshot.sequence) {
    return {};  // its session was killed, or was that of an older version
  }
  std::map<std::string, SizeChange> changes;
  const auto compare = [&](const std::string& name, std::string_view before,
                           std::string_view directory) {
    if (std::string size = size_on_disk(root, name); !size.empty() && size != before) {
      changes[name] = {std::string(before), std::move(size), std::string(directory)};
    }
  };
  std::map<std::string, std::string_view, std::less<>> remaining;
  for (const auto& entry : recorded->at("sizes").items()) {
    remaining[entry.key()] = entry.value().get_ref<const std::string&>();
  }
  for (const auto& file : committed) {
    const auto fields = remaining.find(parent_path(file.first));
    const std::string_view size =
        fields == remaining.end() ? "" : take_git_field(fields->second, ',');
    if (!size.empty()) {
      compare(file.first, size, fields->first);
    }
  }
  for (const auto& entry : recorded->at("absent").items()) {
    const std::string& path = entry.key();
    auto file = size_on_disk(root, path).empty() ? committed.end() : committed.lower_bound(path);
    for (; file != committed.end() && file->first.starts_with(path); ++file) {
      if (is_under(file->first, path)) {
        compare(file->first, "", entry.value().get_ref<const std::string&>());
      }
    }
  }
  return changes;
}

}  // namespace runbook
