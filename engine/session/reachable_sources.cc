#include "engine/session/reachable_sources.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/fs/installed.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/text/utf8.h"
#include "engine/lua/lexer.h"
#include "engine/lua/library_search.h"
#include "engine/lua/required_sources.h"
#include "engine/recipe/called_recipes.h"

namespace runbook {
namespace {

/// Returns whether the text after the word `require` passes it anything but one string literal.
bool is_computed_argument(std::string_view rest) {
  const auto skip = [&rest](std::size_t count) {
    rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r\n", count), rest.size()));
  };
  skip(0);
  if (!rest.starts_with('(')) {
    return rest.starts_with(',');  // pcall(require, name)
  }
  skip(1);
  if (!rest.starts_with('\'') && !rest.starts_with('"')) {
    return true;
  }
  skip(std::min(rest.find(rest.front(), 1), rest.size()) + 1);
  return !rest.starts_with(')');
}

bool has_computed_require(std::string_view source) {
  constexpr std::string_view kWord = "require";
  for (std::size_t at = source.find(kWord); at != std::string_view::npos;
       at = source.find(kWord, at + 1)) {
    if (is_computed_argument(source.substr(at + kWord.size()))) {
      return true;
    }
  }
  return false;
}

class SourceSearch {
 public:
  SourceSearch(const RunOptions& options, const ModuleList& modules)
      : project_(options.project()), modules_(modules), recipes_{options.recipe} {}

  std::map<std::string, std::string> run() {
    for (std::size_t next = 0; next < recipes_.size(); ++next) {
      const std::filesystem::path recipe = recipes_[next];  // add_recipe() appends to the list
      add_recipe(recipe);
    }
    return std::move(hashes_);
  }

 private:
  void add_recipe(const std::filesystem::path& recipe) {
    const std::string name = recipe_name(project_, recipe);
    const lua::ReadSource read = [this](const std::string& path) { return add_file(path); };
    for (const lua::SourceFile& file : lua::required_sources(
             project_.root, {.path = name, .text = read(name).value_or("")}, read)) {
      if (has_computed_require(file.text)) {
        add_all_libraries(name);
      }
      for (const lua::RequiredModule& call : lua::find_recipe_calls(file.text)) {
        add_call(recipe, call.name);
      }
    }
  }

  void add_call(const std::filesystem::path& caller, const std::string& name) {
    if (name.empty()) {
      add_matches(caller.parent_path(), "*.lua");
      add_matches(caller.parent_path(), "*/*.lua");
      add_matches(project_.root / "recipes", "**/*.lua");
      add_all_libraries(recipe_name(project_, caller));
      return;
    }
    try {
      std::filesystem::path file = find_called_recipe(project_, caller, name, modules_);
      if (std::ranges::find(recipes_, file) == recipes_.end()) {
        recipes_.push_back(std::move(file));
      }
    } catch (const Error&) {  // run_recipe() reports it, if the run gets there
    }
  }

  void add_all_libraries(const std::string& recipe) {
    for (const std::filesystem::path& folder : lua::library_folders(recipe)) {
      add_matches(project_.root / folder, "**/*.lua");
    }
  }

  void add_matches(const std::filesystem::path& folder, const std::string& pattern) {
    if (!searched_.insert(folder / pattern).second) {
      return;
    }
    try {
      for (const std::string& file : glob_files(folder, pattern)) {
        if (!file.ends_with("_test.lua")) {
          add_file(recipe_name(project_, folder / file));
        }
      }
    } catch (const Error&) {  // an unreadable directory must not stop a run that does not need it
    }
  }

  /// Returns the text of the file.
  std::optional<std::string> add_file(const std::string& name) {
    const std::filesystem::path path = project_.root / find_named_file(project_.root, name);
    std::error_code unreadable;
    if (!std::filesystem::is_regular_file(path, unreadable) || !is_utf8(name)) {
      return std::nullopt;
    }
    try {
      std::string text = read_file(path);
      hashes_[name] = to_hex(sha256(text));
      return text;
    } catch (const Error&) {
      return std::nullopt;
    }
  }

  const Project project_;
  const ModuleList& modules_;
  std::vector<std::filesystem::path> recipes_;
  std::set<std::filesystem::path> searched_;
  std::map<std::string, std::string> hashes_;
};

}  // namespace

std::map<std::string, std::string> reachable_sources(const RunOptions& options,
                                                     const ModuleList& modules) {
  return SourceSearch(options, modules).run();
}

}  // namespace runbook
