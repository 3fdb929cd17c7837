// The same for the errors that a step can end with, and for hints that are no advice of a screen.

#include <filesystem>

#include "tests/support/advice.h"
#include "tests/support/catch.h"
#include "tests/support/http_server.h"

using namespace runbook;
using namespace runbook::test;

namespace {

const std::vector<Cause> kCauses = {
    {"RB0301", "local text = nil .. 'text'"},
    {"RB0302", "log(undefined)"},
    {"RB0303", "count = 1"},
    {"RB0304", "while true do end", kEdit, "", "recipe { limits = { lua_time = '200ms' } }"},
    {"RB0305", "local t = {} for i = 1, 1e8 do t[i] = i .. 'x' end", kEdit, "",
     "recipe { limits = { memory = '32MB' } }"},
    {"RB0306", "process.run { 'ls', check = 'no' }"},
    {"RB0307", "process.run { 'ls', chek = true }"},
    {"RB0308", "require('service').start { 'true' }"},
    {"RB0611", "process.run { './tool' }", "printf '#!/bin/sh\\n' > tool; chmod +x tool"},
    {"RB0612", "process.run { 'test', '-e', 'ready' }", kReady},
    {"RB0613", "process.sh { 'test -e ready || sleep 60', timeout = '200ms', reads = true }",
     kReadyWithTime},
    {"RB0614", "process.sh { 'test -e ready || kill -9 $$', reads = true }", kReady},
    {"RB0615", "process.run { 'true', cwd = 'there' }", "mkdir there"},
    {"RB0616", "process.run { 'true', secret('S', { file = 'secret' }) }", kEdit,
     "echo a-long-secret > secret"},
    {"RB0702", "http.get { 'URL/silence', timeout = '200ms' }", kReadyWithTime},
    {"RB0704", "http.get 'URL/conflict'", kReady},
    {"RB0705", "http.get { 'URL/long', max_bytes = 100 }", kReady},
    {"RB0706", "http.get 'URL/closed'", kReady},
    {"RB0707", "http.get 'nowhere'"},
    {"RB0711", "require('jsonrpc').call { 'URL/refusal', 'x', reads = true }", kReady},
    {"RB0712", "require('jsonrpc').call { 'URL/long', 'x', reads = true }", kReady},
    {"RB0801", "fs.read 'file'", "echo text > file"},
    {"RB0802", "fs.read 'file'", "rmdir file; echo text > file", "mkdir file"},
    {"RB0803", "fs.write('file', 'text')", "rm -r file", "mkdir -p file/inside"},
    {"RB0804", "fs.read 'file'", "echo text > file", "truncate -s 1G file"},
    {"RB0811", "require('json').decode(fs.read 'file')", "echo '{}' > file", "echo '{' > file"},
    {"RB0812", "require('yaml').decode(fs.read 'file')", "echo '{}' > file", "echo '{' > file"},
    {"RB0813", "require('toml').decode(fs.read 'file')", "echo > file", "echo '{' > file"},
    {"RB0814", "require('template').render(fs.read 'file', {})", "echo > file",
     "echo '{{#a}}' > file"},
    {"RB0815", "fs.read 'file'", "echo text > file", "printf '\\377' > file"},
    {"RB0816", "sleep 'long'"},
    {"RB0817", "require('time').parse 'noon'"},
    {"RB0901",
     "require('service').start { 'sh', '-c', 'echo up; exec sleep 600', name = 's',\n"
     "  ready = { log = 'down', timeout = '200ms' } }",
     "sed -i 's/down/up/; s/200ms/2m/' r.lua"},
    {"RB0903",
     "require('service').start { 'sh', '-c', 'test -e ready || exit 3; echo up; exec sleep 600',\n"
     "  name = 's', ready = { log = 'up' } }",
     kReady},
    {"RB0904", "require('service').logs { name = 'none' }"},
    {"RB0905",
     "for i = 1, 2 do require('service').start { 'sh', '-c', 'echo up; exec sleep 60' .. i, "
     "  name = 's', ready = { log = 'up' } } end"},
    {"RB1001", "require('eth').to_checksum_address '0x12'"},
    {"RB1002", "require('eth').encode_call { 'pause(', {} }"},
    {"RB1003", "require('eth').encode_call { 'stop', abi = { 'pause()' } }"},
    {"RB1004", "require('eth').encode_call { 'pay(uint8)', { 300 } }"},
    {"RB1005", "require('eth').decode_result { 'f() returns (uint256)', '0x12' }"},
    {"RB1006", "require('eth').address_of(secret('key', { file = 'key' }))",
     "printf '%064d' 1 > key", "echo a-short-key > key"},
    {"RB1007", "require('eth').recover { message = 'x', signature = '0x12' }"},
    {"RB1008",
     "require('eth').keystore_read { keystore = fs.read 'keystore', "
     "  password = secret('password', { file = 'password' }) }",
     kEdit, "echo '{}' > keystore; echo a-password > password"},
    {"RB1015",
     "require('eth').call { 'total', abi = 'Coin.json', url = 'URL', "
     "  to = '0x5FbDB2315678afecb367f032d93F642f64180aa3' }",
     kEdit, "echo '{' > Coin.json"},
    {"RB1017", "require('eth').random_key { path = 'key' }", "rm key", "touch key"},
    {"RB1201", "step('a/b', function() end)"},
    {"RB1202", "step('x', function() end) step('x', function() end)"},
    {"RB1203", "", kEdit, "", "require('process').run { 'true' }  -- wrong -- runbook: ignore\n"},
    {"RB1204", "table.sort({ 2, 1 }, function(x, y) work 'x' return x < y end)"},
    {"RB1205",
     "step('slow', { timeout = '200ms' }, function()\n"
     "  process.sh { 'test -e ready || sleep 60', reads = true } end)",
     kReadyWithTime},
    {"RB1206", "wait_until('w', { timeout = '100ms' }, function() return fs.exists 'ready' end)",
     kReadyWithTime},
    {"RB1213", "finally(function() end)"},
    {"RB1214", "wait_until('w', function() work 'x' end)"},
    {"RB1216", "env 'NOT_SET_ANYWHERE'"},
    {"RB1217", "env 'SOME_PASSWORD'"},
    {"RB1310", "do return function() end end"},
    {"RB1311", R"(do return ('\1'):rep(23e6) end)"},
    {"RB1312", "bigint 'x'"},
    {"RB1313", "local none = bigint '1' / bigint '0'"},
    {"RB1320", "secret('S', { file = 'secret' })", kEdit, "echo x > secret"},
    {"RB1321", "secret('S', { env = 'NOT_SET_ANYWHERE' })"},
    {"RB3001", "process.run { 'ls' }", kEdit, "", "recipe { allow = { run = { 'sh' } } }"},
};

}  // namespace

