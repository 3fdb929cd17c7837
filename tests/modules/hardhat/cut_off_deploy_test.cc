// What becomes of a hardhat.deploy that was cut off, and of the transactions that it left open.

#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "tests/modules/hardhat/deploying_project.h"

using namespace runbook;
using namespace runbook::test;

TEST_CASE("An open transaction of a killed deploy is mined and gets its file before Hardhat runs",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  project.hardhat(
      "test ! -e deployments/local/.pendingTransactions && "
      "test -f deployments/local/Steps.json");
  SECTION("its receipt is there") {
    project.chain.set([](FakeChain::State& state) {
      state.count = 1;
      state.receipts[kHash] = DeployingProject::receipt(1);
    });
    project.deploy();
    CHECK(project.chain.state().sent.empty());
  }
  SECTION("its bytes are sent again") {
    project.chain.set([](FakeChain::State& state) {
      state.mined_when_sent[kHash] = DeployingProject::receipt(1);
    });
    project.deploy();
    REQUIRE(project.chain.state().sent.size() == 1);
    CHECK_THAT(project.chain.state().sent.front(), Catch::Matchers::StartsWith("0x02f9"));
  }
  const Json file = Json::parse(project.read("deployments/local/Steps.json"));
  CHECK(file.at("address") == kFirst);
  CHECK(file.at("receipt").at("blockNumber") == 2);
  CHECK(file.at("receipt").at("gasUsed") == "16");
  CHECK(file.at("transactionHash") == kHash);
  CHECK(project.read("deployments/local/.chainId") == "31337");
}

TEST_CASE("An open transaction that failed, or whose nonce another one used, is forgotten",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  SECTION("failed") {
    project.chain.set([](FakeChain::State& state) {
      state.count = 1;
      state.receipts[kHash] = DeployingProject::receipt(0);
    });
  }
  SECTION("replaced") {
    project.chain.set([](FakeChain::State& state) {
      state.count = 1;
      state.transactions = Json::array({DeployingProject::first_transaction("0x0bb0")});
    });
  }
  project.deploy();
  CHECK(project.read("deployments/local/.pendingTransactions").empty());
  CHECK(project.read("deployments/local/Steps.json").empty());
  CHECK(project.chain.state().sent.empty());
}

TEST_CASE("An open transaction that stays open stops the deploy before Hardhat would ask",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  const Error open = project.deploy_error({{"patience", "10ms"}});
  CHECK(open.code == Code::transaction_open);
  CHECK_THAT(open.message, ContainsSubstring(kHash));
  project.chain.set([](FakeChain::State& state) { state.refusal = "insufficient funds"; });
  const Error refused = project.deploy_error();
  CHECK(refused.code == Code::transaction_refused);
  CHECK_THAT(refused.message, ContainsSubstring("insufficient funds"));
  CHECK_FALSE(project.was_called());
  for (const char* known : {"already known", "AlreadyKnown"}) {
    project.chain.set([&](FakeChain::State& state) { state.refusal = known; });
    CHECK(project.deploy_error({{"patience", "10ms"}}).code == Code::transaction_open);
  }
}

TEST_CASE("An open transaction that was mined counts once, though the next one is refused",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  const std::string bytes = "\x01";
  const std::string next = "0x" + to_hex(keccak256(bytes));
  Json pending = Json::parse(project.read("deployments/local/.pendingTransactions"));
  pending[next] = {{"rawTx", "0x" + to_hex(bytes)}, {"decoded", {{"from", kSender}, {"nonce", 1}}}};
  project.write("deployments/local/.pendingTransactions", pending.dump());
  project.chain.set(
      [](FakeChain::State& state) { state.mined_when_sent[kHash] = DeployingProject::receipt(1); });
  project.chain.on_question([](FakeChain::State& state) {
    state.refusal = state.sent.empty() ? "" : "insufficient funds";
  });
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK(project.deploy_error().code == Code::transaction_refused);
    const Json left = Json::parse(project.read("deployments/local/.pendingTransactions"));
    CHECK(left.size() == 1);
    CHECK(left.contains(next));
    CHECK(Json::parse(project.read("deployments/local/Steps.json")).at("numDeployments") == 1);
  }
}

