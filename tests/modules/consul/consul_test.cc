// The module consul, with a stand-in or (RUNBOOK_TEST_CONSUL=real) a real agent with ACLs.

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "tests/modules/consul/stand_in.h"
#include "tests/modules/server_process.h"
#include "tests/modules/waylaid_server.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kHead =
    "local consul = require 'consul'\n"
    "local cluster = consul.cluster { address = env 'CONSUL_HTTP_ADDR',\n"
    "  token = secret('T', { env = 'CONSUL_HTTP_TOKEN' }) }\n"
    "local password = secret('P', { env = 'WEB_PASSWORD' })\n";

bool is_real() {
  const char* wanted = std::getenv("RUNBOOK_TEST_CONSUL");
  return wanted != nullptr && std::string(wanted) == "real";
}

/// A Consul, and a project whose recipes act on it.
class Project {
 public:
  Project()
      : server_(is_real() ? real() : [this](const SeenRequest& request) {
          return stand_in_.answer(request);
        }) {
    if (is_real()) {
      weak = Json::parse(ask("PUT", "acl/token", "{}")).at("SecretID");
    }
    environment = {{"CONSUL_HTTP_ADDR", server_.address()},
                   {"CONSUL_HTTP_TOKEN", root},
                   {"WEB_PASSWORD", "hunter2-hunter2"}};
  }

  /// As somebody else who may do everything.
  std::string ask(const std::string& method, const std::string& path,
                  const std::string& body = {}) const {
    HttpRequest request;
    request.method = method;
    request.url = server_.address() + "/v1/" + path;
    request.headers = {{"X-Consul-Token", root}};
    request.body = body;
    return Client().send(std::move(request)).body;
  }
  Ran run(const std::string& recipe) const { return run(recipe, environment); }
  Ran run(const std::string& recipe, const Environment& with) const {
    folder.write("r.lua", kHead + recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(), with);
  }
  Ran resume() const { return run_runbook({"resume"}, folder.path(), environment); }
  /// Runs a recipe that is killed at a request.
  void cut(const std::string& recipe, const std::string& method, bool is_carried_out) {
    folder.write("r.lua", kHead + recipe);
    server_.cut({"run", "--fresh", "r.lua"}, folder, environment, method, "kv/web", is_carried_out);
  }
  /// How often requests of this method reached a key.
  long count(const std::string& method) const {
    const std::vector<SeenRequest> seen = server_.seen();
    return std::ranges::count_if(seen, [&](const SeenRequest& request) {
      return request.method == method && request.target.starts_with("/v1/kv/");
    });
  }

  const Folder folder;
  std::string root = "root-token", weak = "weak-token";
  Environment environment;

 private:
  Responder real() {
    process_.emplace("consul_agent.sh", Environment{{"SECURED", "1"}});
    root = process_->line("token");
    return forwarded_to(process_->line("address"),
                        (process_->folder.path() / "consul-agent-ca.pem").string());
  }

  std::optional<ServerProcess> process_;
  ConsulStandIn stand_in_;
  WaylaidServer server_;
};

std::string step_of(const std::string& call) {
  return "output { it = step('it', function() return " + call + " end) }\n";
}

const std::string kPut = "cluster:put('web/login', password) or 'written'";

}  // namespace

