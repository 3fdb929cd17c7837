#include "tests/bench/postgres_server.h"

#include <fmt/core.h>
#include <signal.h>

#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>

#include "engine/base/fs/file.h"
#include "engine/base/id.h"
#include "tests/support/program.h"
#include "tests/support/real_cache.h"

namespace runbook::bench {

PostgresServer::PostgresServer()
    : pid_(test::start_program({"setpriv", "--pdeathsig", "TERM", "node",
                                std::string(SOURCE_FOLDER) + "/tests/bench/postgres/serve.mjs"},
                               folder_.path(),
                               {{"RUNBOOK_REAL_CACHE", test::real_cache().string()},
                                {"RUNBOOK_BINARY", RUNBOOK_BINARY}})) {
  if (!test::eventually([this] { return std::filesystem::exists(folder_.path() / "urls"); })) {
    stop();
    throw std::runtime_error("PostgreSQL did not start: " + folder_.read("background.out"));
  }
  std::istringstream(folder_.read("urls")) >> url >> distant_url >> owner_url;
}

PostgresServer::~PostgresServer() {
  stop();
}

void PostgresServer::stop() const {
  ::kill(pid_, SIGTERM);
  test::wait_for(pid_);
}

void use_database(const std::filesystem::path& root, const std::string& url) {
  write_file_atomically(root / "runbook.yaml",
                        fmt::format("version: 1\nstate: {}\nproject: bench-{}\n", url, new_uuid()));
}

}  // namespace runbook::bench
