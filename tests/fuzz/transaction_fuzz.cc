// A signer's response: it is rejected, or it is exactly the encoding of the decoded fields.
// Normalizing its signature never changes the sender.

#include "engine/base/error.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/transactions/transaction.h"
#include "tests/fuzz/target.h"

extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, std::size_t size) {
  namespace eth = runbook::eth;
  const std::string raw(data, data + size);
  try {
    const auto [transaction, signature] = eth::decode_transaction(raw);
    check(eth::signed_bytes(transaction, signature) == raw);
    check(eth::first_difference(transaction, transaction).empty());
    const runbook::Digest digest = runbook::keccak256(eth::unsigned_bytes(transaction));
    const std::string sender = eth::recover_address(digest, signature);
    const eth::Signature low = eth::with_low_s(signature);
    check(static_cast<unsigned char>(low.s.front()) < 0x80);
    check(eth::recover_address(digest, low) == sender);
  } catch (const runbook::Error& error) {
    check(error.code == runbook::Code::encoding_invalid ||
          error.code == runbook::Code::signature_invalid);
  }
  return 0;
}
