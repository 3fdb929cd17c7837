#include "engine/cli/reference/definition_files.h"

#include <fmt/format.h>

#include <string_view>
#include <system_error>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/cli/reference/definitions.h"
#include "engine/testing/test_module.h"

namespace runbook {
namespace {

/// Without a name it is about globals; with one it is what `require` of the name gives.
std::string meta_file(std::string_view name, const std::string& definitions) {
  return name.empty() ? "--- @meta _\n\n" + definitions
                      : fmt::format("--- @meta {}\n\n{}return {}\n", name, definitions, name);
}

}  // namespace

std::string definition_file(std::vector<Module> modules) {
  modules.push_back(test_reference());
  std::string all = global_definitions() + "\n" + data_definitions();
  for (const Module& module : modules) {
    all += module_definitions(module);
  }
  return meta_file("", all);
}

std::size_t write_definition_files(const std::filesystem::path& folder,
                                   std::vector<Module> modules) {
  modules.push_back(test_reference());
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  if (failed) {
    refuse(Code::file_unwritable, fmt::format("{}: {}", folder.string(), failed.message()));
  }
  const auto write = [&](std::string_view file, const std::string& content) {
    constexpr int kForAll = 0644;
    write_file_atomically(folder / fmt::format("{}.lua", file), content, kForAll);
  };
  write("globals", meta_file("", global_definitions()));
  write("data", meta_file("data", data_definitions()));
  for (const Module& module : modules) {
    write(module.name, meta_file(module.name, module_definitions(module)));
  }
  return modules.size() + 2;
}

}  // namespace runbook
