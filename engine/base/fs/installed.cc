#include "engine/base/fs/installed.h"

#include "engine/base/fs/file.h"

namespace runbook {

namespace fs = std::filesystem;

namespace {

fs::path find_installed_folder() {
  std::error_code absent;
  const fs::path program = fs::read_symlink("/proc/self/exe", absent);
  const fs::path folder =
      fs::canonical(program.parent_path().parent_path() / "share" / "runbook", absent);
  return absent ? fs::path() : folder;
}

bool is_there(const fs::path& path) {
  std::error_code unreadable;  // then it may be there
  return fs::exists(path, unreadable) || unreadable;
}

bool is_same(const fs::path& one, const fs::path& other) {
  std::error_code unreadable;
  return fs::equivalent(one, other, unreadable);
}

}  // namespace

const fs::path& installed_folder() {
  static const fs::path folder = find_installed_folder();
  return folder;
}

bool is_installed(const fs::path& file) {
  const fs::path& folder = installed_folder();
  return !folder.empty() && lies_below(file, folder);
}

std::string name_of_file(const fs::path& root, const fs::path& file) {
  if (is_installed(file)) {
    const fs::path name = file.lexically_relative(installed_folder());
    const bool is_replaced = is_there(root / name) && !is_same(root / name, file);
    return (is_replaced ? file : name).generic_string();
  }
  const fs::path name = file.lexically_relative(root);
  const bool is_below = !name.empty() && *name.begin() != "..";
  return (is_below ? name : file).generic_string();
}

fs::path find_named_file(const fs::path& root, const fs::path& name) {
  const fs::path installed = (installed_folder() / name).lexically_normal();
  return !is_there(root / name) && is_installed(installed) && is_there(installed) ? installed
                                                                                  : name;
}

}  // namespace runbook