TEST_CASE("the first line under Next helps whatever a step has failed with", "[cli][advice]") {
  const Cause cause = GENERATE(from_range(kCauses));
  const Folder folder;
  const HttpServer server([&folder](const SeenRequest& request) {
    const bool is_ready = std::filesystem::exists(folder.path() / "ready");
    return is_ready                        ? reply(200, R"({"jsonrpc":"2.0","id":1,"result":1})")
           : request.target == "/silence"  ? Reply{}
           : request.target == "/closed"   ? Reply{"", true}
           : request.target == "/conflict" ? reply(409, "taken")
           : request.target == "/refusal"
               ? reply(200, R"({"jsonrpc":"2.0","id":1,"error":{"code":-3,"message":"no"}})")
               : reply(200, std::string(1000, 'x'));
  });
  const std::string advice = advice_after(cause, folder, server.url(""));
  CHECK(type(folder.path(), cause.mend).exit == 0);
  check_advice(advice, folder);
  if (cause.line.find("service") != std::string::npos) {
    type(folder.path(), "runbook services stop @last s");
  }
}

TEST_CASE("the hints about a mistyped parameter of a recipe with a lock lead to its end",
          "[cli][advice]") {
  const Folder folder;
  folder.write("deploy.lua", R"(
local p = recipe {
  params = { tag = param.string {}, size = param.integer { default = 1 }, key = param.secret {} },
  lock = 'the cluster',
}
step('deploy', function() if p.tag == 'v7' then fail 'there is no such image' end end)
output { deployed = p.tag .. ' ' .. p.size }
)");
  const std::string key = " -p key=a-long-secret";
  CHECK(type(folder.path(), "runbook run deploy.lua -p tag=v7 -p size=2" + key).exit == 1);
  const bool starts = GENERATE(false, true);
  const Ran refused =
      type(folder.path(), (starts ? "runbook run deploy.lua --fresh -p size=2" : "runbook resume") +
                              key + " -p tag=v8");
  INFO(refused.err);
  CHECK(refused.exit == 12);
  const auto hinted = [&refused](const std::string& command) {
    const std::size_t at = refused.err.find("runbook " + command + " ");
    REQUIRE(at != std::string::npos);
    return refused.err.substr(at, refused.err.find('\n', at) - at);
  };
  CHECK_THAT(refused.err, !ContainsSubstring("a-long-secret"));
  if (starts) {
    CHECK(type(folder.path(), hinted("cancel") + key).exit == 0);
  }
  std::string start = hinted("run");
  if (const std::size_t placeholder = start.find("ANSWER"); placeholder != std::string::npos) {
    start.replace(placeholder, 6, "restart");
  }
  const std::size_t hidden = start.find("key=...");
  REQUIRE(hidden != std::string::npos);
  start.replace(hidden, 7, "key=a-long-secret");
  CHECK_THAT(type(folder.path(), start).out, ContainsSubstring("deployed: v8 2"));
}

