// Modules that are written in Lua: lib/shelf.lua is one that nobody has heard of.

#include <csignal>
#include <filesystem>

#include "tests/support/catch.h"
#include "tests/support/program.h"

using namespace runbook;
using namespace runbook::test;

namespace {

constexpr const char* kShelf = R"lua(
local process = require 'process'

--- Books on a shelf, which is a file.
--- Program: shelf --version (https://shelf.example/install)
--- Check login: shelf whoami (shelf login)
--- @class shelf
local M = { probe = {} }

--- @class shelf.put.Options
--- @field on? string the shelf; "main" if absent
--- @field kind? 'novel'|'poem' what it is
--- @field for_days? integer

--- @class shelf.Place
--- @field place integer how many books there are

--- Puts a book on a shelf.
--- Effect: once
--- Errors: RB0612
--- @param title string what it is called
--- @param options? shelf.put.Options
--- @return shelf.Place
function M.put(title, options)
  local shelf = options.on or 'main'
  process.run { 'shelf', 'put', shelf, title, as = 'shelf.put', intent = { shelf = shelf, title = title } }
  return { place = M.count(shelf) }
end

function M.probe.put(call)
  if require('fs').exists 'shelf is closed' then
    return outcome.cannot_tell 'the shelf is closed'
  end
  local found = process.run { 'grep', '-cx', call.intent.title, call.intent.shelf, reads = true, check = false }
  return found.code == 0 and outcome.done { code = 0 } or outcome.not_done()
end

--- Counts the books of a shelf.
--- Effect: read
--- Errors: RB0612
--- @param shelf string
--- @return integer
function M.count(shelf)
  return tonumber(process.run { 'wc', '-l', shelf, reads = true }.text:match '%d+')
end

return M
)lua";

// Each book is put on the shelf, and then the server behind it may say anything.
constexpr const char* kProgram = R"sh(#!/bin/sh
case $1 in
  --version) echo 'shelf 2.1' ;;
  whoami) test -e 'logged in' ;;
  put) echo "$3" >>"$2"
    if [ -e hang ]; then : >begun; exec sleep 600; fi
    test ! -e 'says no' ;;
esac
)sh";

class Library {
 public:
  Library() {
    namespace fs = std::filesystem;
    folder.write("lib/shelf.lua", kShelf);
    fs::permissions(folder.write("bin/shelf", kProgram), fs::perms::owner_all);
  }

  Ran type(const std::vector<std::string>& arguments) const {
    Ran ran = run_runbook(arguments, folder.path(), environment());
    UNSCOPED_INFO(arguments.front() << ": " << ran.out << ran.err);
    return ran;
  }
  Ran run(const std::string& recipe) const {
    folder.write("r.lua", "local shelf = require 'shelf'\n" + recipe);
    return type({"run", "r.lua"});
  }
  Environment environment() const {
    return {{"PATH", (folder.path() / "bin").string() + ":" + std::getenv("PATH")}};
  }

  const Folder folder;
};

constexpr const char* kPut = "output(step('put', function() return shelf.put('Emma') end))\n";

}  // namespace

TEST_CASE("A function of a module in Lua takes what its comments declare", "[in_lua]") {
  const Library library;
  const auto [call, said] = GENERATE(
      std::pair("shelf.put('Emma', { onn = 'a' })",
                "shelf.put has no option \"onn\"; did you mean on?"),
      std::pair("shelf.put('Emma', { kind = 'novle' })", "did you mean novel?"),
      std::pair("shelf.put('Emma', { for_days = 'two' })", "must be an integer, not string"),
      std::pair("shelf.put()", "option \"title\" is missing: what it is called"),
      std::pair("shelf.put('Emma', 'a', 'b')", "positional argument"));
  const Ran ran =
      library.run("step('put', function() " + std::string(call) + " end) -- runbook: ignore\n");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said));
  CHECK_FALSE(std::filesystem::exists(library.folder.path() / "main"));
}

TEST_CASE("Its comments may stand close to the dashes, as many editors write them", "[in_lua]") {
  const Library library;
  std::string close = kShelf;
  for (std::size_t at = close.find("--- "); at != std::string::npos; at = close.find("--- ", at)) {
    close.erase(at + 3, 1);
  }
  library.folder.write("lib/shelf.lua", close);
  const Ran ran = library.run("step('put', function() shelf.put('Emma', { onn = 'a' }) end)\n");
  CHECK(ran.exit == 3);
  CHECK_THAT(ran.err, ContainsSubstring("did you mean on?"));
}

