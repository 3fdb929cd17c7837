#include "modules/eth/sending/payment_fate.h"

#include <algorithm>

#include "modules/eth/nonces/account_nonces.h"
#include "modules/eth/nonces/nonce_user.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/transactions/nonce_use.h"

namespace runbook::eth {

namespace {

/// The stored records for the nonce of an abandoned payment.
struct NonceRecords {
  std::optional<SignedNonce> row;      ///< of the payment itself
  std::set<std::string> other_hashes;  ///< of other calls and of empty transfers
  bool is_paid_since = false;          ///< a later call of this run has finished with the nonce

  void add(const TransactionIntent& other) {
    for (const Alternative& alternative : other.alternatives) {
      other_hashes.insert(alternative.hash);
    }
  }
};

Task<NonceRecords> read_nonce_records(Call& call, const EarlierPayment& payment) {
  const std::string resource = account_resource(payment.intent.chain, payment.intent.sender);
  const std::uint64_t nonce = payment.intent.nonce;
  NonceRecords records;
  const std::vector<OpenTransaction> open = co_await open_transactions(call, resource);
  for (const OpenTransaction& one : open) {
    if (one.intent.nonce == nonce) {
      records.add(one.intent);
    }
  }
  const std::vector<SignedNonce> kept = co_await call.signed_nonces(resource, nonce);
  for (const SignedNonce& one : kept) {
    if (one.nonce != nonce) {
      break;
    }
    if (one.run == payment.run && one.call == payment.call) {
      records.row = one;
      continue;
    }
    records.is_paid_since |= one.state == SignedNonce::State::paid &&
                             one.run == call.host().run_id &&
                             (one.run != payment.run || one.call > payment.call);
    const Json intent = parse_json(one.intent, "a signed transaction");
    if (intent.contains("alternatives")) {
      records.add(read_intent(intent));
    }
  }
  for (const Alternative& alternative : payment.intent.alternatives) {
    records.other_hashes.erase(alternative.hash);
  }
  co_return records;
}

/// `used_by` is a receipt or a transaction. A reorganization can still free the nonce until that
/// has its confirmations.
PaymentFate fate_when_displaced(const Call& call, const Json& used_by, const Head& head) {
  const Json block = used_by.value("blockNumber", Json());
  const auto confirmations =
      static_cast<std::uint64_t>(std::max<std::int64_t>(1, call.integer_or("confirmations", 1)));
  return !block.is_null() && head.number + 1 >= node_number(block) + confirmations
             ? PaymentFate::settled
             : PaymentFate::pending;
}

/// Returns the receipt of one of the intent's transactions, or null.
Task<Json> receipt_of_any(Call& call, ChainClient& client, const TransactionIntent& intent) {
  for (const Alternative& alternative : intent.alternatives) {
    if (alternative.hash.empty()) {
      continue;
    }
    Json receipt = co_await client.receipt(alternative.hash, call.cancel());
    if (receipt.is_object()) {
      co_return receipt;
    }
  }
  co_return Json();
}

Task<PaymentFate> fate_of_used_nonce(Call& call, ChainClient& client, const EarlierPayment& payment,
                                     const NonceRecords& records) {
  // If such a call has ended, an operator has decided that it did not happen.
  const PaymentFate unknown = payment.has_ended ? PaymentFate::settled : PaymentFate::unknown;
  const Head head = co_await client.head(call.cancel());
  const Json used_by = co_await find_nonce_user(call, client, payment.intent, head.number);
  if (!used_by.is_object()) {
    co_return unknown;
  }
  const Account account = co_await account_of(call);
  const NonceUse use =
      records.other_hashes.contains(node_text(used_by, "hash"))
          ? NonceUse::other
          : judge_nonce_use(payment.intent, used_by,
                            account.address == payment.intent.sender ? &account : nullptr);
  if (use == NonceUse::cancelled || use == NonceUse::other) {
    co_return fate_when_displaced(call, used_by, head);
  }
  co_return use == NonceUse::unclear ? unknown : PaymentFate::mined;
}

}  // namespace

Task<PaymentFate> fate_of(Call& call, KnownChain chain, EarlierPayment payment) {
  const TransactionIntent& intent = payment.intent;
  const NonceRecords records = co_await read_nonce_records(call, payment);
  if (records.is_paid_since || (payment.has_ended && !records.row)) {
    co_return PaymentFate::settled;
  }
  const Json receipt = co_await receipt_of_any(call, chain.client, intent);
  if (receipt.is_object() && node_text(receipt, "status") != "0x0") {
    co_return PaymentFate::mined;
  }
  if (receipt.is_object()) {
    const Head head = co_await chain.client.head(call.cancel());
    co_return fate_when_displaced(call, receipt, head);
  }
  if (records.row && records.row->state == SignedNonce::State::left) {
    SignedNonce row = *records.row;  // its step runs again, so its mark no longer holds
    row.state = SignedNonce::State::unwanted;
    co_await call.keep_nonce(std::move(row));
  }
  AccountNonces nonces(call, chain, intent.sender, std::nullopt);
  co_await nonces.read();
  if (nonces.latest() > intent.nonce) {
    co_return co_await fate_of_used_nonce(call, chain.client, payment, records);
  }
  // read() omits what was signed for another instance of the chain.
  co_return nonces.taken().contains(intent.nonce) ? PaymentFate::pending : PaymentFate::settled;
}

}  // namespace runbook::eth
