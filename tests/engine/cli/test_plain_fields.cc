// Which fields of a kept table are secrets, and what the operator is told about them.

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A project whose recipes get the fields of login.json from `read(plain)`.
class LoginProject {
 public:
  explicit LoginProject(const std::string& json) { folder.write("login.json", json); }

  Ran run(const std::string& body,
          const std::vector<std::string>& command = {"run", "r.lua"}) const {
    folder.write("r.lua", R"lua(
local fs, process = require 'fs', require 'process'
local function read(plain)
  return process.run { 'cat', 'login.json', decode = 'json', keep = { '' }, plain = plain, reads = true }.value
end
local function use(value) process.run { 'sh', '-c', 'cat >> used', json = value } end
local function need(file) process.run { 'test', '-e', file, reads = true } end
)lua" + body);
    Ran ran = run_runbook(command, folder.path());
    UNSCOPED_INFO(ran.err);
    return ran;
  }
  bool is_stored(const std::string& text) const {
    return run_program({"grep", "-rF", text, ".runbook"}, folder.path()).exit == 0;
  }

  const Folder folder;
};

constexpr const char* kLogin =
    R"({"database": "production", "host": "db.internal", "password": "s3cr3t-and-long"})";

}  // namespace

TEST_CASE("A field whose value is in the recipe stays equal to itself", "[secrets]") {
  const LoginProject project(kLogin);
  const Ran ran = project.run(R"lua(
local login = step('login', function() return read() end)
local stage = step('stage', function() return 'production' end)
step('arguments', function() process.run { 'echo', 'http://db.internal:80/', login.database } end)
if stage == 'production' then gate 'really' end
)lua");
  CHECK(ran.exit == 10);
  CHECK_THAT(ran.err, !ContainsSubstring("plain ="));
  CHECK_FALSE(project.is_stored("s3cr3t"));
}

TEST_CASE("Parameters and libraries make a field plain, comments do not", "[secrets]") {
  const LoginProject project(
      R"({"a": "in-parameter", "b": "in-library", "c": "in-comment", "d": "eu", "e": "rec"})");
  std::filesystem::create_directory(project.folder.path() / "lib");
  project.folder.write("lib/late.lua", "return [[in-library, eu-west, direct]] -- 'in-comment'");
  const Ran ran = project.run(R"lua(
recipe { params = { where = param.string {} } }
output(step('login', function() return read() end))
require 'late'
)lua",
                              {"run", "r.lua", "-p", "where=in-parameter"});
  CHECK_THAT(ran.out, ContainsSubstring("a: in-parameter\nb: in-library\nc: [secret ") &&
                          ContainsSubstring("d: eu\ne: [secret "));
}

TEST_CASE("Passwords stay secret, and so does a plain field that contains one", "[secrets]") {
  const LoginProject project(
      R"({"user": "postgres", "dbPass": "postgres", "public_key": "ssh-abcdef",
    "a_url": "db://x:s3cr3t-and-long@y", "db": {"host": "db.internal", "password": "s3cr3t-and-long"}})");
  const Ran ran = project.run(R"lua(
local user = 'postgres'
local login = step('login', function() return read { 'a_url', 'db.host', 'db', 'public_key' } end)
output { user = login.user, url = login.a_url, host = login.db.host, key = login.public_key }
)lua");
  CHECK_THAT(ran.out, ContainsSubstring("host: db.internal\nkey: ssh-abcdef\nurl: [secret ") &&
                          ContainsSubstring("user: [secret "));
  CHECK_FALSE(project.is_stored("s3cr3t"));
}

TEST_CASE("A run reports once that it replaced a field's value in an unrelated result",
          "[secrets]") {
  const LoginProject project(kLogin);
  const std::string source =
      GENERATE("'produc' .. 'tion'",
               "process.sh({ 'echo produc$0tion | sed s,c.*t,ct,', reads = true }).text");
  const std::string recipe = R"lua(
local login = step('login', function() return read() end)
step('echo', function() return process.run { 'cat', stdin = login.host }.text end)
local function stage() return )lua" +
                             source + R"lua( end
step('one', stage) step('two', stage) gate 'go' step('three', stage)
)lua";
  const Ran first = project.run(recipe);
  CHECK_THAT(first.err, ContainsSubstring("a result in step \"one\" contains the value"));
  CHECK(first.err.find("plain =") == first.err.rfind("plain ="));
  const Ran second = project.run(recipe, {"resume", "--approve", "go"});
  CHECK(second.exit == 0);
  CHECK_THAT(second.err, !ContainsSubstring("plain ="));
}

TEST_CASE("A field keeps its class when the recipe is edited, so no call is repeated",
          "[secrets]") {
  const LoginProject project(kLogin);
  const auto recipe = [](const std::string& plain) {
    return "step('use', function() use(read " + plain + ") need 'go' end)";
  };
  CHECK(project.run(recipe("{ 'host' }")).exit == 1);
  const std::string used = project.folder.read("used");
  project.folder.write("go", "");
  CHECK(project.run(recipe("{ 'database' }"), {"resume"}).exit == 0);
  CHECK(project.folder.read("used") == used);
}

TEST_CASE("Adding plain to a finished once call does not repeat it", "[secrets]") {
  const LoginProject project(kLogin);
  const auto recipe = [](const std::string& more) {
    return "step('make', function() process.sh { 'echo >> used; cat login.json', decode = 'json', "
           "keep = { '' }, " +
           more + " } need 'go' end)";
  };
  CHECK(project.run(recipe("")).exit == 1);
  project.folder.write("go", "");
  CHECK(project.run(recipe("plain = { 'host' }"), {"resume"}).exit == 0);
  CHECK(project.folder.read("used") == "\n");
}

TEST_CASE("A number that is named like a secret is one, and is still written as a number",
          "[secrets]") {
  const std::string json = R"({"otp":"4711","pin":8181818181,"port":5432,"token_ttl":3600})";
  const LoginProject project(json);
  const Ran ran = project.run(R"lua(
local login = step('login', function() return read() end)
assert(login.port == 5432 and login.token_ttl == 3600)
step('use', function()
  use(login)
  fs.write('encoded', require('json').encode(login))
  return process.run { 'sh', '-c', 'echo "$PIN"', env = { PIN = login.pin }, decode = 'json' }
end)
)lua");
  CHECK(ran.exit == 0);
  CHECK(project.folder.read("used") == json);
  CHECK(project.folder.read("encoded") == json);
  CHECK_FALSE(project.is_stored("8181818181"));
}

// The first session records the call as earlier versions did: with the number itself.
TEST_CASE("A number that an unfinished step has recorded stays a number", "[secrets]") {
  const LoginProject project(R"({"pin": 8181818181})");
  CHECK(project.run("step('use', function() use { pin = 8181818181 } need 'go' end)").exit == 1);
  project.folder.write("go", "");
  CHECK(project.run("step('use', function() use(read()) need 'go' end)", {"resume"}).exit == 0);
  CHECK(project.folder.read("used") == R"({"pin":8181818181})");
}
