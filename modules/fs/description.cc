#include "modules/fs/description.h"

#include <fmt/format.h>

#include "engine/base/fs/file.h"

namespace runbook::files {

std::string project_path(const std::filesystem::path& path, const std::filesystem::path& root) {
  return (lies_below(path, root) ? path.lexically_relative(root) : path).string();
}

std::string described_path(Call& call, std::string_view option) {
  return project_path(call.text(option), call.host().root);
}

std::string describe_write(Call& call) {
  return "write " + described_path(call, "path");
}

std::string describe_copy(Call& call) {
  return fmt::format("copy {} to {}", described_path(call, "from"), described_path(call, "to"));
}

std::string describe_remove(Call& call) {
  return fmt::format("remove {}{}", described_path(call, "path"),
                     call.flag("recursive") ? " recursively" : "");
}

std::string describe_make_directory(Call& call) {
  return "create the directory " + described_path(call, "path");
}

}  // namespace runbook::files
