#include "tests/lint/tree.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/fs/file.h"
#include "tests/support/catch.h"

namespace runbook::lint {

namespace fs = std::filesystem;

namespace {

bool is_ours(const fs::path& path) {
  const std::string name = path.filename();
  const bool hidden_folder = name.starts_with('.') && name != ".ci" && name != ".github";
  const bool is_build = name.starts_with("build") || fs::exists(path / "CMakeCache.txt");
  return !hidden_folder && !is_build && name != "node_modules";
}

std::vector<File> read_all() {
  std::vector<File> files;
  const fs::path top(SOURCE_FOLDER);
  for (fs::recursive_directory_iterator next(top), end; next != end; ++next) {
    if (next->is_directory() && !is_ours(next->path())) {
      next.disable_recursion_pending();
    } else if (next->is_regular_file() && next->path().extension() != ".tmp" &&
               next->path().filename() != ".git") {
      std::string text = read_file(next->path());
      if (text.find('\0') != std::string::npos) {
        text.clear();
      }
      files.push_back({next->path().lexically_relative(top).string(), std::move(text)});
    }
  }
  std::ranges::sort(files, {}, &File::path);
  return files;
}

}  // namespace

const std::vector<File>& all_files() {
  static const std::vector<File> files = read_all();
  return files;
}

bool is_cpp(const File& file) {
  return file.path.ends_with(".cc") || file.path.ends_with(".h");
}

bool is_source(const File& file) {
  return is_cpp(file) || file.path.ends_with(".lua") || file.path.ends_with(".sh") ||
         file.path.ends_with(".cmake") || file.path.ends_with("CMakeLists.txt");
}

std::string folder_of(const std::string& path) {
  return fs::path(path).parent_path().string();
}

bool is_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  while (true) {
    const auto at = text.find(separator);
    parts.emplace_back(text.substr(0, at));
    if (at == std::string_view::npos) {
      return parts;
    }
    text.remove_prefix(at + 1);
  }
}

std::vector<std::string> includes_of(const File& file) {
  std::vector<std::string> includes;
  for (const std::string& line : split(file.text, '\n')) {
    if (line.starts_with("#include \"")) {
      includes.push_back(line.substr(10, line.rfind('"') - 10));
    } else if (line.starts_with("#include <")) {
      includes.push_back(line.substr(9));
    }
  }
  return includes;
}

void expect_none(const std::vector<std::string>& complaints) {
  std::string all;
  for (const std::string& complaint : complaints) {
    all += complaint + "\n";
  }
  INFO(all);
  CHECK(complaints.empty());
}

}  // namespace runbook::lint
