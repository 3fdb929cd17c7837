// Secrets in the responses of aws.call.

#include "tests/modules/aws/account.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// Whether a log, the journal or the output contains the text.
bool is_exposed(const AwsAccount& account, const Ran& ran, const std::string& text) {
  const Ran found = run_program({"grep", "-rlF", "--exclude=secrets.json", text, ".runbook"},
                                account.project.path());
  UNSCOPED_INFO("files with the text: " << found.out);
  return found.exit == 0 || (ran.out + ran.err).find(text) != std::string::npos;
}

}  // namespace

TEST_CASE("Secret fields are masked in any response and keep their value", "[aws]") {
  const AwsAccount account;
  const std::string password = "hunter2 \"quoted\" %{x}\n" + std::string(5000, 'p');
  // The short secret has a tilde, so that it cannot occur in the random name of a directory.
  const Json response = {{"Nested", {{{"SessionToken", "hunter2-token"}, {"SecretBinary", "s~c"}}}},
                         {"Parameters",
                          {{{"Type", "SecureString"}, {"Value", password}},
                           {{"Type", "String"}, {"Value", "plain-value"}}}}};
  account.set({{"prints", {{"any command", response}}}});
  const std::string options =
      GENERATE("", "reads = true", "keep = { own = '/Nested/0/SessionToken' }");
  const Ran ran =
      account.run("(function() local result = shop:call { 'any', 'command', " + options + R"lua( }
    require('fs').write('text', result.text)
    require('fs').write('value', result.value.Parameters[1].Value)
    return result
  end)())lua");
  INFO(options << ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(account.project.read("value") == password);
  CHECK(Json::parse(account.project.read("text")) == response);
  CHECK_FALSE(is_exposed(account, ran, "hunter2"));
  CHECK_FALSE(is_exposed(account, ran, "s~c"));
  CHECK_THAT(ran.out, ContainsSubstring("plain-value"));
  if (!options.starts_with("keep")) {
    CHECK_THAT(run_runbook({"logs"}, account.project.path()).out, ContainsSubstring("plain-value"));
  }
}

TEST_CASE("Bare passwords and queried secrets are masked as a whole", "[aws]") {
  const AwsAccount account;
  account.set({{"prints",
                {{"ecr get-login-password", "hunter2-ecr\n"},
                 {"secretsmanager get-secret-value", "\"hunter2-queried\"\n"},
                 {"ssm get-parameters", {"hunter2-ssm"}},
                 {"ssm get-parameter", "\"plain-value\"\n"}}}});
  const Ran ran = account.run(R"lua((function()
    local all = {
      shop:call { 'ecr', 'get-login-password' }.text,
      shop:call { 'secretsmanager', 'get-secret-value', '--query=SecretString', reads = true }.value,
      shop:call { 'ssm', 'get-parameters', '--with-decryption', '--query', 'Parameters[].Value' }.value[1],
      shop:call { 'ssm', 'get-parameter', '--query', 'Parameter.Value' }.value,
    }
    require('fs').write('all', table.concat(all, ' '))
    return all
  end)())lua");
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  CHECK(account.project.read("all") == "hunter2-ecr hunter2-queried hunter2-ssm plain-value");
  CHECK_FALSE(is_exposed(account, ran, "hunter2"));
  CHECK_THAT(ran.out, ContainsSubstring("plain-value"));
}

TEST_CASE("Calls that an earlier release finished are replayed", "[aws]") {
  const AwsAccount account;
  account.set({{"prints",
                {{"kms decrypt", {{"Plaintext", "hunter2\nhunter2"}}},
                 {"iam create-user", {{"UserName", "ada"}}}}}});
  // The calls as that release recorded them.
  account.project.write("r.lua", R"lua(
local function call(service, command, keep)
  require('process').run {
    'aws', service, command, keep = keep, decode = keep and 'json' or 'lines', as = 'aws.call',
    intent = { text = 'aws', built_in = true, identity = { '', '', { service, command }, {} } },
  }
end
step('it', function()
  call('kms', 'decrypt', { ['kms decrypt Plaintext'] = '/Plaintext' })
  call('iam', 'create-user')
  error 'not finished'
end))lua");
  REQUIRE(run_runbook({"run", "r.lua"}, account.project.path(), account.environment).exit != 0);
  account.project.write("r.lua", R"lua(
local aws = require 'aws'
step('it', function()
  local secret = aws.call { 'kms', 'decrypt' }.value.Plaintext
  require('fs').write('both', secret .. ' ' .. aws.call { 'iam', 'create-user' }.value.UserName)
end))lua");
  const Ran resumed = account.resume(account.environment);
  INFO(resumed.err);
  REQUIRE(resumed.exit == 0);
  CHECK(account.project.read("both") == "hunter2\nhunter2 ada");
  CHECK(account.state().at("asked").size() == 2);
}
