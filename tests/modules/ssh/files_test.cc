// What copies and writes preserve: modes, owners, bytes, and the meaning of ~.
#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string sh_in(const std::filesystem::path& folder, const std::string& script) {
  std::filesystem::create_directories(folder);
  const Ran ran = run_program({"sh", "-ec", "umask 022; " + script}, folder);
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  return ran.out;
}

}  // namespace

TEST_CASE("A copy keeps the modes of directories and never opens up a file", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
step('copy', function()
  web:copy_to('site', 'www')
  web:copy_to('db.env', 'db.env')
  web:copy_to('site', 'fresh', { mode = '0640' })
  web:copy_from('www/script', 'private')
end)
)lua");
  sh_in(project.folder.path(),
        "mkdir -m 700 site site/uploads site/new; echo new | tee db.env site/.key site/script "
        "site/uploads/tight site/new/file; chmod 755 site/script; chmod 600 site/uploads/tight; "
        "touch private; chmod 600 private");
  sh_in(hosts.home(),
        "mkdir -p www/uploads; chmod 1777 www/uploads; touch db.env www/.key www/script "
        "www/uploads/tight; chmod 600 db.env www/.key");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(sh_in(hosts.home(), "stat -c %a www www/uploads www/new fresh") == "755\n1777\n700\n700\n");
  CHECK(sh_in(hosts.home(), "stat -c %a db.env www/.key www/script www/uploads/tight") ==
        "600\n600\n755\n600\n");
  CHECK(sh_in(hosts.home(), "stat -c %a www/new/file fresh/new/file") == "644\n640\n");
  CHECK(sh_in(hosts.home(), "cat db.env www/.key www/uploads/tight") == "new\nnew\nnew\n");
  CHECK(sh_in(project.folder.path(), "stat -c %a private") == "700\n");
}

TEST_CASE("A copy by root keeps owners unless the recipe names one", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const HostProject project(hosts, R"lua(
step('copy', function()
  web:copy_to('site', 'www')
  web:copy_to('site/old', 'single')
  web:copy_to('site', 'named', { owner = '44:45' })
  web:write('written', 'new')
end)
)lua");
  sh_in(project.folder.path(), "mkdir -p site/sub; touch site/old site/new");
  sh_in(hosts.home(),
        "mkdir -p www/sub named; touch www/old single written named/old; chmod 2775 www; "
        "chown -R 33:34 www named single written");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(sh_in(hosts.home(), "stat -c %u:%g www www/sub www/old single written named | uniq") ==
        "33:34\n");
  CHECK(sh_in(hosts.home(), "stat -c %u:%g named/* | uniq") == "44:45\n");
  CHECK(sh_in(hosts.home(), "stat -c %a www; stat -c %u www/new") == "2775\n0\n");
}

TEST_CASE("A path that starts with ~/ is in the home directory of the host", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
output(step('it', function()
  web:write('~/.ssh/authorized keys', 'key')
  web:copy_to('r.lua', '~')
  web:copy_from('~/r.lua', 'back')
  local _, problem = pcall(web.write, web, '~ada/file', 'x')
  return { read = web:read '~/.ssh/authorized keys', other = problem.code }
end))
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.out == "other: RB0306\nread: key\n");
  CHECK(sh_in(hosts.home(), "LC_ALL=C ls -A") == ".local\n.ssh\nr.lua\n");
  CHECK(project.folder.read("back") == project.folder.read("r.lua"));
}

TEST_CASE("ssh.read rejects a file that is not UTF-8", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  sh_in(hosts.home(), "printf 'name=Jos\\351\\n' >app.conf");
  const HostProject project(
      hosts, "step('edit', function() web:write('app.conf', web:read 'app.conf') end)\n");
  const Ran ran = project.type({"run", "r.lua"});
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB0815") && ContainsSubstring("copy_from"));
  CHECK(read_file(hosts.home() / "app.conf") == "name=Jos\351\n");
}
