// The primitives address_of, public_key, derive_key, keystore_read, random_key and keystore_write.
// A new key is made in memory and kept in one file; the journal has only its address.
#include <openssl/crypto.h>
#include <sys/stat.h>

#include <filesystem>

#include "engine/base/fs/file.h"
#include "engine/base/secrets/secret.h"
#include "modules/declaration.h"
#include "modules/eth/keys/derivation.h"
#include "modules/eth/keys/key_file.h"
#include "modules/eth/keys/keystore.h"
#include "modules/eth/keys/mnemonic.h"
#include "modules/eth/keys/secret_option.h"
#include "modules/eth/values/address.h"

namespace runbook::eth {

namespace {

Json address_of(Call& call) {
  return checksum_address(PrivateKey::parse(call.text("key")).address());
}

Json public_key_function(Call& call) {
  return to_hex(PrivateKey::parse(call.text("key")).public_point());
}

const Option kPositionalKey = positional(
    {"key", Type::secret, Required::yes, "private key: 64 hex digits, with or without 0x"});

Json derive_key_function(Call& call) {
  const std::vector<std::uint32_t> path = parse_derivation_path(call.text("path"));
  const std::string seed = mnemonic_seed(call.text("mnemonic"), call.text_or("passphrase", ""));
  return derive_key(seed, path).hex();
}

Task<Json> keystore_read(Call& call) {
  std::string password = call.text("password");
  expect_secret(call, "password");  // only what follows from a secret is kept as one
  Json keystore = call.options().at("keystore");
  const PrivateKey key =
      co_await open_keystore(call.host().loop, std::move(keystore), std::move(password));
  co_return key.hex();
}

/// Returns the file system of the path, or of its nearest ancestor that exists.
dev_t device_of(std::filesystem::path path) {
  struct stat status {};
  while (::stat(path.c_str(), &status) != 0 && path.has_relative_path()) {
    path = path.parent_path();
  }
  return status.st_dev;
}

/// A job saves only the files in its project, and records no name that contains a secret. Another
/// file system is a volume that the cluster's `patch` mounts.
void reject_unsaved_key(const Host& host, const std::filesystem::path& path) {
  const std::filesystem::path file = (host.root / path).lexically_normal();
  if (host.workspace == JobWorkspace::none || lies_below(file, host.run_folder)) {
    return;
  }
  if (lies_below(file, host.root)) {
    if (host.secrets != nullptr &&
        host.secrets->is_masked_in(file.lexically_relative(host.root).string())) {
      refuse(Code::workspace_ephemeral,
             "the only copy of the new key would be lost with the job, because its path contains "
             "a secret",
             "use a path without the secret, so that the key is saved with the run");
    }
    return;
  }
  const dev_t device = device_of(file);
  if (device == device_of("/") || device == device_of("/tmp") || device == device_of(host.root)) {
    refuse(Code::workspace_ephemeral,
           "the only copy of the new key would be lost with the job, because its path is outside "
           "the project: " +
               file.string(),
           "use a path in the project, where the key is saved with the run");
  }
}

Task<Intent> prepare_random_key(Call& call) {
  const std::string path = call.text("path");
  refuse_existing_key_file(path);
  reject_unsaved_key(call.host(), path);
  co_return Intent{.data = {{"text", "writes " + path}}, .resource = {}};
}

Task<Json> random_key(Call& call) {
  const std::string path = call.text("path");
  const PrivateKey key = PrivateKey::random();
  std::function<void()> work = [&] {
    std::string content = key.hex() + "\n";
    write_key_file(path, content);
    OPENSSL_cleanse(content.data(), content.size());
  };
  co_await call.host().loop.blocking(std::move(work));
  co_await call.record_key_file(path);
  co_return described_key_file(key.address(), path);
}

std::string address_in_key(const std::string& content) {
  return PrivateKey::parse(content).address();
}

Task<Outcome> probe_random_key(Call& call) {
  co_await call.record_key_file(call.text("path"));
  co_return examine_key_file(call.text("path"), address_in_key, {});
}

PrivateKey key_option(Call& call) {
  return call.has("key") ? PrivateKey::parse(call.text("key")) : PrivateKey::random();
}

Task<Intent> prepare_keystore(Call& call) {
  const std::string path = call.text("path");
  expect_secret(call, "password");
  refuse_existing_key_file(path);
  Intent intent{.data = {{"text", "writes " + path}}, .resource = {}};
  if (call.has("key")) {
    expect_secret(call, "key");
    intent.data["address"] = checksum_address(key_option(call).address());
  } else {
    reject_unsaved_key(call.host(), path);
  }
  co_return intent;
}

Task<Json> keystore_write(Call& call) {
  const std::string path = call.text("path");
  const std::string password = call.text("password");
  const PrivateKey key = key_option(call);
  std::function<void()> work = [&] {
    write_key_file(path, make_keystore(key, password).dump(2) + "\n");
  };
  co_await call.host().loop.blocking(std::move(work));
  co_await call.record_key_file(path);
  co_return described_key_file(key.address(), path);
}

std::string address_in_keystore(const std::string& content) {
  const Json keystore = parse_json(content, "the file");
  const Json address = keystore.is_object() ? keystore.value("address", Json()) : Json();
  std::string bytes = from_hex(address.is_string() ? address.get<std::string>() : "");
  if (bytes.size() != kAddressBytes) {
    refuse(Code::keystore_invalid, "the keystore has no address");
  }
  return bytes;
}

Task<Outcome> probe_keystore(Call& call) {
  co_await call.record_key_file(call.text("path"));
  co_return examine_key_file(call.text("path"), address_in_keystore,
                             call.intents().front().value("address", ""));
}

Function address_of_declared() {
  return {.name = "address_of",
          .summary = "Returns the address of a private key.",
          .options = {kPositionalKey},
          .returns = {"string", "checksummed address"},
          .errors = {Code::key_invalid},
          .reveals = true,
          .result_public = true,
          .compute = address_of};
}

Function public_key_declared() {
  return {
      .name = "public_key",
      .summary = "Returns the public key of a private key. Ethereum nodes use it as their node ID.",
      .options = {kPositionalKey},
      .returns = {"string", "128 hex digits without 0x, as in enode://DIGITS@HOST:PORT"},
      .errors = {Code::key_invalid},
      .reveals = true,
      .result_public = true,
      .compute = public_key_function};
}

Function derive_key_declared() {
  return {
      .name = "derive_key",
      .summary = "Derives a private key from a mnemonic and a derivation path (BIP-39, BIP-32).",
      .options = {{"mnemonic", Type::secret, Required::yes,
                   "12 to 24 words from the English BIP-39 word list"},
                  {"passphrase", Type::secret, Required::no,
                   "BIP-39 passphrase, which some wallets call the 25th word; default: none"},
                  with_fallback({"path", Type::string, Required::no, "derivation path"},
                                "m/44'/60'/0'/0/0")},
      .returns =
          {"string",
           "private key as 0x and 64 hex digits; it is a secret if the mnemonic is a secret"},
      .errors = {Code::key_invalid, Code::option_invalid},
      .reveals = true,
      .compute = derive_key_function};
}

Function keystore_read_declared() {
  return {.name = "keystore_read",
          .summary =
              "Decrypts the private key in a version 3 keystore (scrypt or PBKDF2). Decryption "
              "takes about a second with typical key derivation parameters. A keystore whose "
              "parameters need far more time or memory is rejected.",
          .options = {{"keystore", Type::data, Required::yes,
                       "contents of the keystore file, as a JSON string or a table"},
                      {"password", Type::secret, Required::yes,
                       "keystore password; must be a secret when the function is called in a run"}},
          .returns = {"string", "private key as 0x and 64 hex digits, returned as a secret"},
          .errors = {Code::keystore_invalid, Code::option_invalid},
          .reveals = true,
          .run = keystore_read};
}

Function random_key_declared() {
  return {.name = "random_key",
          .effect = Effect::once,
          .summary =
              "Generates a private key and writes it to a new file with mode 0600. The key is not "
              "returned. To read it, use secret(name, { file = path }).",
          .options = {{"path", Type::path, Required::yes,
                       "file to create, which must not exist; missing directories are created"}},
          .returns = table_with({{"address", "string", "address of the key"},
                                 {"path", "string", "path of the file"}}),
          .errors = {Code::key_file_exists, Code::file_unwritable, Code::workspace_ephemeral},
          .is_local = true,
          .run = random_key,
          .prepare = prepare_random_key,
          .probe = probe_random_key};
}

Function keystore_write_declared() {
  return {.name = "keystore_write",
          .effect = Effect::once,
          .summary =
              "Writes a private key (default: a newly generated key) to a new version 3 keystore "
              "file (scrypt) with mode 0600.",
          .options =
              {{"path", Type::path, Required::yes,
                "file to create, which must not exist; missing directories are created"},
               {"password", Type::secret, Required::yes,
                "keystore password (a secret), used byte for byte without Unicode normalization"},
               {"key", Type::secret, Required::no,
                "private key (a secret): 64 hex digits, with or without 0x; default: a "
                "newly generated key"}},
          .returns = table_with({{"address", "string", "address of the key"},
                                 {"path", "string", "path of the file"}}),
          .errors = {Code::key_invalid, Code::key_file_exists, Code::file_unwritable,
                     Code::option_invalid, Code::workspace_ephemeral},
          .is_local = true,
          .run = keystore_write,
          .prepare = prepare_keystore,
          .probe = probe_keystore};
}

}  // namespace

std::vector<Function> key_functions() {
  return {address_of_declared(),    public_key_declared(), derive_key_declared(),
          keystore_read_declared(), random_key_declared(), keystore_write_declared()};
}

}  // namespace runbook::eth
