// deploy: declared and called.
#include <fmt/format.h>

#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/receipt.h"
#include "modules/eth/contracts/contract_call.h"
#include "modules/eth/contracts/init_code.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/sending/options.h"
#include "modules/eth/sending/preview.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

TransactionRequest deploy_request(Call& call) {
  Artifact artifact = *artifact_files(call).read(call.options().at("artifact"));
  if (call.has("abi")) {
    artifact.abi = given_abi(call.options(), artifact_files(call), AbiEntry::Kind::constructor);
    artifact.has_abi = true;
  }
  TransactionRequest request;
  request.value = quantity_option(call.options(), "value").value_or(Bigint());
  request.data = init_code(artifact, call.options().value("libraries", Json()),
                           call.options().value("args", Json()));
  request.subject = fmt::format("the constructor of {}", artifact.file);
  request.abi = std::move(artifact.abi);
  return request;
}

/// The artefact may be gone or another since: what was sent stands in the intent.
Task<Outcome> probe_deploy(Call& call) {
  TransactionRequest request;
  request.subject = "the constructor";
  co_return co_await probe_transaction(call, std::move(request));
}

Function deploy_declared() {
  return {.name = "deploy",
          .effect = Effect::once,
          .summary =
              "Deploys a contract at most once and waits until its code is on the chain. The "
              "contract address is taken from the receipt.",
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
               {"value", Type::data, Required::no, "wei to send to the constructor"}},
              sending_options()),
          .returns = table_with(with_receipt({{"address", "string", "contract address"},
                                              {"status", "integer", "always 1 (success)"},
                                              {"nonce", "integer"}})),
          .errors = sending_errors({Code::abi_value_invalid, Code::artifact_invalid}),
          .tagged = true,
          .identity = request_identity<deploy_request>,
          .run = run_request<deploy_request>,
          .prepare = prepare_request<deploy_request>,
          .probe = probe_deploy,
          .evidence = Evidence::remote,
          .describe = describe_deploy,
          .preview = preview_request<deploy_request>};
}

}  // namespace

std::vector<Function> deploy_functions() {
  return {deploy_declared()};
}

}  // namespace runbook::eth