TEST_CASE("It can be called by position, and by names", "[in_lua]") {
  const Library library;
  const Ran ran = library.run(
      "step('put', function()\n"
      "  shelf.put('Emma', { on = 'a' })\n"
      "  shelf.put { 'Persuasion', on = 'a' }\n"
      "  shelf.put { title = 'Lady Susan', on = 'a' }\n"
      "  assert(shelf.count 'a' == 3)\n"
      "end)\n");
  CHECK(ran.exit == 0);
  CHECK(library.folder.read("a") == "Emma\nPersuasion\nLady Susan\n");
}

TEST_CASE("A failed command is not believed where the module has a probe", "[in_lua]") {
  const Library library;
  library.folder.write("says no", "");
  const Ran ran = library.run(kPut);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("place: 1"));
  CHECK_THAT(ran.err, ContainsSubstring("put: the call failed or timed out, but"));
  CHECK(library.folder.read("main") == "Emma\n");
}

TEST_CASE("A call that was cut off is settled by its module", "[in_lua]") {
  const Library library;
  library.folder.write("hang", "");
  library.folder.write("r.lua", std::string("local shelf = require 'shelf'\n") + kPut);
  const int driver = start_runbook({"run", "r.lua"}, library.folder.path(), library.environment());
  REQUIRE(eventually([&] { return std::filesystem::exists(library.folder.path() / "begun"); }));
  ::kill(driver, SIGKILL);
  CHECK(wait_for(driver) == 128 + SIGKILL);
  std::filesystem::remove(library.folder.path() / "hang");

  SECTION("which finds it done") {
    CHECK(library.type({"resume"}).exit == 0);
    CHECK(library.folder.read("main") == "Emma\n");
  }
  SECTION("or not done, and then it is done") {
    library.folder.write("main", "");
    CHECK(library.type({"resume"}).exit == 0);
    CHECK(library.folder.read("main") == "Emma\n");
  }
  SECTION("or asks a person, with what it has seen") {
    library.folder.write("shelf is closed", "");
    const Ran resumed = library.type({"resume"});
    CHECK(resumed.exit == 11);
    CHECK_THAT(resumed.err,
               ContainsSubstring("shelf.put") && ContainsSubstring("the shelf is closed"));
  }
}

TEST_CASE("A call is named after a module that can be asked", "[in_lua]") {
  const Library library;
  const auto [name, said] =
      GENERATE(std::pair("shelf.take", "needs a function probe.take in the module shelf"),
               std::pair("nowhere.put", "needs a function probe.put in the module nowhere"),
               std::pair("fs.write", "is the name of another primitive"));
  const Ran ran =
      library.run("step('take', function()\n  require('process').run { 'touch', 'taken', as = '" +
                  std::string(name) + "' } -- runbook: ignore\nend)\n");
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said));
  CHECK_FALSE(std::filesystem::exists(library.folder.path() / "taken"));
}

TEST_CASE("explain, check and doctor know a module in Lua", "[in_lua]") {
  const Library library;
  const std::string page = library.type({"explain", "shelf.put"}).out;
  CHECK_THAT(page, ContainsSubstring("shelf.put  Puts a book on a shelf.") &&
                       ContainsSubstring("\"novel\"|\"poem\": what it is") &&
                       ContainsSubstring("how many books there are") &&
                       ContainsSubstring("RB0612"));
  CHECK_THAT(library.type({"explain", "shelf"}).out, ContainsSubstring("shelf.count"));

  library.folder.write(
      "bad.lua",
      "recipe { name = 'r', needs = { shelf = '>=3' } }\n"
      "local shelf = require 'shelf'\n"
      "shelf.put('Emma')\n"
      "step('put', function() return shelf.put('Emma', { onn = 'a' }).plaec end)\n");
  const Ran checked = library.type({"check", "bad.lua"});
  CHECK(checked.exit == 3);
  CHECK_THAT(checked.out + checked.err, ContainsSubstring("bad.lua:3") &&
                                            ContainsSubstring("did you mean on?") &&
                                            ContainsSubstring("place"));

  const Ran looked = library.type({"doctor", "bad.lua"});
  CHECK_THAT(looked.out + looked.err, ContainsSubstring("is version 2.1, but >=3 is required") &&
                                          ContainsSubstring("https://shelf.example/install"));
  library.folder.write("good.lua",
                       "recipe { name = 'r', needs = { shelf = '>=2' } }\n"
                       "require 'shelf'\nstep('x', function() end)\n");
  CHECK_THAT(library.type({"doctor", "good.lua"}).out, ContainsSubstring("shelf login"));
  library.folder.write("logged in", "");
  CHECK_THAT(library.type({"doctor", "good.lua"}).out, !ContainsSubstring("shelf login"));
}

