#include "engine/files/edits/saved_edits.h"

#include <optional>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/json.h"

namespace runbook {
namespace {

constexpr std::uint64_t kMostEditBytes = std::uint64_t{32} << 20;
constexpr std::size_t kMostSupersededSets = 100;

std::uint64_t saved_bytes(const FileEdit& edit) {
  return edit.result.content ? edit.result.content->size() : 0;
}

std::string edit_set_name(std::uint32_t number) {
  return std::string(kEditSetPrefix) + std::to_string(number);
}

Json encode_bytes(const std::string& bytes) {
  return Json::binary({bytes.begin(), bytes.end()});
}

std::string decode_bytes(const Json& stored) {
  return {stored.get_binary().begin(), stored.get_binary().end()};
}

Json encode_version(const FileVersion& version) {
  return Json::array({version.type, version.mode, version.id});
}

FileVersion decode_version(const Json& stored) {
  return {stored.at(0).get<SavedFile::Type>(), stored.at(1).get<int>(),
          stored.at(2).get<std::string>()};
}

std::string encode_edits(std::uint32_t number, const std::vector<FileEdit>& edits) {
  Json entries = Json::array();
  for (const FileEdit& edit : edits) {
    entries.push_back({{"name", encode_bytes(edit.name)},
                       {"origin", encode_version(edit.origin)},
                       {"version", encode_version(edit.result.version)},
                       {"removed_parents", edit.removed_parents},
                       {"previous", edit.previous},
                       {"was_missing", edit.was_missing}});
    if (edit.result.content) {
      entries.back()["content"] = encode_bytes(*edit.result.content);
    }
  }
  std::string bytes;
  Json::to_cbor({{"number", number}, {"edits", std::move(entries)}}, bytes);
  return bytes;
}

std::pair<std::uint32_t, std::vector<FileEdit>> decode_edits(const std::string& bytes) {
  try {
    const Json stored = Json::from_cbor(bytes);
    std::vector<FileEdit> edits;
    for (const Json& entry : stored.at("edits")) {
      edits.push_back({.name = decode_bytes(entry.at("name")),
                       .origin = decode_version(entry.at("origin")),
                       .result = {decode_version(entry.at("version")), std::nullopt},
                       .removed_parents = entry.at("removed_parents").get<int>(),
                       .previous = entry.at("previous").get<std::uint32_t>(),
                       .was_missing = entry.value("was_missing", false)});
      if (entry.contains("content")) {
        edits.back().result.content = decode_bytes(entry.at("content"));
      }
    }
    return {stored.at("number").get<std::uint32_t>(), std::move(edits)};
  } catch (const Json::exception&) {
    throw Error(Code::journal_corrupt, "a saved edit of the run cannot be decoded");
  }
}

}  // namespace

std::uint32_t EditHistory::last_deletion() const {
  std::uint32_t number = 0;
  for (const FileEdit* edit : edits) {
    if (edit->result.version.type == SavedFile::Type::absent && !edit->was_missing) {
      number = edit->number;
    }
  }
  return number;
}

std::set<std::string> EditHistory::content_ids() const {
  std::set<std::string> ids;
  for (const FileEdit* edit : edits) {
    ids.insert({edit->origin.id, edit->result.version.id});
  }
  return ids;
}

EditHistory::Choice EditHistory::latest_of(const std::set<std::uint32_t>& numbers) const {
  for (std::size_t count = edits.size(); count > 0; --count) {
    const FileEdit* edit = edits[count - 1];
    if (numbers.contains(edit->number)) {
      return {.edit = edit};
    }
    const std::uint32_t older = count > 1 ? edits[count - 2]->number : 0;
    const auto wanted = numbers.upper_bound(older);
    if (wanted != numbers.end() && *wanted <= edit->previous) {
      return {.is_discarded = true};
    }
  }
  return {};
}

SavedEdits::SavedEdits(std::filesystem::path run_folder, const StoredEditSets& stored)
    : run_folder_(std::move(run_folder)) {
  std::map<std::uint32_t, std::vector<FileEdit>> sets;
  for (const std::string& file : glob_files(run_folder_, std::string(kEditSetPrefix) + "*[0-9]")) {
    sets.insert(decode_edits(read_file(run_folder_ / file)));
  }
  for (const auto& [name, bytes] : stored) {
    // A temporary file of an interrupted write may have been uploaded.
    if (name.find_first_not_of("0123456789", kEditSetPrefix.size()) != std::string::npos) {
      continue;
    }
    if (const auto [set, is_new] = sets.insert(decode_edits(bytes)); is_new) {
      remote_.insert(set->first);
    }
  }
  for (auto& [number, edits] : sets) {
    insert(number, std::move(edits));
  }
}

std::map<std::string, EditHistory> SavedEdits::histories() const {
  std::map<std::string, EditHistory> histories;
  for (const auto& set : sets_) {
    for (const FileEdit& edit : set.second.edits) {
      histories[edit.name].edits.push_back(&edit);
    }
  }
  return histories;
}

void SavedEdits::add(std::uint32_t number, std::vector<FileEdit> edits) {
  for (FileEdit& edit : edits) {
    edit.previous = latest_.contains(edit.name) ? latest_.at(edit.name) : 0;
  }
  EditSet& set = insert(number, std::move(edits));
  const std::vector<std::uint32_t> discarded = discard_superseded();
  for (FileEdit& edit : set.edits) {
    if (bytes_ > kMostEditBytes && saved_bytes(edit) > 0) {
      bytes_ -= saved_bytes(edit);
      edit.result.content.reset();
    }
  }
  make_private_directory(path_of(number).parent_path());
  write_file_atomically(path_of(number), encode_edits(number, set.edits));
  for (const std::uint32_t old : discarded) {
    std::filesystem::remove(path_of(old));
  }
}

std::vector<std::uint32_t> SavedEdits::discard_superseded() {
  std::vector<std::uint32_t> discarded;
  while (superseded_.size() > (bytes_ > kMostEditBytes ? 0 : kMostSupersededSets)) {
    discarded.push_back(superseded_.front());
    superseded_.pop_front();
    for (const FileEdit& edit : sets_.at(discarded.back()).edits) {
      bytes_ -= saved_bytes(edit);
    }
    sets_.erase(discarded.back());
  }
  return discarded;
}

std::map<std::string, std::optional<std::string>> SavedEdits::delete_contents(
    const std::set<const FileEdit*>& edits) {
  std::map<std::string, std::optional<std::string>> remote_changes;
  for (auto& [number, set] : sets_) {
    const std::uint64_t bytes_before = bytes_;
    for (FileEdit& edit : set.edits) {
      if (edits.contains(&edit) && saved_bytes(edit) > 0) {
        bytes_ -= saved_bytes(edit);
        edit.result.content.reset();
      }
    }
    if (bytes_ == bytes_before) {
      continue;
    }
    if (remote_.contains(number)) {
      remote_changes[edit_set_name(number)] = encode_edits(number, set.edits);
    } else {
      write_file_atomically(path_of(number), encode_edits(number, set.edits));
    }
  }
  for (const std::uint32_t number : discard_superseded()) {
    if (remote_.contains(number)) {
      remote_changes[edit_set_name(number)] = std::nullopt;
    } else {
      std::filesystem::remove(path_of(number));
    }
  }
  return remote_changes;
}

SavedEdits::EditSet& SavedEdits::insert(std::uint32_t number, std::vector<FileEdit> edits) {
  for (FileEdit& edit : edits) {
    edit.number = number;
    bytes_ += saved_bytes(edit);
    const std::uint32_t replaced = std::exchange(latest_[edit.name], number);
    if (replaced != 0 && --sets_.at(replaced).current == 0) {
      superseded_.push_back(replaced);
    }
  }
  const std::size_t count = edits.size();
  return sets_[number] = {std::move(edits), count};
}

std::filesystem::path SavedEdits::path_of(std::uint32_t number) const {
  return run_folder_ / edit_set_name(number);
}

}  // namespace runbook
