// hardhat.deploy: what it returns, what it refuses, and whose nonces it holds.

#include "tests/modules/hardhat/deploying_project.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("A deploy returns what stands on the chain, and whether it is new", "[hardhat_module]") {
  DeployingProject project;
  const Json first = project.deploy({{"tags", {"a", "b"}}, {"expect", {"Token"}}});
  CHECK(project.read("arguments") == "--network\nlocal\ndeploy\n--tags\na,b\n");
  CHECK(first.at("chain_id") == 31337);
  CHECK(first.at("contracts").at("Token").at("address") == kFirst);
  CHECK(first.at("contracts").at("Token").at("args").at(0) == "7");
  CHECK(first.at("contracts").at("Token").at("new") == true);
  CHECK(project.deploy().at("contracts").at("Token").at("new") == false);
}

TEST_CASE("Exit 0 is not enough: what was expected must be there, with its code",
          "[hardhat_module]") {
  DeployingProject project;
  const Error other = project.deploy_error({{"expect", {"Token", "Sale"}}});
  CHECK(other.code == Code::hardhat_deployment_missing);
  CHECK_THAT(other.message, ContainsSubstring("saved no deployment of Sale"));
  std::filesystem::remove_all(project.path("deployments"));
  project.hardhat("exit 0");
  CHECK(project.deploy_error().code == Code::hardhat_deployment_missing);
  CHECK_NOTHROW(project.deploy({{"expect", Json::array()}}));
  project.hardhat("mkdir -p deployments/local && cp Token.json deployments/local/");
  project.chain.set([](FakeChain::State& state) { state.code.clear(); });
  CHECK_THAT(project.deploy_error().message, ContainsSubstring("Token has no code at"));
}

TEST_CASE("A prompt, a node that is down, another chain: each has its number", "[hardhat_module]") {
  DeployingProject project;
  project.hardhat(project.as_recorded("prompt", 0));
  CHECK(project.deploy_error().code == Code::hardhat_prompted);
  project.hardhat(project.as_recorded("HH108", 1));
  CHECK(project.deploy_error().code == Code::hardhat_unreachable);
  CHECK(project.deploy_error({{"chain_id", 1}}).code == Code::chain_mismatch);
  const std::string nowhere = "http://127.0.0.1:" + std::to_string(closed_port());
  const Error down = project.deploy_error({{"url", nowhere}});
  CHECK(down.code == Code::hardhat_unreachable);
  CHECK(down.transient);
}

TEST_CASE("A folder of a chain that is no more is refused before Hardhat is asked",
          "[hardhat_module]") {
  DeployingProject project;
  project.deploy();
  std::filesystem::remove(project.path("arguments"));
  project.chain.set([](FakeChain::State& state) { state.code[kFirstLower] = "0x6002"; });
  const Error other = project.deploy_error();
  CHECK(other.code == Code::hardhat_deployment_missing);
  CHECK_THAT(other.message, ContainsSubstring("Token has different code at"));
  project.write("deployments/local/.chainId", "1");
  const Error foreign = project.deploy_error();
  CHECK(foreign.code == Code::chain_mismatch);
  CHECK_FALSE(project.was_called());
  CHECK(project.deploy_error({{"stale", "keep"}}).code == Code::option_invalid);
}

TEST_CASE("The accounts that send are held, and open transactions of another run go first",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  project.chain.set(
      [](FakeChain::State& state) { state.mined_when_sent[kHash] = DeployingProject::receipt(1); });
  const Json options = project.options({{"sender", "0x00000000000000000000000000000000000000AA"}});
  const Json intent = project.prepare("deploy", options).data;
  RecordedCall busy = project.make("deploy", options, {intent});
  OpenIntent open;
  open.run = "7f3a-lucky-heron";
  open.step = "pay";
  busy.open = {open};
  try {
    project.run("deploy", busy);
    FAIL("it deployed");
  } catch (const Error& error) {
    CHECK(error.code == Code::sender_busy);
    CHECK_THAT(error.hint, ContainsSubstring("7f3a-lucky-heron"));
  }
  CHECK_FALSE(project.was_called());
  RecordedCall call = project.make("deploy", options, {intent});
  project.run("deploy", call);
  CHECK(call.leases ==
        std::vector<std::string>{"eth/0x00aa/31337/0x00000000000000000000000000000000000000aa",
                                 std::string("eth/0x00aa/31337/") + kSender,
                                 "eth/0x00aa/31337/0x00000000000000000000000000000000000000aa"});
  CHECK(call.held == std::vector<std::string>{call.leases.front()});
}

