#pragma once
// Private keys and what follows from them: public keys, addresses and signatures (secp256k1).

#include "engine/base/numbers/hash.h"

namespace runbook::eth {

/// A signature of a digest.
struct Signature {
  std::string r;     ///< 32 bytes
  std::string s;     ///< 32 bytes; that of sign() is in the lower half of the group's order
  int recovery = 0;  ///< 0 or 1: which of two possible keys has signed

  /// Returns r, s and 27 + recovery: the 65 bytes that go with a message.
  std::string bytes() const;
};

/// Returns the signature in hex text, with or without 0x. It has 65 bytes: r, s and v, which is 0,
/// 1, 27 or 28; or 64 bytes with the recovery in the highest bit of s (EIP-2098). Throws
/// Error(Code::signature_invalid).
Signature parse_signature_text(std::string_view hex);

/// A private key: a number below the group's order, and not zero. Its memory is wiped when it goes
/// or is moved from, and no message has any of its digits.
class PrivateKey {
 public:
  using Bytes = std::array<std::uint8_t, 32>;

  /// Returns the key of 64 hex digits, with or without 0x. Throws Error(Code::key_invalid).
  static PrivateKey parse(std::string_view text);
  /// Returns a new key from the operating system's generator.
  static PrivateKey random();
  /// Throws Error(Code::key_invalid) if the bytes are no key. REQUIRES: there are 32.
  explicit PrivateKey(std::string_view bytes);
  PrivateKey(PrivateKey&& other) noexcept;
  PrivateKey& operator=(PrivateKey&&) = delete;
  ~PrivateKey();

  std::string hex() const;                ///< 0x and 64 digits: a secret
  std::string_view bytes() const;         ///< 32 bytes of this object: a secret
  std::string address() const;            ///< 20 bytes
  std::string public_point() const;       ///< 64 bytes: both coordinates of the public key
  std::string compressed_public() const;  ///< 33 bytes
  /// Returns the signature of a digest, always the same for the same digest and `own` bytes, of
  /// which there are 32 or none (RFC 6979, 3.6). Without them it is the one that wallets make.
  Signature sign(const Digest& digest, std::string_view own = {}) const;
  /// Returns the key plus a number of 32 bytes, modulo the order. Throws Error(Code::key_invalid)
  /// if the number is not below the order, or the sum is zero.
  PrivateKey plus(std::string_view number) const;

 private:
  Bytes bytes_{};
};

/// Returns the 20 bytes of the address whose key has signed the digest. Throws
/// Error(Code::signature_invalid) if no key can have.
std::string recover_address(const Digest& digest, const Signature& signature);

/// Returns the equivalent signature whose s is in the lower half of the group's order (EIP-2).
/// REQUIRES: recover_address() accepts the signature.
Signature with_low_s(Signature signature);

}  // namespace runbook::eth
