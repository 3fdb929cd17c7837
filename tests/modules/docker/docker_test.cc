// The module docker against a real daemon: the second tier.

#include <signal.h>

#include <algorithm>
#include <tuple>

#include "tests/modules/docker/docker_project.h"
#include "tests/modules/killing_tool.h"
#include "tests/modules/watched_tool.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

std::string with_login(const std::string& password) {
  return "logins = { ['127.0.0.1:5000'] = { user = 'ada', password = " + password + " } }";
}

}  // namespace

TEST_CASE("The examples of docker do what they say", "[.docker]") {
  const DockerProject project;
  project.folder.write("api/Dockerfile",
                       "FROM box:1\nRUN printf '#!/bin/sh\\necho $1 $DATABASE_URL\\n' >/migrate && "
                       "chmod +x /migrate\n");
  project.folder.write("geth/Dockerfile",
                       "FROM box:1\nENTRYPOINT [\"sh\", \"-c\", \"sleep 600\"]\n");
  project.folder.write("faucet/Dockerfile", "FROM box:1\n");
  const auto& docker = project.daemon;
  docker.docker({"build", "--tag", "shop/api:1.4", (project.folder.path() / "api").string()});
  docker.docker(
      {"build", "--tag", "ethereum/client-go:v1.13.5", (project.folder.path() / "geth").string()});
  docker.docker({"network", "create", "shop"});
  Environment environment = docker.environment();
  environment["DATABASE_URL"] = "hunter2-hunter2";
  for (const char* name : {"run", "command", "build", "up", "remove"}) {
    const Ran ran =
        run_runbook({"run", std::string(SOURCE_FOLDER "/modules/docker/examples/") + name + ".lua"},
                    project.folder.path(), environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(docker.docker({"ps", "--all", "--quiet"}).empty());
  CHECK(docker.docker({"image", "ls", "--quiet", "hive-faucet:1"}).size() > 1);
}

TEST_CASE("A command in a container that is killed is waited for, and runs once", "[.docker]") {
  const CutAt moment = GENERATE(CutAt::before, CutAt::during, CutAt::after);
  const DockerProject project;
  const KillingTool tool(DockerDaemon::program(), moment, " run --label ",
                         project.daemon.environment());
  const Ran killed = project.run(
      "local said = step('pay', function()\n"
      "  return docker.run { 'box:1', 'sh', '-c', 'sleep 1; echo paid | tee -a /v/ledger',\n"
      "    name = 'payer', volumes = { '" +
          project.folder.path().string() + ":/v' } }.text\nend)\noutput { said = said }\n",
      tool.environment());
  CHECK(killed.exit == 128 + SIGKILL);
  CHECK(tool.has_killed());
  const Ran resumed = project.resume();
  INFO(static_cast<int>(moment) << resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(resumed.out == "said: paid\n");
  CHECK(project.folder.read("ledger") == "paid\n");
  CHECK(project.daemon.docker({"ps", "--all", "--quiet"}).empty());
}

TEST_CASE("A command that may run again does not run beside the one that was cut off",
          "[.docker]") {
  const DockerProject project;
  const KillingTool tool(DockerDaemon::program(), CutAt::during, " run --rm ",
                         project.daemon.environment());
  const Ran killed = project.run(
      "step('it', function()\n"
      "  docker.run { 'box:1', 'sleep', '3', name = 'again', idempotent = true }\nend)\n",
      tool.environment());
  CHECK(killed.exit == 128 + SIGKILL);
  const Ran resumed = project.resume();
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(project.daemon.docker({"ps", "--all", "--quiet"}).empty());
}

TEST_CASE("A command that a person has put before another one is for a person to decide",
          "[.docker]") {
  const DockerProject project;
  const std::string volume = "volumes = { '" + project.folder.path().string() + ":/v' }";
  const std::string second =
      "docker.run { 'box:1', 'sh', '-c', 'echo b >>/v/ledger', " + volume + " }";
  CHECK(project.run("step('it', function() " + second + " fail 'a is missing' end)\n").exit == 1);
  std::string recipe = project.folder.read("r.lua");
  recipe.replace(recipe.find(" fail 'a is missing'"), 20, "");
  recipe.replace(recipe.find(second), 0,
                 "docker.run { 'box:1', 'sh', '-c', 'echo a >>/v/ledger', " + volume + " } ");
  project.folder.write("r.lua", recipe);
  const Ran resumed = project.resume();
  INFO(resumed.err);
  CHECK(resumed.exit == 11);
  CHECK_THAT(resumed.err, ContainsSubstring("it now calls docker.run with different arguments"));
  CHECK(project.folder.read("ledger") == "b\n");
}

TEST_CASE("Containers and images are what a killed run wanted when it is resumed", "[.docker]") {
  const CutAt moment = GENERATE(CutAt::before, CutAt::during, CutAt::after);
  // Where it is killed, and what is there in the end: containers, then how often the image.
  const auto [call, words, left] = GENERATE(table<std::string, std::string, std::string>({
      {"docker.up { 'box:1', 'sleep', '600', name = 'old', replace = true }", " run --detach ",
       "old \"sleep 600\"\n0"},
      {"docker.remove { 'old' }", " rm ", "0"},
      {"docker.build('site', { tag = 'site:1', secrets = { token = token }, " +
           with_login("token") + " })",
       " build ", "old \"sh /make\"\n1"},
  }));
  const DockerProject project;
  const auto& docker = project.daemon;
  // The daemon takes its time to remove so many files.
  project.folder.write("make",
                       "#!/bin/sh\nmkdir /f; cd /f; seq 10000 | xargs touch; exec sleep 600\n");
  docker.docker({"run", "--detach", "--name", "old", "--stop-signal", "KILL", "--volume",
                 (project.folder.path() / "make").string() + ":/make", "box:1", "sh", "/make"});
  project.folder.write("site/Dockerfile",
                       "FROM box:1\nRUN --mount=type=secret,id=token sleep 1; test -s "
                       "/run/secrets/token; echo " +
                           std::to_string(static_cast<int>(moment)) + "\n");
  const KillingTool tool(DockerDaemon::program(), moment, words, docker.environment(), "0.3");
  const Ran killed = project.run(step_of(call), tool.environment());
  INFO(static_cast<int>(moment) << call << killed.err);
  CHECK(killed.exit == 128 + SIGKILL);
  CHECK(run_program({"grep", "-rE", "hunter2|aHVudGVy", ".runbook"}, project.folder.path()).exit ==
        1);
  const Ran resumed = project.resume();
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(docker.docker({"ps", "--all", "--format", "{{.Names}} {{.Command}}"}) +
            std::to_string(
                std::ranges::count(docker.docker({"image", "ls", "--quiet", "site:1"}), '\n')) ==
        left);
  docker.docker({"image", "rm", "site:1"});
}

TEST_CASE("A container is left alone, refused or replaced by what it was made of", "[.docker]") {
  const DockerProject project;
  const Ran ran = project.run(R"lua(
local function up(name, more)
  return step(name, function()
    return docker.up { 'box:1', 'sleep', more and '601' or '600', name = 'web', env = { A = token }, replace = more,
      flags = { '--stop-signal', 'KILL' } }.id
  end)
end
local first = up 'first'
local same = up 'same' == first
local other = up('other', true) == first
local fine, problem = pcall(up, 'back')
output { same = same, other = other, fine = fine, problem = problem.message }
)lua");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out ==
        "fine: false\nother: false\nproblem: container web already exists with different options "
        "or a different image\nsame: true\n");
}

TEST_CASE("What goes wrong with containers is said, and what helps", "[.docker]") {
  const auto [call, said, hint] = GENERATE(
      std::tuple("docker.run { '127.0.0.1:5000/nope:1', 'true' }",
                 "the image was not found locally", "docker image ls"),
      std::tuple("docker.run { 'box:1', 'sh', '-c', 'echo no config; exit 4' }",
                 "exited with status 4", "no config"),
      std::tuple("docker.run { 'box:1', 'sh', '-c', 'echo no config; exit 1',\n"
                 "  flags = { '--log-driver', 'none' } }",
                 "exited with status 1", "no config"),
      std::tuple("docker.run { 'box:1', 'sh', '-c', 'exit 141' }", "exited with status 141",
                 "RB0612"),
      std::tuple("docker.run { 'box:1', 'sh', '-c', 'exit 255' }", "exited with status 255",
                 "RB0612"),
      std::tuple("docker.run { 'box:1', 'nope' }", "the executable was not found in the image",
                 "check the command"),
      std::tuple("docker.up { 'box:1', 'sh', '-c', 'echo no config; exit 4', name = 'web' }",
                 "the container web exited with status 4", "docker logs web"),
      std::tuple("docker.up { 'box:1', 'sleep', '600', name = 'web', flags = {\n"
                 "  '--health-cmd', 'echo no disk; false', '--health-interval', '1s',\n"
                 "  '--health-retries', '1', '--stop-signal', 'KILL' } }",
                 "the container web is unhealthy; health check output: no disk", "docker logs web"),
      std::tuple("docker.up { 'box:1', 'sleep', '600' }", "the name is missing", "name = \"web\""),
      std::tuple("docker.run { 'box:1', 'true', context = 'prod' }", "there is no such context",
                 "docker context ls"),
      std::tuple("docker.build('.', { tag = 'site:1' })",
                 "there is no Dockerfile in this directory", "to use a different Dockerfile"),
      std::tuple("docker.up { 'box:1', 'true', name = 'one', ports = { '8099:80', '8099:81' } }",
                 "the port is already in use", "which container uses the port, run: docker ps"));
  const DockerProject project;
  const Ran ran = project.run(step_of(call));
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("Without a daemon it is said that none answers", "[.docker]") {
  const DockerProject project;
  Environment environment = project.daemon.environment();
  environment["DOCKER_HOST"] = "unix://" + (project.folder.path() / "none").string();
  const Ran ran = project.run(step_of("docker.run { 'box:1', 'true' }"), environment);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the Docker daemon is not reachable") &&
                          ContainsSubstring("systemctl start docker"));
}

TEST_CASE("The variables of a container are its own, and docker's are docker's", "[.docker]") {
  const DockerProject project;
  const Ran ran = project.run(R"lua(
local env = { DOCKER_HOST = 'unix:///nowhere', PATH = '/bin', ['a.b'] = ' = ', KEY = 'one\ntwo', TOKEN = token }
output(step('it', function()
  local asked = docker.run {
    'box:1', 'sh', '-c', 'cat; echo "$DOCKER_HOST $KEY"; echo ${#TOKEN}',
    env = env, stdin = 'given ',
  }
  local all = docker.run { 'box:1', 'env', env = env, reads = true }.text
  return { once = asked.text, reads = all:match 'a.b=([^\n]*)' }
end))
)lua");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(ran.out == "once: given unix:///nowhere one\ntwo\n15\nreads:  = \n");
}

namespace {

/// A registry at 127.0.0.1:5000, where the daemon is, which wants a login and has no image.
void start_registry(const DockerProject& project) {
  project.folder.write("registry/v2/index.html", "{}");
  project.folder.write("registry.conf", "/v2:ada:hunter2-hunter2\n");
  project.daemon.docker({"run", "--detach", "--network", "host", "--volume",
                         project.folder.path().string() + ":/r", "box:1", "httpd", "-f", "-p",
                         "5000", "-h", "/r/registry", "-c", "/r/registry.conf"});
}

}  // namespace

TEST_CASE("A login is for its call alone, and nobody else sees a secret", "[.docker]") {
  const DockerProject project;
  start_registry(project);
  const WatchedTool docker(DockerDaemon::program(), project.daemon.environment());
  const auto pull = [&](const std::string& password) {
    const Ran ran = project.run(
        step_of("docker.command { 'pull', '127.0.0.1:5000/site:1', " + with_login(password) + " }"),
        docker.environment());
    INFO(ran.err);
    CHECK(ran.exit == 1);
    CHECK(docker.places_of_hunter2(project.folder, ran).empty());
    return ran.err;
  };
  CHECK_THAT(pull("token"), ContainsSubstring("404 Not Found"));
  CHECK_THAT(pull("'wrong'"), ContainsSubstring("the registry rejected the credentials"));

  const Ran failed = project.run(
      step_of("docker.run { 'box:1', 'sh', '-c', 'echo $A; exit 3', env = { A = token } }"),
      docker.environment());
  CHECK(failed.exit == 1);
  CHECK_THAT(failed.err, ContainsSubstring("exited with status 3"));
  CHECK(docker.places_of_hunter2(project.folder, failed).empty());
  const Ran up = project.run(
      step_of("docker.up { 'box:1', 'sleep', '600', name = 'web', env = { A = token } }"),
      docker.environment());
  CHECK(up.exit == 0);
  CHECK(docker.places_of_hunter2(project.folder, up).empty());
}

TEST_CASE("A secret of a build is in no layer, history, command line or log", "[.docker]") {
  const DockerProject project;
  project.folder.write("site/Dockerfile",
                       "FROM box:1\nARG DOCKER_HOST\nRUN --mount=type=secret,id=npm.token "
                       "cat /run/secrets/npm.token; echo $DOCKER_HOST >/host\n");
  const WatchedTool docker(DockerDaemon::program(), project.daemon.environment());
  const Ran built = project.run(
      step_of("docker.build('site', { tag = 'site:1', secrets = { ['npm.token'] = token "
              "}, args = { DOCKER_HOST = 'of the build' } })"),
      docker.environment());
  INFO(built.err);
  CHECK(built.exit == 0);
  CHECK(docker.places_of_hunter2(project.folder, built).empty());
  CHECK_THAT(project.daemon.docker({"history", "--no-trunc", "site:1"}),
             ContainsSubstring("of the build") && !ContainsSubstring("hunter2"));
  const Ran saved = run_program(
      {"sh", "-c", "docker image save site:1 | grep -aoE 'hunter2|of the build' | sort -u"},
      project.folder.path(), project.daemon.environment());
  CHECK(saved.out == "of the build\n");
}

TEST_CASE("logins override DOCKER_AUTH_CONFIG only for their own registries", "[.docker]") {
  const DockerProject project;
  start_registry(project);
  const auto pull = [&](const std::string& logins, const std::string& auth) {
    Environment environment = project.daemon.environment();
    environment["DOCKER_AUTH_CONFIG"] = R"({"auths":{"127.0.0.1:5000":{"auth":")" + auth + "\"}}}";
    const std::string call = "docker.command { 'pull', '127.0.0.1:5000/site:1', " + logins + " }";
    return project.run(step_of(call), environment).err;
  };
  // The registry has no images, so 404 means that it accepted the credentials.
  CHECK_THAT(pull(with_login("token"), "YWRhOndyb25n"), ContainsSubstring("404 Not Found"));
  if (DockerDaemon::uses_current_client()) {  // 20.10 ignores the variable
    CHECK_THAT(pull("logins = { ['127.0.0.1:5001'] = { user = 'bob', password = 'other' } }",
                    "YWRhOmh1bnRlcjItaHVudGVyMg=="),
               ContainsSubstring("404 Not Found"));
  }
}

TEST_CASE("docker.up notices a changed env file", "[.docker]") {
  const DockerProject project;
  const auto up = [&](const std::string& more) {
    return project.run(
        step_of("docker.up { 'box:1', 'sleep', '600', name = 'web', " + more +
                "flags = { '--stop-signal', 'KILL', '--env-file', 'web.env', '-e', 'B=3' } }"));
  };
  const auto id = [&] { return project.daemon.docker({"ps", "--quiet"}); };
  project.folder.write("web.env", "# web\nA=1\nB=2\n");
  REQUIRE(up("").exit == 0);
  if (GENERATE(false, true)) {  // as earlier versions created it: without a label for the file
    std::string words = project.daemon.docker(
        {"inspect", "--format", R"({{index .Config.Labels "runbook.words"}})", "web"});
    words.pop_back();
    project.daemon.docker({"rm", "--force", "web"});
    project.daemon.docker({"run", "--detach", "--name", "web", "--label", "runbook.words=" + words,
                           "--stop-signal", "KILL", "-e", "A=1", "-e", "B=3", "box:1", "sleep",
                           "600"});
  }
  const std::string first = id();
  CHECK(up("replace = true, ").exit == 0);
  CHECK(id() == first);
  project.folder.write("web.env", "A=new\nB=2\n");
  CHECK_THAT(up("").err, ContainsSubstring("replace = true"));
  CHECK(up("replace = true, ").exit == 0);
  CHECK(project.daemon.docker({"exec", "web", "sh", "-c", "echo $A $B"}) == "new 3\n");
}