TEST_CASE("What runbook completes of a cut-off deploy is what hardhat-deploy writes",
          "[hardhat_module]") {
  DeployingProject project;
  project.hardhat("exit 0");
  project.write("deployments/local/Steps.json",
                std::string(R"({"numDeployments":1,"abi":[],"address":")") + kFirst + "\"}");
  const Json place = Json::array({{{"start", 1}, {"length", 20}}});
  project.leave_pending("Steps", {{"bytecode", "0x73" + std::string(kFirstLower).substr(2) + "00"},
                                  {"linkReferences", {{"a.sol", {{"Library", place}}}}},
                                  {"solcInputHash", "57124b"},
                                  {"solcInput", "{}"}});
  project.chain.set([](FakeChain::State& state) {
    state.count = 1;
    Json receipt = DeployingProject::receipt(1);
    const Json log{
        {"transactionIndex", "0x0"}, {"blockNumber", "0x2"},    {"transactionHash", kHash},
        {"address", kFirstLower},    {"topics", Json::array()}, {"data", "0x"},
        {"logIndex", "0x3"},         {"blockHash", "0x01"},     {"removed", false}};
    receipt["logs"] = Json::array({log});
    state.receipts[kHash] = receipt;
  });
  project.deploy();
  const Json file = Json::parse(project.read("deployments/local/Steps.json"));
  CHECK(file.at("numDeployments") == 2);
  CHECK(file.at("libraries") == Json{{"Library", kFirst}});
  CHECK(file.at("receipt").at("logs").at(0).at("logIndex") == 3);
  CHECK(file.at("receipt").at("logs").at(0).at("address") == kFirst);
  CHECK_FALSE(file.at("receipt").at("logs").at(0).contains("removed"));
  CHECK(project.read("deployments/local/solcInputs/57124b.json") == "{}");
}

TEST_CASE("A proxy whose deploy was cut off gets the file that hardhat-deploy goes on with",
          "[hardhat_module]") {
  DeployingProject project;
  project.hardhat("test -f deployments/local/Token.json");
  const std::string implementation = "0000000000000000000000000000000000000011";
  const Json shared{{"type", "function"}, {"name", "name"}, {"inputs", Json::array()}};
  const Json own{{"type", "function"}, {"name", "mint"}, {"inputs", {{{"type", "uint256"}}}}};
  const Json constructor{{"type", "constructor"}, {"inputs", {{{"type", "address"}}}}};
  project.write(
      "deployments/local/Token_Implementation.json",
      Json{{"address", "0x" + implementation}, {"abi", {{{"type", "constructor"}}, shared, own}}}
          .dump());
  project.leave_pending("Token_Proxy", {{"abi", {constructor, shared}}});
  project.chain.set([&](FakeChain::State& state) {
    state.count = 1;
    state.receipts[kHash] = DeployingProject::receipt(1);
    state.storage[kFirstLower] = "0x" + std::string(24, '0') + implementation;
  });
  project.deploy({{"expect", {"Token", "Token_Proxy"}}});
  const Json file = Json::parse(project.read("deployments/local/Token.json"));
  CHECK(file.at("address") == kFirst);
  CHECK(file.at("implementation") == "0x" + implementation);
  CHECK(file.at("abi") == Json{shared, own, constructor});
  CHECK(file.at("numDeployments") == 1);
  const std::string other = "0000000000000000000000000000000000000022";
  project.chain.set([&](FakeChain::State& state) {
    state.storage[kFirstLower] = "0x" + std::string(24, '0') + other;
  });
  const Error error = project.deploy_error();
  CHECK(error.code == Code::hardhat_deployment_missing);
  CHECK_THAT(error.message, ContainsSubstring(implementation) && ContainsSubstring(other));
}

TEST_CASE("An open transaction whose nonce is used is kept until it is seen what used it",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  project.chain.set([](FakeChain::State& state) { state.count = 1; });
  SECTION("itself, of which this node has no receipt yet") {
    project.chain.set([](FakeChain::State& state) {
      state.transactions = Json::array({DeployingProject::first_transaction(kHash)});
    });
  }
  SECTION("the node does not say") {}
  const Error open = project.deploy_error({{"patience", "600ms"}});
  CHECK(open.code == Code::transaction_open);
  CHECK_THAT(open.message, ContainsSubstring("is unknown after") && ContainsSubstring(kHash));
  CHECK_THAT(project.read("deployments/local/.pendingTransactions"), ContainsSubstring(kHash));
  CHECK_FALSE(project.was_called());
}

