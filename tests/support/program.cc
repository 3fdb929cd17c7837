#include "tests/support/program.h"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <system_error>
#include <thread>

// clang-format off
#include "engine/io/process/boost_process.h"
#include <boost/asio/io_context.hpp>
#include <boost/process/v2/process.hpp>
#include <boost/process/v2/start_dir.hpp>
#include <boost/process/v2/stdio.hpp>
#if __has_include(<boost/process/v2/impl/environment.ipp>)
#include <boost/process/v2/impl/environment.ipp>  // header-only Boost 1.81 omits it
#endif
// clang-format on

namespace runbook::test {

namespace fs = std::filesystem;

namespace {

std::string read_whole(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

/// The environment without what would change behaviour, plus what the test wants.
std::vector<std::string> environment_list(const Environment& wanted) {
  std::vector<std::string> list;
  for (const bp::environment::key_value_pair_view entry : bp::environment::current()) {
    const std::string text = entry.string();
    const std::string name = text.substr(0, text.find('='));
    if (name != "CI" && name != "TZ" && !name.starts_with("RUNBOOK_") && !wanted.contains(name)) {
      list.push_back(text);
    }
  }
  list.emplace_back("TZ=UTC");
  for (const auto& [name, value] : wanted) {
    list.push_back(name + "=" + value);
  }
  return list;
}

std::vector<std::string> with_binary(const std::vector<std::string>& arguments) {
  std::vector<std::string> argv = {RUNBOOK_BINARY};
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  return argv;
}

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

File open_file(const fs::path& path, const char* mode) {
  File file(std::fopen(path.c_str(), mode), std::fclose);
  if (!file) {
    throw std::system_error(errno, std::generic_category(), path.string());
  }
  return file;
}

/// Returns the pid, and leaves the process to the caller: Boost's exit_code() does not distinguish
/// a signal from an exit status. Throws if the program cannot be started.
int start(std::vector<std::string> argv, const fs::path& folder, const Environment& environment,
          const fs::path& out, const fs::path& err) {
  bp::filesystem::path program = argv.front();
  if (!program.has_parent_path()) {
    program = bp::environment::find_executable(program);
  }
  if (program.empty()) {
    throw std::runtime_error(argv.front() + " is not on PATH");
  }
  argv.erase(argv.begin());
  const std::vector<std::string> variables = environment_list(environment);
  const File in_file = open_file("/dev/null", "re");
  const File out_file = open_file(out, "ae");
  const File err_file = open_file(err, "ae");
  boost::asio::io_context context;
  bp::process child(context.get_executor(), program, argv, bp::process_start_dir(folder.string()),
                    bp::process_stdio{in_file.get(), out_file.get(), err_file.get()},
                    bp::process_environment(variables));
  const int pid = child.id();
  child.detach();
  return pid;
}

}  // namespace

Folder::Folder() {
  std::string name = (fs::temp_directory_path() / "runbook-test-XXXXXX").string();
  if (mkdtemp(name.data()) == nullptr) {
    throw std::runtime_error("mkdtemp " + name);
  }
  path_ = fs::canonical(name);
}

Folder::~Folder() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

fs::path Folder::write(const std::string& name, const std::string& content) const {
  const fs::path path = path_ / name;
  fs::create_directories(path.parent_path());
  std::ofstream(path, std::ios::binary) << content;
  return path;
}

std::string Folder::read(const std::string& name) const {
  return read_whole(path_ / name);
}

int wait_for(int pid) {
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

Ran run_program(std::vector<std::string> argv, const fs::path& folder,
                const Environment& environment) {
  const Folder streams;
  const fs::path out = streams.path() / "out";
  const fs::path err = streams.path() / "err";
  const int exit = wait_for(start(std::move(argv), folder, environment, out, err));
  return {exit, read_whole(out), read_whole(err)};
}

Ran run_runbook(const std::vector<std::string>& arguments, const fs::path& folder,
                const Environment& environment) {
  return run_program(with_binary(arguments), folder, environment);
}

int start_runbook(const std::vector<std::string>& arguments, const fs::path& folder,
                  const Environment& environment) {
  return start_program(with_binary(arguments), folder, environment);
}

int start_program(std::vector<std::string> argv, const fs::path& folder,
                  const Environment& environment) {
  const fs::path out = folder / "background.out";
  return start(std::move(argv), folder, environment, out, out);
}

bool eventually(const std::function<bool()>& holds, std::chrono::seconds limit) {
  using std::chrono::milliseconds, std::chrono::steady_clock;
  const auto deadline = steady_clock::now() + limit;
  for (auto start = steady_clock::now(); !holds(); start = steady_clock::now()) {
    const auto now = steady_clock::now();
    if (now > deadline) {
      return false;
    }
    // A slow poll, such as a command, gets a longer pause.
    std::this_thread::sleep_for(
        std::clamp<steady_clock::duration>(3 * (now - start), milliseconds(5), milliseconds(200)));
  }
  return true;
}

}  // namespace runbook::test
