#include "engine/base/numbers/keccak.h"

#include <cryptopp/keccak.h>

namespace runbook {

Digest keccak256(std::string_view bytes) {
  Digest digest{};
  CryptoPP::Keccak_256().CalculateDigest(
      digest.data(), reinterpret_cast<const CryptoPP::byte*>(bytes.data()), bytes.size());
  return digest;
}

}  // namespace runbook
