#include "engine/recipe/catalogue.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>
#include <utility>

#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/text/utf8.h"
#include "engine/recipe/header_reader.h"
#include "engine/recipe/project.h"

namespace runbook {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kMostFiles = 100'000;

/// Walks folder by folder, so that one that cannot be read, or goes while it is read, hides nothing
/// but itself.
class Search {
 public:
  explicit Search(bool enters_tests) : enters_tests_(enters_tests) {}
  void enter(const fs::path& folder) {
    std::error_code unreadable;
    const FileDescriptor announcement = announce_read(folder);
    for (auto entry = fs::directory_iterator(folder, unreadable);
         entry != fs::directory_iterator() && seen_ < kMostFiles; entry.increment(unreadable)) {
      ++seen_;
      look_at(*entry);
    }
  }
  std::vector<fs::path> found() && { return std::move(found_); }

 private:
  void look_at(const fs::directory_entry& entry) {
    std::error_code vanished;
    const std::string name = entry.path().filename().string();
    if (fs::is_directory(entry.symlink_status(vanished))) {
      // In tests are recipes that only their tests can run.
      if (!name.starts_with('.') && name != "lib" && name != "node_modules" &&
          (enters_tests_ || name != "tests")) {
        enter(entry.path());
      }
    } else if (name.ends_with(".lua") && entry.is_regular_file(vanished)) {
      found_.push_back(entry.path());
    }
  }

  bool enters_tests_;
  std::size_t seen_ = 0;
  std::vector<fs::path> found_;
};

/// The global itself: neither x.step( nor my_step(.
bool calls(std::string_view line, std::string_view sign) {
  const std::size_t at = line.find(sign);
  return at == 0 ||
         (at != std::string_view::npos && line[at - 1] != '.' && line[at - 1] != ':' &&
          line[at - 1] != '_' && std::isalnum(static_cast<unsigned char>(line[at - 1])) == 0);
}

bool is_written_like_a_recipe(const std::string& text) {
  constexpr std::array<std::string_view, 4> kSigns = {"recipe {", "recipe{", "recipe({", "step("};
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string_view said = trimmed(line);
    const auto is_called = [&](std::string_view sign) { return calls(said, sign); };
    if (!said.starts_with("--") && std::any_of(kSigns.begin(), kSigns.end(), is_called)) {
      return true;
    }
  }
  return false;
}

std::vector<fs::path> lua_files(const Project& project, bool also_in_tests) {
  Search search(also_in_tests);
  search.enter(project.root);
  std::vector<fs::path> files = std::move(search).found();
  std::sort(files.begin(), files.end());
  return files;
}

/// Returns its text; none if it cannot be read.
std::string text_of(const fs::path& path) {
  try {
    return read_file(path);
  } catch (const Error&) {
    return {};
  }
}

/// A file that does not compile is asked by its text.
bool requires_test(const std::string& text) {
  return text.find("require 'test'") != std::string::npos ||
         text.find("require \"test\"") != std::string::npos ||
         text.find("require('test')") != std::string::npos ||
         text.find("require(\"test\")") != std::string::npos;
}

}  // namespace

std::vector<CatalogueEntry> read_catalogue_files(const Project& project,
                                                 const std::vector<Module>& modules,
                                                 const std::vector<fs::path>& files) {
  std::vector<CatalogueEntry> entries;
  for (const fs::path& path : files) {
    CatalogueEntry entry;
    entry.recipe = recipe_name(project, path);
    entry.installed = is_installed(path);
    try {
      RecipeFile file = read_recipe_file(project.root, path, modules);
      if (!file.asks) {
        continue;
      }
      entry.header = std::move(file.header);
    } catch (const Error& error) {
      if (error.code == Code::file_unreadable || !is_written_like_a_recipe(text_of(path))) {
        continue;
      }
      entry.problem = error;
    }
    entries.push_back(std::move(entry));
  }
  return entries;
}

std::vector<fs::path> recipe_files(const Project& project) {
  std::vector<fs::path> files = lua_files(project, false);
  if (!is_installed(project.root)) {
    std::erase_if(files, is_installed);  // the root may be /
  }
  return files;
}

std::vector<fs::path> installed_recipe_files(const Project& project) {
  const fs::path& folder = installed_folder();
  if (folder.empty()) {
    return {};
  }
  std::vector<fs::path> files = recipe_files({folder, {}});
  std::erase_if(files, [&](const fs::path& path) {
    return fs::path(recipe_name(project, path)).is_absolute();  // its name is that of another
  });
  return files;
}

bool is_test_file(const fs::path& path) {
  return path.filename().string().ends_with("_test.lua");
}

std::vector<fs::path> test_files(const Project& project) {
  std::vector<fs::path> files = lua_files(project, true);
  std::erase_if(files, [](const fs::path& path) {
    return !is_test_file(path) || !requires_test(text_of(path));
  });
  return files;
}

std::vector<CatalogueEntry> read_catalogue(const Project& project,
                                           const std::vector<Module>& modules) {
  return read_catalogue_files(project, modules, recipe_files(project));
}

std::vector<CatalogueEntry> read_catalogue(const Project& project,
                                           const std::vector<Module>& modules,
                                           const fs::path& folder) {
  std::vector<fs::path> files =
      is_installed(folder) ? installed_recipe_files(project) : recipe_files(project);
  std::erase_if(files, [&](const fs::path& path) { return !lies_below(path, folder); });
  return read_catalogue_files(project, modules, files);
}

std::vector<CatalogueEntry> read_installed_catalogue(const Project& project,
                                                     const std::vector<Module>& modules) {
  return read_catalogue_files(project, modules, installed_recipe_files(project));
}

}  // namespace runbook
