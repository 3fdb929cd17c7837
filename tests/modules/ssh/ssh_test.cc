// Commands and files of hosts. Each case is played by a stand-in for ssh, which runs the same
// lines in a folder, and again by a real server, tagged [.ssh]: the second tier. Only there a
// command outlives its connection.
#include <signal.h>

#include "engine/base/fs/file.h"
#include "tests/modules/ssh/project.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

void does_commands(const Hosts& hosts) {
  const HostProject project(hosts, R"lua(
output(step('ask', function()
  local words = web:run { 'printf', '%s|', "it's", 'a\\b', '', '$HOME', '*', reads = true }
  local once = web:run { 'sh', '-c', 'cat; echo warned >&2', stdin = 'given' }
  local other = web:run { 'sh', '-c', 'echo out; exit 255', check = false }
  local looked = web:run { 'sh', '-c', 'exit 7', check = false, reads = true }
  local script = web:sh "cat\nfor n in 1 2; do echo $n; done"
  return {
    words = words.text, once = once.text, warned = once.stderr, other = other.text .. other.code,
    looked = looked.code, script = script.text,
    value = web:run { 'echo', '{"a": [1, 2]}', decode = 'json' }.value.a[2],
    lines = #web:run { 'printf', 'a\nb\n', decode = 'lines', reads = true }.value,
  }
end))
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out ==
        "lines: 2\nlooked: 7\nonce: given\nother: out255\nscript: 1\n2\nvalue: 2\n"
        "warned: warned\n\nwords: it's|a\\b||$HOME|*|\n");
}

void moves_files(const Hosts& hosts) {
  const HostProject project(hosts, R"lua(
step('there', function()
  web:write('etc/web.conf', 'old', { mode = '0600' })
  web:write('etc/web.conf', 'port = 1\n')
  web:copy_to('site', 'srv/site')
  web:copy_to('more', 'srv/site')
end)
each('at once', { 'r.lua', 'one', 'two' }, { jobs = 3 }, function(file) web:copy_to(file, 'etc') end)
output(step('back', function()
  web:copy_from('srv/site', 'back')
  web:copy_from('srv/site/.', 'again')
  web:copy_from('etc/web.conf', 'back/here.conf')
  return { conf = web:read 'etc/web.conf' }
end))
)lua");
  std::filesystem::create_directories(project.folder.path() / "site/sub");
  std::filesystem::create_directories(project.folder.path() / "more");
  project.folder.write("site/a b", "first");
  project.folder.write("site/sub/-c", "second");
  project.folder.write("more/site", "third");
  project.folder.write("one", "1");
  project.folder.write("two", "2");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("port = 1"));
  CHECK(project.folder.read("back/a b") == "first");
  CHECK(project.folder.read("back/sub/-c") == "second");
  CHECK(project.folder.read("again/sub/-c") == "second");
  CHECK(project.folder.read("back/site") == "third");
  CHECK(project.folder.read("back/here.conf") == "port = 1\n");
  const auto mode = std::filesystem::status(hosts.home() / "etc/web.conf").permissions();
  CHECK(mode == (std::filesystem::perms::owner_read | std::filesystem::perms::owner_write));
  for (const char* file : {"r.lua", "one", "two"}) {
    CHECK(std::filesystem::exists(hosts.home() / "etc" / file));
  }
  CHECK(std::filesystem::is_empty(hosts.home() / ".local/state/runbook"));
}

