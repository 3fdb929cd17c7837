// What becomes of a run's services when the run ends, or the step that started them is done again.

#include <netinet/in.h>
#include <sys/socket.h>

#include <csignal>

#include "engine/base/fs/file.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook::test;

namespace {

/// Ends what a test leaves running.
struct ServiceFolder : Folder {
  ~ServiceFolder() {
    for (const char* name : {"web", "db"}) {
      run_runbook({"services", "stop", "@last", name}, path());
    }
  }
};

/// Another program that has a port.
class Listener {
 public:
  explicit Listener(int port) : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    REQUIRE(bind(socket_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(listen(socket_.get(), 1) == 0);
  }

 private:
  runbook::FileDescriptor socket_;
};

std::string services_of(const Folder& folder) {
  return run_runbook({"services", "@last"}, folder.path()).out;
}

int pid_of_service(const Folder& folder) {
  const std::string line = services_of(folder);
  const std::size_t at = line.find("pid ");
  return at == std::string::npos ? 0 : std::stoi(line.substr(at + 4));
}

}  // namespace

TEST_CASE("Items that start services do not hide from the others that one has failed",
          "[cli][service]") {
  const Folder folder;
  folder.write("all.lua", R"lua(
local service = require 'service'
each('item', { 'a', 'b', 'c', 'd' }, { keep_going = true, jobs = 1 }, function(name)
  if name == 'a' then fail 'bad' end
  secret(name, { env = 'PATH' })
  service.start { 'sleep', '300', name = name }
  service.stop(name)
  require('fs').write(name, '')
end)
)lua");
  CHECK(run_runbook({"run", "all.lua"}, folder.path()).exit != 0);
  for (const char* name : {"b", "c", "d"}) {
    INFO(name);
    CHECK(std::filesystem::exists(folder.path() / name));
  }
}

TEST_CASE("A cancelled run has no services any more", "[cli][service]") {
  const ServiceFolder folder;
  folder.write("web.lua", R"lua(
local service = require 'service'
step('start', function()
  return service.start { 'sh', '-c', 'echo up; exec sleep 300', name = 'web', ready = { log = 'up' } }
end)
step('check', function() fail 'bad' end)
finally(function() service.stop 'web' end)
)lua");
  CHECK(run_runbook({"run", "web.lua"}, folder.path()).exit == 1);
  CHECK_THAT(services_of(folder), ContainsSubstring("running"));
  const Ran cancelled = run_runbook({"cancel", "@last"}, folder.path());
  CHECK(cancelled.exit == 0);
  CHECK_THAT(cancelled.err, ContainsSubstring("web"));
  CHECK_THAT(services_of(folder), !ContainsSubstring("running"));
}

TEST_CASE("A run that fails and is to be cancelled then stops its services", "[cli][service]") {
  const ServiceFolder folder;
  folder.write("web.lua", R"lua(
local service = require 'service'
step('start', function() return service.start { 'sleep', '300', name = 'web' } end)
step('check', function() fail 'bad' end)
)lua");
  CHECK(run_runbook({"run", "web.lua", "--cancel-on-failure"}, folder.path()).exit == 1);
  CHECK_THAT(services_of(folder), !ContainsSubstring("running"));
}

TEST_CASE("After a run that is done a service runs on, and is named", "[cli][service]") {
  const ServiceFolder folder;
  folder.write("web.lua", R"lua(
local service = require 'service'
step('start', { undo = function() end }, function()
  return service.start { 'sleep', '300', name = 'web' }
end)
)lua");
  const Ran ran = run_runbook({"run", "web.lua"}, folder.path());
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.err, ContainsSubstring("service web") && ContainsSubstring("services stop"));
  CHECK_THAT(services_of(folder), ContainsSubstring("running"));
  CHECK(run_runbook({"undo", "@last", "--yes"}, folder.path()).exit == 0);
  CHECK_THAT(services_of(folder), !ContainsSubstring("running"));
}

