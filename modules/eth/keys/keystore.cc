#include "modules/eth/keys/keystore.h"

#include <fmt/format.h>
#include <openssl/crypto.h>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/numbers/keccak.h"
#include "engine/base/text/normal_form.h"
#include "modules/eth/keys/aes.h"
#include "modules/eth/keys/scrypt.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

constexpr std::size_t kDerivedBytes = 32;
constexpr std::size_t kPlainBytes = 32;
constexpr std::size_t kCipherBytes = 16;  ///< of the cipher's key, and of what it begins with
constexpr std::size_t kMostSaltBytes = 1024;
constexpr std::size_t kMostBlockBytes = 256U << 20U;  ///< what geth's own standard takes
constexpr std::size_t kMostWork = 1U << 22U;          ///< twice that standard's n · r · p
constexpr std::size_t kMostBlocks = 1U << 16U;        ///< r · p, of 128 bytes each
constexpr std::size_t kMostRounds = 1U << 22U;        ///< sixteen times the usual
constexpr ScryptCost kOwnCost = {.n = 1U << 17U, .r = 8, .p = 1};

[[noreturn]] void refuse_keystore(std::string message) {
  refuse(Code::keystore_invalid, "the keystore " + std::move(message));
}

const Json& part(const Json& object, const char* name) {
  if (!object.is_object() || !object.contains(name)) {
    refuse_keystore(fmt::format("is missing the field {}", name));
  }
  return object[name];
}

std::string bytes_part(const Json& object, const char* name) {
  const Json& text = part(object, name);
  if (!text.is_string()) {
    refuse_keystore(fmt::format("field {} is not a hex string", name));
  }
  try {
    return from_hex(text.get_ref<const std::string&>());
  } catch (const Error&) {
    refuse_keystore(fmt::format("field {} is not a hex string", name));
  }
}

std::string sized_part(const Json& object, const char* name, std::size_t size) {
  std::string bytes = bytes_part(object, name);
  if (bytes.size() != size) {
    refuse_keystore(fmt::format("has {} bytes in {}, expected {}", bytes.size(), name, size));
  }
  return bytes;
}

/// Old programs left out the zeros at its beginning.
std::string shortened_part(const Json& object, const char* name, std::size_t size) {
  std::string bytes = bytes_part(object, name);
  if (bytes.empty() || bytes.size() > size) {
    refuse_keystore(fmt::format("has {} bytes in {}, expected 1 to {}", bytes.size(), name, size));
  }
  return bytes;
}

std::string with_zeros(const std::string& bytes, std::size_t size) {
  return std::string(size - bytes.size(), '\0') + bytes;
}

std::size_t number_part(const Json& object, const char* name, std::size_t most) {
  const Json& number = part(object, name);
  if (!number.is_number_integer() || number < 1 || number > most) {
    refuse_keystore(fmt::format("must have an integer from 1 to {} in the field {}", most, name));
  }
  return number.get<std::size_t>();
}

void expect_text(const Json& object, const char* name, std::string_view wanted) {
  if (part(object, name) != wanted) {
    refuse_keystore(fmt::format("has an unsupported {}, expected {}", name, wanted));
  }
}

ScryptCost scrypt_cost(const Json& parameters) {
  constexpr std::size_t kMostOfOne = 1U << 20U;
  const ScryptCost cost{.n = number_part(parameters, "n", kMostOfOne),
                        .r = number_part(parameters, "r", kMostOfOne),
                        .p = number_part(parameters, "p", kMostOfOne)};
  if (cost.n < 2 || (cost.n & (cost.n - 1)) != 0) {
    refuse_keystore("parameter n is not a power of two");
  }
  if (cost.n * cost.r > kMostBlockBytes / 128 || cost.r * cost.p > kMostBlocks ||
      cost.n * cost.r * cost.p > kMostWork) {
    refuse_keystore(
        fmt::format("uses scrypt with n = {}, r = {}, p = {}, which needs too much memory or time",
                    cost.n, cost.r, cost.p));
  }
  return cost;
}

std::string derived_key(const Json& crypto, std::string_view password) {
  const Json& parameters = part(crypto, "kdfparams");
  number_part(parameters, "dklen", kDerivedBytes);
  const std::string salt = bytes_part(parameters, "salt");
  if (parameters["dklen"] != kDerivedBytes || salt.size() > kMostSaltBytes) {
    refuse_keystore(fmt::format("must have a dklen of {} and a salt of at most {} bytes",
                                kDerivedBytes, kMostSaltBytes));
  }
  const Json& kdf = part(crypto, "kdf");
  if (kdf == "scrypt") {
    return scrypt(password, salt, scrypt_cost(parameters), kDerivedBytes);
  }
  if (kdf != "pbkdf2") {
    refuse_keystore("has an unsupported kdf, expected scrypt or pbkdf2");
  }
  expect_text(parameters, "prf", "hmac-sha256");
  return pbkdf2(password, salt, number_part(parameters, "c", kMostRounds), kDerivedBytes);
}

