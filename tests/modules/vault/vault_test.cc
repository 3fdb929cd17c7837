// The module vault, with a stand-in or (RUNBOOK_TEST_VAULT=real) a real server.

#include <cstdlib>
#include <optional>
#include <sstream>

#include "tests/modules/server_process.h"
#include "tests/modules/vault/stand_in.h"
#include "tests/modules/waylaid_server.h"

using namespace runbook;
using namespace runbook::test;
using runbook::test::Environment;

namespace {

constexpr const char* kHead =
    "local vault = require 'vault'\n"
    "local server = vault.server { address = env 'VAULT_ADDR',\n"
    "  token = secret('T', { env = 'VAULT_TOKEN' }) }\n"
    "local password = secret('P', { env = 'WEB_PASSWORD' })\n";

bool is_real() {
  const char* wanted = std::getenv("RUNBOOK_TEST_VAULT");
  return wanted != nullptr && std::string(wanted) == "real";
}

/// A Vault with the login userpass, and a project whose recipes act on it.
class Project {
 public:
  Project()
      : server_(is_real() ? real() : [this](const SeenRequest& request) {
          return stand_in_.answer(request);
        }) {
    if (is_real()) {
      ask("POST", "sys/auth/userpass", {{"type", "userpass"}});
      ask("POST", "auth/userpass/users/ada", {{"password", "hunter2-hunter2"}});
      weak = ask("POST", "auth/token/create", {{"policies", Json::array({"default"})}})
                 .at("auth")
                 .at("client_token");
      ask("PUT", "sys/policies/acl/writer",
          {{"policy", R"(path "secret/data/*" { capabilities = ["create", "update"] })"}});
      writer = ask("POST", "auth/token/create",
                   {{"policies", Json::array({"writer"})}, {"no_default_policy", true}})
                   .at("auth")
                   .at("client_token");
    }
    environment = {{"VAULT_ADDR", server_.address()},
                   {"VAULT_TOKEN", root},
                   {"WEB_PASSWORD", "hunter2-hunter2"}};
  }

  /// As somebody else who may do everything; null without a body.
  Json ask(const std::string& method, const std::string& path, const Json& body = {}) const {
    HttpRequest request;
    request.method = method;
    request.url = server_.address() + "/v1/" + path;
    request.headers = {{"X-Vault-Token", root}};
    request.body = body.is_null() ? "" : body.dump();
    return Json::parse(Client().send(std::move(request)).body, nullptr, false);
  }
  Json secret() const { return ask("GET", "secret/data/web").value("data", Json()); }

  Ran run(const std::string& recipe) const { return run(recipe, environment); }
  Ran run(const std::string& recipe, const Environment& with) const {
    folder.write("r.lua", kHead + recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(), with);
  }
  Ran resume() const { return run_runbook({"resume"}, folder.path(), environment); }
  /// Runs a recipe that is killed at a request.
  void cut(const std::string& recipe, const std::string& method, const std::string& part,
           bool is_carried_out) {
    folder.write("r.lua", kHead + recipe);
    server_.cut({"run", "--fresh", "r.lua"}, folder, environment, method, part, is_carried_out);
  }

  const Folder folder;
  std::string root = "root-token", weak = "weak-token", writer = "writer-token";
  Environment environment;

 private:
  Responder real() {
    process_.emplace("vault_server.sh");
    root = process_->line("token");
    return forwarded_to(process_->line("address"));
  }

  std::optional<ServerProcess> process_;
  VaultStandIn stand_in_;
  WaylaidServer server_;
};

std::string step_of(const std::string& call) {
  return "output { it = step('it', function() return " + call + " end) }\n";
}

constexpr const char* kPut = "server:put('secret/web', { user = 'ada', password = password })";

}  // namespace

TEST_CASE("The examples of vault do what they say", "[vault]") {
  const Project project;
  for (const char* name :
       {"connect", "health", "put", "get", "list", "token", "login", "run", "delete"}) {
    const Ran ran =
        run_runbook({"run", std::string(SOURCE_FOLDER "/modules/vault/examples/") + name + ".lua"},
                    project.folder.path(), project.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK(project.secret().at("data").is_null());
}

TEST_CASE("What is kept in vault stands in no file of the run, and is what it was", "[vault]") {
  const Project project;
  const Ran ran = project.run(R"lua(
local process = require 'process'
step('write', function() return server:put('secret/web', { user = 'ada', password = password, port = 80 }) end)
local login = step('read', function() return server:get('secret/web').data end)
step('use', function()
  process.run { 'sh', '-c', 'echo "$U:$P" >used; echo "user $U, $P"', env = { U = login.user, P = login.password } }
  assert(login.password == server:get('secret/web').data.password and login.port == 80)
end)
output { nothing = step('look', function() return server:get 'secret/none' == nil end) }
)lua");
  INFO(ran.err);
  CHECK(ran.out == "nothing: true\n");
  CHECK(project.folder.read("used") == "ada:hunter2-hunter2\n");
  std::filesystem::remove(project.folder.path() / "used");
  CHECK(
      run_program({"grep", "-rl", "--exclude=secrets.json", "hunter2", "."}, project.folder.path())
          .out.empty());
}

TEST_CASE("A secret that is as wanted gets no new version, and others' changes are not lost",
          "[vault]") {
  const Project project;
  CHECK(project.run(step_of(kPut)).out == "it: 1\n");
  CHECK(project.run(step_of(kPut)).out == "it: 1\n");
  CHECK(project.run(step_of("server:put('secret/web', { a = 'b' }, { check = 1 })")).out ==
        "it: 2\n");
  const Ran ran = project.run(step_of("server:put('secret/web', { a = 'c' }, { check = 1 })"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err,
             ContainsSubstring("secret/web was changed by another client: its version is 2"));
  CHECK(project.run(step_of("server:delete 'secret/web'")).exit == 0);
  CHECK(project.run(step_of("server:get('secret/web') == nil")).out == "it: true\n");
  CHECK(project.run(step_of(kPut)).out == "it: 3\n");
}

TEST_CASE("What is there is not overwritten where vault keeps no versions", "[vault]") {
  const Project project;
  project.ask("POST", "sys/mounts/old", {{"type", "kv"}});
  project.ask("PUT", "old/web", {{"a", "b"}});
  const Ran ran = project.run(step_of("server:put('old/web', { a = 'c' }, { check = 0 })"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("old/web already exists"));
  CHECK(project.ask("GET", "old/web").at("data").at("a") == "b");
}

TEST_CASE("An empty list replaces an empty object, once", "[vault]") {
  const Project project;
  CHECK(project.run(step_of("server:put('secret/web', { hosts = {} })")).out == "it: 1\n");
  const std::string put = step_of("server:put('secret/web', { hosts = require('data').array {} })");
  CHECK(project.run(put).out == "it: 2\n");
  CHECK(project.run(put).out == "it: 2\n");
}

TEST_CASE("A change that is cut off at any moment happens once", "[vault]") {
  const bool is_carried_out = GENERATE(false, true);
  Project project;
  project.cut(step_of(kPut), "PUT", "secret/data/web", is_carried_out);
  const Ran resumed = project.resume();
  INFO(is_carried_out << resumed.err);
  CHECK(resumed.out == "it: 1\n");
  CHECK(project.secret().at("metadata").at("version") == 1);

  project.cut(step_of("server:delete 'secret/web'"), "DELETE", "secret/data/web", is_carried_out);
  CHECK(project.resume().exit == 0);
  CHECK(project.secret().at("data").is_null());
}

TEST_CASE("A run that is killed behind a write does not write again", "[vault]") {
  const Project project;
  const Ran killed = project.run(step_of(std::string(kPut) + R"lua(,
    require('fs').exists 'killed' or require('process').sh { 'touch killed; kill -9 $PPID; sleep 60', reads = true })lua"));
  CHECK(killed.exit == 128 + SIGKILL);
  project.folder.write("r.lua", kHead + step_of(kPut));
  CHECK(project.resume().out == "it: 1\n");
}

TEST_CASE("A token that has expired is told apart from one that lacks the right", "[vault]") {
  const Project project;
  const bool is_known = GENERATE(false, true);
  const std::string token = is_known ? project.weak : "hvs.long-forgotten";
  Environment environment = project.environment;
  environment["VAULT_TOKEN"] = token;
  const Ran ran = project.run(step_of("server:get 'secret/web'"), environment);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, is_known ? ContainsSubstring("the token of token lacks the permission") &&
                                     ContainsSubstring(
                                         R"(path "secret/data/web" { capabilities = ["read"] })")
                               : ContainsSubstring("the token has expired or was revoked") &&
                                     ContainsSubstring("vault login"));
  CHECK(project
            .run(step_of("select(2, pcall(server.get, server, 'secret/web')).detail.reason"),
                 environment)
            .out == (is_known ? "it: right\n" : "it: token\n"));
}

TEST_CASE("A token that may only write is not reported as expired, and can put", "[vault]") {
  const Project project;
  Environment environment = project.environment;
  environment["VAULT_TOKEN"] = project.writer;
  CHECK_THAT(project.run(step_of("server:get 'secret/web'"), environment).err,
             ContainsSubstring("the token lacks the permission"));
  CHECK(project.run(step_of(kPut), environment).out == "it: 1\n");
  const std::string checked = step_of("server:put('secret/web', { a = 'b' }, { check = 1 })");
  CHECK(project.run(checked, environment).out == "it: 2\n");
  CHECK_THAT(project.run(checked, environment).err, ContainsSubstring("was not written"));
  CHECK(project.secret().at("metadata").at("version") == 2);
}

TEST_CASE("A mistyped mount is not reported as a missing permission", "[vault]") {
  const Project project;
  CHECK_THAT(project.run(step_of("server:get 'secrte/web'")).err,
             ContainsSubstring("GET secrte/web: no secrets engine is mounted at this path") &&
                 !ContainsSubstring("capabilities"));
}

TEST_CASE("A secret number is not recorded, and is written back as a number", "[vault]") {
  const Project project;
  const Json data{{"pin", 8181818181}, {"port", 80}, {"host", "db.internal"}};
  project.ask("PUT", "secret/data/web", {{"data", data}, {"options", Json::object()}});
  const Ran ran = project.run(R"lua(
local login = step('read', function() return server:get('secret/web', { plain = { 'host' } }).data end)
output { host = login.host, same = step('same', function() return server:put('secret/web', login) end) }
step('copy', function() server:put('secret/copy', login) end)
)lua");
  INFO(ran.err);
  CHECK(ran.out == "host: db.internal\nsame: 1\n");
  CHECK(project.ask("GET", "secret/data/copy").at("data").at("data") == data);
  CHECK(run_program({"grep", "-r", "8181818181", "."}, project.folder.path()).exit == 1);
}

TEST_CASE("A disconnected or removed server has a state, too", "[vault]") {
  const int status = GENERATE(474, 530);
  const WaylaidServer server([status](const SeenRequest& request) {
    const Json health{{"initialized", true}, {"sealed", status == 530}, {"standby", true}};
    const bool is_health = request.target == "/v1/sys/health";
    return reply(is_health ? status : 200, is_health ? health.dump() : "{}",
                 {{"Content-Type", "application/json"}});
  });
  const Folder folder;
  folder.write("r.lua",
               step_of("require('vault').health({ address = '" + server.address() + "' }).state"));
  CHECK(run_runbook({"run", "r.lua"}, folder.path()).out ==
        (status == 474 ? "it: disconnected\n" : "it: removed\n"));
}

TEST_CASE("A Vault that is sealed is waited for, and says so", "[vault]") {
  const Project project;
  CHECK(project.run(step_of("vault.health({ address = env 'VAULT_ADDR' }).state")).out ==
        "it: active\n");
  project.ask("PUT", "sys/seal");
  project.folder.write("h.lua", "local vault = require 'vault'\n" +
                                    step_of("vault.health({ address = env 'VAULT_ADDR' }).state"));
  CHECK(run_runbook({"run", "h.lua"}, project.folder.path(), project.environment).out ==
        "it: sealed\n");
  const Ran ran = project.run(step_of("server:get 'secret/web'"));
  CHECK(ran.exit != 0);
  CHECK_THAT(ran.err, ContainsSubstring("vault: the server is sealed") &&
                          ContainsSubstring("vault operator unseal"));
}

TEST_CASE("A user of AWS logs in with the login of the environment", "[.aws]") {
  if (!is_real()) {
    WARN("SKIPPED: checking an AWS signature needs RUNBOOK_TEST_VAULT=real");
    return;
  }
  const ServerProcess aws("moto_server.sh");
  const Project project;
  Environment environment = project.environment;
  environment["PATH"] = path_with_real_programs();
  environment["HOME"] = project.folder.path().string();
  std::istringstream settings(aws.folder.read("environment"));
  for (std::string line; std::getline(settings, line);) {
    environment[line.substr(0, line.find('='))] = line.substr(line.find('=') + 1);
  }
  project.ask("POST", "sys/auth/aws", {{"type", "aws"}});
  project.ask("POST", "auth/aws/config/client",
              {{"sts_endpoint", aws.line("address")}, {"sts_region", "us-east-1"}});
  project.ask("POST", "auth/aws/role/ada",
              {{"auth_type", "iam"},
               {"bound_iam_principal_arn", "arn:aws:iam::123456789012:user/moto"},
               {"resolve_aws_unique_ids", false}});
  const std::string login =
      "local token = setup(function() return vault.login('aws', { address = env 'VAULT_ADDR',\n"
      "  json = { role = 'ada' } }) end)\n"
      "local own = vault.server { address = env 'VAULT_ADDR', token = token }\n";
  const Ran ran = project.run(login + step_of("own:token().name"), environment);
  INFO(ran.err);
  CHECK(ran.out == "it: aws-moto\n");
  CHECK_FALSE(std::filesystem::exists(project.folder.path() / ".vault-token"));
}
