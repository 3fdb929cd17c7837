// Hosts and ssh configurations as users have them: banners, login shells, environment variables.
#include <filesystem>
#include <string>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"
#include "tests/support/real_cache.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kEveryKindOfCall = R"lua(
local json = require 'json'
output { seen = step('it', function()
  web:write('app.conf', 'port=80')
  web:write('app.conf', (web:read 'app.conf':gsub('80', '81')))
  web:copy_from('app.conf', 'back')
  web:copy_to('back', '~/site/app.conf')
  web:copy_from('site', 'site')
  web:copy_to('site', 'site')
  local once = web:run { 'printf', '%s|', "it's", 'a!b', 'c\\1\n', '' }
  local failed = web:run { 'sh', '-c', 'sleep 0.4; cat; exit 3', stdin = 'in', env = { A = 1 }, check = false }
  web:run { 'echo', 'kept-token', reads = true, keep = 'token' }
  local short = ' $x `y` \\n\n\nEND\nrunbook-end\nЁ\n\n'
  assert(web:run { 'cat', stdin = short }.stdout == short)
  web:write('token', secret 'token')
  return json.encode {
    once.stdout, once.stderr, failed.stdout, failed.code, web:run { 'echo', '[7]', decode = 'json' }.value[1],
  }
end) }
)lua";

void check_every_kind_of_call(const Hosts& hosts, const std::string& setup = "") {
  const HostProject project(hosts, setup + kEveryKindOfCall);
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  REQUIRE(ran.out == R"(seen: ["it's|a!b|c\\1\n||","","in",3,7])"
                     "\n");
  CHECK(read_file(hosts.home() / "site/app.conf") == "port=81");
  CHECK(read_file(hosts.home() / "token") == "kept-token");
  CHECK_THAT(project.type({"logs", "@last"}).out, !ContainsSubstring("runbook-output"));
}

void print_a_banner(const Hosts& hosts) {
  std::filesystem::create_directories(hosts.home());
  write_file_atomically(hosts.home() / ".bashrc", "echo Welcome; printf 'web1> '; echo Hi >&2\n");
}

long count_in_calls(const Hosts& hosts, const std::string& text) {
  return std::stol(run_program({"grep", "-c", "--", text, "bin/asked"}, hosts.folder()).out);
}

}  // namespace

TEST_CASE("A login banner is not part of results, files or kept secrets", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  print_a_banner(hosts);
  // Another user, so that the sockets of tests with a real server cannot cause a second login.
  check_every_kind_of_call(hosts, "web = ssh.host { 'web1', user = 'counted' }");
  CHECK(count_in_calls(hosts, " serve$") == 1);
  // The login, the channel, 4 copies, 5 unsuitable inputs and 2 commands that test the login.
  CHECK(count_in_calls(hosts, "^") == 13);
}

TEST_CASE("A banner, RequestTTY and RemoteCommand do not disturb a real ssh", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  print_a_banner(hosts);
  write_file_atomically(hosts.folder() / "config",
                        hosts.read("config") + "  RequestTTY force\n  RemoteCommand tmux attach\n");
  check_every_kind_of_call(hosts);
}

TEST_CASE("The host's sh may be bash or busybox and its login shell tcsh", "[.ssh]") {
  const std::string shell = GENERATE("bash", "busybox", "tcsh");
  const std::filesystem::path program =
      shell == "bash" ? "/bin/bash" : real_cache() / "debian/ssh/bin" / shell;
  INFO("tests/real/setup.sh ssh installs " << program);
  REQUIRE(std::filesystem::exists(program));
  const Hosts hosts(Hosts::Kind::server);
  const std::filesystem::path bin = hosts.folder() / "home/bin";
  std::filesystem::create_directory(bin);
  write_file_atomically(hosts.home() / ".bashrc", "PATH=$HOME/bin:$PATH\n");
  if (shell == "tcsh") {
    hosts.use_login_shell(program);
  } else if (shell == "busybox") {
    REQUIRE(run_program({program.string(), "--install", "-s", bin.string()}, bin).exit == 0);
  } else {
    std::filesystem::create_symlink(program, bin / "sh");
  }
  check_every_kind_of_call(hosts);
}

TEST_CASE("A user without a home directory or a shell is told so", "[ssh]") {
  const auto [login, reason] = GENERATE(table<std::string, std::string>({
      {"cd /proc", "writable home directory"},
      {"echo This account is currently not available.; exit 1", "the login shell could not run sh"},
  }));
  const Hosts hosts(Hosts::Kind::folders);
  std::filesystem::create_directories(hosts.home());
  write_file_atomically(hosts.home() / ".bashrc", login + "\n");
  const HostProject project(hosts, "step('it', function() web:run { 'true' } end)\n");
  const Ran ran = project.type({"run", "r.lua"});
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(reason) && !ContainsSubstring("ssh-add"));
}

TEST_CASE("env reaches a command through stdin, also with sudo", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  hosts.want_password("correct-horse");
  const HostProject project(hosts, R"lua(
local password = secret('password', { env = 'VALUE' })
local root = ssh.host { 'web1', sudo = secret('sudo', { env = 'SUDO' }) }
step('it', function()
  local variables = { DB = password, EMPTY = '', VALUE = false }
  web:sh('printf %s "$DB|$EMPTY|${VALUE-unset}" >script', { env = variables })
  web:sh('printf %s "$DB|" >piped\ncat >>piped', { env = variables, stdin = 'two\nlines' })
  root:run { 'sh', '-c', '{ printf %s "$DB|"; cat /dev/stdin; } >command', env = variables, stdin = 'input' }
end)
step('invalid', function() web:run { 'true', env = { ['A B'] = 'x' } } end)
)lua");
  const std::string value = "hunter2'\"$x\\\n\nrunbook-end\n second-line ";
  const Ran ran = project.type({"run", "r.lua"}, {{"VALUE", value}, {"SUDO", "correct-horse"}});
  CHECK_THAT(ran.err, ContainsSubstring("\"A B\" is not a valid name"));
  CHECK(read_file(hosts.home() / "script") == value + "||unset");
  CHECK(read_file(hosts.home() / "piped") == value + "|two\nlines");
  CHECK(read_file(hosts.home() / "command") == value + "|input");
  CHECK_FALSE(project.is_anywhere("hunter2"));
}

TEST_CASE("A user who has joined a group logs in again", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  // The server has mounts of its own, so this changes the groups for it alone.
  const HostProject project(hosts, R"lua(
output { groups = step('it', function()
  web:sh 'cp /etc/group group; echo runbook-test:x:4711:root >>group; mount --bind group /etc/group'
  return web:run { 'id', '-G', reads = true }.text
end) }
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK_THAT(ran.out, ContainsSubstring(" 4711"));
}

TEST_CASE("More commands than sshd allows on one connection run on a host at once", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const HostProject project(hosts, R"lua(
local numbers = {}
for number = 1, 30 do numbers[number] = number end
step('log in', function() web:run { 'mkdir', 'begun' } end)
each('at once', numbers, { jobs = 30 }, function(number)
  web:sh(('touch begun/%d; while set -- begun/*; [ $# != 30 ]; do sleep 0.5; done'):format(number), { timeout = '2m' })
end)
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(project.type({"logs", "@last"}).out, !ContainsSubstring("Session open refused"));
}
