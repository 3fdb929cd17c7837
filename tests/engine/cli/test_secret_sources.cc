// secret() with one name and several sources, and secrets that a recipe generates.

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const Environment kKeys = {
    {"STAGING", "staging-value"}, {"PRODUCTION", "production-value"}, {"COPY", "staging-value"}};

/// Writes r.lua, in which `use(label, key)` is a once call that appends both to the file "used".
void write_key_recipe(const Folder& folder, const std::string& body) {
  folder.write("r.lua", R"lua(
local process = require 'process'
local function use(label, key) process.run { 'sh', '-c', 'echo "$0 $KEY" >> used', label, env = { KEY = key } } end
local function need(file) process.run { 'test', '-e', file, reads = true } end
)lua" + body);
}

int exit_of(const Folder& folder, const std::vector<std::string>& arguments,
            const Environment& environment = kKeys) {
  const Ran ran = run_runbook(arguments, folder.path(), environment);
  UNSCOPED_INFO(ran.err);
  return ran.exit;
}

}  // namespace

TEST_CASE("Each source of a secret name keeps its own value, also after a resume", "[secrets]") {
  const Folder folder;
  write_key_recipe(folder, R"lua(
local staging = secret('key', { env = 'STAGING' })
local production = secret('key', { env = 'PRODUCTION' })
assert(secret('key') == production and secret('key', { env = 'STAGING' }) == staging)
step('deploy', function() use('a', staging) use('b', production) need 'go' use('c', staging) end)
)lua");
  CHECK(exit_of(folder, {"run", "r.lua"}) == 1);
  folder.write("go", "");
  Environment rotated = kKeys;
  rotated["PRODUCTION"] = "rotated-value";
  const Ran changed = run_runbook({"resume"}, folder.path(), rotated);
  CHECK(changed.exit == 12);
  CHECK_THAT(changed.err, ContainsSubstring("--may-change 'key (source 2)'"));
  CHECK(exit_of(folder, {"resume", "--may-change", "key (source 2)"}, rotated) == 0);
  CHECK(folder.read("used") == "a staging-value\nb production-value\nc staging-value\n");
}

TEST_CASE("A source keeps its placeholder when earlier declarations are not replayed",
          "[secrets]") {
  const Folder folder;
  folder.write("a.pw", "password-of-a");
  folder.write("b.pw", "password-of-b");
  folder.write("a", "");
  write_key_recipe(folder, R"lua(
for _, host in ipairs { 'a', 'b' } do
  step(host, function() use(host, secret('pw', { file = host .. '.pw' })) need(host) end)
end
)lua");
  CHECK(exit_of(folder, {"run", "r.lua"}) == 1);
  folder.write("b", "");
  CHECK(exit_of(folder, {"resume"}) == 0);
  CHECK(folder.read("used") == "a password-of-a\nb password-of-b\n");
}

TEST_CASE("Editing the source of a secret neither repeats a call nor hides a changed value",
          "[secrets]") {
  const Folder folder;
  const auto declare = [&folder](const std::string& variable) {
    write_key_recipe(folder, "local key = secret('key', { env = '" + variable +
                                 "' })\nstep('deploy', function() use('a', key) need 'go' end)");
  };
  declare("STAGING");
  CHECK(exit_of(folder, {"run", "r.lua"}) == 1);
  folder.write("go", "");
  declare("PRODUCTION");
  CHECK(exit_of(folder, {"resume"}) == 12);
  declare("COPY");
  CHECK(exit_of(folder, {"resume"}) == 0);
  CHECK(folder.read("used") == "a staging-value\n");
}

TEST_CASE("An unset variable takes no placeholder and never gets the value of another source",
          "[secrets]") {
  const Folder folder;
  write_key_recipe(folder, R"lua(
assert(not pcall(secret, 'key', { env = 'UNSET' }))
output { key = secret('key', { env = 'PRODUCTION' }) }
output { code = select(2, pcall(secret, 'key', { env = 'UNSET' })).code }
)lua");
  CHECK(run_runbook({"run", "r.lua"}, folder.path(), kKeys).out ==
        "code: RB1321\nkey: [secret key]\n");
}

