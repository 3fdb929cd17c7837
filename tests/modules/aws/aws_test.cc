// The module aws, with a stand-in that keeps one account in a file.

#include <signal.h>

#include <tuple>

#include "tests/modules/aws/account.h"
#include "tests/modules/killing_tool.h"
#include "tests/modules/watched_tool.h"
#include "tests/support/catch.h"
#include "tests/support/share.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("The examples of aws do what they say", "[aws]") {
  const AwsAccount account;
  for (const char* name :
       sampled({"connect", "call", "key", "access_key", "bucket", "zone", "copy_image"})) {
    const Ran ran =
        run_runbook({"run", std::string(SOURCE_FOLDER "/modules/aws/examples/") + name + ".lua"},
                    account.project.path(), account.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
}

TEST_CASE("What is there is not made again, and nothing of it is changed", "[aws]") {
  const auto [call, making] = GENERATE(from_range(test::sampled(
      {std::tuple("shop:key('alias/shop', { policy = { { Sid = 'people', Effect = 'Allow' } } })",
                  std::vector{"kms create-key", "kms create-alias", "kms put-key-policy"}),
       std::tuple("shop:bucket 'shop-logs'",
                  std::vector{"s3api create-bucket", "s3api put-public-access-block"}),
       std::tuple("shop:zone 'shop.example.com'", std::vector{"route53 create-hosted-zone"}),
       std::tuple("shop:copy_image('ami-1', { from = 'us-east-1', name = 'web' })",
                  std::vector{"ec2 copy-image"})})));
  const AwsAccount account;
  const Ran first = account.run(call);
  INFO(first.err);
  CHECK(first.exit == 0);
  const Ran second = account.run(call);
  CHECK(second.out == first.out);
  for (const char* command : making) {
    INFO(command);
    CHECK(account.asked(command) == 1);
  }
}

TEST_CASE("A zone that is only looked for is not made", "[aws]") {
  const AwsAccount account;
  const Ran ran = account.run("shop:zone('shop.example.com', { create = false }) == nil");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("true"));
  CHECK(account.state().at("zones").empty());
}

TEST_CASE("What was cut off is made once, whenever that was", "[aws]") {
  const CutAt moment = GENERATE(from_range(kill_moments()));
  const auto [call, words, kind] =
      GENERATE(std::tuple("shop:key 'alias/shop'", " create-key ", "keys"),
               std::tuple("shop:key 'alias/shop'", " create-alias ", "keys"),
               std::tuple("shop:access_key 'ada'", " create-access-key ", "logins"),
               std::tuple("shop:bucket 'shop-logs'", " create-bucket ", "buckets"),
               std::tuple("shop:zone 'shop.example.com'", " create-hosted-zone ", "zones"),
               std::tuple("shop:copy_image('ami-1', { from = 'us-east-1', name = 'web' })",
                          " copy-image ", "images"));
  static int combination = 0;
  if ((++combination + first_case()) % stride() != 0) {
    return;
  }
  const AwsAccount account;
  const KillingTool tool(account.program(), moment, words, account.environment, "0.3");
  CHECK(account.run(call, tool.environment()).exit == 128 + SIGKILL);
  CHECK(tool.has_killed());
  const Ran resumed = account.resume(tool.environment());
  INFO(words << static_cast<int>(moment) << resumed.err);
  CHECK(resumed.exit == 0);
  CHECK(account.state().at(kind).size() == 1);
}

TEST_CASE("An answer that was lost proves nothing, and a person decides what no probe knows",
          "[aws]") {
  const AwsAccount account;
  const std::string lost = "Read timeout on endpoint URL: \"https://aws.example\"";
  account.set({{"answers_lost", {{"kms create-key", lost}, {"iam create-user", lost}}}});
  const Ran key = account.run("shop:key 'alias/shop'");
  INFO(key.err);
  CHECK(key.exit == 0);
  CHECK(account.state().at("keys").size() == 1);
  const Ran user =
      account.run("shop:call { 'iam', 'create-user', input = { UserName = 'ada' } }.value");
  INFO(user.err);
  CHECK(user.exit == 11);
  CHECK_THAT(user.err,
             ContainsSubstring("aws iam create-user was sent, but no response was received"));
}

