// The declarations of deploy and deployed.
#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/receipt.h"
#include "modules/eth/deployments/address_book.h"
#include "modules/eth/sending/deployment.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/sending/options.h"

namespace runbook::eth {

namespace {

Function deploy_declared() {
  return {
      .name = "deploy",
      .effect = Effect::once,
      .summary =
          "Deploys a contract at most once and waits until its code is on the chain. The "
          "contract address is taken from the receipt. With the option name or salt, an existing "
          "contract is reused.",
      .options = joined(
          {{"artifact", Type::data, Required::yes,
            "path of a Hardhat, hardhat-deploy, Foundry, Remix or solc artifact, relative to "
            "the project root, or the contents of such a file"},
           {"args", Type::data, Required::no,
            "constructor arguments: a list or a table keyed by name"},
           {"abi", Type::data, Required::no,
            "ABI to use if the artifact has none, such as { \"constructor(uint256 supply)\" }"},
           {"libraries", Type::table, Required::no,
            "library addresses keyed by name, such as \"Math\" or \"contracts/Math.sol:Math\""},
           {"value", Type::data, Required::no, "wei to send to the constructor"},
           {"name", Type::string, Required::no,
            "records the contract in the project state under this name, for this chain. Later "
            "calls reuse it, and fail if the init code, value or salt has changed"},
           {"redeploy", Type::boolean, Required::no,
            "true: if the named deployment has changed, deploy a new contract instead of failing"},
           {"salt", Type::string, Required::no,
            "deploys with CREATE2: 0x and up to 64 hex digits. The constructor's msg.sender is the "
            "factory, not the sender"}},
          sending_options()),
      .returns = table_with(
          with_receipt({{"address", "string", "contract address"},
                        {"status", "integer", "always 1 (success)"},
                        {"nonce", "integer"},
                        {"reused", "boolean?",
                         "with name or salt: true if the contract existed and nothing was sent"}})),
      .errors =
          sending_errors({Code::abi_value_invalid, Code::artifact_invalid, Code::deployment_changed,
                          Code::deployment_missing, Code::deployment_pending, Code::lock_held}),
      .tagged = true,
      .identity = deploy_identity,
      .run = run_deploy,
      .prepare = prepare_deploy,
      .probe = probe_deploy,
      .evidence = Evidence::remote,
      .describe = describe_deploy,
      .preview = preview_deploy};
}

Task<Json> run_deployed(Call& call) {
  const KnownChain chain = co_await chain_of(call);
  const std::vector<DeploymentRecord> records = co_await find_deployments(call, chain.identity);
  if (records.empty()) {
    call.log(Stream::err, not_recorded_text(call, chain.identity));
    co_return Json();
  }
  Json result = deployment_fields(records.back().fields);
  result["earlier"] = Json::array();
  for (auto record = records.rbegin() + 1; record != records.rend(); ++record) {
    result["earlier"].push_back(record->text("address"));
  }
  co_return result;
}

Function deployed_declared() {
  return {.name = "deployed",
          .effect = Effect::read,
          .summary = "Looks up a named deployment on this chain, and checks that its code exists.",
          .options = joined({positional({"name", Type::string, Required::yes,
                                         "the name that was passed to eth.deploy"})},
                            chain_options()),
          .returns = {"table?",
                      "nil if the name has no deployment on this chain",
                      {{"address", "string", "address of the newest deployment"},
                       {"earlier", "string[]", "addresses that it replaced, the newest first"},
                       {"hash", "string?",
                        "transaction hash; nil if runbook did not send the transaction"},
                       {"block", "bigint?"},
                       {"block_hash", "string?"},
                       {"from", "string?"},
                       {"nonce", "integer?"}}},
          .errors = chain_errors({Code::deployment_missing, Code::deployment_pending,
                                  Code::address_invalid, Code::option_invalid}),
          .tagged = true,
          .run = run_deployed};
}

}  // namespace

std::vector<Function> deploy_functions() {
  return {deploy_declared(), deployed_declared()};
}

}  // namespace runbook::eth
