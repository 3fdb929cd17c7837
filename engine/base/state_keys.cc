#include "engine/base/state_keys.h"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <sstream>

#include "engine/base/error.h"
#include "engine/base/id.h"
#include "engine/base/numbers/hash.h"

namespace runbook {
namespace {

constexpr char kCipherVersion = 1;
constexpr std::size_t kTeamKeyBytes = 32;
constexpr std::size_t kKeyIdBytes = 4;
constexpr std::size_t kGcmNonceBytes = 12;
constexpr std::size_t kGcmTagBytes = 16;
constexpr std::size_t kCipherHeader = 1 + kKeyIdBytes + kGcmNonceBytes;

std::string derived_key(std::string_view key, std::string_view purpose) {
  const Digest digest = hmac_sha256(key, purpose);
  return {digest.begin(), digest.end()};
}

std::string team_key_bytes(const std::string& text, std::size_t position) {
  std::string bytes;
  try {
    bytes = std::ranges::all_of(text, is_hex_digit) ? from_hex(text) : from_base64(text);
  } catch (const Error&) {
    bytes.clear();  // reported below, because this error would quote the key
  }
  if (bytes.size() != kTeamKeyBytes) {
    refuse(
        Code::state_key_missing,
        fmt::format("key {} in {} is not 32 bytes in hex or base64", position, kStateKeyVariable),
        "copy the whole key of your team; to create the first one, run: openssl rand -hex 32");
  }
  return bytes;
}

const unsigned char* cipher_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

/// Encrypts or decrypts `data` in place. Returns false if decryption finds another `tag`.
bool run_gcm(bool encrypts, std::string_view key, std::string_view nonce, std::string_view context,
             std::string& data, std::string& tag) {
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> owner(EVP_CIPHER_CTX_new(),
                                                                         EVP_CIPHER_CTX_free);
  EVP_CIPHER_CTX* cipher = owner.get();
  auto* bytes = reinterpret_cast<unsigned char*>(data.data());
  const auto tag_size = static_cast<int>(tag.size());
  int size = 0;
  const bool has_processed =
      cipher != nullptr &&
      EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nullptr, cipher_bytes(key), cipher_bytes(nonce),
                        encrypts ? 1 : 0) == 1 &&
      EVP_CipherUpdate(cipher, nullptr, &size, cipher_bytes(context),
                       static_cast<int>(context.size())) == 1 &&
      EVP_CipherUpdate(cipher, bytes, &size, bytes, static_cast<int>(data.size())) == 1;
  RB_CHECK(has_processed);
  if (encrypts) {
    return EVP_CipherFinal_ex(cipher, bytes, &size) == 1 &&
           EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, tag_size, tag.data()) == 1;
  }
  return EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, tag_size, tag.data()) == 1 &&
         EVP_CipherFinal_ex(cipher, bytes, &size) == 1;
}

[[noreturn]] void reject_ciphertext() {
  refuse(Code::journal_corrupt, "encrypted data in the database is damaged",
         "restore the database from a backup");
}

}  // namespace

StateKeys StateKeys::parse(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, ',', ' ');
  std::istringstream words(spaced);
  StateKeys parsed;
  for (std::string word; words >> word;) {
    const std::string bytes = team_key_bytes(word, parsed.keys_.size() + 1);
    parsed.keys_.push_back({.spelling = word,
                            .id = derived_key(bytes, "id").substr(0, kKeyIdBytes),
                            .cipher_key = derived_key(bytes, "cipher"),
                            .digest_key = derived_key(bytes, "digest")});
  }
  return parsed;
}

StateKeys StateKeys::from_environment() {
  const char* text = std::getenv(kStateKeyVariable);
  return parse(text == nullptr ? "" : text);
}

std::vector<std::string> StateKeys::ids() const {
  std::vector<std::string> ids;
  ids.reserve(keys_.size());
  for (const Key& key : keys_) {
    ids.push_back(to_hex(key.id));
  }
  return ids;
}

std::vector<std::string> StateKeys::spellings() const {
  std::vector<std::string> spellings;
  spellings.reserve(keys_.size());
  for (const Key& key : keys_) {
    spellings.push_back(key.spelling);
  }
  return spellings;
}

std::string StateKeys::encrypt(std::string_view plain, std::string_view context) const {
  RB_CHECK(!keys_.empty());
  std::array<std::uint8_t, kGcmNonceBytes> random{};
  random_bytes(random);
  const std::string nonce(random.begin(), random.end());
  std::string data(plain);
  std::string tag(kGcmTagBytes, '\0');
  const bool is_encrypted = run_gcm(true, keys_.front().cipher_key, nonce, context, data, tag);
  RB_CHECK(is_encrypted);
  return kCipherVersion + keys_.front().id + nonce + data + tag;
}

std::optional<std::string> StateKeys::decrypt(std::string_view encrypted,
                                              std::string_view context) const {
  if (encrypted.size() < kCipherHeader + kGcmTagBytes || encrypted.front() != kCipherVersion) {
    reject_ciphertext();
  }
  const auto key = std::ranges::find(keys_, encrypted.substr(1, kKeyIdBytes), &Key::id);
  if (key == keys_.end()) {
    return std::nullopt;
  }
  std::string data(
      encrypted.substr(kCipherHeader, encrypted.size() - kCipherHeader - kGcmTagBytes));
  std::string tag(encrypted.substr(encrypted.size() - kGcmTagBytes));
  if (!run_gcm(false, key->cipher_key, encrypted.substr(1 + kKeyIdBytes, kGcmNonceBytes), context,
               data, tag)) {
    reject_ciphertext();
  }
  return data;
}

std::string StateKeys::digest(std::string_view content) const {
  RB_CHECK(!keys_.empty());
  return to_hex(hmac_sha256(keys_.front().digest_key, content));
}

void StateKeys::reject(std::string_view encrypted, std::string_view subject) const {
  const std::string id = to_hex(encrypted.substr(encrypted.empty() ? 0 : 1, kKeyIdBytes));
  if (keys_.empty()) {
    refuse(Code::state_key_missing,
           fmt::format("{} is encrypted, and {} is not set", subject, kStateKeyVariable));
  }
  refuse(Code::state_key_missing,
         fmt::format("{} is encrypted with key {}, but {} lists only {}", subject, id,
                     kStateKeyVariable, fmt::join(ids(), ", ")),
         fmt::format("add that key to {}, after a comma", kStateKeyVariable));
}

}  // namespace runbook