TEST_CASE("What AWS refuses is said, and what helps", "[aws]") {
  using Saying = std::tuple<std::string, std::string, std::string>;
  const auto [said, meaning, hint] = GENERATE(
      Saying("The config profile (shop) could not be found", "the profile shop does not exist",
             "aws configure --profile shop"),
      Saying("The SSO session associated with this profile has expired or is otherwise invalid.",
             "the credentials have expired", "aws sso login --profile shop"),
      Saying(refused("ExpiredToken", "The security token included in the request is expired"),
             "the credentials have expired", "aws configure --profile shop"),
      Saying("Unable to locate credentials. You can configure credentials by running \"aws "
             "configure\".",
             "no credentials found", "aws configure --profile shop"),
      Saying(refused("AccessDenied",
                     "User: arn:aws:iam::1:user/ada is not authorized to perform: "
                     "iam:ListUsers on resource: *"),
             "missing IAM permission iam:ListUsers", "an administrator"),
      Saying(refused("UnauthorizedOperation", "You are not authorized"),
             "missing IAM permission iam:ListUsers", "an administrator"),
      Saying("Could not connect to the endpoint URL: \"http://127.0.0.1:1/\"",
             "AWS cannot be reached", "check the network connection"),
      Saying(refused("LimitExceeded", "Cannot exceed quota for UsersPerAccount: 5000"),
             "Cannot exceed quota for UsersPerAccount: 5000 (LimitExceeded)", ""));
  const AwsAccount account;
  account.set({{"fails", {{"iam list-users", said}}}});
  const Ran ran = account.run("shop:call { 'iam', 'list-users', reads = true }.value");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(meaning) && ContainsSubstring(hint));
}

TEST_CASE("A third access key is refused with the two that are there", "[aws]") {
  const AwsAccount account;
  account.set({{"fails",
                {{"iam create-access-key",
                  refused("LimitExceeded", "Cannot exceed quota for AccessKeysPerUser: 2")}}},
               {"logins", {{{"AccessKeyId", "AKIA1"}}, {{"AccessKeyId", "AKIA2"}}}}});
  const Ran ran = account.run("shop:access_key 'ada'");
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("AKIA1, never used; AKIA2, never used") &&
                          ContainsSubstring("aws iam delete-access-key --user-name ada"));
}

TEST_CASE("A bucket of somebody else is never used", "[aws]") {
  const AwsAccount account;
  account.set({{"buckets", {{"shop-logs", {{"owner", "999999999999"}}}}}});
  const Ran ran = account.run("shop:bucket 'shop-logs'");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring("the bucket shop-logs belongs to another account"));
  CHECK(account.asked("s3api put-public-access-block") == 0);
}

TEST_CASE("A policy keeps the statements that nobody has mentioned", "[aws]") {
  const AwsAccount account;
  const std::string call =
      "shop:key('alias/shop', { policy = { { Sid = 'people', Effect = 'Allow', Action = { 'b', 'a' "
      "} } } })";
  CHECK(account.run(call).exit == 0);
  const Json statements =
      Json::parse(account.state().at("keys").at(0).at("policy").get<std::string>()).at("Statement");
  REQUIRE(statements.size() == 2);
  CHECK(statements.at(0).at("Sid") == "root");
  CHECK(statements.at(1).at("Action") == Json({"b", "a"}));
}

TEST_CASE("Another account than before is refused", "[aws]") {
  const AwsAccount account;
  const Ran other = account.run("aws.connect { profile = 'shop', id = '222222222222' }");
  CHECK(other.exit == 1);
  CHECK_THAT(other.err, ContainsSubstring("shop is authenticated to account 111111111111, but "
                                          "account 222222222222 was expected"));
}

TEST_CASE("A secret stands in no argument of aws, and one that AWS makes in no journal", "[aws]") {
  const AwsAccount account;
  const WatchedTool tool(account.program(), account.environment);
  const Ran made = account.run("shop:access_key 'ada'.id", tool.environment());
  INFO(made.err);
  CHECK(made.exit == 0);
  CHECK(tool.places_of_hunter2(account.project, made).empty());
  Environment environment = tool.environment();
  environment["TOKEN"] = "hunter2-hunter2";
  const Ran sent = account.run(
      "shop:call { 'iam', 'create-user', input = { UserName = secret('T', { env = 'TOKEN' }) }, "
      "idempotent = true }.text",
      environment);
  INFO(sent.err);
  CHECK(sent.exit == 0);
  CHECK_THAT(account.state().at("asked").back().at(1).get<std::string>(),
             ContainsSubstring("hunter2-hunter2"));
  CHECK(tool.places_of_hunter2(account.project, sent).empty());
}
