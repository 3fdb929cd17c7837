#pragma once
// The team keys that encrypt data in a shared store, with AES-256-GCM.
//
// Encrypted data is: a version byte (1), the key's ID (4 bytes), a random nonce (12), the
// ciphertext, and the tag (16). The cipher key, the digest key and the ID are derived with HMAC.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace runbook {

inline constexpr const char* kStateKeyVariable = "RUNBOOK_STATE_KEY";

class StateKeys {
 public:
  /// Reads keys of 32 bytes, in hex or base64, separated by commas or white space. Throws
  /// Error(state_key_missing), which never quotes the text.
  static StateKeys parse(std::string_view text);
  /// Parses RUNBOOK_STATE_KEY. There are no keys if it is not set.
  static StateKeys from_environment();

  bool empty() const { return keys_.empty(); }
  /// Returns the public IDs of the keys, 8 hex digits each.
  std::vector<std::string> ids() const;
  /// Returns the keys as they were written, for masking.
  std::vector<std::string> spellings() const;

  /// Encrypts with the first key. `context` is authenticated, and decrypt() must be given the same
  /// one. REQUIRES: !empty().
  std::string encrypt(std::string_view plain, std::string_view context) const;
  /// Returns nullopt if the data was encrypted with a key that is not listed. Throws
  /// Error(journal_corrupt) if the data or its context has been changed.
  std::optional<std::string> decrypt(std::string_view encrypted, std::string_view context) const;
  /// Returns a hash that does not help to guess `content` without the key. REQUIRES: !empty().
  std::string digest(std::string_view content) const;

  /// Throws the Error(state_key_missing) for data that decrypt() could not read. `subject` names
  /// it.
  [[noreturn]] void reject(std::string_view encrypted, std::string_view subject) const;

 private:
  struct Key {
    std::string spelling, id, cipher_key, digest_key;
  };
  std::vector<Key> keys_;
};

}  // namespace runbook
