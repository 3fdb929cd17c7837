// send, transfer: declared and called.
#include <fmt/format.h>

#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/chain/receipt.h"
#include "modules/eth/contracts/contract_call.h"
#include "modules/eth/sending/call.h"
#include "modules/eth/sending/called_contract.h"
#include "modules/eth/sending/description.h"
#include "modules/eth/sending/options.h"
#include "modules/eth/sending/preview.h"
#include "modules/eth/transactions/account.h"
#include "modules/eth/values/address.h"
#include "modules/eth/values/quantity.h"

namespace runbook::eth {

namespace {

TransactionRequest send_request(Call& call) {
  ContractCall called = contract_call(call.options(), artifact_files(call));
  TransactionRequest request;
  request.to = address_option(call.options(), "to");
  request.value = quantity_option(call.options(), "value").value_or(Bigint());
  request.subject = fmt::format("{} on {}", called.subject(), checksum_address(request.to));
  request.data = std::move(called.data);
  request.abi = std::move(called.abi);
  return request;
}

/// What is asked before the first bytes are signed. The bare data of a call may be for anybody.
Task<Intent> prepare_send(Call& call) {
  TransactionRequest request = send_request(call);
  SenderQueue::Ticket ticket(queue_of(call, sender_of(call)));
  KnownChain chain = co_await chain_of(call);
  if (call.has("signature")) {
    co_await expect_contract(call, chain, request);
  }
  co_return co_await prepare_transaction(call, chain, ticket, std::move(request));
}

TransactionRequest transfer_request(Call& call) {
  TransactionRequest request;
  request.to = address_option(call.options(), "to");
  request.value = *quantity_option(call.options(), "value");
  request.subject = fmt::format("the transfer to {}", checksum_address(request.to));
  return request;
}

/// The file of an ABI may be gone, or another, since: what was sent stands in the intent.
template <TransactionRequest (*request_of)(Call&)>
TransactionRequest readable_request(Call& call) {
  try {
    return request_of(call);
  } catch (const Error& error) {
    call.log(Stream::err, error.message);
    TransactionRequest request;
    request.subject = "the call";
    return request;
  }
}

template <TransactionRequest (*request_of)(Call&)>
Task<Outcome> probe_request(Call& call) {
  TransactionRequest request = readable_request<request_of>(call);
  co_return co_await probe_transaction(call, std::move(request));
}

Result sent() {
  return table_with(with_receipt(
      {{"status", "integer", "always 1 (success)"}, {"nonce", "integer"}, {"to", "string"}}));
}

Option to_option(std::string_view help) {
  return {"to", Type::string, Required::yes, help};
}

Function send_declared() {
  return {.name = "send",
          .effect = Effect::once,
          .summary =
              "Sends a transaction at most once and waits for its receipt. The signed transaction, "
              "its hash and its nonce are recorded before sending, so a resumed run looks up the "
              "outcome or resends the identical transaction. A function call is rejected if there "
              "is no contract at the address.",
          .options =
              joined(joined(contract_call_options(),
                            {to_option("address of the contract or account"),
                             {"value", Type::data, Required::no,
                              "wei to send: a number, a decimal string, \"0.5 ether\" or a bigint"},
                             {"free_gas", Type::boolean, Required::no,
                              "true: plan --fork charges no gas, as for a contract account whose "
                              "transactions others pay for; a real run ignores it"}}),
                     sending_options()),
          .returns = sent(),
          .errors = sending_errors({Code::abi_invalid, Code::abi_entry_unclear,
                                    Code::abi_value_invalid, Code::artifact_invalid}),
          .tagged = true,
          .identity = request_identity<send_request>,
          .run = run_request<send_request>,
          .prepare = prepare_send,
          .probe = probe_request<send_request>,
          .evidence = Evidence::remote,
          .describe = describe_send,
          .preview = preview_request<send_request>};
}

Function transfer_declared() {
  return {
      .name = "transfer",
      .effect = Effect::once,
      .summary = "Transfers the chain's native currency at most once and waits for the receipt.",
      .options = joined({to_option("recipient address"),
                         {"value", Type::data, Required::yes,
                          "amount in wei: a number, a decimal string, \"0.5 ether\" or a bigint"}},
                        sending_options()),
      .returns = sent(),
      .errors = sending_errors({}),
      .tagged = true,
      .identity = request_identity<transfer_request>,
      .run = run_request<transfer_request>,
      .prepare = prepare_request<transfer_request>,
      .probe = probe_request<transfer_request>,
      .evidence = Evidence::remote,
      .describe = describe_transfer,
      .preview = preview_request<transfer_request>};
}

}  // namespace

std::vector<Function> send_functions() {
  return {send_declared(), transfer_declared()};
}

}  // namespace runbook::eth
