// --mocks: sessions that share the mocks of a server, and the separation of mocked and real runs.
#include <signal.h>

#include <string>

#include "engine/base/json.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Each real command would leave a file. The tool that the recipe needs does not exist.
constexpr const char* kMockedRecipe = R"lua(
local process = require 'process'
recipe { needs = { ['no-such-tool'] = '>=1' } }
local function touch() return process.run({ 'touch', 'real', idempotent = true }).text end
finally(touch)
local first = step('first', { undo = touch }, touch)
gate 'continue'
output { calls = first .. ' ' .. step('second', touch) }
)lua";

constexpr const char* kCountingServer = R"lua(
local test = require 'test'
local count = 0
test('server', function()
  test.serve(env 'PROJECT', { ['process.run'] = function()
    count = count + 1
    return { stdout = 'call' .. count }
  end })
end)
)lua";

/// A project and its mock server.
class ServedProject {
 public:
  ServedProject() {
    std::filesystem::create_directory(project_.path() / ".runbook");
    project_.write("mocked.lua", kMockedRecipe);
    server_.write("server_test.lua", kCountingServer);
    pid_ = start_runbook({"test"}, server_.path(), {{"PROJECT", project_.path().string()}});
    REQUIRE(eventually([this] { return has(".runbook/mocks"); }));
  }
  ~ServedProject() { stop_server(); }
  ServedProject(const ServedProject&) = delete;
  ServedProject& operator=(const ServedProject&) = delete;

  void stop_server() {
    if (pid_ > 0) {
      ::kill(pid_, SIGTERM);
      wait_for(pid_);
      pid_ = 0;
    }
  }
  Ran run(const std::vector<std::string>& arguments) const {
    return run_runbook(arguments, project_.path());
  }
  bool has(const std::string& name) const {
    return std::filesystem::exists(project_.path() / name);
  }
  const Folder& folder() const { return project_; }
  std::string state() const {
    return parse_json(run({"status", "-o", "json"}).out, "the status").at("state");
  }

 private:
  Folder project_, server_;
  int pid_ = 0;
};

}  // namespace

TEST_CASE("Served mocks keep their state between sessions") {
  const ServedProject project;
  REQUIRE(project.run({"run", "mocked.lua", "--mocks"}).exit == 10);
  CHECK(project.state() == "waiting");
  CHECK(project.run({"approve", "@last", "continue"}).exit == 0);
  const Ran resumed = project.run({"resume", "--mocks"});
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK_THAT(resumed.out, ContainsSubstring("call1 call2"));
  CHECK(project.run({"undo", "@last", "--yes", "--mocks"}).exit == 0);
  CHECK(project.state() == "undone");
  CHECK_FALSE(project.has("real"));
}

TEST_CASE("A mocked run is not continued or changed without --mocks") {
  const ServedProject project;
  REQUIRE(project.run({"run", "mocked.lua", "--mocks"}).exit == 10);
  const std::vector<std::vector<std::string>> commands = {
      {"resume", "--approve", "continue"}, {"resume", "--rerun", "first"},
      {"run", "mocked.lua", "--continue"}, {"cancel", "@last"},
      {"undo", "@last", "--yes"},          {"rewind", "@last", "--to", "first", "--yes"}};
  const std::string before = project.run({"show", "@last", "-o", "json"}).out;
  for (const std::vector<std::string>& command : commands) {
    const Ran ran = project.run(command);
    INFO(command.front() << ": " << ran.err);
    CHECK(ran.exit == 12);
    CHECK_THAT(ran.err, ContainsSubstring("RB1290") && ContainsSubstring(" --mocks"));
  }
  CHECK_THAT(before, ContainsSubstring("first"));
  CHECK(project.run({"show", "@last", "-o", "json"}).out == before);
  CHECK(project.run({"rewind", "@last", "--to", "first", "--yes", "--mocks"}).exit == 0);
  CHECK(project.run({"cancel", "@last", "--mocks"}).exit == 0);
  CHECK(project.state() == "cancelled");
  CHECK_FALSE(project.has("real"));
}

TEST_CASE("A real run is not continued with --mocks") {
  const ServedProject project;
  project.folder().write("real.lua", "gate 'continue'\n");
  const Ran started = project.run({"run", "real.lua", "-o", "json"});
  REQUIRE(started.exit == 10);
  CHECK_THAT(started.out, ContainsSubstring("run.created") && !ContainsSubstring("mocked"));
  const Ran ran = project.run({"resume", "--mocks", "--approve", "continue"});
  CHECK(ran.exit == 12);
  CHECK_THAT(ran.err, ContainsSubstring("RB1290"));
  CHECK(project.run({"resume", "--approve", "continue"}).exit == 0);
}

TEST_CASE("Without its server a mocked run can only be cancelled with --force") {
  ServedProject project;
  REQUIRE(project.run({"run", "mocked.lua", "--mocks"}).exit == 10);
  project.stop_server();
  const Ran ran = project.run({"resume", "--mocks", "--approve", "continue"});
  CHECK(ran.exit == 40);
  CHECK_THAT(ran.err, ContainsSubstring("RB1291"));
  CHECK(project.run({"cancel", "@last", "--force"}).exit == 0);
  CHECK(project.state() == "cancelled");
  CHECK_FALSE(project.has("real"));
}
