#include "modules/eth/chain/read.h"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/eth/chain/current_state.h"
#include "modules/eth/chain/newest_receipt.h"
#include "modules/eth/chain/receipt.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

struct Gathering {
  explicit Gathering(Loop& loop) : done(loop) {}

  std::vector<Json> results;
  std::vector<std::exception_ptr> failures;
  std::size_t open = 0;
  Latch done;
};

Task<JsonRpcAnswer> ask_for(Call& call, ChainClient& client, const ChainRead& read) {
  if (read.accepts_lag) {
    co_return co_await client.ask(read.request.method, read.request.params, call.cancel());
  }
  JsonRpcAnswer answer = co_await ask_current(call, client, read.request);
  if (read.request.method == "eth_getTransactionReceipt" && is_in_block(answer.result)) {
    co_await record_receipt(call, client, answer.result);
  }
  co_return answer;
}

Task<Json> answered(Call& call, ChainClient& client, ChainRead read) {
  for (;;) {
    const JsonRpcAnswer answer = co_await ask_for(call, client, read);
    std::optional<ChainRead> next = read.next ? read.next(answer) : std::nullopt;
    if (!next) {
      co_return read.take(answer);
    }
    read = std::move(*next);
  }
}

Task<void> ask_one(Call& call, ChainClient& client, ChainRead read,
                   std::shared_ptr<Gathering> gathering, std::size_t position) {
  try {
    gathering->results[position] = co_await answered(call, client, std::move(read));
  } catch (const std::exception&) {
    gathering->failures[position] = std::current_exception();
  }
  if (--gathering->open == 0) {
    gathering->done.open();
  }
}

}  // namespace

Task<Json> perform_read(Call& call, MakeRead make) {
  ChainRead read = make(call.options(), artifact_files(call));
  ChainClient* client = co_await checked_client(call);
  co_return co_await answered(call, *client, std::move(read));
}

const Json& node_result(const JsonRpcAnswer& answer, std::string_view method) {
  if (answer.error.is_null()) {
    return answer.result;
  }
  throw refusal_error(method, answer.error).with_effect(EffectDone::none);
}

Json block_parameter(const Json& options, const char* name) {
  constexpr std::array<std::string_view, 5> kTags = {"latest", "pending", "safe", "finalized",
                                                     "earliest"};
  constexpr std::size_t kHashDigits = 2 + 2 * kWordBytes;
  const Json block = options.value(name, Json());
  if (block.is_null()) {
    return "latest";
  }
  if (block.is_string()) {
    const auto& text = block.get_ref<const std::string&>();
    if (std::ranges::find(kTags, text) != kTags.end()) {
      return block;
    }
    if (text.size() == kHashDigits && text.starts_with("0x")) {
      return {{"blockHash", "0x" + to_hex(from_hex(text))}};
    }
  }
  try {
    return hex_number(count_option(options, name).value_or(0));
  } catch (const Error&) {
    refuse(Code::option_invalid,
           fmt::format("{} must be a block number, a block hash, latest, pending, safe, finalized "
                       "or earliest: {}",
                       name, one_line(block.dump(-1, ' ', false, Json::error_handler_t::replace))));
  }
}

Option block_option() {
  return with_fallback({"block", Type::data, Required::no,
                        "block at which to read the state: a number, a hash, or one of the tags "
                        "latest, pending, safe, finalized and earliest"},
                       "latest");
}

Option hash_option() {
  return positional({"hash", Type::string, Required::yes, "transaction hash"});
}

std::string transaction_hash(const Json& options) {
  const Json hash = options.value("hash", Json());
  const std::string bytes = hash.is_string() ? from_hex(hash.get<std::string>()) : std::string();
  if (bytes.size() != kWordBytes) {
    refuse(Code::option_invalid, "hash must be a transaction hash (32 bytes as hex)");
  }
  return "0x" + to_hex(bytes);
}

bool takes_no_block(const Json& error) {
  constexpr int kInvalidParameters = -32602;
  return error.is_object() && error.value("code", Json()) == kInvalidParameters;
}

Task<std::vector<Json>> ask_all(Call& call, ChainClient& client, std::vector<ChainRead> reads) {
  if (reads.empty()) {
    co_return std::vector<Json>();
  }
  Loop& loop = call.host().loop;
  const auto gathering = std::make_shared<Gathering>(loop);
  gathering->open = reads.size();
  gathering->results.resize(reads.size());
  gathering->failures.resize(reads.size());
  for (std::size_t position = 0; position < reads.size(); ++position) {
    loop.spawn(ask_one(call, client, std::move(reads[position]), gathering, position));
  }
  co_await gathering->done.wait(nullptr);  // those that ask are cancelled themselves
  for (const std::exception_ptr& failure : gathering->failures) {
    if (failure != nullptr) {
      std::rethrow_exception(failure);
    }
  }
  co_return std::move(gathering->results);
}

}  // namespace runbook::eth