TEST_CASE("A comment that declares what cannot be names itself", "[in_lua]") {
  const Folder folder;
  const auto [line, said] = GENERATE(
      std::pair("--- Effect: twice\nfunction M.put() end\n",
                "\"Effect: twice\" must be pure, read, idempotent or once"),
      std::pair("--- Effect: once\n--- @param fn fun()\nfunction M.put(fn) end\n",
                "\"fn\" is a function"),
      std::pair("--- Effect: read\nfunction M.look() end\nfunction M.probe.look(call) end\n",
                "tool.probe.look"));
  folder.write("lib/tool.lua",
               "local M = { probe = {} }\n\n--- Does it.\n" + std::string(line) + "return M\n");
  folder.write("r.lua", "require 'tool'\nstep('x', function() end)\n");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path());
  INFO(ran.err);
  CHECK(ran.exit == 3);
  CHECK_THAT(ran.err, ContainsSubstring("RB0207") && ContainsSubstring(said));
}

TEST_CASE("A library wins over a module that came after the first release", "[in_lua]") {
  const Folder folder;
  folder.write("lib/helm.lua", "return { mine = true }\n");
  folder.write("lib/fs.lua", "return { mine = true }\n");
  folder.write("r.lua",
               "assert(require('helm').mine and not require('fs').mine)\n"
               "output { done = true }\n");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path());
  INFO(ran.err);
  CHECK(ran.exit == 0);
}

TEST_CASE("What a module says of an error decides whether it is tried again", "[in_lua]") {
  const Folder folder;
  folder.write("r.lua",
               "step('ask', { retry = 3 }, function()\n"
               "  require('process').sh { 'printf x >>tries', reads = true }\n"
               "  fail { 'busy', transient = param_of }\n"
               "end)\n");
  for (const auto& [transient, tries] : {std::pair("true", "xxx"), std::pair("false", "x")}) {
    std::string recipe = folder.read("r.lua");
    recipe.replace(recipe.find("param_of"), 8, transient);
    folder.write("now.lua", recipe);
    std::filesystem::remove(folder.path() / "tries");
    CHECK(run_runbook({"run", "--fresh", "now.lua"}, folder.path()).exit == 1);
    CHECK(folder.read("tries") == tries);
  }
}

TEST_CASE("All texts that a module decodes of a secret answer are secrets, also short ones",
          "[in_lua]") {
  const Folder folder;
  folder.write(
      "answer.json",
      R"({"data": {"user": "ada", "password": "hunt\"er2", "port": 80}, "note": "public"})");
  const std::string keep = GENERATE("{ '/data' }", "'answer'");
  folder.write("r.lua",
               "local process = require 'process'\nlocal function read()\n"
               "  return process.run { 'cat', 'answer.json', decode = 'json', keep = " +
                   keep + R"lua( }.value
end
local it = step('read', read)
step('use', function()
  assert(it.data.password == read().data.password and it.data.port == 80)
  process.run { 'sh', '-c', 'cat >used', json = it.data }
end)
output(it.data)
)lua");
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path());
  INFO(keep << ran.err);
  CHECK(ran.exit == 0);
  CHECK_THAT(ran.out, ContainsSubstring("port: 80") && ContainsSubstring("user: [secret "));
  CHECK(folder.read("used") == R"({"password":"hunt\"er2","port":80,"user":"ada"})");
  const Ran found = run_program(
      {"grep", "-rlE", "--exclude=secrets.json", "er2|\"ada\"", ".runbook"}, folder.path());
  CHECK(found.out.empty());
}