// Like earlier versions, the first session records a fingerprint for the name, but no source.
TEST_CASE("A run that recorded no sources does not repeat a call made with the second",
          "[secrets]") {
  const Folder folder;
  const std::string step = "step('deploy', function() use('a', key) need 'go' end)";
  write_key_recipe(folder, R"lua(
step('read', function() process.run { 'printenv', 'COPY', keep = 'key', reads = true } end)
local key = secret 'key'
)lua" + step);
  CHECK(exit_of(folder, {"run", "r.lua"}) == 1);
  write_key_recipe(folder, R"lua(
step('read', function() end)
secret('key', { env = 'STAGING' })
local key = secret('key', { env = 'COPY' })
)lua" + step);
  CHECK(exit_of(folder, {"resume"}) == 11);
  CHECK(exit_of(folder, {"resume", "--reuse", "read"}) == 1);
  folder.write("go", "");
  CHECK(exit_of(folder, {"resume"}) == 0);
  CHECK(folder.read("used") == "a staging-value\n");
}

TEST_CASE("A random password that is kept is stored only in the secret file", "[secrets]") {
  const Folder folder;
  write_key_recipe(folder, R"lua(
local password = step('generate', function() return require('crypto').random { 24, keep = 'password' } end)
step('set', function() use('a', password) need 'go' use('b', password) end)
output { password = password }
)lua");
  CHECK(exit_of(folder, {"run", "r.lua"}) == 1);
  folder.write("go", "");
  CHECK(run_runbook({"resume"}, folder.path()).out == "password: [secret password]\n");
  const std::string password = folder.read("used").substr(2, 48);
  CHECK(folder.read("used") == "a " + password + "\nb " + password + "\n");
  CHECK(run_program({"grep", "-r", password, ".runbook"}, folder.path()).exit == 1);
}

TEST_CASE("Hashes and encodings accept bytes that are not UTF-8", "[secrets]") {
  const Folder folder;
  folder.write("r.lua", R"lua(
local crypto, bytes = require 'crypto', '\255\254\0'
assert(crypto.hex_encode(bytes) == 'fffe00' and crypto.base64_encode { bytes } == '//4A')
assert(crypto.base64url_encode { data = bytes } == '__4A')
assert(crypto.sha256(bytes) == crypto.sha256('fffe00', { hex = true }))
assert(crypto.keccak256(bytes) == crypto.keccak256('fffe00', { hex = true }))
local key = secret('key', { env = 'STAGING' })
assert(crypto.hmac_sha256(key, bytes) == crypto.hmac_sha256(key, 'fffe00', { hex = true }))
assert(crypto.hmac_sha256(bytes, 'a') ~= crypto.hmac_sha256('\254', 'a'))
assert(select(2, pcall(crypto.sha256, bytes, { hex = true })).code == 'RB0815')
step('journaled', function()
  assert(select(2, pcall(require('process').run, { 'cat', stdin = bytes })).code == 'RB1310')
end)
)lua");
  CHECK(exit_of(folder, {"run", "r.lua"}) == 0);
}

TEST_CASE("A profile that cannot provide a secret stops the start", "[secrets]") {
  const Folder folder;
  folder.write("r.lua", "recipe { params = { token = param.secret {} } }");
  const auto start = [&] { return run_runbook({"run", "r.lua", "--profile", "a"}, folder.path()); };
  CHECK_THAT(start().err, ContainsSubstring("RB0121"));
  folder.write("runbook.yaml", "version: 1\nprofiles: { a: { secret: {} } }\n");
  CHECK_THAT(start().err, ContainsSubstring("RB0120"));
  folder.write("runbook.yaml", "version: 1\nprofiles: { a: { secrets: { token: { file: x } } } }");
  CHECK_THAT(start().err, ContainsSubstring("RB0122"));
}
