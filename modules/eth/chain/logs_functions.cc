// logs: declared and called. A range that the node refuses is asked for in halves.
#include <fmt/format.h>

#include <algorithm>

#include "engine/io/rpc/node_answer.h"
#include "modules/declaration.h"
#include "modules/eth/chain/current_state.h"
#include "modules/eth/chain/log_filter.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/piece_size.h"
#include "modules/eth/chain/read.h"

namespace runbook::eth {

namespace {

constexpr int kNoSuchMethod = -32601;
constexpr int kGatewayTimeout = 504;
/// An answer that took longer is not asked for in larger pieces.
constexpr std::chrono::milliseconds kQuick{2'000};

struct BlockRange {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

/// Nodes refuse ranges by number of blocks, by number of logs and by size of the answer, each with
/// other words: whatever they refuse may be too much, unless it is one block.
bool may_be_too_much(const Json& error, const BlockRange& range) {
  const ReadAnswer answer = read_answer(error);
  return range.first < range.last && error.value("code", Json()) != kNoSuchMethod &&
         answer != ReadAnswer::later && answer != ReadAnswer::behind;
}

bool is_too_much(const Error& error) {
  return error.code == Code::http_too_large || error.code == Code::http_timed_out ||
         (error.code == Code::http_status && error.detail.value("status", 0) == kGatewayTimeout);
}

Task<JsonRpcAnswer> ask_range(Call& call, ChainClient& client, const LogFilter& filter,
                              BlockRange range) {
  Json wanted = filter.filter;
  wanted["fromBlock"] = hex_number(range.first);
  wanted["toBlock"] = hex_number(range.last);
  JsonRpcCall request{"eth_getLogs", Json::array({std::move(wanted)})};
  std::optional<Error> too_much;
  try {
    co_return co_await ask_current(call, client, std::move(request));
  } catch (const Error& error) {
    if (!is_too_much(error) || range.first == range.last) {
      throw;
    }
    too_much = error;
  }
  JsonRpcAnswer refused;
  refused.error = {{"message", too_much->message}};
  co_return refused;
}

Json range_parameter(const Json& options, const char* name) {
  const Json block = block_parameter(options, name);
  if (block.is_object()) {
    refuse(Code::option_invalid, fmt::format("{} must be a block number or tag, not a hash", name));
  }
  return block;
}

/// The number of a tag, or of a number.
Task<std::uint64_t> number_of(Call& call, ChainClient& client, Json block) {
  if (block.get_ref<const std::string&>().starts_with("0x")) {
    co_return node_number(block);
  }
  if (block == "latest" || block == "pending") {
    const Head head = co_await current_head(call, client);
    co_return head.number;
  }
  Json params = Json::array({std::move(block), false});
  const Json found = co_await client.read("eth_getBlockByNumber", std::move(params), call.cancel());
  co_return found.is_object() ? node_number(node_text(found, "number")) : 0;
}

void check_alternatives(const std::string& name, const Json& value) {
  if (value.is_array() && value.empty()) {
    refuse(
        Code::option_invalid,
        fmt::format("eth.logs: {} is an empty list, which nodes treat as matching every log", name),
        fmt::format("skip the call if the list is empty, or omit {} to accept any value", name));
  }
}

void check_empty_lists(Call& call) {
  check_alternatives("address", call.options().value("address", Json()));
  const Json where = call.options().value("where", Json::object());
  for (const auto& [name, value] : where.items()) {
    check_alternatives("where." + name, value);
  }
}

Task<Json> read_logs(Call& call) {
  const LogFilter filter = log_filter(call.options(), artifact_files(call));
  check_empty_lists(call);
  const Json from = range_parameter(call.options(), "from_block");
  const Json to = range_parameter(call.options(), "to_block");
  ChainClient* client = co_await checked_client(call);
  BlockRange all;
  all.first = co_await number_of(call, *client, from);
  all.last = co_await number_of(call, *client, to);
  Json logs = Json::array();
  PieceSize blocks(all.last + 1);
  Clock& clock = call.host().loop.clock();
  while (all.first <= all.last) {
    const BlockRange range{all.first, std::min(all.last, all.first + blocks.size() - 1)};
    const std::uint64_t size = range.last - range.first + 1;
    const auto asked = clock.steady();
    const JsonRpcAnswer answer = co_await ask_range(call, *client, filter, range);
    if (!answer.error.is_null() && may_be_too_much(answer.error, range)) {
      blocks.refused(size);
      continue;
    }
    for (const Json& log : node_result(answer, "eth_getLogs")) {
      logs.push_back(decoded_log(filter, log));
    }
    if (clock.steady() - asked < kQuick) {
      blocks.answered(size);
    }
    all.first = range.last + 1;
  }
  co_return logs;
}

}  // namespace

std::vector<Function> logs_functions() {
  return {
      {.name = "logs",
       .effect = Effect::read,
       .summary = "Returns the decoded event logs in a block range. A range that the node rejects "
                  "as too large is split into smaller requests.",
       .options = joined(
           {positional({"event", Type::string, Required::no,
                        "event signature, such as \"Transfer(address indexed from, address indexed "
                        "to, uint256 value)\", or an event name if the abi option is set; default: "
                        "all events"}),
            {"address", Type::data, Required::no,
             "contract address or list of addresses; default: all contracts"},
            {"abi", Type::data, Required::no,
             "contract ABI, as in eth.call: a list, an artifact or an artifact path"},
            {"where", Type::table, Required::no,
             "filter on indexed arguments: a table that maps each argument name to a value, or to "
             "a list of accepted values"},
            {"from_block", Type::data, Required::yes,
             "first block: a number, or one of the tags latest, safe, finalized and earliest"},
            with_fallback({"to_block", Type::data, Required::no, "last block (inclusive)"},
                          "latest")},
           chain_options()),
       .returns = {"table[]",
                   "",
                   {{"address", "string", "contract address"},
                    {"block", "bigint", "block number"},
                    {"block_hash", "string"},
                    {"hash", "string", "transaction hash"},
                    {"index", "integer", "log index in the block"},
                    {"topics", "string[]"},
                    {"data", "string"},
                    {"name", "string?",
                     "event name; nil if the log does not match a requested event"},
                    {"signature", "string?"},
                    {"arguments", "table?", "event arguments, decoded as in eth.decode_event"}}},
       .errors =
           chain_errors({Code::abi_invalid, Code::abi_entry_unclear, Code::abi_value_invalid,
                         Code::address_invalid, Code::artifact_invalid, Code::option_invalid}),
       .tagged = true,
       .run = read_logs}};
}

}  // namespace runbook::eth
