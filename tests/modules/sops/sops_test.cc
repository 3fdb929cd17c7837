// The module sops: what sops said once, and in the second tier the real one with keys of age.

#include <signal.h>

#include <cstdlib>
#include <optional>
#include <tuple>

#include "engine/io/process/process.h"
#include "engine/io/process/program.h"
#include "tests/fakes/tool/fake_tool.h"
#include "tests/modules/killing_tool.h"
#include "tests/modules/watched_tool.h"
#include "tests/support/catch.h"
#include "tests/support/program.h"
#include "tests/support/real_cache.h"

using namespace runbook;
using namespace runbook::test;

namespace {

/// A project, and a key of age for its files.
class Project {
 public:
  Project() {
    const std::string key = (folder.path() / "key.txt").string();
    environment = {{"HOME", folder.path().string()},
                   {"PATH", path_with_real_programs()},
                   {"SOPS_AGE_KEY_FILE", key},
                   {"WEB_PASSWORD", "hunter2-hunter2"},
                   {"AWS_EC2_METADATA_DISABLED", "true"}};
    std::filesystem::create_directory(folder.path() / "encrypted");
    REQUIRE(type({"age-keygen", "-o", key}).exit == 0);
    const std::string reader = type({"age-keygen", "-y", key}).out;
    environment["AGE_RECIPIENT"] = reader.substr(0, reader.find('\n'));
  }
  Ran run(const std::string& recipe) const { return run(recipe, environment); }
  Ran run(const std::string& recipe, const test::Environment& with) const {
    folder.write("r.lua",
                 "local sops = require 'sops'\n"
                 "local password = secret('P', { env = 'WEB_PASSWORD' })\n"
                 "local age = env 'AGE_RECIPIENT'\n" +
                     recipe);
    return run_runbook({"run", "--fresh", "r.lua"}, folder.path(), with);
  }
  /// A real program.
  Ran type(std::vector<std::string> words) const {
    const std::optional<std::string> program = find_program(words.front(), environment.at("PATH"));
    REQUIRE(program);
    words.front() = *program;
    return run_program(words, folder.path(), environment);
  }
  /// What an operator sees who opens the file.
  std::string opened(const std::string& file) const {
    return type({"sops", "--decrypt", file}).out;
  }

  const Folder folder;
  test::Environment environment;
};

std::string step_of(const std::string& call) {
  return "output { it = step('it', function() return " + call + " end) }\n";
}

constexpr const char* kEncrypt =
    "sops.encrypt('encrypted/web.json', { user = 'ada', password = password }, { age = age }) and "
    "1";

}  // namespace

TEST_CASE("What sops refuses is said in plain words, and what helps", "[sops]") {
  const auto [words, exit, said, hint] = GENERATE(
      std::tuple("Failed to get the data key required to decrypt the SOPS file.", 128,
                 "no key that can decrypt", "SOPS_AGE_KEY_FILE"),
      std::tuple("Error decrypting tree: Error walking tree: Could not decrypt value: "
                 "Could not decrypt with AES_GCM",
                 25, "was modified outside sops", "git log"),
      std::tuple("Error: cannot operate on non-existent file \"x\"", 100, "x.json does not exist",
                 "project root"),
      std::tuple("SOPS only supports JSON files with a top-level object (starting with '{')", 2,
                 "cannot be a list", "wrap it in a table"),
      std::tuple("sops metadata not found", 1, "x.json is not encrypted", "sops.encrypt"));
  const Folder folder;
  FakeTool sops("sops", TEST_FOLDER);
  sops.play("refused", {"--decrypt", "--output-type", "json", (folder.path() / "x.json").string()},
            "", words, exit);
  folder.write("r.lua", "local sops = require 'sops'\n" + step_of("sops.decrypt 'x.json'"));
  const Ran ran = run_runbook({"run", "r.lua"}, folder.path(), {{"PATH", sops.path_variable()}});
  INFO(ran.err);
  CHECK(ran.exit == 1);
  CHECK_THAT(ran.err, ContainsSubstring(said) && ContainsSubstring(hint));
}

TEST_CASE("The examples of sops do what they say", "[.sops]") {
  const Project project;
  for (const char* name : {"encrypt", "decrypt"}) {
    const Ran ran =
        run_runbook({"run", std::string(SOURCE_FOLDER "/modules/sops/examples/") + name + ".lua"},
                    project.folder.path(), project.environment);
    INFO(name << ": " << ran.err);
    CHECK(ran.exit == 0);
  }
  CHECK_THAT(project.opened("encrypted/consul.json"), ContainsSubstring("\"encrypt\": \""));
}

