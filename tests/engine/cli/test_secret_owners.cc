// Secrets of one name: each belongs to what made it, in every session.

#include "engine/base/json.h"
#include "engine/base/numbers/hash.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;
namespace fs = std::filesystem;

namespace {

fs::path secret_file(const Folder& folder) {
  const fs::directory_iterator runs(folder.path() / ".runbook/runs");
  return fs::relative(runs->path() / "secrets.json", folder.path());
}

/// All that people and programs can be shown of the run.
std::string shown(const Folder& folder) {
  std::string text;
  for (const std::vector<std::string>& command :
       std::vector<std::vector<std::string>>{{"logs", "@last"},
                                             {"status", "@last", "--output", "json"},
                                             {"show", "@last", "--output", "json"}}) {
    text += run_runbook(command, folder.path()).out;
  }
  return text;
}

}  // namespace

TEST_CASE("Two steps keep a secret by one name: each is sent its own, and both stay masked",
          "[cli][secrets]") {
  const Folder folder;
  folder.write("login.lua", R"lua(
local process = require 'process'
local made = each('make a token', { 'node-a', 'node-b' }, function(node)
  return process.run { 'sh', '-c', [[printf '{"token":"token-of-%s"}' "$0" | tee -a tokens]], node, decode = 'json',
    keep = { token = '/token' }, idempotent = true }.value.token
end)
each('log in', { 'node-a', 'node-b' }, function(node)
  process.run { 'sh', '-c', 'echo "$0 gets $TOKEN" >> seen', node, env = { TOKEN = made[node] }, idempotent = true }
end)
step('show both', function() process.run { 'sh', '-c', 'test -e ready && cat tokens', idempotent = true } end)
)lua");
  CHECK(run_runbook({"run", "login.lua"}, folder.path()).exit == 1);
  const std::string seen = folder.read("seen");
  CHECK_THAT(seen, ContainsSubstring("node-a gets token-of-node-a") &&
                       ContainsSubstring("node-b gets token-of-node-b"));
  folder.write("ready", "");
  CHECK(run_runbook({"resume"}, folder.path()).exit == 0);
  CHECK_THAT(shown(folder), !ContainsSubstring("token-of") && ContainsSubstring("[secret token"));
}

TEST_CASE("A parameter and a secret that a step keeps may have one name", "[cli][secrets]") {
  const Folder folder;
  folder.write("both.lua", R"lua(
local process = require 'process'
local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
local made = step('make', function()
  return process.run { 'sh', '-c', 'printf made-token', keep = 'token' }.stdout
end)
step('use', function()
  process.run { 'sh', '-c', 'test -e ready && echo "$A $B" > used', env = { A = p.token, B = made }, reads = true }
end)
)lua");
  const Environment environment = {{"TOKEN", "given-token"}};
  CHECK(run_runbook({"run", "both.lua"}, folder.path(), environment).exit == 1);
  folder.write("ready", "");
  CHECK(run_runbook({"resume"}, folder.path(), environment).exit == 0);
  CHECK(folder.read("used") == "given-token made-token\n");
}

TEST_CASE("A recipe that declares one name twice, with different values, is told",
          "[cli][secrets]") {
  const Folder folder;
  folder.write("token", "token-of-the-file");
  folder.write("twice.lua", R"lua(
local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
local same = secret('token', { file = 'token' })
step('use', function() return { p.token, same } end)
)lua");
  const Ran ran = run_runbook({"run", "twice.lua"}, folder.path(), {{"TOKEN", "given-token"}});
  CHECK(ran.exit != 0);
  CHECK_THAT(ran.err, ContainsSubstring("declares the secret \"token\" twice") &&
                          !ContainsSubstring("token-of-the-file"));
  CHECK(
      run_runbook({"run", "twice.lua", "--fresh"}, folder.path(), {{"TOKEN", "token-of-the-file"}})
          .exit == 0);
}

// Version 0.1.0 wrote the made value over the parameter's: both went by one reference.
TEST_CASE("A run whose secret file has the name of a parameter goes on", "[cli][secrets]") {
  const Folder folder;
  folder.write("old.lua", R"lua(
local process = require 'process'
local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
local made = step('make', function()
  return process.run { 'sh', '-c', 'printf made-token', keep = 'token' }.stdout
end)
gate 'on'
step('use', function()
  process.run { 'sh', '-c', 'echo "$A $B" > used', env = { A = p.token, B = made }, idempotent = true }
end)
)lua");
  const Environment environment = {{"TOKEN", "given-token"}};
  CHECK(run_runbook({"run", "old.lua"}, folder.path(), environment).exit == 10);
  const std::string now = folder.read(secret_file(folder));
  Json secrets = parse_json(now, "now").at("secrets");
  REQUIRE(secrets.size() == 1);
  const std::string name = secrets.begin().key();
  secrets = {{"token", to_base64("made-token")}, {name, to_base64("made-token")}};
  folder.write(secret_file(folder), Json{{"v", 1}, {"secrets", secrets}}.dump());
  CHECK(run_runbook({"resume", "--approve", "on"}, folder.path(), environment).exit == 0);
  CHECK(folder.read("used") == "given-token made-token\n");
}