TEST_CASE("The examples of consul do what they say", "[consul]") {
  const Project project;
  for (const char* name : {"connect", "health", "put", "get", "list", "token", "run", "delete"}) {
    const Ran ran =
        run_runbook({"run", std::string(SOURCE_FOLDER "/modules/consul/examples/") + name + ".lua"},
                    project.folder.path(), project.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
    if (std::string(name) == "put") {
      CHECK(project.ask("GET", "kv/web/version?raw") == "1");
    }
  }
  CHECK(project.ask("GET", "kv/web/version?raw").empty());
}

TEST_CASE("A value of consul is a secret, unless it is said to be public", "[consul]") {
  const Project project;
  const Ran ran = project.run(R"lua(
step('write', function()
  cluster:put('web/a b?c#d%', password)
  cluster:put('web/on', 'yes')
end)
local found = step('read', function() return cluster:get('web/a b?c#d%').value end)
step('use', function() require('fs').write('used', found) end)
output {
  on = step('is it on', function() return cluster:get('web/on', { public = true }).value end),
  none = step('none', function() return cluster:get 'web/none' == nil end),
  keys = step('keys', function() return table.concat(cluster:list 'web/', ' ') end),
}
)lua");
  INFO(ran.err);
  CHECK(ran.out == "keys: web/a b?c#d% web/on\nnone: true\non: yes\n");
  CHECK(project.folder.read("used") == "hunter2-hunter2");
  std::filesystem::remove(project.folder.path() / "used");
  CHECK(run_program({"grep", "-rlE", "--exclude=secrets.json", "hunter2|aHVudGVy", "."},
                    project.folder.path())
            .out.empty());
}

TEST_CASE("The fields of a response are secrets, unless they are listed as plain", "[consul]") {
  const Project project;
  const std::string call = "cluster:run('GET', '/v1/acl/token/self', { plain = { 'Name' } })";
  const Ran ran = project.run("output(step('it', function() return " + call + ".value end))");
  INFO(ran.err);
  CHECK_THAT(ran.out, ContainsSubstring(R"("Name":"global-management")") &&
                          ContainsSubstring("SecretID: [secret"));
}

TEST_CASE("A key that is as wanted is not written, and others' changes are not lost", "[consul]") {
  const Project project;
  CHECK(project.run(step_of(kPut)).exit == 0);
  CHECK(project.run(step_of(kPut)).exit == 0);
  CHECK(project.count("PUT") == 1);
  project.ask("PUT", "kv/web/login", "theirs");
  const Ran ran = project.run(step_of("cluster:put('web/login', 'mine', { check = 0 })"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("web/login was changed by another client"));
  CHECK(project.ask("GET", "kv/web/login?raw") == "theirs");
}

TEST_CASE("A change of a key that is cut off at any moment happens once", "[consul]") {
  const bool is_carried_out = GENERATE(false, true);
  Project project;
  project.cut(step_of(kPut), "PUT", is_carried_out);
  const Ran resumed = project.resume();
  INFO(is_carried_out << resumed.err);
  CHECK(resumed.out == "it: written\n");
  CHECK(project.ask("GET", "kv/web/login?raw") == "hunter2-hunter2");
  CHECK(project.count("PUT") == (is_carried_out ? 1 : 2));  // the first of two was not carried out

  project.cut(step_of("cluster:delete 'web/login'"), "DELETE", is_carried_out);
  CHECK(project.resume().exit == 0);
  CHECK(project.ask("GET", "kv/web/login?raw").empty());
}

TEST_CASE("An empty prefix does not delete every key", "[consul]") {
  const Project project;
  project.ask("PUT", "kv/web/login", "theirs");
  const Ran ran = project.run(step_of("cluster:delete('', { below = true })"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the key is empty"));
  CHECK(project.ask("GET", "kv/web/login?raw") == "theirs");
}

TEST_CASE("A token of consul that has expired is told apart from one that lacks the right",
          "[consul]") {
  const Project project;
  const bool is_known = GENERATE(false, true);
  const std::string token = is_known ? project.weak : "aaaaaaaa-1111-2222-3333-444444444444";
  Environment environment = project.environment;
  environment["CONSUL_HTTP_TOKEN"] = token;
  const Ran ran = project.run(step_of("cluster:get 'web/login'"), environment);
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(is_known ? "the token lacks the permission"
                                                 : "the token has expired or was deleted"));
  CHECK(project
            .run(step_of("select(2, pcall(cluster.get, cluster, 'web/login')).detail.reason"),
                 environment)
            .out == (is_known ? "it: right\n" : "it: token\n"));
}

TEST_CASE("What consul hides for lack of a right is not taken for nothing", "[consul]") {
  const Project project;
  Environment environment = project.environment;
  environment["CONSUL_HTTP_TOKEN"] = project.weak;
  for (const char* call :
       {"cluster:run('GET', '/v1/health/service/consul', { public = true })",
        "consul.run('GET', '/v1/agent/members', { address = env 'CONSUL_HTTP_ADDR' })"}) {
    const Ran ran = project.run(step_of(call), environment);
    INFO(call << ran.out << ran.err);
    CHECK(ran.exit == 1);
    CHECK_THAT(ran.err, ContainsSubstring("is not allowed to read all results"));
  }
}

TEST_CASE("A key that stands for another on its way is refused", "[consul]") {
  const Project project;
  const Ran ran = project.run(step_of("cluster:put('web/../login', 'x')"));
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("must not contain a \".\" or \"..\" path segment"));
  CHECK(project.count("PUT") == 0);
}
