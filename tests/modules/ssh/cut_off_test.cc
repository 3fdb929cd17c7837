// What is done on a host, cut off. Commands need a real server, since only there they outlive their
// connection.
#include <signal.h>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;
using runbook::test::Environment;

namespace {

/// What is done on a host, in which call of ssh it is cut off, and what it returns.
struct Deed {
  std::string call, words, said;
};

/// Files that are on their way when they are cut off.
const std::vector<Deed> kFiles = {{"web:write('new', 'x\\n')", " run ", "new"},
                                  {"web:copy_to('made', 'new')", " run ", "new"},
                                  {"web:copy_from('made', 'new')", " run ", "new"}};
const std::vector<Deed> kCommands = {
    {"web:run { 'sh', '-c', 'echo x >>new; sleep 1; echo done' }.text", " hello ", "done"},
    {"web:run { 'sh', '-c', 'echo x >>new; sleep 1; echo done' }.text", " run ", "done"},
    {"web:run { 'sh', '-c', 'echo x >>new; sleep 1; echo done' }.text", " rm -rf -- .local",
     "done"},
    {"web:sh 'echo x >>new; sleep 1; echo done'.text", " run ", "done"}};

/// Cuts it off, resumes the run, and checks that `new` was made once.
void happens_once(const Hosts& hosts, CutOff moment, const Deed& deed) {
  write_file_atomically(hosts.folder() / "bin/mv",
                        "#!/bin/sh\n[ \"$1\" != -f ] || sleep 1\nexec /bin/mv \"$@\"\n", 0755);
  hosts.cut_off(moment, deed.words);
  const HostProject project(
      hosts, "output { said = step('it', function() return " + deed.call + " end) }\n");
  const bool is_here = deed.call.find("copy_from") != std::string::npos;
  std::filesystem::create_directories(hosts.home());
  write_file_atomically((is_here ? hosts.home() : project.folder.path()) / "made", "x\n");
  Ran ran = project.type({"run", "r.lua"});
  INFO(static_cast<int>(moment) << deed.call << deed.words << ran.err);
  CHECK(std::filesystem::exists(hosts.folder() / "bin/cut"));
  if (ran.exit != 0) {
    CHECK(ran.exit == (moment == CutOff::lost ? 1 : 128 + SIGKILL));
    ran = project.type({"resume", "@last"});
  }
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("said: ") && ContainsSubstring(deed.said + "\n"));
  CHECK(read_file((is_here ? project.folder.path() : hosts.home()) / "new") == "x\n");
  const std::string files = "find . -name .runbook -prune -o -name 'new?*' -print";
  CHECK(run_program({"sh", "-c", files}, project.folder.path()).out.empty());
  if (hosts.is_server()) {  // in a folder nobody is left to clear up
    CHECK(eventually([&] { return run_program({"sh", "-c", files}, hosts.home()).out.empty(); }));
  }
}

}  // namespace

TEST_CASE("A file is written and copied whole, though the run is killed on the way", "[ssh]") {
  const CutOff moment =
      GENERATE(from_range(test::sampled({CutOff::before, CutOff::during, CutOff::after})));
  happens_once(Hosts(Hosts::Kind::folders), moment, GENERATE(from_range(kFiles)));
}

TEST_CASE("What a run does on a host happens once, though it is killed or its connection breaks",
          "[.ssh]") {
  const CutOff moment = GENERATE(CutOff::before, CutOff::during, CutOff::after, CutOff::lost);
  const Deed deed = GENERATE(from_range(kCommands), from_range(kFiles));
  happens_once(Hosts(Hosts::Kind::server), moment, deed);
}

TEST_CASE("A way to a port is there once, though the run is killed or the connection breaks",
          "[.ssh]") {
  const auto [moment, words] =
      GENERATE(table<CutOff, std::string>({{CutOff::before, " -N "},
                                           {CutOff::during, " -N "},
                                           {CutOff::lost, " -N "},
                                           {CutOff::before, " run once "}}));
  const Hosts hosts(Hosts::Kind::server);
  hosts.cut_off(moment, words);
  const HostProject project(hosts, R"lua(
local process, service = require 'process', require 'service'
local reached = step('reach it', function() return web:forward(tonumber(env 'SSH_PORT')) end)
step('work', function() return web:run { 'sleep', '1' }.code end) -- so that the cut comes before the end
local patiently = { retry = { attempts = 9, initial = '1s', on = { 'RB0612' } } } -- a lost way is opened anew
output { banner = step('ask', patiently, function()
  return process.sh { 'exec 4<>/dev/tcp/' .. reached.address:gsub(':', '/') .. '; head -c 7 <&4 | grep SSH', reads = true }.text
end) }
step('stop it', function() return service.stop(reached.name) end)
)lua");
  const Environment port = {{"SSH_PORT", hosts.port()}};
  Ran ran = project.type({"run", "r.lua"}, port);
  INFO(static_cast<int>(moment) << words << ran.err);
  if (moment != CutOff::lost) {
    CHECK(ran.exit == 128 + SIGKILL);
    ran = project.type({"resume", "@last"}, port);
  }
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "banner: SSH-2.0\n");
  CHECK(run_program({"grep", "-c", "--", " -N ", (hosts.folder() / "bin/asked").string()},
                    project.folder.path())
            .out == (moment == CutOff::lost ? "2\n" : "1\n"));
}
