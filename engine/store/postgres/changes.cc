#include "engine/store/postgres/changes.h"

#include <cstdint>
#include <utility>

#include "engine/base/numbers/hash.h"
#include "engine/store/postgres/signed_transactions.h"

namespace runbook::postgres {

void Changes::add_rows(const Append& append, const StateKeys& keys) {
  for (const std::string& content : append.blobs) {
    add_record("blobs", {{"hash", to_hex(sha256(content))}, {"content", add_content(content)}});
  }
  for (const OpenIntent& call : append.opened) {
    add_record("opened", {{"run", call.run},
                          {"call", call.call},
                          {"step", add_content(call.step)},
                          {"primitive", add_content(call.primitive)},
                          {"resource", add_content(call.resource)},
                          {"intent", add_content(encrypt_intent(call.intent, keys))}});
  }
  for (const Sequence call : append.closed) {
    add_record("closed", {{"run", append.run}, {"call", call}});
  }
  for (const SignedNonce& nonce : append.nonces) {
    add_record("nonces", {{"account", add_content(nonce.account)},
                          {"nonce", static_cast<std::int64_t>(nonce.nonce)},
                          {"run", nonce.run},
                          {"call", nonce.call},
                          {"state", static_cast<int>(nonce.state)},
                          {"step", add_content(nonce.step)},
                          {"intent", add_content(encrypt_intent(nonce.intent, keys))}});
  }
  for (const StateEntry& entry : append.state) {
    add_record("state", {{"key", add_content(entry.key)},
                         {"value", add_content(entry.value)},
                         {"run", entry.run},
                         {"step", add_content(entry.step)},
                         {"time", entry.time}});
  }
}

void Changes::add_record(const char* list, Json record) {
  lists_[list].push_back(std::move(record));
}

int Changes::add_content(std::string_view bytes) {
  contents_.add(bytes);
  bytes_ += bytes.size();
  return ++count_;
}

}  // namespace runbook::postgres