TEST_CASE("Values come back as they were, and stand nowhere in plain text", "[.sops]") {
  const Project project;
  const WatchedTool sops(find_program("sops", project.environment.at("PATH")).value(),
                         project.environment);
  const Ran ran = project.run(R"lua(
local crypto = require 'crypto'
local values = { lines = 'a "quoted"\nline', password = password, port = 80, pin = '1234', deep = { list = { password } } }
step('write', function()
  for _, ending in ipairs { 'json', 'yaml' } do
    sops.encrypt('encrypted/web.' .. ending, values, { age = age })
  end
  sops.encrypt('encrypted/web.env', 'A=' .. password .. '\n', { age = age })
  sops.encrypt('encrypted/key', password .. '\nof two lines\n', { age = age })
end)
local found = step('read', function()
  local json, yaml = sops.decrypt 'encrypted/web.json', sops.decrypt 'encrypted/web.yaml'
  assert(json.password == yaml.deep.list[1] and json.port == 80)
  assert(json.password == sops.decrypt 'encrypted/web.env'.A)
  assert(crypto.sha256(json.lines) == crypto.sha256(values.lines) and crypto.sha256(yaml.pin) == crypto.sha256 '1234')
  assert(sops.decrypt { 'encrypted/web.json', key = { 'deep', 'list', 1 } } == json.password)
  return { json = json, key = sops.decrypt 'encrypted/key' }
end)
step('use', function() require('fs').write('used', found.key .. found.json.pin) end)
)lua",
                              sops.environment());
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(project.folder.read("used") == "hunter2-hunter2\nof two lines\n1234");
  std::filesystem::remove(project.folder.path() / "used");
  CHECK(sops.places_of_hunter2(project.folder, ran).empty());
  CHECK(run_program({"grep", "-rlE", "--exclude=secrets.json", "hunter2|\"1234\"", "."},
                    project.folder.path())
            .out.empty());
}

TEST_CASE("The .sops.yaml of the folder says who may decrypt, unless the recipe does", "[.sops]") {
  const Project project;
  project.folder.write(".sops.yaml",
                       "creation_rules:\n  - path_regex: encrypted/.*\\.json$\n    age: " +
                           project.environment.at("AGE_RECIPIENT") + "\n");
  CHECK(project.run(step_of("sops.encrypt('encrypted/web.json', { a = password }) and 1")).exit ==
        0);
  CHECK_THAT(project.opened("encrypted/web.json"), ContainsSubstring("hunter2"));
  const Ran refused = project.run(step_of("sops.encrypt('web.json', { a = password })"));
  CHECK(refused.exit == 1);
  CHECK_THAT(refused.err, ContainsSubstring("no creation rule in .sops.yaml matches"));
  CHECK(project.run(step_of("sops.encrypt('web.json', { a = password }, { age = age }) and 1"))
            .exit == 0);
}

TEST_CASE("A file is replaced whole or not at all, whenever the run is cut off", "[.sops]") {
  const CutAt moment = GENERATE(CutAt::before, CutAt::during, CutAt::after);
  const Project project;
  REQUIRE(
      project
          .run(step_of("sops.encrypt('encrypted/web.json', { old = 'yes' }, { age = age }) and 1"))
          .exit == 0);
  const KillingTool tool(find_program("sops", project.environment.at("PATH")).value(), moment,
                         " --encrypt ", project.environment);
  CHECK(project.run(step_of(kEncrypt), tool.environment()).exit == 128 + SIGKILL);
  CHECK_THAT(project.opened("encrypted/web.json"), ContainsSubstring("\"old\": \"yes\""));
  const Ran resumed = run_runbook({"resume"}, project.folder.path(), tool.environment());
  INFO(resumed.err);
  CHECK(resumed.exit == 0);
  CHECK_THAT(project.opened("encrypted/web.json"), ContainsSubstring("\"user\": \"ada\""));
  const Ran files = run_program({"ls", "encrypted"}, project.folder.path());
  CHECK(files.out == "web.json\n");
}

TEST_CASE("A binary file is decrypted and encrypted again byte for byte", "[.sops]") {
  const Project project;
  const std::string bytes = std::string("\xff\xfehunter2\xe9") + '\0' + "\n\n";
  project.folder.write("store.p12", bytes);
  project.folder.write("values.enc", R"({"debug": false})");
  const std::string age = project.environment.at("AGE_RECIPIENT");
  REQUIRE(project.type({"sops", "-e", "-i", "--age", age, "store.p12"}).exit == 0);
  REQUIRE(project
              .type({"sops", "-e", "-i", "--age", age, "--input-type", "json", "--output-type",
                     "json", "values.enc"})
              .exit == 0);
  const Ran ran = project.run(R"lua(
local store = step('read', function() return sops.decrypt 'store.p12' end)
step('write', function()
  require('fs').write('out', store)
  sops.encrypt('again.p12', store, { age = age })
  assert(sops.decrypt('values.enc').debug == false)
  assert(sops.decrypt('values.enc', { key = 'debug' }) == false)
end)
)lua");
  INFO(ran.err);
  CHECK(ran.exit == 0);
  CHECK(project.folder.read("out") == bytes);
  CHECK(project.opened("again.p12") == bytes);
  CHECK(run_program({"grep", "-r", "hunter2", ".runbook"}, project.folder.path()).exit == 1);
}

