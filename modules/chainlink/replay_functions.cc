// replay: declared and called.

#include <fmt/format.h>

#include "engine/base/text/shown_text.h"
#include "modules/chainlink/document.h"
#include "modules/chainlink/node_options.h"
#include "modules/chainlink/preview.h"
#include "modules/declaration.h"

namespace runbook::chainlink {

namespace {

Task<Json> replay(Call& call) {
  const std::string block = digits_option(call, "block");
  const std::string chain = digits_option(call, "chain_id");
  if (block.find_first_not_of('0') == std::string::npos) {
    refuse(Code::option_invalid, "option \"block\" (the first block to replay) must be at least 1");
  }
  Node node(call);
  std::string path =
      fmt::format("/v2/replay_from_block/{}?evmChainID={}&force=false", block, chain);
  const Json document = co_await node.send("POST", std::move(path), Json::object());
  const Resource started = resource_of(node, document);
  Json result = {{"block", block}, {"chain_id", chain}};
  result["message"] = text_or_null(node, started.attributes, "message");
  co_return result;
}

std::string describe_replay(Call& call) {
  return action_on_node(
      call, fmt::format("replay chain {} from block {}", value_text(call.options().at("chain_id")),
                        value_text(call.options().at("block"))));
}

}  // namespace

std::vector<Function> replay_functions() {
  return {
      {.name = "replay",
       .effect = Effect::idempotent,  // logs that were seen already are not processed again
       .summary = "Makes the node replay a chain's logs from a given block, so that a job sees "
                  "events that were emitted before the job was created.",
       .options = with_connection(
           {{"block", Type::data, Required::yes,
             "first block to replay (at least 1), such as the block in which setConfig was called"},
            {"chain_id", Type::data, Required::yes, "EVM chain ID, such as 1 or \"1\""}}),
       .returns = table_with({{"block", "string", "block number as a decimal string"},
                              {"chain_id", "string", "chain ID as a decimal string"},
                              {"message", "string?", "message from the node"}}),
       .errors = with_connection_errors({Code::chainlink_not_found}),
       .run = replay,
       .describe = describe_replay,
       .reverts_nothing = true}};
}

}  // namespace runbook::chainlink