void keeps_secrets(const Hosts& hosts) {
  hosts.want_password("correct-horse");
  const std::string recipe = R"lua(
local p = recipe { params = { password = param.secret { env = 'PASSWORD' }, token = param.secret { env = 'TOKEN' } } }
local root = ssh.host { 'web1', sudo = p.password }
output(step('as root', function()
  local seen = root:run { 'sh', '-c', 'echo $AS_ROOT; cat', stdin = 'given' }
  root:sh('test "$AS_ROOT" = yes; echo ' .. p.token .. ' >token')
  root:write('conf', 'token = ' .. p.token, { mode = '0600' })
  root:copy_to('r.lua', 'copied')
  root:copy_from('copied', 'back')
  return { seen = seen.text, token = root:read { 'token', keep = 'read' } == p.token .. '\n' }
end))
step('in an argument', function() web:run { 'login', p.token } end)
)lua";
  const HostProject project(hosts, recipe);
  const Ran ran =
      project.type({"run", "r.lua"}, {{"PASSWORD", "correct-horse"}, {"TOKEN", "hunter2-hunter2"}});
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("RB0616"));
  CHECK(read_file(hosts.home() / "conf") == "token = hunter2-hunter2");
  CHECK(project.folder.read("back") == project.folder.read("r.lua"));
  CHECK_FALSE(project.is_anywhere("correct-horse"));
  CHECK_FALSE(project.is_anywhere("hunter2"));
  CHECK(project.is_anywhere("as root"));
  for (const std::string& said : {ran.out, ran.err}) {
    CHECK_THAT(said, !ContainsSubstring("correct-horse") && !ContainsSubstring("hunter2"));
  }

  const HostProject wrong(hosts, recipe);
  const Ran refused =
      wrong.type({"run", "r.lua"}, {{"PASSWORD", "not-that-one"}, {"TOKEN", "hunter2-hunter2"}});
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring("did not begin: sudo refuses the password"));
}

/// What is said of a step that fails.
std::string said_of(const Hosts& hosts, const std::string& step) {
  const HostProject project(hosts, "step('it', function() " + step + " end)\n");
  const Ran ran = project.type({"run", "r.lua"});
  CHECK(ran.exit == 1);
  return ran.err;
}

void names_failures(const Hosts& hosts) {
  const std::string failed = said_of(hosts, "web:run { 'sh', '-c', 'echo no disk >&2; exit 3' }");
  CHECK_THAT(failed,
             ContainsSubstring("on web1, sh -c 'echo no disk >&2; exit 3' exited with status 3") &&
                 ContainsSubstring("no disk"));
  CHECK_THAT(
      said_of(hosts, "web:run { 'nowhere', reads = true }"),
      ContainsSubstring("exited with status 127") && ContainsSubstring("is installed on the host"));
  CHECK_THAT(said_of(hosts, "web:run { 'uptime -p', reads = true }"), ContainsSubstring("use sh"));
  CHECK_THAT(said_of(hosts, "web:run { 'sleep', '60', timeout = '1s', reads = true }"),
             ContainsSubstring("RB0613") && ContainsSubstring("sleep 60 did not finish within 1s"));
  CHECK_THAT(said_of(hosts, "web:copy_to('nothing', 'there')"), ContainsSubstring("RB0801"));
  CHECK_THAT(said_of(hosts, "web:copy_from('nothing', 'here')"),
             ContainsSubstring("on web1, copy nothing to") && ContainsSubstring("No such file"));
  CHECK_THAT(said_of(hosts, "web:read 'nowhere'"), ContainsSubstring("No such file"));
  CHECK_THAT(said_of(hosts, "web:write('.local/', 'text')"),
             ContainsSubstring(".local is a folder"));
  CHECK_THAT(said_of(hosts, "web:run { 'true', keep = 'x' }"), ContainsSubstring("reads = true"));
}

}  // namespace

TEST_CASE("A command on a host gets its words and input as they are, and gives all back", "[ssh]") {
  does_commands(Hosts(Hosts::Kind::folders));
}
TEST_CASE("… also by a real ssh", "[.ssh]") {
  does_commands(Hosts(Hosts::Kind::server));
}

TEST_CASE("Files and folders go to a host and back, and nothing else is left there", "[ssh]") {
  moves_files(Hosts(Hosts::Kind::folders));
}
TEST_CASE("… by a real ssh, too", "[.ssh]") {
  moves_files(Hosts(Hosts::Kind::server));
}

TEST_CASE("sudo gets its password, and nobody else sees a secret", "[ssh]") {
  keeps_secrets(Hosts(Hosts::Kind::folders));
}
TEST_CASE("… nor by a real ssh", "[.ssh]") {
  keeps_secrets(Hosts(Hosts::Kind::server));
}