TEST_CASE("A node that falls silent while it is asked what used a nonce is unreachable",
          "[hardhat_module]") {
  DeployingProject project;
  project.leave_pending();
  project.chain.set([](FakeChain::State& state) {
    state.count = 1;
    state.silent_block = "0x" + std::to_string(FakeChain::kHead - 1);
  });
  const Error silent = project.deploy_error();
  CHECK(silent.code == Code::hardhat_unreachable);
  CHECK(silent.transient);
  CHECK_THAT(project.read("deployments/local/.pendingTransactions"), ContainsSubstring(kHash));
  CHECK_FALSE(project.was_called());
}

TEST_CASE("A cut-off deploy goes on where the files tell all that its account created",
          "[hardhat_module]") {
  DeployingProject project;
  const Json begun{{"sender", kSender}, {"nonce", 0}};
  CHECK(project.probe_after(begun).kind == Outcome::Kind::not_done);
  project.chain.set([](FakeChain::State& state) { state.count = state.pending_count = 1; });
  const Outcome unnoted = project.probe_after(begun);
  CHECK(unnoted.kind == Outcome::Kind::cannot_tell);
  CHECK_THAT(unnoted.text, ContainsSubstring(std::string(kFirst) + " (nonce 0)"));
  CHECK(project.probe_after(Json::object()).kind == Outcome::Kind::not_done);
  project.write("deployments/local/Token.json", kToken);
  CHECK(project.probe_after(begun).kind == Outcome::Kind::not_done);
  project.chain.set([](FakeChain::State& state) { state.pending_count = 2; });
  CHECK(project.probe_after(begun).kind == Outcome::Kind::in_progress);
  project.leave_pending();
  CHECK(project.probe_after(begun).kind == Outcome::Kind::not_done);
}

TEST_CASE("A cut-off deploy of another chain is for a person to judge", "[hardhat_module]") {
  DeployingProject project;
  CHECK(project.probe_after({{"genesis", "0x00bb"}}).kind == Outcome::Kind::cannot_tell);
  project.write("deployments/local/Token.json", kToken);
  project.chain.set([](FakeChain::State& state) { state.code.clear(); });
  const Outcome reset = project.probe_after(Json::object());
  CHECK(reset.kind == Outcome::Kind::cannot_tell);
  CHECK_THAT(reset.text, ContainsSubstring("Token has no code"));
}

TEST_CASE("A file that was cut off while Hardhat wrote it is for a person to judge",
          "[hardhat_module]") {
  DeployingProject project;
  project.write("deployments/local/.pendingTransactions", "{ \"0x01\": { \"na");
  const Outcome torn = project.probe_after({{"sender", kSender}, {"nonce", 0}});
  CHECK(torn.kind == Outcome::Kind::cannot_tell);
  CHECK_THAT(torn.text, ContainsSubstring("the account's latest transactions"));
  CHECK(project.deploy_error().code == Code::json_invalid);
  project.write("deployments/local/.pendingTransactions", "[1]");
  CHECK(project.deploy_error().code == Code::json_invalid);
}

TEST_CASE("A deploy of thousands of transactions is not looked through", "[hardhat_module]") {
  DeployingProject project;
  project.chain.set([](FakeChain::State& state) { state.count = state.pending_count = 2000; });
  CHECK(project.probe_after({{"sender", kSender}, {"nonce", 0}}).kind ==
        Outcome::Kind::cannot_tell);
}

TEST_CASE("Without a sender every account of the network is looked at after a cut",
          "[hardhat_module]") {
  constexpr const char* kOther = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";
  DeployingProject project;
  const bool is_only = GENERATE(true, false);
  Json options = project.configured(
      {{"accounts", is_only ? Json::array({kSender}) : Json::array({kOther, kSender})}});
  options["url"] = project.chain.url();
  RecordedCall call = project.make("deploy", options, {project.prepare("deploy", options).data});
  project.run("deploy", call);
  CHECK(call.intent().at("nonces").size() == (is_only ? 1 : 2));
  CHECK(call.held.size() == (is_only ? 1 : 0));
  const Intent begun{call.intent(), {}};
  CHECK(project.probe("deploy", options, begun).kind == Outcome::Kind::not_done);
  std::filesystem::remove_all(project.path("deployments"));
  project.chain.set([](FakeChain::State& state) { state.count = state.pending_count = 1; });
  const Outcome cut = project.probe("deploy", options, begun);
  CHECK(cut.kind == Outcome::Kind::cannot_tell);
  CHECK_THAT(cut.text, ContainsSubstring(std::string(kFirst) + " (nonce 0)"));
}
