// Uses OpenSSL's low-level interface, for the reason given in hash.cc.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "engine/base/numbers/sha256_stream.h"

#include <openssl/sha.h>

#include "engine/base/numbers/hash.h"

namespace runbook {

Sha256Stream::Sha256Stream() : state_(std::make_unique<SHA256_CTX>()) {
  reset();
}

Sha256Stream::~Sha256Stream() = default;

void Sha256Stream::add(std::string_view bytes) {
  SHA256_Update(state_.get(), bytes.data(), bytes.size());
}

void Sha256Stream::reset() {
  SHA256_Init(state_.get());
}

std::string Sha256Stream::hex() const {
  SHA256_CTX copy = *state_;
  Digest digest{};
  SHA256_Final(digest.data(), &copy);
  return to_hex(digest);
}

}  // namespace runbook
