#include "modules/eth/transactions/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/fs/file.h"
#include "engine/base/fs/text_file.h"
#include "engine/base/numbers/hash.h"
#include "engine/base/numbers/keccak.h"
#include "modules/eth/keys/keystore.h"
#include "modules/eth/keys/secret_option.h"
#include "modules/eth/transactions/signer.h"
#include "modules/eth/transactions/signer_option.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

/// Keys of keystores, by the hashes of the file's text and its password: opening one takes most of
/// a second.
struct OpenedKeystores {
  std::map<std::pair<Digest, Digest>, std::shared_ptr<const PrivateKey>> keys;
};

/// By the hash of the key. A transaction needs its sender many times, and deriving an address costs
/// almost as much as a signature.
struct KeyAddresses {
  std::map<Digest, std::string> by_key;
};

std::string address_of_key(Call& call, const PrivateKey& key) {
  std::string& address = call.host().of_session<KeyAddresses>().by_key[sha256(key.bytes())];
  if (address.empty()) {
    address = key.address();
  }
  return address;
}

std::string keystore_text(Call& call) {
  return value_in_file(read_file(call.host().root / call.text("keystore")));
}

std::string keystore_address(Call& call) {
  const Json file = parse_json(keystore_text(call), call.text("keystore"));
  const Json address = file.is_object() ? file.value("address", Json()) : Json();
  if (!address.is_string()) {
    refuse(Code::option_invalid,
           fmt::format("the keystore {} has no address field", call.text("keystore")),
           "specify the address: sender = \"0x…\"");
  }
  const std::string text = address.get<std::string>();
  return parse_address(text.starts_with("0x") ? text : "0x" + text);
}

std::ptrdiff_t count_senders(const Call& call) {
  constexpr std::array kNames{"key", "keystore", "account", "signer"};
  return std::ranges::count_if(kNames, [&](const char* name) { return call.has(name); });
}

void check_who_sends(Call& call) {
  if (count_senders(call) != 1) {
    refuse(Code::option_invalid,
           has_sender(call) ? "the options signer, key, keystore and account are mutually exclusive"
                            : "no sender: specify the key option, the keystore and password "
                              "options, the account option, or the signer and sender options");
  }
  if (call.has("signer")) {
    read_signer(call);  // rejects secrets in arguments before the call is recorded
    if (!call.has("sender")) {
      refuse(Code::option_invalid, "the signer option requires the sender option",
             "specify the signer's address: sender = \"0x…\"");
    }
  }
  for (const char* name : {"key", "password"}) {
    if (call.has(name)) {
      expect_secret(call, name);
    }
  }
}

Task<std::shared_ptr<const PrivateKey>> opened_keystore(Call& call) {
  if (!call.has("password")) {
    refuse(Code::option_invalid,
           fmt::format("the keystore {} requires a password", call.text("keystore")));
  }
  const std::string text = keystore_text(call);
  const std::pair<Digest, Digest> which(sha256(text), sha256(call.text("password")));
  OpenedKeystores& opened = call.host().of_session<OpenedKeystores>();
  const auto found = opened.keys.find(which);
  if (found != opened.keys.end()) {
    co_return found->second;
  }
  Json file = text;
  PrivateKey key = co_await open_keystore(call.host().loop, std::move(file), call.text("password"));
  auto shared = std::make_shared<const PrivateKey>(std::move(key));
  opened.keys[which] = shared;
  co_return shared;
}

}  // namespace

bool has_sender(const Call& call) {
  return count_senders(call) > 0;
}

std::string sender_of(Call& call) {
  check_who_sends(call);
  const std::string sender = address_option(call.options(), "sender");
  const std::string account = address_option(call.options(), "account");
  if (!sender.empty() && !account.empty() && sender != account) {
    refuse(Code::option_invalid,
           fmt::format("option \"account\" is {}, but option \"sender\" is {}",
                       checksum_address(account), checksum_address(sender)));
  }
  if (!sender.empty() || !account.empty()) {
    return sender.empty() ? account : sender;
  }
  return call.has("key") ? address_of_key(call, PrivateKey::parse(call.text("key")))
                         : keystore_address(call);
}

Task<Account> account_of(Call& call) {
  Account account{.address = sender_of(call), .key = nullptr};
  if (call.has("key")) {
    account.key = std::make_shared<const PrivateKey>(PrivateKey::parse(call.text("key")));
  } else if (call.has("keystore")) {
    account.key = co_await opened_keystore(call);
  }
  if (account.key != nullptr && address_of_key(call, *account.key) != account.address) {
    refuse(Code::key_invalid, fmt::format("the key belongs to {}, but the sender is {}",
                                          checksum_address(account.key->address()),
                                          checksum_address(account.address)));
  }
  co_return account;
}

SignedTransaction signed_transaction(const PrivateKey& key, const Transaction& transaction,
                                     std::string_view own) {
  SignedTransaction made;
  made.raw = signed_bytes(transaction, key.sign(keccak256(unsigned_bytes(transaction)), own));
  made.hash = "0x" + to_hex(keccak256(made.raw));
  return made;
}

Task<Alternative> signed_alternative(Call& call, Account account, ChainClient& client,
                                     TransactionIntent intent, Fees fees, CancelPtr cancel) {
  Alternative alternative{.raw = {}, .hash = {}, .fees = fees};
  if (account.key != nullptr) {
    alternative.raw =
        signed_transaction(*account.key, transaction_with(intent, fees), intent.own).raw;
  } else {
    alternative.raw =
        co_await request_transaction(call, client, std::move(intent), fees, std::move(cancel));
  }
  if (!alternative.raw.empty()) {
    alternative.hash = "0x" + to_hex(keccak256(alternative.raw));
  }
  co_return alternative;
}

}  // namespace runbook::eth