TEST_CASE("Later documents of a YAML file are never dropped silently", "[.sops]") {
  const Project project;
  const std::string text = "db: first-password\n---\napi: second-password\n";
  project.folder.write("two.yaml", text);
  const std::string age = project.environment.at("AGE_RECIPIENT");
  REQUIRE(project.type({"sops", "-e", "-i", "--age", age, "two.yaml"}).exit == 0);
  for (const std::string options : {"{}", "{ key = 'api' }"}) {
    const Ran ran = project.run(step_of("sops.decrypt('two.yaml', " + options + ")"));
    CHECK(ran.exit != 0);
    CHECK_THAT(ran.err,
               ContainsSubstring("several YAML documents") && ContainsSubstring("raw = true"));
  }
  CHECK(project
            .run(R"lua(step('write', function()
  require('fs').write('out', sops.decrypt('two.yaml', { key = 'db' }) .. sops.decrypt('two.yaml', { raw = true }))
end))lua")
            .exit == 0);
  CHECK(project.folder.read("out") == "first-password" + text);
}

TEST_CASE("Fields that sops left unencrypted or the recipe lists are plain", "[.sops]") {
  const auto [file, text, part] = GENERATE(
      std::tuple("a.yaml",
                 "l/t: [{a: hidden-one, host: db.internal, kind: Opaque, token: visible}]",
                 "['l/t'][1]"),
      std::tuple("a.json",
                 R"({"a":"hidden-one","host":"db.internal","kind":"Opaque","token":"visible"})",
                 ""),
      std::tuple("a.env", "a=hidden-one\nhost=db.internal\nkind=Opaque\ntoken=visible\n", ""),
      std::tuple("a.ini", "[s]\na=hidden-one\nhost=db.internal\nkind=Opaque\ntoken=visible\n",
                 ".s"));
  const Project project;
  project.folder.write(file, text);
  REQUIRE(project
              .type({"sops", "-e", "-i", "--age", project.environment.at("AGE_RECIPIENT"),
                     "--encrypted-regex", "^(a|host)$", file})
              .exit == 0);
  const Ran ran = project.run("output(step('read', function() return sops.decrypt('" +
                              std::string(file) + "', { plain = { 'host' } })" + part + " end))");
  INFO(file << ran.err);
  CHECK_THAT(ran.out, ContainsSubstring("a: [secret ") &&
                          ContainsSubstring("host: db.internal\nkind: Opaque\ntoken: [secret "));
}

TEST_CASE("The environment does not change who can decrypt a new file", "[.sops]") {
  const Project project;
  project.folder.write(
      ".sops.yaml", "creation_rules:\n  - age: " + project.environment.at("AGE_RECIPIENT") + "\n");
  REQUIRE(project.type({"age-keygen", "-o", "other.txt"}).exit == 0);
  const std::string other = project.type({"age-keygen", "-y", "other.txt"}).out;
  test::Environment environment = project.environment;
  environment["SOPS_CONFIG"] =
      project.folder.write("other.yaml", "creation_rules:\n  - age: " + other).string();
  environment["SOPS_HUAWEICLOUD_KMS_IDS"] = "not-a-key";
  CHECK(
      project.run(step_of("sops.encrypt('web.json', { a = password }) and 1"), environment).exit ==
      12);
  CHECK_FALSE(std::filesystem::exists(project.folder.path() / "web.json"));
  CHECK(
      project
          .run(step_of("sops.encrypt('web.json', { a = password }, { env = { SOPS_CONFIG = false, "
                       "SOPS_HUAWEICLOUD_KMS_IDS = false } }) and 1"),
               environment)
          .exit == 0);
  CHECK_THAT(project.opened("web.json"), ContainsSubstring("hunter2"));
  CHECK_THAT(project.run(step_of("sops.encrypt('list.json', { 1, 2 })")).err,
             ContainsSubstring("cannot be a list"));
}

TEST_CASE("An encrypted comment in a list does not make the next item plain", "[.sops]") {
  const Project project;
  project.folder.write("a.yaml",
                       "args:\n  # a comment\n  # sops:dec\n  - --login\n  - hidden-one\n");
  REQUIRE(project
              .type({"sops", "-e", "-i", "--age", project.environment.at("AGE_RECIPIENT"),
                     "--unencrypted-comment-regex", "sops:dec", "a.yaml"})
              .exit == 0);
  const Ran ran = project.run("output(step('read', function() return sops.decrypt 'a.yaml' end))");
  INFO(ran.err);
  CHECK_THAT(ran.out, ContainsSubstring("--login") && !ContainsSubstring("hidden-one"));
}
