#include "modules/eth/sending/options.h"

#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/nonces/take_nonce.h"
#include "modules/eth/transactions/signer_option.h"

namespace runbook::eth {

std::vector<Option> sender_options() {
  return joined(
      chain_options(),
      {{"key", Type::secret, Required::no, "private key of the sender"},
       {"keystore", Type::path, Required::no,
        "encrypted keystore file; an alternative to the key option"},
       {"password", Type::secret, Required::no, "keystore password"},
       {"account", Type::string, Required::no,
        "address of an unlocked account on the node; an alternative to the key option"},
       signer_option(),
       {"sender", Type::string, Required::no, "expected address of the key, keystore or signer"}});
}

std::vector<Option> sending_options() {
  return joined(
      sender_options(),
      {with_fallback({"confirmations", Type::integer, Required::no,
                      "required confirmations, counting the block that contains the transaction"},
                     1),
       with_fallback({"timeout", Type::duration, Required::no,
                      "how long to wait for the transaction. If the timeout expires, the outcome "
                      "is unknown and the transaction may still be mined"},
                     "10m"),
       {"gas", Type::data, Required::no, "gas limit; default: estimated"},
       {"fees", Type::table, Required::no,
        "fee settings, in wei. max_fee limits the price per gas, and max_spend limits the total "
        "fee of one transaction. If neither is set, gas_price is the limit. max_priority_fee is "
        "the tip that is offered first; it is not a limit. Without it, gas_price sends a legacy "
        "transaction at that price"},
       with_fallback({"in_flight", Type::integer, Required::no,
                      "maximum number of pending transactions per sender. runbook starts with a "
                      "limit of 16 and raises it to this maximum as transactions are mined"},
                     kInFlight)});
}

std::vector<Code> sending_errors(std::vector<Code> more) {
  return chain_errors(
      joined(std::move(more),
             {Code::transaction_reverted, Code::transaction_refused, Code::transaction_open,
              Code::fee_limit, Code::sender_busy, Code::signer_failed, Code::signer_mismatch,
              Code::key_invalid, Code::keystore_invalid, Code::address_invalid,
              Code::bigint_invalid, Code::option_invalid}));
}

}  // namespace runbook::eth
