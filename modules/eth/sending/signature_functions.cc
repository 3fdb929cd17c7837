// request_signature: signs typed data with the sender of a handle.
#include <fmt/format.h>

#include "modules/declaration.h"
#include "modules/eth/chain/options.h"
#include "modules/eth/sending/options.h"
#include "modules/eth/signing/typed_data.h"
#include "modules/eth/transactions/account.h"
#include "modules/eth/transactions/signer.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

/// Returns the digest. A signature for another chain's domain would be valid on that chain.
Digest digest_for_chain(const Json& typed_data, const ChainIdentity& chain) {
  const Digest digest = typed_data_hash(typed_data);
  const Json portable = portable_typed_data(typed_data);
  const std::string& chain_id = string_field(portable.at("domain"), "chainId");
  if (!chain_id.empty() && chain_id != std::to_string(chain.chain_id)) {
    refuse(
        Code::chain_mismatch,
        fmt::format("domain.chainId is {}, but the node serves chain {}", chain_id, chain.chain_id),
        "correct the domain, or sign with a handle for that chain");
  }
  return digest;
}

Task<Json> request_signature(Call& call) {
  const KnownChain chain = co_await chain_of(call);
  const Account account = co_await account_of(call);
  const Json& typed_data = call.options().at("typed_data");
  const Digest digest = digest_for_chain(typed_data, chain.identity);
  Signature signature;
  if (account.key != nullptr) {
    signature = account.key->sign(digest);
  } else {
    signature = co_await request_typed_data(call, chain.client, account.address, typed_data);
  }
  co_return "0x" + to_hex(signature.bytes());
}

std::string describe_signature(Call& /*call*/) {
  return "sign typed data";
}

Task<Preview> preview_signature(Call& call) {
  const KnownChain chain = co_await chain_of(call);
  const Digest digest = digest_for_chain(call.options().at("typed_data"), chain.identity);
  co_return Preview::change(
      fmt::format("hash 0x{}, signer {}", to_hex(digest), checksum_address(sender_of(call))));
}

Function request_signature_declared() {
  return {
      .name = "request_signature",
      .effect = Effect::idempotent,
      .summary =
          "Signs typed data (EIP-712) with a key, a keystore, an account of the node or an "
          "external signer, and verifies that the sender signed it. A handle's sign_typed_data "
          "method calls this primitive.",
      .options = joined({{"typed_data", Type::data, Required::yes,
                          "{ types, primaryType, domain, message }, as a table or a JSON string"}},
                        sender_options()),
      .returns = {"string", "signature: 0x and 130 hex digits"},
      .errors = chain_errors({Code::signer_failed, Code::signer_mismatch, Code::abi_invalid,
                              Code::abi_value_invalid, Code::key_invalid, Code::keystore_invalid,
                              Code::option_invalid}),
      .run = request_signature,
      .describe = describe_signature,
      .preview = preview_signature,
      .reverts_nothing = true};
}

}  // namespace

std::vector<Function> signature_functions() {
  return {request_signature_declared()};
}

}  // namespace runbook::eth
