#include "engine/check/words.h"

#include <cctype>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"

namespace runbook {
namespace {

bool is_part_of_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

bool has_word(std::string_view text, std::string_view word) {
  for (std::size_t at = text.find(word); at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    const std::size_t end = at + word.size();
    if ((at == 0 || !is_part_of_word(text[at - 1])) &&
        (end == text.size() || !is_part_of_word(text[end]))) {
      return true;
    }
  }
  return false;
}

}  // namespace

const std::map<std::string, std::string>& NeighbourWords::texts_in(
    const std::filesystem::path& folder) {
  const auto [place, is_new] = folders_.try_emplace(folder);
  std::error_code unreadable;  // what cannot be read has no words
  for (auto entry = std::filesystem::directory_iterator(root_ / folder, unreadable);
       is_new && entry != std::filesystem::directory_iterator(); entry.increment(unreadable)) {
    if (entry->path().extension() != ".lua") {
      continue;
    }
    try {
      place->second[(folder / entry->path().filename()).generic_string()] =
          read_file(entry->path());
    } catch (const Error&) {
      continue;
    }
  }
  return place->second;
}

bool NeighbourWords::have(std::string_view word, const std::set<std::string>& files) {
  std::set<std::filesystem::path> folders;
  for (const std::string& file : files) {
    const std::filesystem::path folder = std::filesystem::path(file).parent_path();
    folders.insert(folder);
    if (folder.filename() == "lib") {
      folders.insert(folder.parent_path());
    }
  }
  for (const std::filesystem::path& folder : folders) {
    for (const auto& [path, text] : texts_in(folder)) {
      if (!files.contains(path) && has_word(text, word)) {
        return true;
      }
    }
  }
  return false;
}

}  // namespace runbook