TEST_CASE("A command that fails on a host is named with its status and words", "[ssh]") {
  names_failures(Hosts(Hosts::Kind::folders));
}
TEST_CASE("… as by a real ssh", "[.ssh]") {
  names_failures(Hosts(Hosts::Kind::server));
}

TEST_CASE("Who does not get into a host learns why, and what helps", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const auto [host, why, hint] = GENERATE(table<const char*, const char*, const char*>({
      {"unknown", "presents the host key ssh-ed25519 SHA256:Tpv8WZDG",
       "host_key = \"SHA256:Tpv8WZDG"},
      {"changed", "the host key of changed has changed",
       "known_hosts\" -R \"[127.0.0.1]:2222\"; then accept the new key by running ssh changed"},
      {"stranger", "stranger rejected the login", "run: ssh stranger -v;"},
      {"refusing", "refusing refused the connection", "systemctl status ssh"},
      {"nowhere", "cannot resolve the host name nowhere", "~/.ssh/config"},
  }));
  const std::string said = said_of(hosts, std::string("ssh.run { 'true', host = '") + host + "' }");
  CHECK_THAT(said, ContainsSubstring(why) && ContainsSubstring(hint));
}

TEST_CASE("A recipe can tell a host that is down from one that refuses the login", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
output(step('it', function()
  local reasons = {}
  for _, host in ipairs { 'refusing', 'stranger', 'unknown' } do
    local _, problem = pcall(ssh.run, { 'true', host = host, reads = true })
    reasons[host] = problem.detail.reason
  end
  return reasons
end))
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.out == "refusing: unreachable\nstranger: login\nunknown: host key\n");
}

TEST_CASE("A command that ended without a word is for a person, who is told what is known",
          "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts,
                            "step('it', function() web:run { 'sh', '-c', '. ./work' } end)\n");
  std::filesystem::create_directories(hosts.home());
  write_file_atomically(hosts.home() / "work",
                        "cut -d ' ' -f 5 /proc/$$/stat >group; mv group begun; sleep 60\n");
  const int pid = start_runbook({"run", "r.lua"}, project.folder.path(), hosts.environment());
  CHECK(eventually([&] { return std::filesystem::exists(hosts.home() / "begun"); }));
  kill(pid, SIGKILL);
  wait_for(pid);
  kill(-std::stoi(read_file(hosts.home() / "begun")), SIGKILL);
  const Ran resumed = project.type({"resume", "@last"});
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err, ContainsSubstring("on web1: sh -c '. ./work': it was killed before") &&
                              ContainsSubstring("runbook mark"));
}

TEST_CASE("A module of one's own says what became of its command on a host", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, "step('it', function() require 'shelf'.put(web, 'book') end)\n");
  std::filesystem::create_directories(project.folder.path() / "lib");
  project.folder.write("lib/shelf.lua", R"lua(
local ssh = require 'ssh'
local M = { probe = {} }

function M.put(host, name)
  host:run { 'sh', '-c', 'echo x >>' .. name .. '; kill -9 $PPID', as = 'shelf.put', intent = { name = name } }
end

function M.probe.put(call)
  local seen = ssh.probe.run { intent = call.intent.command } -- it ended without a word
  local is_there = ssh.run { 'test', '-e', call.intent.name, host = 'web1', reads = true, check = false }.code == 0
  return is_there and outcome.done { code = 0, stdout = '', stderr = '' } or seen
end

return M
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(read_file(hosts.home() / "book") == "x\n");
}

TEST_CASE("Also one whose end nobody saw while the connection stood", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(
      hosts,
      "step('it', function() web:run { 'sh', '-c', 'echo x >>count; kill -9 $PPID' } end)\n");
  for (const std::vector<std::string>& command :
       {std::vector<std::string>{"run", "r.lua"}, {"resume", "@last"}}) {
    const Ran ran = project.type(command);
    INFO(ran.err);
    CHECK(ran.exit == 11);
    CHECK_THAT(ran.err, ContainsSubstring("killed before it recorded an exit status"));
  }
  CHECK(read_file(hosts.home() / "count") == "x\n");
}

