#include "engine/cli/commands/demo_directory.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"

namespace runbook {

namespace fs = std::filesystem;

DemoFiles find_demo_files() {
  const fs::path program = fs::read_symlink("/proc/self/exe");
  const fs::path bin = program.parent_path();
  DemoFiles files{program, bin.parent_path() / "share/runbook",
                  bin.parent_path() / "libexec/runbook/mock-chainlink-node"};
  std::error_code absent;
  // examples/demo/CMakeLists.txt writes this file into the build directory.
  if (const fs::path pointer = bin / "source-directory"; fs::exists(pointer, absent)) {
    files.root = read_file(pointer);
    files.chainlink_mock = bin / "mock-chainlink-node";
  }
  for (const fs::path& needed : {files.root / "examples/demo/lib.sh", files.chainlink_mock}) {
    if (!fs::exists(needed, absent)) {
      throw Error(Code::tool_missing,
                  fmt::format("the demo's files are missing: {} does not exist", needed.string()),
                  "install the complete package, or run sh examples/quickstart.sh in a checkout");
    }
  }
  return files;
}

fs::path make_demo_directory() {
  const char* variable = std::getenv("TMPDIR");
  const fs::path parent = variable == nullptr || *variable == '\0' ? "/tmp" : variable;
  std::string name = (parent / "runbook-demo-XXXXXX").string();
  if (mkdtemp(name.data()) == nullptr) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot create the demo's directory in {}: {}", parent.string(),
                            std::strerror(errno)),
                "set TMPDIR to a writable directory on a local disk");
  }
  return fs::canonical(name);
}

void fill_demo_directory(const fs::path& scratch, const DemoFiles& files) {
  // Each project has a .runbook directory, so the search for a store never leaves `scratch`.
  for (const char* name : {"bin", "home", "tmp", "project/.runbook", "helpers/.runbook"}) {
    make_private_directory(scratch / name);
  }
  fs::create_symlink(files.program, scratch / "bin/runbook");
  fs::create_symlink(files.chainlink_mock, scratch / "bin/mock-chainlink-node");

  // The copy is writable even if the installation is not, so it can be edited and removed.
  for (const auto& entry : fs::recursive_directory_iterator(files.root / "recipes")) {
    const fs::path copy = scratch / "project" / entry.path().lexically_relative(files.root);
    if (entry.is_regular_file()) {
      fs::create_directories(copy.parent_path());
      fs::copy_file(entry.path(), copy);
      fs::permissions(copy, fs::perms::owner_write, fs::perm_options::add);
    }
  }
}

Environment demo_environment(const fs::path& scratch, const DemoFiles& files, bool interactive) {
  const Environment user = Environment::inherited();
  Environment environment;
  for (const char* name : {"TERM", "TERMINFO", "COLORTERM", "COLUMNS", "LINES", "NO_COLOR",
                           "CLICOLOR_FORCE", "LANG", "LC_ALL", "LC_CTYPE"}) {
    if (const std::string_view value = user.value_or(name, ""); !value.empty()) {
      environment.set(name, value);
    }
  }
  environment.set("PATH",
                  fmt::format("{}/bin:{}", scratch.string(), user.value_or("PATH", kDefaultPath)));
  environment.set("HOME", (scratch / "home").string());
  environment.set("TMPDIR", (scratch / "tmp").string());
  environment.set("DEMO_ROOT", files.root.string());
  environment.set("DEMO_SCRATCH", scratch.string());
  environment.set("DEMO_INTERACTIVE", interactive ? "1" : "");
  return environment;
}

}  // namespace runbook