TEST_CASE("what is said of an expired question and of a missing undo function is typed",
          "[cli][advice]") {
  const auto [recipe, cause, last] = GENERATE(table<std::string, std::string, std::string>(
      {{"gate('on', { expires = '3s' })", "runbook run r.lua; sleep 3.1; runbook approve @last on",
        " --approve on"},
       {"local gone = setup(function() return require('fs').exists 'gone' end)\n"
        "step('a', function() if gone then return end\n"
        "  step('b', { undo = function() end }, function() end) end)\n"
        "step('c', { undo = function() end }, function() end)",
        "runbook run r.lua; touch gone; runbook undo @last --yes", " --yes"}}));
  const Folder folder;
  folder.write("r.lua", recipe);
  const Ran refused = type(folder.path(), cause);
  INFO(refused.err);
  const bool is_undo = last == " --yes";
  CHECK_THAT(refused.err, ContainsSubstring(is_undo ? "RB1221" : "RB1219"));
  std::string said =
      refused.err.substr(refused.err.rfind(is_undo ? "runbook undo" : "runbook resume"));
  said = said.substr(0, said.find('\n'));
  const Ran typed = type(folder.path(), said + last);
  INFO(said << "\n" << typed.err);
  CHECK(typed.exit == 0);
}

TEST_CASE("a store that is damaged says what to do, and then the same command goes on",
          "[cli][advice]") {
  const Folder folder;
  folder.write("r.lua", std::string(kWork) +
                            "step('a', function() work 'a' end)\n"
                            "step('b', function() check 'ready' work 'b' end)");
  CHECK(type(folder.path(), "runbook run r.lua; cp -r .runbook backup; touch ready").exit == 0);
  const Ran refused =
      type(folder.path(), "rm .runbook/state.db*; seq 9999 > .runbook/state.db; runbook resume");
  CHECK(refused.exit == 50);
  CHECK_THAT(refused.err,
             ContainsSubstring("RB5002") && ContainsSubstring("restore it from a backup"));
  const Ran done = type(folder.path(), "cp backup/state.db* .runbook; runbook resume");
  INFO(done.err);
  CHECK(done.exit == 0);
  CHECK(folder.read("ledger") == "a\nb\n");
}

TEST_CASE("a journal that is damaged says what to do, and then nothing that is done happens again",
          "[cli][advice]") {
  const std::string damage = GENERATE("sed -i s/ledger/ledgxr/g .runbook/state.db*",
                                      "truncate -s 20000 .runbook/state.db");
  const bool is_old = GENERATE(false, true);  // the backup
  const Folder folder;
  folder.write("r.lua", std::string(kWork) +
                            "step('a', function() work 'a' end)\n"
                            "step('b', function() check 'ready' work 'b' end)\n"
                            "step('c', function() work 'c' end)\n"
                            "step('d', function() check 'steady' work 'd' end)");
  type(folder.path(), "runbook run r.lua; cp -r .runbook backup; touch ready");
  if (is_old) {
    type(folder.path(), "runbook resume");
    CHECK(folder.read("ledger") == "a\nb\nc\n");
  }
  const Ran refused = type(folder.path(), "export LC_ALL=C; " + damage + "; runbook resume");
  INFO(refused.err);
  CHECK(refused.exit == 50);
  CHECK_THAT(refused.err,
             ContainsSubstring("error RB5004: ") &&
                 ContainsSubstring("restore state.db and its state.db-wal from a backup") &&
                 ContainsSubstring("runbook skip RUN STEP"));
  type(folder.path(), "cp backup/state.db* .runbook; touch steady");
  if (is_old) {
    type(folder.path(), "for s in b c; do runbook skip @last $s --reason 'it is done'; done");
  }
  const Ran done = type(folder.path(), "runbook resume");
  INFO(done.err);
  CHECK(done.exit == 0);
  CHECK(folder.read("ledger") == "a\nb\nc\nd\n");
}

TEST_CASE("no hint puts a secret on the command line that comes from the environment",
          "[cli][advice]") {
  const Folder folder;
  folder.write("pay.lua",
               "recipe { params = { key = param.secret { env = 'KEY' }, to = param.string {} } }\n"
               "step('pay', function() fail 'not yet' end)\n");
  const Environment key = {{"KEY", "a-long-secret"}};
  CHECK(run_runbook({"run", "pay.lua", "-p", "to=ada"}, folder.path(), key).exit == 1);
  const Ran refused = run_runbook({"resume", "-p", "to=bob"}, folder.path(), key);
  CHECK(refused.exit == 12);
  CHECK_THAT(refused.err, ContainsSubstring("runbook run pay.lua -p to=bob --restart\n"));
}

TEST_CASE("runbook alone where there is nothing says how to begin, ready to be pasted", "[cli]") {
  const Folder folder;
  const std::string page = run_runbook({}, folder.path()).err;
  CHECK_THAT(page, ContainsSubstring("To get started:\n  runbook new hello.lua   # ") &&
                       ContainsSubstring("\n  runbook run hello.lua\n"));
  CHECK(run_runbook({"new", "hello.lua"}, folder.path()).exit == 0);
  CHECK(run_runbook({"run", "hello.lua"}, folder.path()).exit == 0);
}