TEST_CASE("What a command prints is not taken for the word of the host", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
output { said = step('it', function()
  return web:sh [[
    echo 'runbook: all is well' >&2; sleep 1
    parent() { cut -d ' ' -f 4 "/proc/$1/stat"; }
    kill -9 $(parent $(parent $PPID)) # the process that reports to the connection
    sleep 1; echo done
  ]].text
end) }
)lua");
  const Ran ran = project.type({"run", "r.lua"});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "said: done\n");
}

TEST_CASE("Others can read what a command writes on a host, as ever", "[ssh]") {
  const Hosts hosts(Hosts::Kind::folders);
  const HostProject project(hosts, R"lua(
step('it', function()
  web:sh 'umask >once'
  web:sh { 'umask >again', idempotent = true }
end)
)lua");
  CHECK(project.type({"run", "r.lua"}).exit == 0);
  const std::string own = run_program({"sh", "-c", "umask"}, project.folder.path()).out;
  CHECK(read_file(hosts.home() / "once") == own);
  CHECK(read_file(hosts.home() / "again") == own);
}

TEST_CASE("The examples do what they show", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  hosts.want_password("");
  const std::filesystem::path examples = SOURCE_FOLDER "/modules/ssh/examples";
  const Folder project;
  std::filesystem::create_directories(hosts.home() / "web/releases/v7");
  std::filesystem::create_directories(project.path() / "site");
  write_file_atomically(hosts.home() / "web/RELEASE", "v7\n");
  write_file_atomically(hosts.home() / "report.txt", "fine\n");
  write_file_atomically(hosts.home() / "migrate", "#!/bin/sh\necho \"$@\" >migrated\n", 0755);
  for (const auto& example : std::filesystem::directory_iterator(examples)) {
    const Ran ran = run_runbook({"run", project.write("example.lua", read_file(example)).string()},
                                project.path(), hosts.environment());
    INFO(example.path() << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(read_file(hosts.home() / "migrated") == "--all\n");
  CHECK(std::filesystem::read_symlink(hosts.home() / "web/current") == "releases/v7");
  CHECK(project.read("reports/web1.txt") == "fine\n");
}

TEST_CASE("A port that only a host reaches is a service of the run", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const HostProject project(hosts, R"lua(
local process, service = require 'process', require 'service'
local port = tonumber(env 'SSH_PORT')
local reached = step('reach it', function() return web:forward(port) end)
output { banner = step('ask', function()
  return process.sh { 'exec 4<>/dev/tcp/127.0.0.1/' .. reached.port .. '; head -c 7 <&4', reads = true }.text
end) }
step('stop it', function() return service.stop(reached.name) end)
local other = step('with a port of its own', function()
  return ssh.host { 'web1', port = port }:forward { 1, name = 'other' }
end)
step('stop that', function() return service.stop(other.name) end)
)lua");
  const Ran ran = project.type({"run", "r.lua"}, {{"SSH_PORT", hosts.port()}});
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("banner: SSH-2.0"));
}

TEST_CASE("Only the host with the fingerprint of the recipe is spoken to", "[.ssh]") {
  const Hosts hosts(Hosts::Kind::server);
  const std::string known =
      run_program({"sh", "-c", "ssh-keygen -lf host_key.pub | cut -d ' ' -f 2 | tr -d '\\n'"},
                  hosts.folder())
          .out;
  std::filesystem::remove(hosts.folder() / "known_hosts");
  const auto run = [&](const std::string& key) {
    const HostProject project(
        hosts, "step('it', function() return ssh.run { 'true', host = 'web1', host_key = '" + key +
                   "' }.code end)\n");
    return project.type({"run", "r.lua"});
  };
  CHECK(run(known).exit == 0);
  const Ran refused = run("SHA256:another");
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring(known + ", which does not match the host_key option"));
  CHECK_THAT(said_of(hosts, "web:run { 'true' }"),
             ContainsSubstring(known + ", which is not in known_hosts"));
}