TEST_CASE("A transaction sent between noting the nonce and holding the account is not Hardhat's",
          "[hardhat_module]") {
  DeployingProject project;
  const Json options = project.options();
  RecordedCall call = project.make("deploy", options, {project.prepare("deploy", options).data});
  project.chain.on_question(
      [&](FakeChain::State& state) { state.count = call.leases.size() < 2 ? 0 : 1; });
  project.run("deploy", call);
  CHECK(call.intent().at("nonces").at(kSender) == 1);
  CHECK(call.held.size() == 1);
}

TEST_CASE("A Hardhat that failed after its account created what no file tells has no known end",
          "[hardhat_module]") {
  DeployingProject project;
  project.hardhat(project.as_recorded("HH108", 1));
  CHECK(project.deploy_error().effect == EffectDone::none);
  std::filesystem::remove(project.path("arguments"));
  project.chain.on_question([&](FakeChain::State& state) {
    state.count = state.pending_count = project.was_called() ? 1 : 0;
  });
  const Error error = project.deploy_error();
  CHECK(error.code == Code::hardhat_unreachable);
  CHECK(error.effect == EffectDone::unknown);
  CHECK_THAT(error.message, ContainsSubstring(std::string(kFirst) + " (nonce 0)"));
}

TEST_CASE("An address that a script only registered is not looked up", "[hardhat_module]") {
  DeployingProject project;
  project.write("deployments/local/Admin.json",
                R"({"address":"0x00000000000000000000000000000000000000aa","abi":[]})");
  CHECK(project.deploy().at("contracts").contains("Admin"));
}

TEST_CASE("A stale folder may be removed, one of this chain is kept", "[hardhat_module]") {
  DeployingProject project;
  project.write(
      "deployments/local/Old.json",
      R"({"address":"0x00000000000000000000000000000000000000aa","transactionHash":"0x01"})");
  const Json deployed = project.deploy({{"stale", "remove"}});
  CHECK(deployed.at("contracts").size() == 1);
  project.hardhat("test -f deployments/local/Token.json");
  CHECK_NOTHROW(project.deploy({{"stale", "remove"}}));
}

TEST_CASE("Without a url the network is what hardhat.config says", "[hardhat_module]") {
  DeployingProject project;
  project.hardhat("mkdir -p elsewhere/local && cp Token.json elsewhere/local/");
  Json options = project.configured(
      {{"deployments", project.path("elsewhere")}, {"artifacts", project.path("artifacts")}});
  const Json deployed = project.run_once("deploy", options);
  CHECK(deployed.at("contracts").contains("Token"));
  CHECK(project.read("asked") == "local\n-r hardhat/register\n");  // which loads TypeScript, too
  project.configured({{"url", nullptr}});
  options["tags"] = {"other"};  // asked once in a session for the same options
  CHECK(project.once_error("deploy", options).code == Code::hardhat_network_unknown);
}

TEST_CASE("A Hardhat that hardhat-deploy does not work with is named", "[hardhat_module]") {
  DeployingProject project;
  project.write("node_modules/hardhat/package.json", R"({"version":"4.1.0"})");
  const Error error = project.deploy_error();
  CHECK(error.code == Code::tool_version);
  CHECK_THAT(error.message,
             ContainsSubstring("needs Hardhat 2 or 3") && ContainsSubstring("is Hardhat 4.1.0"));
  CHECK_FALSE(project.was_called());
  project.write("node_modules/hardhat/package.json", R"({"version":"2.29.1"})");
  CHECK_NOTHROW(project.deploy(project.configured(Json::object())));
}

TEST_CASE("The same deploy is the same by another URL and with another key", "[hardhat_module]") {
  DeployingProject project;
  const Function& deploy = project.function("deploy");
  const auto identity_of = [&](const Json& more) {
    RecordedCall call = project.make("deploy", project.options(more));
    return deploy.identity(call);
  };
  CHECK(identity_of({{"url", "http://other"}}) == identity_of({{"env", {{"KEY", "another"}}}}));
  CHECK(identity_of({{"tags", {"a"}}}) != identity_of({{"tags", {"b"}}}));
}
