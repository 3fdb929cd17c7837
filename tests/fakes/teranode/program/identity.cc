#include "tests/fakes/teranode/program/identity.h"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <memory>
#include <stdexcept>

#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

std::string public_half(const std::string& secret) {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr,
                                   reinterpret_cast<const unsigned char*>(secret.data()), 32),
      EVP_PKEY_free);
  std::string half(32, '\0');
  std::size_t size = half.size();
  EVP_PKEY_get_raw_public_key(key.get(), reinterpret_cast<unsigned char*>(half.data()), &size);
  return half;
}

std::string base58(const std::string& bytes) {
  std::string digits;  // the lowest first
  for (const char c : bytes) {
    int carry = static_cast<unsigned char>(c);
    for (char& digit : digits) {
      carry += digit * 256;
      digit = static_cast<char>(carry % 58);
      carry /= 58;
    }
    for (; carry > 0; carry /= 58) {
      digits += static_cast<char>(carry % 58);
    }
  }
  std::string text(bytes.find_first_not_of('\0'), '1');
  for (auto digit = digits.rbegin(); digit != digits.rend(); ++digit) {
    text += "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"[static_cast<int>(*digit)];
  }
  return text;
}

}  // namespace

std::string new_key() {
  std::string secret(32, '\0');
  RAND_bytes(reinterpret_cast<unsigned char*>(secret.data()), 32);
  return to_hex(secret + public_half(secret));
}

std::string peer_id(const std::string& key) {
  const std::string bytes = from_hex(key);
  if (bytes.size() != 64 || public_half(bytes.substr(0, 32)) != bytes.substr(32)) {
    throw std::runtime_error("this is no Ed25519 key of 64 bytes in hex");
  }
  // An "identity" multihash of the protobuf message with the public key.
  return base58(std::string("\0\x24\x08\x01\x12\x20", 6) + bytes.substr(32));
}

}  // namespace teranode