/// What the password gives, if the file's MAC says that it is the right one; else empty.
std::string checked_key(const Json& crypto, std::string_view password,
                        const std::string& ciphertext) {
  const std::string mac = sized_part(crypto, "mac", 32);
  std::string derived = derived_key(crypto, password);
  const Digest made = keccak256(derived.substr(kCipherBytes) + ciphertext);
  if (CRYPTO_memcmp(made.data(), mac.data(), mac.size()) != 0) {
    OPENSSL_cleanse(derived.data(), derived.size());
    derived.clear();
  }
  return derived;
}

/// geth takes the bytes of a password as they are typed, ethers its compatible form.
std::string fitting_key(const Json& crypto, std::string_view password,
                        const std::string& ciphertext) {
  std::string derived = checked_key(crypto, password, ciphertext);
  std::string other = compatible_form(password);
  if (derived.empty() && other != password) {
    derived = checked_key(crypto, other, ciphertext);
  }
  OPENSSL_cleanse(other.data(), other.size());
  if (derived.empty()) {
    refuse_keystore("cannot be decrypted: the password is wrong or the file is corrupt");
  }
  return derived;
}

void check_address(const Json& keystore, const PrivateKey& key) {
  if (keystore.contains("address") &&
      sized_part(keystore, "address", kAddressBytes) != key.address()) {
    refuse_keystore("contains a key that does not match its address field");
  }
}

/// The file itself, or its text. No message of a parser, which might show a part of it.
Json parsed(const Json& option) {
  if (!option.is_string()) {
    return option;
  }
  try {
    return parse_json(option.get_ref<const std::string&>(), "keystore");
  } catch (const Error&) {
    refuse_keystore("is not valid JSON");
  }
}

/// Returns bytes from the operating system's generator.
template <std::size_t size>
std::string drawn() {
  std::array<std::uint8_t, size> bytes{};
  random_bytes(bytes);
  return {bytes.begin(), bytes.end()};
}

}  // namespace

Task<PrivateKey> open_keystore(Loop& loop, Json keystore, std::string password) {
  std::optional<PrivateKey> key;
  std::function<void()> work = [&] { key.emplace(read_keystore(keystore, password)); };
  co_await loop.blocking(std::move(work));
  OPENSSL_cleanse(password.data(), password.size());
  co_return std::move(*key);
}

PrivateKey read_keystore(const Json& file, std::string_view password) {
  const Json keystore = parsed(file);
  if (part(keystore, "version") != 3) {
    refuse_keystore("is not version 3");
  }
  const Json& crypto = part(keystore, keystore.contains("Crypto") ? "Crypto" : "crypto");
  expect_text(crypto, "cipher", "aes-128-ctr");
  const std::string iv =
      with_zeros(shortened_part(part(crypto, "cipherparams"), "iv", kCipherBytes), kCipherBytes);
  const std::string ciphertext = shortened_part(crypto, "ciphertext", kPlainBytes);
  std::string derived = fitting_key(crypto, password, ciphertext);
  std::string plain =
      aes_128_ctr(std::string_view(derived).substr(0, kCipherBytes), iv, ciphertext);
  OPENSSL_cleanse(derived.data(), derived.size());
  std::string whole = with_zeros(plain, kPlainBytes);
  OPENSSL_cleanse(plain.data(), plain.size());
  PrivateKey key(whole);
  OPENSSL_cleanse(whole.data(), whole.size());
  check_address(keystore, key);
  return key;
}

Json make_keystore(const PrivateKey& key, std::string_view password) {
  const std::string salt = drawn<kDerivedBytes>();
  const std::string iv = drawn<kCipherBytes>();
  std::string derived = scrypt(password, salt, kOwnCost, kDerivedBytes);
  const std::string ciphertext =
      aes_128_ctr(std::string_view(derived).substr(0, kCipherBytes), iv, key.bytes());
  const Digest mac = keccak256(derived.substr(kCipherBytes) + ciphertext);
  OPENSSL_cleanse(derived.data(), derived.size());
  const Json parameters = {{"dklen", kDerivedBytes},
                           {"n", kOwnCost.n},
                           {"p", kOwnCost.p},
                           {"r", kOwnCost.r},
                           {"salt", to_hex(salt)}};
  const Json crypto = {{"cipher", "aes-128-ctr"},          {"cipherparams", {{"iv", to_hex(iv)}}},
                       {"ciphertext", to_hex(ciphertext)}, {"kdf", "scrypt"},
                       {"kdfparams", parameters},          {"mac", to_hex(mac)}};
  return {
      {"address", to_hex(key.address())}, {"crypto", crypto}, {"id", new_uuid()}, {"version", 3}};
}

}  // namespace runbook::eth
