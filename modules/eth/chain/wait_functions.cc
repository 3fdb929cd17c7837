// The primitives wait and batch.
#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/suggestion.h"
#include "engine/module/planned_wait.h"
#include "modules/declaration.h"
#include "modules/eth/chain/newest_receipt.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/read.h"
#include "modules/eth/chain/receipt.h"

namespace runbook::eth {

// Each is in the source of its name.
std::vector<ReadPrimitive> state_reads();
std::vector<ReadPrimitive> block_reads();
std::vector<ReadPrimitive> call_reads();

namespace {

constexpr std::chrono::milliseconds kFirstPause{50};
constexpr std::chrono::milliseconds kLongestPause{1'000};
constexpr std::chrono::minutes kWaitTimeout{10};

std::uint64_t block_of(const Json& receipt) {
  return node_number(node_text(receipt, "blockNumber"));
}

std::string seen(const Json& receipt, std::uint64_t head) {
  return !is_in_block(receipt)
             ? fmt::format("not mined; the latest block is {}", head)
             : fmt::format("mined in block {}; the latest block is {}", block_of(receipt), head);
}

/// True once `depth` blocks hold it: its own and those on top.
bool is_deep(const Json& receipt, std::uint64_t head, std::int64_t depth) {
  return !receipt.is_null() && block_of(receipt) + static_cast<std::uint64_t>(depth) <= head + 1 &&
         is_in_block(receipt);
}

Json settled(const std::string& hash, const Json& receipt) {
  Json result = receipt_result(receipt);
  if (result.value("status", 1) == 0) {
    Error error(Code::transaction_reverted, fmt::format("transaction {} reverted", hash));
    error.detail = {{"hash", hash}};
    throw error.with_effect(EffectDone::none);
  }
  return result;
}

Task<Json> wait_for(Call& call) {
  const std::string hash = transaction_hash(call.options());
  const std::int64_t depth = call.integer_or("confirmations", 1);
  if (depth < 1) {
    refuse(Code::option_invalid, "confirmations must be at least 1");
  }
  ChainClient* client = co_await checked_client(call);
  Clock& clock = call.host().loop.clock();
  const auto deadline = clock.steady() + call.duration_or("timeout", kWaitTimeout);
  std::chrono::milliseconds pause = kFirstPause;
  for (;;) {
    const Json receipt = co_await client->receipt(hash, call.cancel());
    const Head head = co_await client->head(call.cancel());
    if (is_deep(receipt, head.number, depth)) {
      co_await record_receipt(call, *client, receipt);
      const Json priced = co_await priced_receipt(*client, receipt, call.cancel());
      co_return settled(hash, priced);
    }
    if (call.is_dry_run()) {
      skip_wait(fmt::format("transaction {} does not have {} confirmation(s) yet: {}", hash, depth,
                            seen(receipt, head.number)));
    }
    if (clock.steady() >= deadline) {
      refuse(Code::wait_timed_out,
             fmt::format("transaction {} does not have {} confirmation(s): {}", hash, depth,
                         seen(receipt, head.number)));
    }
    co_await client->tick(pause, call.cancel());
    pause = std::min(pause * 2, kLongestPause);
  }
}

std::vector<ReadPrimitive> read_primitives() {
  std::vector<ReadPrimitive> all;
  for (const auto reads : {state_reads, block_reads, call_reads}) {
    std::ranges::move(reads(), std::back_inserter(all));
  }
  return all;
}

const ReadPrimitive& primitive_of(const std::vector<ReadPrimitive>& all, const std::string& name) {
  std::vector<std::string> names;
  for (const ReadPrimitive& primitive : all) {
    if (primitive.function.name == name) {
      return primitive;
    }
    names.emplace_back(primitive.function.name);
  }
  refuse(Code::option_invalid,
         fmt::format("unknown read \"{}\"{}", name, did_you_mean(name, names)),
         "a batch supports these reads: balance, code, nonce, storage, block, receipt, call and "
         "estimate");
}

/// { read = "balance", address = "0x…" }
ChainRead read_of(const Json& item, const std::vector<ReadPrimitive>& all, ArtifactFiles& files) {
  const Json name = item.is_object() ? item.value("read", Json()) : Json();
  if (!name.is_string()) {
    refuse(Code::option_invalid, "expected a table such as { read = \"balance\", address = … }");
  }
  const ReadPrimitive& primitive = primitive_of(all, name.get<std::string>());
  const std::vector<Option> of_chain = chain_options();
  std::vector<std::string> names;
  for (const Option& option : primitive.function.options) {
    if (std::ranges::find(of_chain, option.name, &Option::name) == of_chain.end()) {
      names.emplace_back(option.name);
    }
  }
  for (const auto& [key, value] : item.items()) {
    if (key != "read" && std::ranges::find(names, key) == names.end()) {
      refuse(Code::option_invalid, fmt::format("{} has no option \"{}\"{}", primitive.function.name,
                                               key, did_you_mean(key, names)));
    }
  }
  return primitive.make(item, files);
}

/// An error says which read it is of.
template <typename Work>
auto numbered(std::size_t position, Work work) {
  try {
    return work();
  } catch (Error& error) {
    error.message = fmt::format("eth.batch: read {}: {}", position, error.message);
    throw;
  }
}

ChainRead numbered_read(std::size_t position, ChainRead read) {
  read.take = [position, take = std::move(read.take)](const JsonRpcAnswer& answer) {
    return numbered(position, [&] { return take(answer); });
  };
  if (read.next) {
    read.next = [position, next = std::move(read.next)](const JsonRpcAnswer& answer) {
      std::optional<ChainRead> more = next(answer);
      return more ? std::optional(numbered_read(position, std::move(*more))) : std::nullopt;
    };
  }
  return read;
}

Task<Json> read_batch(Call& call) {
  const std::vector<ReadPrimitive> all = read_primitives();
  std::vector<ChainRead> reads;
  for (const Json& item : call.options().at("reads")) {
    const std::size_t position = reads.size() + 1;
    ChainRead read = numbered(position, [&] { return read_of(item, all, artifact_files(call)); });
    reads.push_back(numbered_read(position, std::move(read)));
  }
  ChainClient* client = co_await checked_client(call);
  co_return co_await ask_all(call, *client, std::move(reads));
}

Function wait_declared() {
  return {
      .name = "wait",
      .effect = Effect::read,
      .summary =
          "Waits until a transaction has the required number of confirmations. The transaction can "
          "be from any sender.",
      .options = joined(
          {hash_option(),
           with_fallback(
               {"confirmations", Type::integer, Required::no,
                "required confirmations, counting the block that contains the transaction"},
               1),
           with_fallback({"timeout", Type::duration, Required::no, "maximum time to wait"}, "10m")},
          chain_options()),
      .returns = {"table", "the receipt, as in eth.receipt", receipt_fields()},
      .errors =
          chain_errors({Code::transaction_reverted, Code::wait_timed_out, Code::option_invalid}),
      .tagged = true,
      .run = wait_for};
}

Function batch_declared() {
  return {
      .name = "batch",
      .effect = Effect::read,
      .summary =
          "Runs several reads in one batch: balance, code, nonce, storage, block, receipt, "
          "call and estimate.",
      .options = joined(
          {{.name = "reads",
            .type = Type::list,
            .required = Required::yes,
            .help = "list of reads, such as { read = \"balance\", address = … }. In each entry, "
                    "the read field names the function and the other fields are its options",
            .rest = true}},
          chain_options()),
      .returns = {"any[]", "the results, in the order of the reads"},
      .errors = chain_errors({Code::transaction_reverted, Code::abi_data_invalid,
                              Code::address_invalid, Code::option_invalid}),
      .tagged = true,
      .run = read_batch};
}

}  // namespace

std::vector<Function> read_functions() {
  std::vector<Function> functions;
  for (ReadPrimitive& primitive : read_primitives()) {
    functions.push_back(std::move(primitive.function));
  }
  functions.push_back(wait_declared());
  functions.push_back(batch_declared());
  return functions;
}

}  // namespace runbook::eth
