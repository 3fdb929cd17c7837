#include "engine/base/state_keys.h"

#include <cstddef>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "engine/base/error.h"
#include "engine/base/numbers/hash.h"
#include "tests/support/catch.h"
#include "tests/support/expect_error.h"

namespace runbook {
namespace {

std::string random_key_bytes(std::mt19937& random, std::size_t size) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) {
    byte = static_cast<char>(random());
  }
  return bytes;
}

TEST_CASE("the first team key encrypts, and each listed key decrypts") {
  const std::string old_key(64, 'a');
  const std::string new_key(64, 'b');
  const StateKeys old_only = StateKeys::parse(old_key);
  const StateKeys both = StateKeys::parse(new_key + "," + old_key);
  CHECK(both.decrypt(old_only.encrypt("hunter2", "file"), "file") == "hunter2");
  CHECK(both.decrypt(both.encrypt("", "file"), "file") == "");

  const std::string encrypted = both.encrypt("hunter2", "file");
  CHECK(encrypted.find("hunter2") == std::string::npos);
  CHECK(encrypted != both.encrypt("hunter2", "file"));
  CHECK(StateKeys::parse(new_key).decrypt(encrypted, "file") == "hunter2");
  CHECK(!old_only.decrypt(encrypted, "file").has_value());
  const Error error =
      expect_error(Code::state_key_missing, [&] { old_only.reject(encrypted, "the plan"); });
  CHECK(error.message.starts_with("the plan is encrypted with key " + both.ids().front()));
  expect_error(Code::state_key_missing, [&] { StateKeys().reject(encrypted, "the plan"); });
}

TEST_CASE("changed ciphertext and a different context are detected") {
  const StateKeys keys = StateKeys::parse(std::string(64, 'a'));
  const std::string encrypted = keys.encrypt("hunter2", "file");
  expect_error(Code::journal_corrupt, [&] { keys.decrypt(encrypted, "another file"); });
  constexpr std::size_t kAfterKeyId = 5;
  for (std::size_t at = kAfterKeyId; at < encrypted.size(); ++at) {
    std::string changed = encrypted;
    changed[at] = static_cast<char>(changed[at] ^ 1);
    expect_error(Code::journal_corrupt, [&] { keys.decrypt(changed, "file"); });
    expect_error(Code::journal_corrupt, [&] { keys.decrypt(encrypted.substr(0, at), "file"); });
  }
}

TEST_CASE("every spelling of a list of team keys is parsed, and no error quotes a key") {
  std::mt19937 random(5010);
  const std::vector<std::string> separators = {",", " ", ", ", "\n", "\r\n", "\t,,"};
  for (int round = 0; round < 300; ++round) {
    std::string text;
    std::vector<std::string> ids;
    std::vector<std::string> spellings;
    for (std::size_t count = random() % 4; count > 0; --count) {
      const std::string bytes = random_key_bytes(random, 32);
      const std::vector<std::string> forms = {to_hex(bytes), to_base64(bytes), to_base64url(bytes)};
      spellings.push_back(forms[random() % forms.size()]);
      ids.push_back(StateKeys::parse(forms.front()).ids().at(0));
      text += spellings.back() + separators[random() % separators.size()];
    }
    INFO(text);
    CHECK(StateKeys::parse(text).ids() == ids);
    CHECK(StateKeys::parse(text).spellings() == spellings);

    const std::size_t size = random() % 2 == 0 ? 8 + random() % 24 : 33 + random() % 30;
    const std::string bytes = random_key_bytes(random, size);
    const std::vector<std::string> invalid = {to_hex(bytes), to_base64(bytes),
                                              to_hex(random_key_bytes(random, 32)) + "!"};
    const std::string& wrong = invalid[random() % invalid.size()];
    const Error error =
        expect_error(Code::state_key_missing, [&] { StateKeys::parse(text + wrong); });
    CHECK(error.message.starts_with("key " + std::to_string(ids.size() + 1) + " in "));
    CHECK(dump_json(error.to_json()).find(wrong.substr(0, 8)) == std::string::npos);
  }
}

}  // namespace
}  // namespace runbook
