// A cluster that wants certificates and tokens: what it says to those who have the wrong ones.
#include "tests/modules/nomad/agent_process.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// One for all cases of this file.
const AgentProcess& secured_agent() {
  static const AgentProcess agent(Environment{{"SECURED", "1"}});
  return agent;
}

/// nomad as its administrator.
std::string nomad(std::vector<std::string> words) {
  const AgentProcess& agent = secured_agent();
  words.insert(words.begin(), (real_cache() / "bin/nomad").string());
  const Ran ran = run_program(words, agent.folder.path(),
                              {{"NOMAD_ADDR", agent.line("address")},
                               {"NOMAD_TOKEN", agent.line("token")},
                               {"NOMAD_CACERT", "ca.pem"},
                               {"NOMAD_CLIENT_CERT", "client.pem"},
                               {"NOMAD_CLIENT_KEY", "client-key.pem"}});
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  return ran.out.substr(0, ran.out.find('\n'));
}

std::string new_token(const std::vector<std::string>& options) {
  std::vector<std::string> words{"acl", "token", "create", "-type=client", "-t", "{{.SecretID}}"};
  words.insert(words.end(), options.begin(), options.end());
  return nomad(std::move(words));
}

/// A recipe that runs a job there.
struct SecuredProject {
  explicit SecuredProject(const std::string& files) {
    folder.write("r.lua", R"lua(
local nomad = require 'nomad'
local p = recipe { name = 'deploy', params = { token = param.secret { env = 'NOMAD_TOKEN' } } }
local folder = env 'AGENT'
local cluster = nomad.cluster { address = env 'ADDRESS', token = p.token, )lua" +
                              files + R"lua( }
step('run', function() return cluster:run_job 'one.nomad.hcl' end)
)lua");
    folder.write("one.nomad.hcl", R"hcl(job "one" {
  type = "batch"
  group "g" {
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
    }
  }
}
)hcl");
  }
  Ran type(const std::vector<std::string>& arguments, const std::string& token) const {
    return run_runbook(arguments, folder.path(),
                       {{"ADDRESS", secured_agent().line("address")},
                        {"AGENT", secured_agent().folder.path().string()},
                        {"NOMAD_TOKEN", token}});
  }

  const Folder folder;
};

constexpr const char* kFiles =
    "ca_file = folder .. '/ca.pem', client_cert = folder .. '/client.pem', "
    "client_key = folder .. '/client-key.pem'";

void allow(const std::string& policy, const std::string& rules) {
  const Folder folder;
  nomad({"acl", "policy", "apply", policy, folder.write("policy.hcl", rules).string()});
}

}  // namespace

TEST_CASE("A token that has expired is told from one that may too little, and replaced",
          "[.nomad]") {
  allow("deployers", "namespace \"default\" { policy = \"write\" }\n");
  allow("readers", "namespace \"default\" { policy = \"read\" }\n");
  const std::string good = new_token({"-policy=deployers"});
  const SecuredProject project(kFiles);

  const Ran reads = project.type({"run", "r.lua"}, new_token({"-name=ci", "-policy=readers"}));
  INFO(reads.err);
  CHECK(reads.exit == 1);
  CHECK_THAT(reads.err, ContainsSubstring("RB3603") && ContainsSubstring("requires submit-job") &&
                            ContainsSubstring("the token's policies: readers"));

  const std::string brief = new_token({"-policy=deployers", "-ttl=1s"});
  const SecuredProject another(kFiles);
  Ran late;
  REQUIRE(eventually([&] {
    late = another.type({"run", "r.lua"}, brief);
    return late.exit != 0;
  }));
  INFO(late.err);
  CHECK_THAT(late.err, ContainsSubstring("RB3602") && ContainsSubstring("expired"));
  CHECK_THAT(late.err, ContainsSubstring("runbook resume --may-change token"));
  const Ran resumed = another.type({"resume", "--may-change", "token"}, good);
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
}

TEST_CASE("Without its certificates a cluster is not reached, and the file that lacks is named",
          "[.nomad]") {
  const Ran unknown = SecuredProject("").type({"run", "r.lua"}, secured_agent().line("token"));
  INFO(unknown.err);
  CHECK(unknown.exit != 0);
  CHECK_THAT(unknown.err, ContainsSubstring("ca_file"));
  const Ran nobody = SecuredProject("ca_file = folder .. '/ca.pem'")
                         .type({"run", "r.lua"}, secured_agent().line("token"));
  INFO(nobody.err);
  CHECK(nobody.exit != 0);
  CHECK_THAT(nobody.err, ContainsSubstring("client_cert"));
}
