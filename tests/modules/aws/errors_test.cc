// How the aws module interprets the errors and the unusual responses of AWS and its CLI.

#include <tuple>

#include "tests/modules/aws/account.h"
#include "tests/support/catch.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A call that ends with a server fault is unknown and is not sent again", "[aws]") {
  const auto [service, code] = GENERATE(table<std::string, std::string>(
      {{"ecs", "ServerException"}, {"lambda", "ENILimitReachedException"}, {"ec2", "502"}}));
  const AwsAccount account;
  account.set({{"answers_lost", {{service + " act", refused(code, "a fault")}}}});
  const Ran ran = account.run("shop:call { '" + service + "', 'act' }");
  INFO(ran.err);
  CHECK(ran.exit == 11);
  CHECK_THAT(ran.err, ContainsSubstring("may have taken effect: a fault (" + code + ")"));
  CHECK(account.resume(account.environment).exit == 11);
  CHECK(run_runbook({"mark", "@last", "it", "call-done", "--reason", "seen in the console"},
                    account.project.path())
            .exit == 0);
  CHECK(account.resume(account.environment).exit == 0);
  CHECK(account.asked(service + " act") == 1);
}

TEST_CASE("A rejected call can be caught, with either version of the CLI", "[aws]") {
  const AwsAccount account;
  account.set(
      {{"version", GENERATE(1, 2)},
       {"fails",
        {{"ecs quota", refused("ServiceQuotaExceededException", "Too many.")},
         {"ec2 gone", refused("InvalidInternetGatewayID.NotFound", "No such gateway.")},
         {"ecs typo", "argument operation: Invalid choice"},
         {"ecs expired", "Your session has expired. Please reauthenticate using 'aws login'."},
         {"route53 busy", refused("PriorRequestNotComplete", "Still processing.")}}}});
  Environment environment = account.environment;
  environment["AWS_CLI_ERROR_FORMAT"] = "json";
  const Ran ran = account.run(R"lua((function()
    local function caught(call) return select(2, pcall(shop.call, shop, call)) end
    return {
      quota = caught { 'ecs', 'quota' }.message,
      typo = caught { 'ecs', 'typo' }.message,
      expired = caught { 'ecs', 'expired' }.hint,
      busy = 'transient: ' .. tostring(caught { 'route53', 'busy', idempotent = true }.transient),
      gone = shop:call { 'ec2', 'gone', missing = { 'InvalidInternetGatewayID.NotFound' } }.text,
    }
  end)())lua",
                              environment);
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out,
             ContainsSubstring("aws ecs quota: Too many. (ServiceQuotaExceededException)") &&
                 ContainsSubstring("aws ecs typo: argument operation: Invalid choice") &&
                 ContainsSubstring("aws login --profile shop") &&
                 ContainsSubstring("transient: true"));
}

TEST_CASE("Binary parameters are sent as the option binary specifies", "[aws]") {
  const AwsAccount account;
  const auto encrypt = [&](const std::string& option) {
    return account.run("aws.call { 'kms', 'encrypt', input = { Plaintext = 'text' }, " + option +
                       " }");
  };
  CHECK_THAT(encrypt("").err, ContainsSubstring("AWS CLI 2 reads Plaintext as base64"));
  CHECK(encrypt("binary = 'raw'").exit == 0);
  CHECK_THAT(account.state().at("asked").back().dump(),
             ContainsSubstring("--cli-binary-format=raw-in-base64-out"));
  account.set({{"version", 1}});
  CHECK_THAT(encrypt("binary = 'base64'").err, ContainsSubstring("needs AWS CLI 2"));
  CHECK(account.asked("kms encrypt") == 0);
}

TEST_CASE("A key that is not listed after two minutes is still not created again", "[aws]") {
  const AwsAccount account;
  account.skip_time(120);
  account.set({{"fails", {{"kms create-key", "Read timeout on endpoint URL"}}}});
  account.project.write("r.lua", "step('key', function() require('aws').key 'alias/shop' end)");
  const int pid = start_runbook({"run", "r.lua"}, account.project.path(), account.environment);
  CHECK(eventually([&] {
    return std::filesystem::exists(account.project.path() / "background.out") &&
           account.project.read("background.out").find("checking again") != std::string::npos;
  }));
  CHECK(account.asked("kms create-key") == 1);
  account.skip_time(400);
  wait_for(pid);
}

TEST_CASE("The location EU of an old bucket is the region eu-west-1", "[aws]") {
  const AwsAccount account;
  const Json block = {{"BlockPublicAcls", true},
                      {"IgnorePublicAcls", true},
                      {"BlockPublicPolicy", true},
                      {"RestrictPublicBuckets", true}};
  const Json bucket = {{"owner", "111111111111"},
                       {"place", {{"LocationConstraint", "EU"}}},
                       {"block", {{"PublicAccessBlockConfiguration", block}}}};
  account.set({{"buckets", {{"old", bucket}}}});
  const Ran ran = account.run("shop:bucket('old', { region = 'eu-west-1' })");
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("The wait for an image ends in a state that the waiter does not know", "[aws]") {
  const AwsAccount account;
  const Json image = {{"ImageId", "ami-2"}, {"State", "invalid"}};
  account.set({{"prints", {{"ec2 describe-images", {{"Images", {image}}}}}},
               {"fails", {{"ec2 wait", "Waiter ImageAvailable failed: Max attempts exceeded"}}}});
  const Ran ran = account.run("shop:copy_image('ami-1', { from = 'us-east-1', name = 'web' })");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("of ami-1 has failed: its state is invalid"));
}
