#include "engine/cluster/implicit_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <system_error>
#include <vector>

#include "engine/base/fs/file.h"
#include "engine/files/terraform_inputs.h"

namespace runbook {
namespace {

namespace fs = std::filesystem;

struct ImplicitFileRule {
  std::string tool;
  std::vector<const char*> configurations;  ///< patterns of file names
  std::vector<const char*> loaded;          ///< patterns in the directory of such a file
};

std::vector<ImplicitFileRule> implicit_file_rules() {
  std::vector<const char*> terraform(kTerraformInputs.begin(), kTerraformInputs.end());
  terraform.push_back("terraform.tfstate");
  terraform.push_back("terraform.tfstate.d/*/terraform.tfstate");
  return {{"terraform", {"*.tf", "*.tf.json", "*.tofu", "*.tofu.json"}, terraform},
          {"compose",
           {"compose*.y*ml", "docker-compose*.y*ml"},
           {".env", "compose.override.y*ml", "docker-compose.override.y*ml"}},
          {"devspace", {"devspace.y*ml"}, {".env", ".devspace/cache.yaml"}},
          {"hardhat",
           {"hardhat.config.*"},
           {".env", "deployments/*", "ignition/deployments/*", ".openzeppelin/*"}}};
}

/// Returns the text after each occurrence of `word` and its punctuation, in HCL or JSON.
std::vector<std::string_view> texts_after_word(std::string_view text, std::string_view word) {
  std::vector<std::string_view> rests;
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word)) {
    text.remove_prefix(
        std::min(text.find_first_not_of(" \t\r\n\":={[", at + word.size()), text.size()));
    rests.push_back(text);
  }
  return rests;
}

/// Returns candidates for a string in `backend "local"`, including those in comments.
std::vector<std::string_view> local_backend_values(std::string_view configuration,
                                                   std::string_view setting) {
  std::vector<std::string_view> values;
  for (const std::string_view block : texts_after_word(configuration, "backend")) {
    if (block.starts_with("local")) {
      for (const std::string_view rest :
           texts_after_word(block.substr(0, block.find('}')), setting)) {
        if (const std::size_t end = rest.find('"'); end != std::string_view::npos) {
          values.push_back(rest.substr(0, end));
        }
      }
    }
  }
  return values;
}

struct ImplicitFileSearch {
  void add(const fs::path& name, const ImplicitFile& file) {
    std::error_code absent;
    if (!fs::is_empty(root / name, absent) && !absent) {
      found.emplace(name.lexically_normal().string(), file);
    }
  }

  void add_matches(const fs::path& directory, const char* pattern, const std::string& tool) {
    if (searched.insert(directory / pattern).second) {
      for (const std::string& name : glob_files(root / directory, pattern)) {
        add(directory / name, {tool, name.ends_with(".tfstate")});
      }
    }
  }

  void add_local_backend(const fs::path& directory, std::string_view configuration) {
    for (const std::string_view path : local_backend_values(configuration, "path")) {
      add(directory / path, {"terraform", true});
    }
    for (const std::string_view path : local_backend_values(configuration, "workspace_dir")) {
      add_matches(directory / path, "*/terraform.tfstate", "terraform");
    }
  }

  fs::path root;
  std::set<fs::path> searched{};
  std::map<std::string, ImplicitFile> found{};
};

}  // namespace

std::map<std::string, ImplicitFile> find_implicit_files(const fs::path& root,
                                                        const FileArchive& files) {
  ImplicitFileSearch search{root};
  const std::vector<ImplicitFileRule> rules = implicit_file_rules();
  for (const auto& entry : files) {
    const fs::path path = entry.first;
    const auto matches = [name = path.filename()](const char* pattern) {
      return fnmatch(pattern, name.c_str(), 0) == 0;
    };
    for (const ImplicitFileRule& rule : rules) {
      if (std::ranges::none_of(rule.configurations, matches)) {
        continue;
      }
      for (const char* pattern : rule.loaded) {
        search.add_matches(path.parent_path(), pattern, rule.tool);
      }
      if (rule.tool == "terraform" && fs::is_regular_file(root / path)) {  // it may be a link
        search.add_local_backend(path.parent_path(), read_file(root / path));
      }
    }
  }
  return search.found;
}

}  // namespace runbook