TEST_CASE("A step that started a service can be done again", "[cli][service]") {
  const ServiceFolder folder;
  folder.write("web.lua", R"lua(
local service = require 'service'
step('start', function() return service.start { 'sleep', '300', name = 'web' } end)
step('check', function() fail 'bad configuration' end)
)lua");
  CHECK(run_runbook({"run", "web.lua"}, folder.path()).exit == 1);
  const int first = pid_of_service(folder);
  const Ran again = run_runbook({"resume", "--rerun", "start"}, folder.path());
  CHECK_THAT(again.err, ContainsSubstring("bad configuration"));
  const int second = pid_of_service(folder);
  CHECK(second != first);
  CHECK(kill(first, 0) != 0);
  CHECK(run_runbook({"rewind", "@last", "--to", "start", "--yes"}, folder.path()).exit == 0);
  CHECK_THAT(run_runbook({"resume"}, folder.path()).err, ContainsSubstring("bad configuration"));
  CHECK(pid_of_service(folder) != second);
  const Ran stopped = run_runbook({"services", "stop", "@last", "web"}, folder.path());
  CHECK(stopped.exit == 0);
  CHECK_THAT(services_of(folder), !ContainsSubstring("running"));
  CHECK(run_runbook({"services", "stop", "@last", "wep"}, folder.path()).exit == 1);
}

TEST_CASE("A service that is started again keeps its port, or the steps that know it are named",
          "[cli][service]") {
  const ServiceFolder folder;
  folder.write("db.lua", R"lua(
local process, service = require 'process', require 'service'
local db = step('start db', function()
  return service.start { 'sh', '-c', 'echo {port}; exec sleep 300', name = 'db', port = 'auto' }
end)
step('configure', function()
  process.run { 'sh', '-c', 'echo "$0" > app.conf', db.port, idempotent = true }
end)
step('check', function() process.run { 'test', '-e', 'ready', reads = true } end)
output { port = db.port }
)lua");
  CHECK(run_runbook({"run", "db.lua"}, folder.path()).exit == 1);
  const std::string port = folder.read("app.conf");
  kill(pid_of_service(folder), SIGKILL);
  CHECK(eventually([&] { return pid_of_service(folder) == 0; }));
  const Ran gone = run_runbook({"resume"}, folder.path());
  CHECK(gone.exit == 12);

  {
    const Listener stranger(std::stoi(port));
    const Ran taken = run_runbook({"resume", "@last", "--rerun", "start db"}, folder.path());
    CHECK(taken.exit == 12);
    CHECK_THAT(taken.err, ContainsSubstring("configure") && ContainsSubstring("rewind"));
  }
  folder.write("ready", "");
  const Ran done = run_runbook({"resume", "@last"}, folder.path());
  CHECK(done.exit == 0);
  CHECK_THAT(done.out, ContainsSubstring("port: " + port));
  CHECK_THAT(services_of(folder), ContainsSubstring("port " + port.substr(0, port.size() - 1)));
}

TEST_CASE("Where the recipe has stopped a service, another of its name may have any port",
          "[cli][service]") {
  const ServiceFolder folder;
  folder.write("web.lua", R"lua(
local process, service = require 'process', require 'service'
local function start()
  return service.start { 'sh', '-c', 'echo {port}; exec sleep 300', name = 'web', port = 'auto' }.port
end
local first = step('start', start)
step('stop', function()
  process.run { 'sh', '-c', 'echo "$0" > port', first, idempotent = true }
  service.stop 'web'
end)
step('check', function() process.run { 'test', '-e', 'ready', reads = true } end)
output { moved = step('start another', start) ~= first }
)lua");
  CHECK(run_runbook({"run", "web.lua"}, folder.path()).exit == 1);
  const Listener stranger(std::stoi(folder.read("port")));
  folder.write("ready", "");
  const Ran done = run_runbook({"resume", "@last"}, folder.path());
  CHECK(done.exit == 0);
  CHECK_THAT(done.out, ContainsSubstring("moved: true"));
}
