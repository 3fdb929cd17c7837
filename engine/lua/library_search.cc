#include "engine/lua/library_search.h"

#include <algorithm>
#include <array>
#include <span>

#include "engine/base/embedded.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/fs/own_reads.h"

namespace runbook {
std::span<const EmbeddedFile> stdlib_files();
}

namespace runbook::lua {

std::string library_file(std::string_view name) {
  std::string file(name);
  std::ranges::replace(file, '.', '/');
  return file + ".lua";
}

bool gives_way(std::string_view module) {
  static const std::set<std::string_view> kFirst = {
      "chainlink", "crypto", "data",    "devspace", "eth",   "fs",      "hardhat",
      "http",      "json",   "jsonrpc", "kubectl",  "param", "process", "service",
      "state",     "test",   "time",    "template", "toml",  "yaml"};
  return !kFirst.contains(module);
}

std::vector<std::filesystem::path> library_folders(const std::filesystem::path& recipe) {
  std::vector<std::filesystem::path> folders{recipe.parent_path() / "lib"};
  for (std::filesystem::path folder = recipe.parent_path();
       recipe.is_relative() && folder.has_relative_path();) {
    folder = folder.parent_path();
    folders.push_back(folder / "lib");
  }
  return folders;
}

std::vector<std::string> library_files(const std::filesystem::path& root,
                                       const std::filesystem::path& recipe, std::string_view name) {
  std::vector<std::string> files;
  for (const std::filesystem::path& folder : library_folders(recipe)) {
    files.push_back((folder / library_file(name)).generic_string());
  }
  std::stable_partition(files.begin(), files.end(), [&](const std::string& file) {
    std::error_code unreadable;  // then it is not the project's
    return std::filesystem::exists(root / file, unreadable);
  });
  return files;
}

std::set<std::string> known_modules(const std::filesystem::path& root,
                                    const std::filesystem::path& recipe,
                                    const std::vector<std::string>& builtin) {
  std::set<std::string> known(builtin.begin(), builtin.end());
  known.insert("data");
  for (const EmbeddedFile& file : stdlib_files()) {
    if (file.name.find('/') == std::string_view::npos) {
      known.emplace(file.name.substr(0, file.name.size() - 4));
    }
  }
  for (const std::filesystem::path& folder : library_folders(recipe)) {
    // What is not installed has no second folder: then it is the first one again.
    for (const std::filesystem::path& base : {root, root / installed_folder()}) {
      std::error_code absent;  // no lib folder: nothing to suggest from it
      const FileDescriptor announcement = announce_read(base / folder);
      for (const auto& entry : std::filesystem::directory_iterator(base / folder, absent)) {
        if (entry.path().extension() == ".lua") {
          known.insert(entry.path().stem().string());
        }
      }
    }
  }
  return known;
}

std::function<std::optional<std::string>(const std::string& path)> project_source(
    std::filesystem::path root, std::filesystem::path recipe_folder) {
  const std::filesystem::path own =
      is_installed(recipe_folder) ? root / recipe_folder.lexically_relative(installed_folder())
                                  : root;
  const std::array folders = {own, std::move(recipe_folder), installed_folder()};
  return [root = std::move(root), folders](const std::string& path) -> std::optional<std::string> {
    std::error_code failed;
    const std::filesystem::path file =
        std::filesystem::canonical(root / find_named_file(root, path), failed);
    if (failed || !std::filesystem::is_regular_file(file, failed)) {
      return std::nullopt;
    }
    for (const std::filesystem::path& folder : folders) {
      const std::filesystem::path base = std::filesystem::canonical(folder, failed);
      if (!failed && lies_below(file, base)) {
        return read_file(file);
      }
    }
    return std::nullopt;
  };
}

}  // namespace runbook::lua
