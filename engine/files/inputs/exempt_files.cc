#include "engine/files/inputs/exempt_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>

#include "engine/base/fs/change_stamp.h"
#include "engine/files/git/tracked_files.h"
#include "engine/io/process/process_table.h"

namespace runbook {
namespace {

bool continues_file_name(char character) {
  return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_' ||
         character == '-';
}

/// Returns whether the text has the path, other than as a part of a longer one.
bool has_whole_path(std::string_view text, std::string_view path) {
  for (std::size_t at = text.find(path); at != std::string_view::npos;
       at = text.find(path, at + 1)) {
    const char before = at == 0 ? ' ' : text[at - 1];
    std::string_view rest = text.substr(at + path.size());
    if (rest.starts_with('.') || rest.starts_with('/')) {  // it may end a sentence or a directory
      rest.remove_prefix(1);
    }
    if (!continues_file_name(before) && before != '.' && before != '/' &&
        (rest.empty() || !continues_file_name(rest.front()))) {
      return true;
    }
  }
  return false;
}

void add_written_files(const std::filesystem::path& process, const std::string& run,
                       std::set<std::string>& files) {
  const int pid = std::atoi(process.filename().c_str());
  if (pid == 0) {
    return;
  }
  const bool is_service = environment_of(pid, "RUNBOOK_SERVICE_OF") == run;
  std::error_code hidden;
  for (std::filesystem::directory_iterator next(process / "fd", hidden), end;
       !hidden && next != end; next.increment(hidden)) {
    struct stat link {};  // its mode is that of the descriptor
    if (::lstat(next->path().c_str(), &link) == 0 && (link.st_mode & S_IWUSR) != 0 &&
        (is_service || (link.st_mode & S_IRUSR) == 0)) {
      std::error_code closed;
      files.insert(std::filesystem::read_symlink(next->path(), closed).native());
    }
  }
}

}  // namespace

bool is_secret_file(const SecretVault& vault, const std::filesystem::path& path) {
  constexpr std::uintmax_t kLargestSecret = 65'536;
  std::error_code failed;  // then the size is the largest value
  if (vault.empty() || std::filesystem::file_size(path, failed) > kLargestSecret) {
    return false;
  }
  std::string content;
  std::getline(std::ifstream(path), content, '\0');
  const auto is_declared = [&vault](std::string_view value) {
    const std::optional<std::string> name = vault.name_of(value);
    return name && vault.declared(*name).has_value();
  };
  return is_declared(content) ||
         is_declared(std::string_view(content).substr(0, content.find_last_not_of("\r\n") + 1));
}

std::set<std::string> find_written_files(const std::string& run) {
  std::set<std::string> files;
  std::error_code failed;
  for (std::filesystem::directory_iterator next("/proc", failed), end; !failed && next != end;
       next.increment(failed)) {
    add_written_files(next->path(), run, files);
  }
  return files;
}

bool is_named_by_manual_step(const RunState& state, const std::filesystem::path& root,
                             const std::string& file, Sequence since) {
  return std::ranges::any_of(state.questions, [&](const auto& entry) {
    const auto& [path, question] = entry;
    const StepState* step = state.find_step(path);
    if (step == nullptr || step->kind != Kind::manual ||
        (has_result(step->state) && step->finished <= since)) {
      return false;
    }
    const std::string text = path.substr(path.rfind('/') + 1) + " " + question.asked.text + " " +
                             dump_json(question.asked.shown);
    return has_whole_path(text, file) || has_whole_path(text, "./" + file) ||
           has_whole_path(text, (root / file).lexically_normal().native());
  });
}

bool is_tool_directory(const std::filesystem::path& directory) {
  const std::string name = directory.filename();
  return name == ".git" || name == "__pycache__" || is_cache_directory(name) ||
         link_status(directory, "CACHEDIR.TAG").st_mode != 0 ||
         link_status(directory, "pyvenv.cfg").st_mode != 0;
}

}  // namespace runbook
